#!/bin/sh
# Installs packages of Debian or Ubuntu without starting their servers, since Tristate runs its own instances.
# This is the only part of the set-up that needs root.
#
#     sudo sh install-with-apt.sh nginx redis-server postgresql
set -eu
export DEBIAN_FRONTEND=noninteractive LC_ALL=C

# The same versions as in find-postgres.mjs and conda-postgres.mjs.
min_postgres=15
preferred_postgres=18
# As in dpkg's own scripts, DPKG_ROOT names another root folder.
system=${DPKG_ROOT:-}

install_packages() {
  # On a new machine, automatic updates may hold the lock for minutes.
  apt-get install -o DPkg::Lock::Timeout=300 -q -y --no-install-recommends "$@"
}

offered_major() {
  apt-cache policy "$1" | sed -n 's/^ *Candidate: \([0-9]*\).*/\1/p' | head -n 1
}

add_postgres_repository() {
  echo "Adding the repository of the PostgreSQL project (PGDG)."
  install_packages postgresql-common ca-certificates gnupg
  # The script waits for Enter.
  echo | "$system/usr/share/postgresql-common/pgdg/apt.postgresql.org.sh"
}

# Debian starts a server as soon as it is installed, on public ports, unless this file forbids it.
policy=$system/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  trap 'exit 1' HUP INT PIPE TERM
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod 755 "$policy"
fi

# A server that was here before belongs to the user, and keeps starting with the machine.
new_services=
for package; do
  for service in "$package" "${package%-*}"; do
    [ -e "$system/etc/init.d/$service" ] || new_services="$new_services $service"
  done
done

# After an interrupted installation, dpkg's journal is not empty, and apt refuses to work until dpkg has finished.
# If another installation is still running, dpkg refuses, and apt waits for that installation.
[ -z "$(ls "$system/var/lib/dpkg/updates" 2>/dev/null)" ] || dpkg --configure -a || true

# Without the network, the existing lists may still do. If not, the installation says so.
apt-get update -q || true

for package; do
  shift
  case $package in
    postgresql)
      offered=$(offered_major postgresql)
      if [ -n "$offered" ] && [ "$offered" -lt "$min_postgres" ]; then
        echo "This system offers PostgreSQL $offered, and Tristate needs $min_postgres or newer."
        add_postgres_repository
        package=postgresql-$preferred_postgres
      fi
      ;;
    postgresql-[0-9]*) [ -n "$(offered_major "$package")" ] || add_postgres_repository ;;
  esac
  set -- "$@" "$package"
done
install_packages "$@"

for service in $new_services; do
  update-rc.d "$service" disable 2>/dev/null || true
done
