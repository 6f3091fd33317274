#!/usr/bin/env bash
# Runs a line of the shell as a user without root in an arm64 root folder: on-arm.sh EMULATOR ROOT LINE
#
# EMULATOR is a static qemu-aarch64. It is registered only in a new user namespace, which needs Linux 6.7.
# The network has no way out, and all processes end with this script.
set -euo pipefail

if [[ $1 != --inside ]]; then
  exec unshare --map-root-user --mount --net --pid --fork --kill-child bash "$0" --inside "$@"
fi
readonly emulator=$2 root=$3 line=$4
# The ELF header of a program for arm64, and the bits of it that must match.
readonly header='\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\xb7\x00'
readonly mask='\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff\xff'

ip link set lo up
mount -t proc proc /proc
mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
printf %s ":arm64:M::$header:$mask:$emulator:PF" > /proc/sys/fs/binfmt_misc/register
for folder in dev proc; do mount --rbind "/$folder" "$root/$folder"; done
echo 'user:x:1000:1000::/user:/bin/sh' > "$root/etc/passwd"
echo '127.0.0.1 localhost' > "$root/etc/hosts"
exec unshare --map-user 1000 --map-group 1000 --root "$root" --wd /user \
  /usr/bin/env -i HOME=/user PATH=/user/node_modules/.bin:/opt/node/bin:/usr/bin LANG=C.UTF-8 bash -ec "$line"
