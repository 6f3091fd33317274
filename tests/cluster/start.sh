#!/usr/bin/env bash
# Starts a Kubernetes cluster of two nodes: start.sh FOLDER
#
# FOLDER/images.tar has the images, from `docker save`. FOLDER/kubeconfig appears when all nodes are ready.
#
# The control plane and each node have their own network, mounts and processes. So the cluster ends with this process,
# and this machine has only its interface tristate0 and its control groups.
set -euo pipefail

script=$(realpath "${BASH_SOURCE[0]}")
readonly script
readonly policy_engine=${script%/*/*/*}/dist/tests/cluster/network-policies/main.js
# The range of RFC 2544, for tests of networks: control plane .1, this machine .2, nodes .11 and .12.
readonly network=198.18.0
readonly pods=198.19.0.0/17
readonly services=198.19.128.0/17
readonly nodes=2

pods_of() { echo "198.19.$1.0/24"; }

start_cluster() {
  if ip link show tristate0 &> /dev/null; then
    echo 'The interface tristate0 exists: another test cluster is running, or was killed a moment ago. Try again later.'
    exit 1
  fi
  join_group
  # The other processes connect their network to this one.
  exec 9</proc/self/ns/net
  exec unshare --net --mount --pid --fork --kill-child --mount-proc bash "$script" control-plane "$1"
}

run_control_plane() {
  local folder=$1 node
  cd "$folder"
  ip link set lo up
  ip link add nodes type bridge
  ip address add "$network.1/24" dev nodes
  ip link set nodes up
  ip link add machine type veth peer name tristate0 netns /dev/fd/9
  ip link set machine master nodes up
  nsenter --net=/dev/fd/9 ip address add "$network.2/24" dev tristate0
  nsenter --net=/dev/fd/9 ip link set tristate0 up
  make_certificates

  log etcd etcd --data-dir etcd --unsafe-no-fsync
  log apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$network.1" \
    --bind-address "$network.1" --service-cluster-ip-range "$services" --authorization-mode Node,RBAC \
    --enable-admission-plugins NodeRestriction --client-ca-file pki/ca.crt \
    --tls-cert-file pki/apiserver.crt --tls-private-key-file pki/apiserver.key \
    --kubelet-client-certificate pki/apiserver-kubelet-client.crt \
    --kubelet-client-key pki/apiserver-kubelet-client.key --kubelet-preferred-address-types InternalIP \
    --service-account-issuer https://kubernetes.default.svc.cluster.local \
    --service-account-key-file pki/sa.pub --service-account-signing-key-file pki/sa.key
  export KUBECONFIG=$folder/super-admin.conf
  until kubectl get --raw /readyz; do sleep 0.2; done &> /dev/null
  # The API server calls kubelet as a member of this group, and so does the user of admin.conf.
  kubectl create clusterrolebinding admins --clusterrole cluster-admin --group kubeadm:cluster-admins
  # On a busy machine they would lose their leadership, and end.
  log controller-manager kube-controller-manager --kubeconfig controller-manager.conf --bind-address 127.0.0.1 \
    --leader-elect=false \
    --use-service-account-credentials --service-account-private-key-file pki/sa.key --root-ca-file pki/ca.crt
  log scheduler kube-scheduler --kubeconfig scheduler.conf --bind-address 127.0.0.1 --leader-elect=false
  cat > Corefile <<END
.:53 {
  bind $network.1
  kubernetes cluster.local in-addr.arpa ip6.arpa {
    kubeconfig $KUBECONFIG
  }
  cache 5
}
END
  log coredns coredns -conf Corefile

  for ((node = 1; node <= nodes; node += 1)); do
    mkdir -p "node-$node"
    log "node-$node" unshare --net --mount --pid --fork --kill-child --mount-proc \
      bash "$script" node "$folder" "$node" 8< /proc/self/ns/net
    ip route add "$(pods_of "$node")" via "$network.1$node" onlink dev nodes
  done
  until [[ $(kubectl get nodes --output name | wc -l) == "$nodes" ]]; do sleep 0.2; done
  kubectl wait node --all --for condition=Ready --timeout 5m
  ln super-admin.conf kubeconfig
  wait
}

# Authority, certificates and kubeconfig files, as on a cluster of kubeadm.
make_certificates() {
  local node phase=(kubeadm init phase) address=(--apiserver-advertise-address "$network.1" --cert-dir "$PWD/pki")
  "${phase[@]}" certs all "${address[@]}" --service-cidr "$services" --kubernetes-version "$(version)"
  for ((node = nodes; node > 0; node -= 1)); do
    rm -f kubelet.conf
    "${phase[@]}" kubeconfig all "${address[@]}" --kubeconfig-dir "$PWD" --node-name "node-$node" \
      --kubernetes-version "$(version)"
    cp kubelet.conf "kubelet-$node.conf"
  done
}

version() { kube-apiserver --version | cut -d ' ' -f 2; }

run_node() {
  local folder=$1 node=$2 other setting
  mount --make-rshared /
  # Both nodes use the same paths.
  mkdir -p "$folder/node-$node"/{lib,log}
  mount -t tmpfs tmpfs /run
  mkdir /run/cluster
  mount --bind "$folder" /run/cluster
  mount --bind "$folder/node-$node/log" /var/log
  mount --bind "$folder/node-$node/lib" /var/lib
  # The volumes of all pods are on disk, as on kind and minikube, unless the run has --volumes-in-memory.
  mkdir -p /var/lib/kubelet
  [[ ! -e /run/cluster/volumes-in-memory ]] || mount -t tmpfs tmpfs /var/lib/kubelet
  cd /run/cluster
  # kubelet would change these settings of the kernel.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    mkdir -p "/run/sys/${setting%/*}"
    echo "${setting#*=}" > "/run/sys/${setting%=*}"
    mount --bind "/run/sys/${setting%=*}" "/proc/sys/${setting%=*}"
  done

  ip link set lo up
  ip link add eth0 type veth peer name "node-$node" netns /dev/fd/8
  nsenter --net=/dev/fd/8 ip link set "node-$node" master nodes up
  ip address add "$network.1$node/24" dev eth0
  ip link set eth0 up
  ip route add default via "$network.1"
  for ((other = 1; other <= nodes; other += 1)); do
    ((other == node)) || ip route add "$(pods_of "$other")" via "$network.1$other"
  done
  echo 1 > /proc/sys/net/ipv4/ip_forward

  configure_containers "$node"
  log "containerd-$node" containerd --config /run/containerd.toml
  until ctr --namespace k8s.io images import images.tar; do sleep 0.2; done
  configure_kubelet "$node"
  log "kube-proxy-$node" kube-proxy --kubeconfig super-admin.conf --hostname-override "node-$node" --proxy-mode iptables \
    --cluster-cidr "$pods" --conntrack-max-per-core 0 --metrics-bind-address 127.0.0.1:10249
  # The plugin `bridge` ignores NetworkPolicies.
  KUBECONFIG=super-admin.conf log "policies-$node" node "$policy_engine"
  log "kubelet-$node" kubelet --config /run/kubelet.yaml --kubeconfig "kubelet-$node.conf" --hostname-override "node-$node" \
    --node-ip "$network.1$node"
  wait
}

configure_containers() {
  mkdir -p /run/cni
  cat > /run/containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/tristate-pause:latest"
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "$(dirname "$(find_plugin bridge)")"
    conf_dir = "/run/cni"
END
  cat > /run/cni/bridge.conflist <<END
{
  "cniVersion": "0.4.0",
  "name": "pods",
  "plugins": [
    {
      "type": "bridge", "bridge": "cni0", "isGateway": true, "hairpinMode": true,
      "ipam": { "type": "host-local", "subnet": "$(pods_of "$1")", "routes": [{ "dst": "0.0.0.0/0" }] }
    },
    { "type": "portmap", "capabilities": { "portMappings": true } }
  ]
}
END
}

configure_kubelet() {
  local group=/tristate-cluster/node-$1
  make_group "$group"
  cat > /run/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { x509: { clientCAFile: /run/cluster/pki/ca.crt } }
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
cgroupRoot: $group
clusterDNS: [$network.1]
clusterDomain: cluster.local
resolvConf: ''
failSwapOn: false
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 100Mi }
maxPods: 110
END
}

# The memory of the control plane and the nodes counts with that of the pods, so that a test can limit the whole cluster.
join_group() {
  local hierarchy=/sys/fs/cgroup
  make_group /tristate-cluster/machines
  # An interrupted run of tutorial-check.ts leaves its memory limit on the group. Remove that limit.
  if [[ -e $hierarchy/cgroup.controllers ]]; then
    echo max > "$hierarchy/tristate-cluster/memory.max"
  else
    hierarchy+=/memory
    echo -1 > "$hierarchy/tristate-cluster/memory.limit_in_bytes"
  fi
  echo $$ > "$hierarchy/tristate-cluster/machines/cgroup.procs"
}

# Version 2 has one hierarchy, in which each parent allows the controllers of its children. Without a higher share, all
# pods together would get as much CPU time as one other process of this machine.
make_group() {
  local hierarchy parent
  if [[ ! -e /sys/fs/cgroup/cgroup.controllers ]]; then
    for hierarchy in /sys/fs/cgroup/*/; do mkdir -p "$hierarchy$1"; done
    echo 8192 > "/sys/fs/cgroup/cpu${1%/*}/cpu.shares"
    return
  fi
  mkdir -p "/sys/fs/cgroup$1"
  for parent in /sys/fs/cgroup "/sys/fs/cgroup${1%/*}"; do
    sed -E 's/\w+/+&/g' "$parent/cgroup.controllers" > "$parent/cgroup.subtree_control"
  done
  echo 800 > "/sys/fs/cgroup${1%/*}/cpu.weight"
}

find_plugin() { find "$(dirname "$(command -v kubelet)")/../lib/cni" /usr/lib/cni -name "$1" 2> /dev/null | head -n 1; }

# Runs a program in the background, with a log in the folder of the cluster.
log() {
  local name=$1
  shift
  "$@" > "$name.log" 2>&1 &
}

case $1 in
  control-plane) run_control_plane "$2" ;;
  node) run_node "$2" "$3" ;;
  *) start_cluster "$1" ;;
esac
