#!/usr/bin/env bash
# Runs Docker with its own mounts, processes and root folder, in a network without a way out: run.sh NPM_SERVER...
#
# The engine runs until standard input closes, which also happens when the test is killed. Then this script removes
# the containers, processes and control groups. It runs as a copy in the folder "run" of the cache.
set -euo pipefail

here=$(dirname "$(realpath "$0")")
readonly here cache=${here%/*} group=tristate-cluster

supervise() {
  remove_groups
  make_groups
  bash "$0" --isolate "$@" < /dev/null &
  engine=$!
  echo "$engine" > "$here/pid"
  trap clean_up EXIT
  # A status above 128 is the timeout of `read`, and 1 is the end of the input.
  while kill -0 "$engine"; do read -rt 1 || (($? > 128)) || break; done
}

# Without a higher share, the whole cluster would get as much CPU time as one other process of this machine.
make_groups() {
  local parent=/sys/fs/cgroup/cpu/$group
  if [[ -e /sys/fs/cgroup/cgroup.controllers ]]; then parent=/sys/fs/cgroup/$group; fi
  mkdir -p "$parent/commands"
  [[ ! -e $parent/cpu.shares ]] || echo 8192 > "$parent/cpu.shares"
  [[ ! -e $parent/cpu.weight ]] || echo 800 > "$parent/cpu.weight"
  ln -s "$parent/commands/cgroup.procs" "$here/commands"
}

clean_up() {
  set +e
  rm "$here/pid"
  xargs --no-run-if-empty kill -KILL < "$here/commands"
  export DOCKER_HOST=unix://$here/socket/docker.sock
  timeout 20 "$here/bin/docker" ps --all --quiet |
    timeout 120 xargs --no-run-if-empty "$here/bin/docker" rm --force --volumes
  timeout 120 "$here/bin/docker" volume prune --all --force
  # An orderly end keeps the build cache intact. The only child of `unshare` passes the signal on to Docker.
  ps -o pid= --ppid "$engine" | xargs --no-run-if-empty kill -TERM
  timeout 30 tail --pid "$engine" --follow /dev/null || kill -KILL "$engine"
  remove_groups
  rm -rf "$here"
}

remove_groups() {
  local folder
  for folder in /sys/fs/cgroup/{,*/}"$group"; do
    [[ -d $folder ]] || continue
    # On cgroup v1, the processes of a paused node cannot die.
    find "$folder" -name freezer.state -exec sh -c 'echo THAWED > "$1"' - {} ';'
    find "$folder" -depth -type d -exec rmdir {} + || true
  done
}

isolate() {
  # On cgroup v1, Docker leaves a node in the engine's group of the unified hierarchy, which the node's systemd manages.
  if [[ -d /sys/fs/cgroup/unified ]]; then
    mkdir -p "/sys/fs/cgroup/unified/$group/engine"
    echo $$ > "/sys/fs/cgroup/unified/$group/engine/cgroup.procs"
  fi
  exec unshare --net --mount --pid --uts --ipc --fork --kill-child bash "$0" --isolated "$@"
}

# kind mounts /lib/modules into each node, and Docker would create that folder if the machine lacks it.
change_root() {
  local root=$cache/engine part
  mount --bind "$root" "$root"
  cd "$root"
  mkdir -p former-root socket var/lib/docker usr/lib/modules "$here/socket" "$cache/docker"
  mount -t proc proc proc
  for part in kernel vm fs; do mount --bind -o ro "proc/sys/$part" "proc/sys/$part"; done
  mount -t sysfs -o ro sysfs sys
  mount --rbind /sys/fs/cgroup sys/fs/cgroup
  mount --rbind /dev dev
  mount -t tmpfs tmpfs run
  mount --bind "$here/socket" socket
  mount --bind "$cache/docker" var/lib/docker
  cp --remove-destination "$here/resolv.conf" etc/resolv.conf
  pivot_root . former-root
  hash -r
  umount --lazy /former-root
  mount --make-rshared /
}

run_docker() {
  ip link set lo up
  # The server of npm's packages keeps the machine's root folder. It prints a line when it listens.
  read -r < <(exec unshare --mount "$@")
  change_root
  exec env -i PATH=/usr/sbin:/usr/bin catatonit -- dockerd --host unix:///socket/docker.sock \
    --cgroup-parent "/$group" --default-cgroupns-mode private --bip 172.17.0.1/16 --dns 127.0.0.1
}

case $1 in
  --isolate) isolate "${@:2}" ;;
  --isolated) run_docker "${@:2}" ;;
  *) supervise "$@" ;;
esac
