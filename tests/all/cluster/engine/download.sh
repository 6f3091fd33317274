#!/usr/bin/env bash
# Downloads parts of the test's engine from conda-forge and Debian into the cache: download.sh CACHE PART...
#
# A part is downloaded again only if its packages have changed, or if an earlier download was interrupted.
set -euo pipefail

readonly cache=$1
shift

# Each recipe is the source of the packages, followed by their names.
declare -rA recipes=(
  [programs]='conda-forge kubernetes-kind=0.31 minikube=1.38 kubernetes-helm=4 coredns
    kubernetes-server=1.34.3 kubernetes-node=1.34.3 kubernetes-client=1.34.3'
  # The oldest Helm that deploy accepts.
  [helm-3]='conda-forge kubernetes-helm=3.14'
  # The root folder of Docker. The stand-ins also take containerd, etcd and the CNI plugins from it.
  [engine]='forky docker.io docker-cli docker-buildx containerd runc iptables iproute2 procps catatonit
    etcd-server containernetworking-plugins'
  # The other parts become stand-in images. The node is bookworm, whose systemd still runs on cgroup v1.
  [node]='bookworm systemd systemd-sysv dbus iptables iproute2 conntrack runc procps jq nodejs
    openssh-server sudo curl openssl ca-certificates'
  # Gets the Node that runs the test, which needs this library.
  [nodejs]='trixie libatomic1'
  [servers]='forky postgresql-18 nginx-light redis-server'
)

install_debian() {
  local folder=$1 release=$2 mirror
  shift 2
  # shellcheck disable=SC2016 # apt replaces the variable.
  mirror=$(apt-get indextargets --format '$(SITE)' | sed -n 1p)
  # With mounts of its own, an interrupted run leaves nothing mounted in the cache. A mirror may be a snapshot.
  unshare --mount mmdebstrap --quiet --variant=minbase --include="$*" --dpkgopt=force-unsafe-io \
    --aptopt='Acquire::Check-Valid-Until "false"' "$release" "$folder" "$mirror"
  rm -rf "$folder"/usr/share/{doc,man,locale}
}

download() {
  local folder=$cache/$1 recipe
  read -ra recipe <<< "${recipes[$1]//$'\n'/ }"
  [[ $(cat "$folder.recipe" 2> /dev/null) != "${recipe[*]}" ]] || return 0
  echo "Downloading the part \"$1\" from ${recipe[0]}, for this and later runs."
  rm -rf "$folder" "$folder.recipe"
  if [[ ${recipe[0]} == conda-forge ]]; then
    micromamba create --yes --quiet --prefix "$folder" --channel "${recipe[@]}"
  else
    install_debian "$folder" "${recipe[@]}"
  fi
  echo "${recipe[*]}" > "$folder.recipe"
}

downloads=()
for part; do
  download "$part" &
  downloads+=($!)
done
status=0
for id in "${downloads[@]}"; do wait "$id" || status=1; done
exit "$status"
