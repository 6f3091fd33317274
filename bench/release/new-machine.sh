#!/bin/sh
# Runs a command on an imitation of a new machine: no nginx, no Redis, no PostgreSQL from conda, and empty download caches.
# The system's folders are overlays in a private mount namespace, so all changes go to the scratch folder.
#
#     sh new-machine.sh SCRATCH_FOLDER COMMAND...
set -eu
# All processes of the command end with the PID namespace.
exec unshare --mount --pid --fork --kill-child --mount-proc sh -euc '
  scratch=$1
  shift
  for folder in /etc /opt /usr /var; do
    mkdir -p "$scratch/upper$folder" "$scratch/work$folder"
    mount -t overlay -o "lowerdir=$folder,upperdir=$scratch/upper$folder,workdir=$scratch/work$folder" overlay "$folder"
  done
  mount -t tmpfs tmpfs /dev/shm
  packages="nginx nginx-common redis-server redis-tools"
  # The removal scripts would stop servers of the real machine.
  for package in $packages; do rm -f "/var/lib/dpkg/info/$package".*rm; done
  dpkg --purge --force-depends $packages >/dev/null 2>&1
  rm -rf /opt/tristate /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
  export npm_config_cache="$scratch/npm" MAMBA_ROOT_PREFIX="$scratch/conda" CONDA_PKGS_DIRS="$scratch/conda/pkgs"
  export XDG_CACHE_HOME="$scratch/cache"
  "$@"
' sh "$@"
