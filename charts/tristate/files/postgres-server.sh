#!/usr/bin/env bash
# Runs one PostgreSQL server in a container of the official image: a single server, or a member of a cluster
# in the role that the database failover has recorded. All arguments go to PostgreSQL.
# `postgres-server.sh hand-over SECONDS` prepares the stop of this server.
#
# A member reports its state to the database failover, and carries out the answer: start, wait, clone, create or stop.
# The rules are in packages/protocols/failover/decide-start.ts, which the launcher uses too.
#
#   MEMBER             postgres-2, or account-postgres-2 in the cluster `account`
#   MEMBERS            postgres-1=HOST:PORT,postgres-2=HOST:PORT; empty for a single server
#   DATABASE_FAILOVER  HOST:PORT
#   SECRETS            folder of the mounted secrets; default: /run/tristate
#   HAD_DATA           file outside this server's volume; default: `had-data` beside this script
#
# The file HAD_DATA exists once the cluster has had data. From then on no server creates an empty database, so a shop
# that has lost all its data does not sell on. This script creates the file if it can; in Kubernetes a Job does.
#
# The file `databases` beside this script lists the databases (`orders inventory`). Each one belongs to a role
# with the same name. When the list or a password changes, the primary updates its roles without a restart.
# While the orders of another stage have not moved, the databases of a new stage stay closed, unless the file
# `leave-data` exists beside this script.
#
# A change of this file reaches a running server only with another `tristate/script` in templates/postgres.yaml.
set -u -o pipefail

readonly folder=${PGDATA:?}
readonly volume=${folder%/*}
readonly databases=${BASH_SOURCE[0]%/*}/databases
readonly leave_data=${BASH_SOURCE[0]%/*}/leave-data
# The comments of a closed database. services/evolve/moved-databases.ts reads and writes them too.
readonly moved_comment='closed: its data has moved to a later stage'
readonly waiting_comment='closed: it waits for the data of another stage'
readonly had_data=${HAD_DATA:-${BASH_SOURCE[0]%/*}/had-data}
readonly passwords=${SECRETS:-/run/tristate}/database
readonly admin_token=${SECRETS:-/run/tristate}/secrets/admin-token
readonly scratch=${TMPDIR:-/tmp}
# Exists while this server hands over. It is not worth a clone any more.
readonly leaving=$scratch/leaving
# Exists if a member has run as a single server, at a stage without replicas, until a replica has those writes.
readonly ran_alone=$volume/ran-alone
# The data that a clone has replaced, while it is being deleted.
readonly replaced=$folder.replaced.unfinished
readonly long_life_seconds=10
# A server is killed when it has accepted no connection for this time, and in this many probes.
readonly hung_seconds=20 hung_probes=3
# Recovery of the shop after a promotion has priority over the check of the roles, for which no write waits.
readonly spare_work_after_seconds=8
# Status of `read_record`.
readonly record_is_lost=2
export PGPASSFILE=$scratch/replicator.pgpass PGCONNECT_TIMEOUT=3 LC_ALL=C TZ=UTC
# Prefer the programs beside `postgres` to Debian's Perl wrappers in /usr/bin, which need far more CPU time.
PATH=$(dirname "$(command -v postgres)"):$PATH

server=''
stopping=''
quick_deaths=0
is_first_start=yes
said=''

say() { printf '%s %s: %s\n' "$(date -u +%FT%TZ)" "$MEMBER" "$*"; }

# Prints a repeated message once.
complain() {
  [ "$said" = "$*" ] || say "$*"
  said="$*"
}

# Prints a secret without the white space around it, as the services read it.
read_secret() {
  local text
  text=$(<"$1") || return 1
  text=${text#"${text%%[![:space:]]*}"}
  printf %s "${text%"${text##*[![:space:]]}"}"
}
# A text as a string of SQL, as a name of SQL, and as a field of libpq's password file.
sql_string() { local quote="'"; printf "'%s'" "${1//$quote/$quote$quote}"; }
sql_name() { local quote='"'; printf '"%s"' "${1//$quote/$quote$quote}"; }
pgpass_field() { sed 's/[\\:]/\\&/g' <<<"$1"; }

password_of() { read_secret "$passwords/$1.password"; }
has_password() { [ -s "$passwords/$1.password" ]; }
# Changes with the list of databases, with `leave-data`, and with each password.
source_of_roles() { sha256sum "$databases" "$leave_data" "$passwords"/*.password 2>/dev/null; }
host_of() { local address; address=$(address_of "$1"); echo "${address%:*}"; }
port_of() { local address; address=$(address_of "$1"); echo "${address##*:}"; }
address_of() { tr ',' '\n' <<<"$MEMBERS" | sed -n "s/^$1=//p"; }
slot_of() { echo "${1//-/_}"; }
others() { tr ',' '\n' <<<"$MEMBERS" | sed 's/=.*//' | grep -vx "$MEMBER"; }

is_standby() { [ -e "$folder/standby.signal" ]; }
has_data() { [ -s "$folder/PG_VERSION" ]; }
executed_order() { grep -sx '[0-9]\+' "$folder/clone-order" || echo 0; }
yes_if() { if "$@"; then echo yes; else echo no; fi; }

# Prints the response of the database failover, or nothing. Takes the time limit in seconds, the method, the path and
# the body.
ask_failover() {
  token=$(read_secret "$admin_token") timeout "$1" bash -c '
    exec 3<>"/dev/tcp/${1%:*}/${1##*:}" || exit 1
    printf "%s /control/database/%s HTTP/1.0\r\nAuthorization: Bearer %s\r\n" "$2" "$3" "$token" >&3
    printf "Content-Type: application/json\r\nContent-Length: %s\r\n\r\n%s" "${#4}" "$4" >&3
    exec tr -d "\r" <&3' _ "$DATABASE_FAILOVER" "$2" "$3" "${4-}" 2>/dev/null
}

# Succeeds if there is a valid record. An epoch older than the known one means that the database failover has
# lost its record. Such a record must not cause the deletion of data. With facts, as `&NAME=VALUE`, it also sets `action`.
read_record() {
  local answer key value data=no
  has_data && data=yes
  answer=$(ask_failover 3 GET "orders/$MEMBER?data=$data${1-}") || return 1
  epoch='' primary='' mode='' clone_order='' set_aside_order=0 replicated='' action=''
  while IFS='=' read -r key value; do
    case $key in
      epoch) epoch=$value ;;
      primary) primary=$value ;;
      mode) mode=$value ;;
      clone-order) clone_order=$value ;;
      set-aside-order) set_aside_order=$value ;;
      replicated) replicated=$value ;;
      action) action=$value ;;
    esac
  done <<<"$answer"
  [[ $epoch =~ ^[0-9]+$ && $clone_order =~ ^[0-9]+$ && $set_aside_order =~ ^[0-9]+$ ]] || return 1
  [[ -n $primary && -n $mode ]] || return 1
  local known=0
  [ ! -s "$volume/epoch" ] || read -r known <"$volume/epoch"
  if ((epoch < known)); then
    complain "the database failover reports epoch $epoch after epoch $known: it has lost its record"
    return "$record_is_lost"
  fi
  ((epoch == known)) || echo "$epoch" >"$volume/epoch"
}

# Prints the number of other servers that run.
count_others() {
  local other count=0
  for other in $(others); do
    pg_isready -q -t 1 -h "$(host_of "$other")" -p "$(port_of "$other")"
    # 1: the server runs, and does not accept connections yet.
    (($? > 1)) || count=$((count + 1))
  done
  echo "$count"
}
# Succeeds if at least this many other servers run.
others_run() { (($(count_others) >= $1)); }

facts_of_folder() { echo "&standby=$(yes_if is_standby)&clone-order=$(executed_order)"; }

# Takes the seconds for which the start has been delayed.
facts_of_stopped_server() {
  local state=stopped
  if has_data && ! is_standby && [[ $(pg_controldata "$folder" 2>&1) != *' shut down'$'\n'* ]]; then state=crashed; fi
  echo "$(facts_of_folder)&state=$state&first=$is_first_start&ran-alone=$(yes_if test -e "$ran_alone")\
&quick-deaths=$quick_deaths&held-seconds=$1&others=$(count_others)"
}

# Creates roles, databases and passwords from the current files. The list and the passwords are separate
# volumes, and one can change before the other. A database without a password is therefore skipped until its
# password arrives.
role_statements() {
  local names='' name
  for name in $(cat "$databases"); do
    if has_password "$name"; then names+=" $name"; else say "waits for the password of $name" >&2; fi
  done
  # Passwords are random, so key stretching adds no security, only time for each new connection.
  echo "SELECT set_config('scram_iterations', '1', false) FROM pg_settings WHERE name = 'scram_iterations';"
  make_role() {
    echo "SELECT $(sql_string "CREATE ROLE $(sql_name "$1")")"
    echo "WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = $(sql_string "$1")) \\gexec"
    echo "ALTER ROLE $(sql_name "$1") $2 PASSWORD $(sql_string "$(password_of "$1")");"
  }
  make_database() {
    echo "SELECT $(sql_string "CREATE DATABASE $(sql_name "$1") OWNER $(sql_name "$2")")"
    echo "WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = $(sql_string "$1")) \\gexec"
    echo "REVOKE ALL ON DATABASE $(sql_name "$1") FROM PUBLIC;"
  }
  make_role postgres ''
  for name in $names; do
    make_role "$name" LOGIN
    make_database "$name" "$name"
  done
  # A single server needs these roles too: replicas that are added later use them before this server restarts.
  if has_password replicator; then
    make_role replicator 'LOGIN REPLICATION'
    make_role failover 'LOGIN SUPERUSER'
    make_database cluster failover
    for name in $names; do echo "GRANT CONNECT ON DATABASE cluster TO $(sql_name "$name");"; done
  fi
}

# Fails if an empty database would take the place of the shop's data.
may_create() {
  [ -e "$had_data" ] || return 0
  complain 'is empty, although this shop had data, and refuses to start with an empty database.' \
    'If no other server has the data, restore a backup or start afresh: see "Data" in docs/guide/kubernetes.md'
  return 1
}

create_cluster() {
  say 'makes its data folder'
  rm -rf "$folder.unfinished"
  initdb -D "$folder.unfinished" -U postgres -A scram-sha-256 --pwfile="$passwords/postgres.password" \
    --no-locale -E UTF8 --no-instructions --wal-segsize=4 >/dev/null || return 1
  # initdb writes limits of this machine to the file. The command line sets them instead.
  sed -i -E 's/^(max_connections|shared_buffers) /#&/' "$folder.unfinished/postgresql.conf"
  cat >"$folder.unfinished/pg_hba.conf" <<'HBA'
# The socket is in the file system of the container, which other containers cannot reach.
local all         postgres   trust
host  all         all        all scram-sha-256
host  replication replicator all scram-sha-256
HBA
  # Roles are created before the server accepts connections. Otherwise clients would fail to log in and retry.
  mkdir -p "$scratch/unfinished"
  pg_ctl -D "$folder.unfinished" -w -s -l /dev/null \
    -o "-c listen_addresses='' -c unix_socket_directories=$scratch/unfinished -c shared_buffers=16MB" start || return 1
  role_statements | psql -X -q -v ON_ERROR_STOP=1 -h "$scratch/unfinished" -U postgres -d postgres >/dev/null
  local made=$?
  pg_ctl -D "$folder.unfinished" -w -s -m fast stop && ((made == 0)) || return 1
  mv "$folder.unfinished" "$folder"
}

# Sets the primary of a stopped replica, in the file to which the database failover writes with ALTER SYSTEM.
# packages/database/postgres/replication-names.ts has the same settings, and their reasons.
follow() {
  local file="$folder/postgresql.auto.conf"
  touch "$file"
  sed -i -E '/^\s*(primary_conninfo|primary_slot_name)\b/d' "$file"
  cat >>"$file" <<CONF
primary_conninfo = 'host=$(host_of "$primary") port=$(port_of "$primary") user=replicator application_name=$MEMBER tcp_user_timeout=3000'
primary_slot_name = '$(slot_of "$MEMBER")'
CONF
}

# initdb writes this random number at the beginning of the control file, and every clone inherits it.
system_identifier() { od -A n -t x1 -N 8 "$1/global/pg_control" 2>/dev/null; }

# Prints why the data folder may have writes that the finished clone lacks. Fails if the folder is only a copy.
reason_to_keep() {
  if [ "$(system_identifier "$folder")" != "$(system_identifier "$folder.unfinished")" ]; then
    echo "was no copy of $primary"
  elif ((set_aside_order > $(executed_order))); then
    echo 'was passed over by a forced promotion'
  else
    [ -e "$ran_alone" ] && echo 'has run without replicas'
  fi
}

# Creates the slot before the copy begins, so that the primary keeps all WAL that the copy needs.
clone() {
  local host port slot aside reason
  host=$(host_of "$primary") port=$(port_of "$primary") slot=$(slot_of "$MEMBER")
  rm -rf "$folder.unfinished"
  PGPASSWORD=$(password_of postgres) psql -X -q -v ON_ERROR_STOP=1 -h "$host" -p "$port" -U postgres -d postgres \
    -v slot="$slot" >/dev/null <<'SQL' || return 1
SELECT 1 / (NOT pg_is_in_recovery())::int;
SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE slot_name = :'slot';
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = :'slot';
SELECT pg_create_physical_replication_slot(:'slot', true)
WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = :'slot');
SQL
  write_replicator_password
  # Without keepalives, the copy would wait for hours if the primary's machine disappeared.
  pg_basebackup -h "$host" -p "$port" -U replicator -d 'keepalives_idle=5 keepalives_interval=5 keepalives_count=3' -w \
    -D "$folder.unfinished" -X stream -S "$slot" -c fast || return 1
  # Settings from ALTER SYSTEM on the primary do not apply to this server.
  : >"$folder.unfinished/postgresql.auto.conf"
  touch "$folder.unfinished/standby.signal"
  echo "$clone_order" >"$folder.unfinished/clone-order"
  if has_data && reason=$(reason_to_keep); then
    aside=$(mktemp -d "$folder.aside-XXXXXX") && mv "$folder" "$aside/" || return 1
    say "$reason, and keeps its former data in $aside"
  fi
  # An interrupted deletion must leave nothing that looks like data.
  [ ! -e "$folder" ] || mv -T "$folder" "$replaced" || return 1
  mv "$folder.unfinished" "$folder"
  rm -rf "$replaced" "$ran_alone"
  quick_deaths=0
  say "has been cloned from $primary"
}

# Prepares the data folder for the recorded role. Succeeds if the server may start.
prepare() {
  local since=$SECONDS
  while [ -z "$stopping" ]; do
    if read_record "$(facts_of_stopped_server $((SECONDS - since)))"; then
      case $action in
        start) { [ "$MEMBER" = "$primary" ] || follow; } && return ;;
        clone) if clone; then follow && return; else complain "cannot be cloned from $primary yet"; fi ;;
        create) ! has_data && may_create && create_cluster && return ;;
        *) explain_wait ;;
      esac
    elif (($? == record_is_lost)) && has_data; then
      # The database failover restores its record from running servers. Without a lease this one gets no writes.
      say 'starts in its former role, so that the record can be restored from its tables'
      return 0
    else
      complain 'waits for the database failover, which records the primary'
    fi
    sleep 0.5
  done
  return 1
}

explain_wait() {
  if [ "$MEMBER" != "$primary" ]; then
    complain "is cloned when the shop has recovered from the promotion of $primary"
  elif has_data; then
    complain 'is held back until a replica has been promoted'
  elif may_create; then
    complain 'has no data, and waits until a replica has been promoted'
  fi
}

# Reports the running server. Succeeds if it must be stopped, to be cloned.
must_be_replaced() {
  read_record "$(facts_of_folder)&state=running" || return 1
  [ "$replicated" != yes ] || rm -f "$ran_alone"
  [[ ! -e $leaving && $action =~ ^(stop|clone)$ ]] || return 1
  # A replica that is cut off from the primary could not be cloned, and a promotion may need its log.
  ! is_standby || pg_isready -q -t 1 -h "$(host_of "$primary")" -p "$(port_of "$primary")"
}

# Replicas log in with this file. PostgreSQL reads it again for each connection.
write_replicator_password() {
  (umask 077 && printf '*:*:*:replicator:%s\n' "$(pgpass_field "$(password_of replicator 2>/dev/null)")" >"$PGPASSFILE.new") &&
    mv "$PGPASSFILE.new" "$PGPASSFILE"
}

# Runs the statements of its input as the superuser, in this database. `create_roles` sets `listed`.
ask() {
  psql -X -Atq -v ON_ERROR_STOP=1 -v moved="$moved_comment" -v waiting="$waiting_comment" -v listed="$listed" \
    -h "$scratch" -U postgres -d "$1"
}
# For `ask`: the databases of all stages, and the condition that the data of the current database has moved.
readonly owned="(SELECT datname, rolcanlogin, datname = ANY (string_to_array(:'listed', ' ')) AS is_listed,
    has_database_privilege(datdba, datname, 'CONNECT') AS is_open,
    coalesce(shobj_description(pg_database.oid, 'pg_database'), '') AS mark
  FROM pg_database JOIN pg_roles ON pg_roles.oid = datdba AND rolname = datname
  WHERE datallowconn AND NOT rolsuper AND datname ~ '^[a-z][a-z0-9_]*$') AS owned"
readonly has_moved="EXISTS (SELECT FROM pg_namespace
  WHERE nspname = 'evolve_fence' AND obj_description(oid, 'pg_namespace') = 'source')"

# Keeps the services out of each database whose data has moved, by taking CONNECT from its owner, as
# services/evolve/moved-databases.ts does. This function adds the databases that the Job of 0.10.0 has left, whose owners
# only lack LOGIN, and those that an operator has opened, once the shop has left their stage again.
close_moved_databases() {
  local name names
  names=$(ask postgres <<<"SELECT datname FROM $owned WHERE mark <> :'moved' AND NOT (is_listed AND rolcanlogin)") || return 1
  for name in $names; do
    ask "$name" <<SQL || return 1
SELECT format('REVOKE CONNECT ON DATABASE %1\$I FROM %1\$I, PUBLIC; COMMENT ON DATABASE %1\$I IS %2\$L', current_database(), :'moved')
WHERE $has_moved \gexec
SQL
  done
  names=$(ask postgres <<SQL
SELECT format('COMMENT ON DATABASE %I IS NULL', datname) FROM $owned WHERE mark = :'moved' AND is_listed AND is_open \gexec
SELECT datname FROM $owned WHERE mark = :'moved' AND is_listed;
SQL
  ) || return 1
  for name in $names; do
    say "keeps the database $name closed, because its data has moved to a later stage. Upgrade to that stage again:" \
      'see "After a rollback" in docs/reference/kubernetes.md'
  done
}

# Prints the databases with a table of orders, among those that meet this condition on `owned`.
find_orders() {
  local names name
  names=$(ask postgres <<<"SELECT datname FROM $owned WHERE mark <> :'waiting' AND $1 ORDER BY datname") || return 1
  for name in $names; do
    ask "$name" <<<"SELECT current_database() WHERE to_regclass('orders.orders') IS NOT NULL" || return 1
  done
}

# A stage that has never run here must not open empty beside the orders of another stage. Neither a new release on old
# volumes nor `helm template` knows of those orders. So its databases are created closed, and the Job opens them when it
# has carried the data.
hold_back_new_stage() {
  local others='' own='' name
  [ -e "$leave_data" ] || others=$(find_orders "NOT is_listed AND mark <> :'moved'") || return 1
  [ -z "$others" ] || own=$(find_orders is_listed) || return 1
  if [[ -z $others || -n $own ]]; then
    ask postgres <<SQL
SELECT format('GRANT CONNECT ON DATABASE %1\$I TO %1\$I; COMMENT ON DATABASE %1\$I IS NULL', datname)
FROM $owned WHERE is_listed AND mark = :'waiting' \gexec
SQL
    return
  fi
  # As in `role_statements`, a database waits for its password. A role gets LOGIN only after its database is closed.
  local listed=$(for name in $listed; do ! has_password "$name" || printf '%s ' "$name"; done)
  ask postgres <<SQL || return 1
SELECT format('%s ROLE %I NOLOGIN', CASE WHEN to_regrole(quote_ident(name)) IS NULL THEN 'CREATE' ELSE 'ALTER' END, name),
  format('CREATE DATABASE %1\$I OWNER %1\$I', name)
FROM string_to_table(:'listed', ' ') AS name WHERE name <> '' AND name NOT IN (SELECT datname FROM pg_database) \gexec
SELECT format('REVOKE CONNECT ON DATABASE %1\$I FROM %1\$I, PUBLIC; COMMENT ON DATABASE %1\$I IS %2\$L', datname, :'waiting')
FROM $owned WHERE is_listed AND NOT rolcanlogin \gexec
SQL
  say "keeps the databases of this stage closed, because the shop's orders are in ${others//$'\n'/ and }." \
    'Upgrade with evolve.fromStage set to the stage of that data: see "A stage that stays closed" in docs/reference/kubernetes.md'
}

# Succeeds if all roles exist. A busy machine may accept connections late.
create_roles() {
  until pg_isready -q -h "$scratch"; do sleep 0.2; done
  until [ "$(psql -X -At -h "$scratch" -U postgres -d postgres -c 'SELECT pg_is_in_recovery()')" = f ]; do sleep 1; done
  # Without a timeout, a statement that waits for a lock would also delay the next update of the roles.
  local -x PGOPTIONS='-c synchronous_commit=local -c default_transaction_read_only=off -c statement_timeout=60s'
  local sql listed
  sql=$(role_statements)
  # The list can change at any time. In this order, the guards know each database that the statements create.
  listed=$(tr -s '[:space:]' ' ' <"$databases")
  # First, because those statements give each listed role LOGIN.
  close_moved_databases && hold_back_new_stage || return 1
  ask postgres <<<"$sql" >/dev/null || return 1
  say 'has its roles'
}

# Updates the roles of a primary in the background, one attempt at a time. This happens at the start, after a
# promotion (the previous primary may have missed new roles), and after a change of the files. The next
# iteration retries a failed attempt with the current files.
keep_roles() {
  local current
  current=$(source_of_roles)
  [ "$current" = "$known_source" ] || write_replicator_password
  known_source=$current
  if [ -n "$roles" ] && ! kill -0 "$roles" 2>/dev/null; then
    wait "$roles" && made_source=$tried_source
    roles=''
  fi
  if is_standby; then
    roles_at=$((SECONDS + spare_work_after_seconds))
  elif [ -z "$roles" ] && [ "$current" != "$made_source" ] && ((SECONDS >= roles_at)); then
    tried_source=$current
    create_roles &
    roles=$!
  fi
}

# Succeeds if the server has stopped accepting connections. A TCP probe misses that, since the kernel accepts connections
# for a stopped postmaster. A full server counts as working, and so does a server that is still in its first recovery.
is_hung() {
  pg_isready -q -t 8 -h "$scratch" -U postgres -d postgres
  # 1: the server rejects connections, during a recovery or a shutdown.
  case $?$has_accepted in
    0*) has_accepted=yes working_at=$SECONDS failed_probes=0 ;;
    1) working_at=$SECONDS failed_probes=0 ;;
    *) failed_probes=$((failed_probes + 1)) ;;
  esac
  ((failed_probes >= hung_probes && SECONDS - working_at >= hung_seconds))
}

run_server() {
  local began=$SECONDS roles='' roles_at=0 known_source='' tried_source='' made_source=''
  local has_accepted='' working_at=$SECONDS failed_probes=0
  [ ! -w "${had_data%/*}" ] || touch "$had_data"
  postgres -D "$folder" "$@" &
  server=$! is_first_start=no
  while kill -0 "$server" 2>/dev/null; do
    keep_roles
    if [ -n "$MEMBERS" ] && [ -z "$stopping" ] && must_be_replaced; then
      say 'is stopped, to be cloned from the primary'
      kill -QUIT "$server"
      # A stopped postmaster would never handle that signal.
      kill -CONT "$server" 2>/dev/null
    elif [ -z "$stopping" ] && is_hung; then
      say 'accepts no new connections, and is killed'
      kill -KILL "$server"
    fi
    # `wait -n` does not return for a server that has ended during the probes.
    kill -0 "$server" 2>/dev/null || break
    # Each round starts several programs, so rounds are rarer while the server works. A signal interrupts this wait.
    sleep $((failed_probes > 0 || SECONDS - began < long_life_seconds ? 2 : 4)) &
    wait -n "$server" $!
  done
  wait "$server"
  local code=$?
  server=''
  [ -z "$roles" ] || kill "$roles" 2>/dev/null
  quick_deaths=$((SECONDS - began > long_life_seconds ? 1 : quick_deaths + 1))
  return $code
}

# Before the pod is stopped, a primary has a replica promoted, and waits for it. The caller limits the time: when the
# whole shop is stopped, there is no successor.
hand_over() {
  local answer route=failover ends_at=$((SECONDS + $1))
  [[ $MEMBER != *-postgres-* ]] || route+="?cluster=${MEMBER%-postgres-*}"
  while true; do
    # The drain of a node can also stop the active database failover. Another instance then knows nothing of the command.
    if read_record; then
      [ "$MEMBER" = "$primary" ] && [ "$mode" = hot ] || break
      touch "$leaving"
      complain 'hands over to a replica'
      # Reading the record may have used up the time, and `timeout 0` would wait forever.
      answer=$(ask_failover "$((ends_at > SECONDS ? ends_at - SECONDS : 1))" POST "$route" '{}')
      tail -n 1 <<<"$answer"
      [[ $answer != HTTP/1.?' 200'* ]] || break
    fi
    sleep 0.5
    ((SECONDS < ends_at)) || break
  done
}

# Fast shutdown ends all sessions. Its checkpoint shortens the next start.
stop() {
  stopping=yes
  [ -z "$server" ] || kill -INT "$server" 2>/dev/null
}

# `tristate restore` needs only the functions.
[ "${BASH_SOURCE[0]}" = "$0" ] || return 0
if [ "${1-}" = hand-over ]; then
  [ -z "$MEMBERS" ] || hand_over "$2"
  exit 0
fi
trap stop TERM INT

rm -f "$leaving"
write_replicator_password
mkdir -p "$volume"
# `tristate restore` replaces the data while this file exists, and while this script does not have the lock.
while [ -e "$volume/restoring" ]; do
  complain 'waits for the end of a restore. If `tristate restore` was interrupted, run it again'
  [ -z "$stopping" ] || exit 0
  sleep 0.5
done
# After a forced deletion, the former pod still runs for some seconds, with the same volume. PostgreSQL's own lock does not
# see into another container, and two servers would corrupt the data. The server inherits this lock.
exec 9>"$volume/lock" || exit 1
while flock -w 1 9; (($? == 1)); do
  complain 'waits for the end of another server that uses this volume'
  [ -z "$stopping" ] || exit 0
done
# A previous container may have left this file. Its process id can belong to another process now.
rm -f "$folder/postmaster.pid"
rm -rf "$replaced"

if [ -z "$MEMBERS" ]; then
  if is_standby; then
    say "was a replica, and may lack the latest writes: return to the stage with replicas," \
      "run \`tristate database failover --to $MEMBER\`, and change the stage again"
    exit 1
  fi
  until has_data || may_create; do
    [ -z "$stopping" ] || exit 0
    sleep 1
  done
  has_data || create_cluster || exit 1
  [ ! -e "$volume/epoch" ] || touch "$ran_alone"
  run_server -c synchronous_standby_names= -c default_transaction_read_only=off "$@"
  exit
fi
while [ -z "$stopping" ] && prepare; do
  run_server "$@"
  code=$?
  [ -n "$stopping" ] || { say "ended with code $code; it is started again" && sleep $((quick_deaths > 5 ? 5 : quick_deaths)); }
done
exit 0
