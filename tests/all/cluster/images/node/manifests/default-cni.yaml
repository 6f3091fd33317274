# kind applies this file in place of kindnet. The agents of each node use the identity of its kubelet.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: node-agents }
rules:
  - apiGroups: ['', networking.k8s.io]
    resources: [nodes, pods, persistentvolumeclaims, networkpolicies]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: node-agents }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: node-agents }
subjects: [{ kind: Group, name: 'system:nodes' }]
---
# Requests what kindnet requests, so that the shop has no more room than on the official node.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: kindnet-room, namespace: kube-system }
spec:
  selector: { matchLabels: { app: kindnet-room } }
  template:
    metadata: { labels: { app: kindnet-room } }
    spec:
      hostNetwork: true
      tolerations: [{ operator: Exists }]
      containers:
        - name: room
          image: PAUSE_IMAGE
          resources: { requests: { cpu: 100m, memory: 50Mi } }
