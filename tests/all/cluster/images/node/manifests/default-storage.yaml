# kind applies this file in place of its local-path provisioner. The node's agent creates the volumes.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: standard
  annotations: { storageclass.kubernetes.io/is-default-class: 'true' }
provisioner: stand-in/local-path
volumeBindingMode: WaitForFirstConsumer
