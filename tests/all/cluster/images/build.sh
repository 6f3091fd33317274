#!/usr/bin/env bash
# Makes the base images and the node images in the test's engine: build.sh CACHE CONTEXT official|stand-ins
#
# CONTEXT is a copy of this folder, to which the caller has added the node's bundled programs in node/agents.
set -euo pipefail

readonly cache=$1 context=$2 origin=$3
readonly programs=$cache/programs/bin engine=$cache/engine/usr
readonly servers=(postgres:18 redis:8 nginx:1.30)
version=$(kubeadm version --output short)
mapfile -t system_images < <(kubeadm config images list --kubernetes-version "$version")

system_images_like() { printf '%s\n' "${system_images[@]}" | grep -E "/($1):"; }

# build DOCKERFILE TARGET TAG [OPTION...]
build() { docker build --quiet --file "$1.dockerfile" --target "$2" --tag "$3" "${@:4}" . > /dev/null; }

# Imports each download only once, because a new import would invalidate the build cache.
import_debian() {
  local image=cluster-test/debian-$1 downloaded_at
  downloaded_at=$(stat --format %Y "$cache/$1.recipe")
  if ! docker image inspect "$image:$downloaded_at" &> /dev/null; then
    tar --create --directory "$cache/$1" --exclude './var/lib/postgresql/*' . |
      docker import - "$image:$downloaded_at" > /dev/null
  fi
  docker tag "$image:$downloaded_at" "$image"
}

make_base_images() {
  local name
  build base servers cluster-test/servers
  if [[ $origin == official ]]; then
    for name in "$cache"/official/*.tar; do docker load --quiet --input "$name" > /dev/null; done
    docker tag node:26-trixie-slim cluster-test/nodejs
  else
    cp --archive "$(npm root --global)/npm" npm
    cp "$(node --print process.execPath)" nodejs
    build base nodejs cluster-test/nodejs
    for name in "${servers[@]}"; do docker tag cluster-test/servers "$name"; done
  fi
  build base nodejs-with-local-packages node:26-trixie-slim
}

make_control_plane() {
  local name
  cp --link "$programs"/{kube-{apiserver,controller-manager,scheduler,proxy},coredns} "$engine"/bin/{etcd,catatonit} control-plane
  mkdir control-plane/iptables
  (cd "$cache/engine" && cp --archive --parents etc/protocols usr/sbin/{xtables-nft-multi,ip*tables-nft*} \
    usr/lib/*-linux-gnu/{xtables,lib{xtables,mnl,nftnl,netfilter_conntrack,nfnetlink}.so*} "$context/control-plane/iptables")
  for name in ip{,6}tables{,-save,-restore}; do ln -s xtables-nft-multi "control-plane/iptables/usr/sbin/$name"; done
  for name in kube-{apiserver,controller-manager,scheduler,proxy} coredns etcd pause; do
    build control-plane "$name" "$(system_images_like "$name")"
  done
}

make_nodes() {
  local worker_images options=(--build-arg "VERSION=$version" --build-arg "PAUSE_IMAGE=$(system_images_like pause)")
  mkdir node/{programs,cni,images}
  cp --link "$programs"/kube{adm,let,ctl} "$engine"/bin/{containerd,containerd-shim-runc-v2,ctr} node/programs
  cp --link "$engine"/lib/cni/{ptp,bridge,host-local,loopback,portmap,firewall} node/cni
  mapfile -t worker_images < <(system_images_like 'kube-proxy|coredns|pause')
  docker save --output node/images/worker.tar "${worker_images[@]}" "${servers[@]}"
  docker save --output node/images/all.tar "${system_images[@]}" "${servers[@]}"
  build node "kind-$origin" cluster-test/kind-node "${options[@]}"
  build node minikube cluster-test/minikube-node:1 "${options[@]}"
}

cd "$context"
for part in nodejs servers node; do import_debian "$part"; done
make_base_images
make_control_plane
make_nodes
