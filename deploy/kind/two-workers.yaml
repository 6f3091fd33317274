# Kubernetes cluster in which a node can be drained: kind create cluster --config deploy/kind/two-workers.yaml
# Beside workers, the control plane runs no pods of the shop.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: tristate
nodes:
  - role: control-plane
  - role: worker
  - role: worker
