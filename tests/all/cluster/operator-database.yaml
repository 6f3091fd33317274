# What the operator CloudNativePG makes of deploy/cloudnativepg/cluster.yaml: a Service for the primary and one for the
# replicas, encrypted connections only, and commits that wait for a replica. It has no failover.
apiVersion: v1
kind: Service
metadata: { name: shop-db-rw }
spec: { selector: { statefulset.kubernetes.io/pod-name: shop-db-0 }, ports: [{ port: 5432 }] }
---
apiVersion: v1
kind: Service
metadata: { name: shop-db-ro }
spec: { selector: { statefulset.kubernetes.io/pod-name: shop-db-1 }, ports: [{ port: 5432 }] }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: shop-db }
data:
  server.sh: |
    set -eu
    export PGDATA=/var/lib/postgresql/data PGHOST=/tmp
    if [ "$HOSTNAME" = shop-db-1 ]; then
      until pg_basebackup --pgdata "$PGDATA" --write-recovery-conf --host shop-db-rw --username replicator; do sleep 1; done
      exec postgres "$@"
    fi
    # The encoding and the locale are the operator's defaults. Without them, initdb would take both from the image.
    initdb --username postgres --auth trust --encoding UTF8 --locale C
    printf '%s\n' 'local all all trust' 'hostssl replication replicator all trust' 'hostssl all all all scram-sha-256' \
      > "$PGDATA/pg_hba.conf"
    pg_ctl start --wait --options "-c listen_addresses='' -c unix_socket_directories=/tmp"
    psql --username postgres --command 'CREATE ROLE replicator LOGIN REPLICATION'
    for role in account inventory orders coordinator; do
      psql --username postgres --command "CREATE ROLE $role LOGIN PASSWORD '$(cat "/run/$role/password")'"
      createdb --username postgres --owner "$role" "$role"
    done
    pg_ctl stop --wait
    exec postgres -c 'synchronous_standby_names=ANY 1 (*)' "$@"
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: shop-db }
spec:
  serviceName: shop-db
  replicas: 2
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: shop-db } }
  template:
    metadata: { labels: { app: shop-db } }
    spec:
      securityContext:
        {
          runAsNonRoot: true,
          runAsUser: 999,
          runAsGroup: 999,
          fsGroup: 999,
          seccompProfile: { type: RuntimeDefault },
        }
      containers:
        - name: postgres
          image: postgres:18
          command: [bash, /run/script/server.sh]
          args:
            - -cssl=on
            - -cssl_cert_file=/run/tls/tls.crt
            - -cssl_key_file=/run/tls/tls.key
            - -cunix_socket_directories=/tmp
            - -clisten_addresses=*
            - -cmax_connections=300
            - -cmax_prepared_transactions=256
          readinessProbe: { exec: { command: [pg_isready, --host, /tmp] } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: script, mountPath: /run/script }
            - { name: tls, mountPath: /run/tls }
            - { name: data, mountPath: /var/lib/postgresql }
            - { name: account, mountPath: /run/account }
            - { name: inventory, mountPath: /run/inventory }
            - { name: orders, mountPath: /run/orders }
            - { name: coordinator, mountPath: /run/coordinator }
      volumes:
        - { name: script, configMap: { name: shop-db } }
        - { name: tls, secret: { secretName: shop-db-server, defaultMode: 0440 } }
        - { name: data, emptyDir: {} }
        - { name: account, secret: { secretName: shop-db-account } }
        - { name: inventory, secret: { secretName: shop-db-inventory } }
        - { name: orders, secret: { secretName: shop-db-orders } }
        - { name: coordinator, secret: { secretName: shop-db-coordinator } }
