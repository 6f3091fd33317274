# The complete shop (stage 10) in containers, with the topology of the chart and of `npm start`; a test
# compares the three. It needs Docker Compose 1.29 or newer.
#
#     docker compose up --detach                            http://localhost:8080, console at http://localhost:8090
#     docker compose --profile observability up --detach    adds Prometheus and Grafana, http://localhost:3000
#     docker compose --profile traffic up --detach          adds background visitors, so that the dashboards have data
#     TRISTATE_OTLP_ENDPOINT=http://jaeger:4318 docker compose --profile tracing up --detach
#                                                           adds Jaeger with a trace of each request, http://localhost:16686
#     docker compose exec control-plane node --print 'fs.readFileSync("/run/tristate/secrets/admin-token", "utf8")'
#                                                           the admin token, for operators of the console
#     TRISTATE_TRANSPORT=rpc docker compose up --detach     the services call each other over the RPC of this project
#     docker compose down --volumes                         deletes containers and data
#
# Passwords and keys are generated at the first start, into volumes. Mounts of this repository's files have the option z,
# without which SELinux would keep the containers from reading them.

x-hardened: &hardened
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: unless-stopped
  init: false
  logging: { driver: json-file, options: { max-size: 10m, max-file: '3' } }

x-tristate: &tristate
  <<: *hardened
  image: tristate:${TRISTATE_VERSION:-0.11.0}
  # `secrets` builds the image for all services.
  pull_policy: never
  tmpfs: ['/tmp:size=64m']
  stop_grace_period: 20s

x-environment: &environment
  NODE_ENV: production
  TRISTATE_STAGE: '10'
  TRISTATE_SECRETS_DIR: /run/tristate/secrets
  TRISTATE_HEARTBEAT_INTERVAL_MS: '200'
  TRISTATE_HEARTBEAT_DETECTOR: phi-accrual
  TRISTATE_HEARTBEAT_KEEP_SHARE: '0.5'
  TRISTATE_HEARTBEAT_SLOW_START_MS: '3000'
  TRISTATE_LOG_LEVEL: info
  TRISTATE_OTLP_ENDPOINT: ${TRISTATE_OTLP_ENDPOINT:-}
  OTEL_EXPORTER_OTLP_ENDPOINT: ${OTEL_EXPORTER_OTLP_ENDPOINT:-}
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: ${OTEL_EXPORTER_OTLP_TRACES_ENDPOINT:-}
  OTEL_EXPORTER_OTLP_PROTOCOL: ${OTEL_EXPORTER_OTLP_PROTOCOL:-}
  OTEL_EXPORTER_OTLP_HEADERS: ${OTEL_EXPORTER_OTLP_HEADERS:-}
  OTEL_EXPORTER_OTLP_COMPRESSION: ${OTEL_EXPORTER_OTLP_COMPRESSION:-}
  OTEL_EXPORTER_OTLP_TIMEOUT: ${OTEL_EXPORTER_OTLP_TIMEOUT:-}
  OTEL_TRACES_EXPORTER: ${OTEL_TRACES_EXPORTER:-}
  OTEL_TRACES_SAMPLER: ${OTEL_TRACES_SAMPLER:-}
  OTEL_TRACES_SAMPLER_ARG: ${OTEL_TRACES_SAMPLER_ARG:-}
  OTEL_RESOURCE_ATTRIBUTES: ${OTEL_RESOURCE_ATTRIBUTES:-}
  OTEL_SERVICE_NAME: ${OTEL_SERVICE_NAME:-}
  OTEL_BSP_MAX_QUEUE_SIZE: ${OTEL_BSP_MAX_QUEUE_SIZE:-}
  OTEL_BSP_SCHEDULE_DELAY: ${OTEL_BSP_SCHEDULE_DELAY:-}
  OTEL_SDK_DISABLED: ${OTEL_SDK_DISABLED:-}
  # grpc or rpc
  TRISTATE_TRANSPORT: ${TRISTATE_TRANSPORT:-grpc}
  TRISTATE_PEERS: account=account-1:9090,account-2:9090;coordinator=coordinator-1:9090,coordinator-2:9090;inventory=inventory-1:9090,inventory-2:9090;order=order-1:9090,order-2:9090;control-plane=control-plane:9090;search=search:9090;database-failover=database-failover-1:9090,database-failover-2:9090

x-balancing: &balancing
  TRISTATE_BALANCING_FRONT_DOOR: round-robin
  TRISTATE_BALANCING_GRPC: round-robin
  TRISTATE_BALANCING_ADAPTIVE: 'off'

x-store-clients: &store-clients
  TRISTATE_STORE_URLS: http://store-1:2379,http://store-2:2379,http://store-3:2379
  TRISTATE_STORE_PASSWORD_FILE: /run/tristate/secrets/admin-token

# Only for services that handle orders: a change must not restart the control plane and the database failover.
x-orders: &orders
  TRISTATE_ORDER_PROTOCOL: saga
  TRISTATE_ORDER_DEADLINE_MS: '2000'
  TRISTATE_ORDER_MAX_IN_FLIGHT: '4096'
  TRISTATE_CONSISTENCY_DEFAULT: read-your-writes
  TRISTATE_CONSISTENCY_READ_YOUR_WRITES: token
  TRISTATE_CONSISTENCY_WINDOW_MS: '2000'
  TRISTATE_CONSISTENCY_WAIT_MS: '100'
  TRISTATE_OVERLOAD: 'on'
  TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT: '72'
  TRISTATE_OVERLOAD_READS_IN_FLIGHT: '96'
  TRISTATE_REDIS_URL: redis://redis:6379

x-database: &database
  TRISTATE_DATABASE_PASSWORD_FILE: /run/tristate/database/password
  TRISTATE_DATABASE_POOL_SIZE: '8'
  TRISTATE_DATABASE_MEMBERS: &members postgres-1=postgres-1:5432,postgres-2=postgres-2:5432,postgres-3=postgres-3:5432
  TRISTATE_DATABASE_MAX_REPLICA_LAG_MS: '10000'

x-healthy:
  &healthy # Readiness: a process that cannot reach its database is not there for others yet. Node would take a second to ask.
  test:
    - CMD
    - bash
    - -c
    - exec 3<>/dev/tcp/$$TRISTATE_NAME/8080; printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3; grep -q ' 200 ' <&3
  interval: 5s
  timeout: 4s
  retries: 60

# More CPU time for the database failover and PostgreSQL: on a small machine, a starting shop would delay
# health checks, and cause a promotion.
x-first: &first
  cpu_shares: 4096

x-store: &store
  <<: [*tristate, *first]
  depends_on:
    secrets: { condition: service_completed_successfully }
  healthcheck:
    test:
      [
        CMD,
        bash,
        -c,
        "exec 3<>/dev/tcp/127.0.0.1/2379; printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3; grep -q ' 200 ' <&3",
      ]
    interval: 5s
    timeout: 4s
    retries: 60

x-postgres: &postgres
  <<: [*hardened, *first]
  image: ${TRISTATE_MIRROR:-}postgres:18
  user: '999:999'
  entrypoint: [bash, /opt/tristate/server.sh]
  command:
    - -c
    - port=5432
    - -c
    - listen_addresses=*
    - -c
    - unix_socket_directories=/tmp
    - -c
    - max_connections=300
    - -c
    - max_prepared_transactions=256
    - -c
    - shared_buffers=32MB
    - -c
    - max_pred_locks_per_transaction=10
    - -c
    - jit=off
    - -c
    - io_method=sync
    - -c
    - max_parallel_workers_per_gather=0
    - -c
    - autovacuum_max_workers=2
    - -c
    - wal_level=replica
    - -c
    - max_wal_senders=10
    - -c
    - max_replication_slots=10
    - -c
    - max_slot_wal_keep_size=1GB
    - -c
    - wal_receiver_status_interval=1s
    - -c
    - wal_retrieve_retry_interval=200ms
    - -c
    - wal_sender_timeout=10s
    - -c
    - wal_receiver_timeout=10s
    - -c
    - hot_standby_feedback=off
    - -c
    - max_standby_streaming_delay=2s
    - -c
    - recovery_init_sync_method=syncfs
  tmpfs: ['/tmp:size=64m']
  shm_size: 64m
  stop_grace_period: 20s
  depends_on:
    secrets: { condition: service_completed_successfully }
  healthcheck:
    test: [CMD, pg_isready, -q, -h, /tmp]
    interval: 3s
    timeout: 3s
    retries: 60

x-postgres-environment: &postgres-environment
  MEMBERS: *members
  # Name of both instances. Each one forwards requests to the active one.
  DATABASE_FAILOVER: database-failover:8080
  PGDATA: /var/lib/postgresql/18/shop
  # In a volume of all servers. While this file exists, they refuse to start with an empty database.
  HAD_DATA: /var/lib/tristate/had-data

services:
  # Generates the secrets at the first start, and copies each service's secrets to its volume. Only this
  # container runs as root, because the volumes belong to three different users.
  secrets:
    <<: *tristate
    # Only here: Compose builds services in parallel, and several builds of one tag collide.
    build:
      context: .
      args: { TRISTATE_MIRROR: '${TRISTATE_MIRROR:-}', TRISTATE_NPM_MIRROR: '${TRISTATE_NPM_MIRROR:-}' }
    user: '0:0'
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    restart: 'no'
    network_mode: none
    command:
      - dist/bundle/services/secrets/main.js
      - /secrets
      - account=account
      - inventory=inventory
      - order=orders
      - coordinator=coordinator
      - search=inventory
      - control-plane=
      - database-failover=failover
      - front-door=
      - console=
      - postgres=
      - redis=
      - store=
      - postgres-had-data
      - record
      - store-1
      - store-2
      - store-3
      - nginx
    volumes:
      - secrets:/secrets/all
      - secrets-account:/secrets/account
      - secrets-inventory:/secrets/inventory
      - secrets-order:/secrets/order
      - secrets-coordinator:/secrets/coordinator
      - secrets-search:/secrets/search
      - secrets-control-plane:/secrets/control-plane
      - secrets-database-failover:/secrets/database-failover
      - secrets-front-door:/secrets/front-door
      - secrets-console:/secrets/console
      - secrets-postgres:/secrets/postgres
      - secrets-redis:/secrets/redis
      - secrets-store:/secrets/store
      - postgres-had-data:/secrets/postgres-had-data
      - record:/secrets/record
      - store-1:/secrets/store-1
      - store-2:/secrets/store-2
      - store-3:/secrets/store-3
      - nginx:/secrets/nginx

  postgres-1:
    <<: *postgres
    environment:
      <<: *postgres-environment
      MEMBER: postgres-1
    volumes:
      - postgres-1:/var/lib/postgresql
      - postgres-had-data:/var/lib/tristate
      - secrets-postgres:/run/tristate:ro
      - ./charts/tristate/files/postgres-server.sh:/opt/tristate/server.sh:ro,z
      - ./deploy/postgres/databases:/opt/tristate/databases:ro,z

  postgres-2:
    <<: *postgres
    environment:
      <<: *postgres-environment
      MEMBER: postgres-2
    volumes:
      - postgres-2:/var/lib/postgresql
      - postgres-had-data:/var/lib/tristate
      - secrets-postgres:/run/tristate:ro
      - ./charts/tristate/files/postgres-server.sh:/opt/tristate/server.sh:ro,z
      - ./deploy/postgres/databases:/opt/tristate/databases:ro,z

  postgres-3:
    <<: *postgres
    environment:
      <<: *postgres-environment
      MEMBER: postgres-3
    volumes:
      - postgres-3:/var/lib/postgresql
      - postgres-had-data:/var/lib/tristate
      - secrets-postgres:/run/tristate:ro
      - ./charts/tristate/files/postgres-server.sh:/opt/tristate/server.sh:ro,z
      - ./deploy/postgres/databases:/opt/tristate/databases:ro,z

  redis:
    <<: *hardened
    image: ${TRISTATE_MIRROR:-}redis:8
    user: '999:999'
    # Redis has no option for a password file, and overwrites its command line when it starts.
    entrypoint:
      - sh
      - -ec
      - password=$$(cat /run/tristate/redis/password); exec redis-server "$$@" --requirepass "$$password"
      - sh
    command:
      [
        --bind,
        '*',
        --protected-mode,
        'no',
        --port,
        '6379',
        --save,
        '',
        --appendonly,
        'no',
        --maxmemory,
        64mb,
        --maxmemory-policy,
        allkeys-lru,
      ]
    tmpfs: ['/data:size=16m']
    depends_on:
      secrets: { condition: service_completed_successfully }
    healthcheck:
      test: [CMD-SHELL, 'REDISCLI_AUTH=$$(cat /run/tristate/redis/password) redis-cli -e ping']
      interval: 3s
      timeout: 3s
      retries: 20
    volumes:
      - secrets-redis:/run/tristate:ro

  # Keeps the settings of the control plane, and which database failover is active. More than half of the members must run.
  store-1:
    <<: *store
    command:
      - --max-old-space-size=96
      - --max-semi-space-size=1
      - dist/bundle/services/store/main.js
      - --name=store-1
      - --client=0.0.0.0:2379
      - --advertise-client=store-1:2379
      - --peer=0.0.0.0:2380
      - &store-members --members=store-1=store-1:2380,store-2=store-2:2380,store-3=store-3:2380
      - --data=/var/lib/tristate/store
      - --password-file=/run/tristate/secrets/admin-token
      - --max-mb=64
      - --keep-revisions=1000
    volumes:
      - store-1:/var/lib/tristate
      - secrets-store:/run/tristate:ro

  store-2:
    <<: *store
    command:
      - --max-old-space-size=96
      - --max-semi-space-size=1
      - dist/bundle/services/store/main.js
      - --name=store-2
      - --client=0.0.0.0:2379
      - --advertise-client=store-2:2379
      - --peer=0.0.0.0:2380
      - *store-members
      - --data=/var/lib/tristate/store
      - --password-file=/run/tristate/secrets/admin-token
      - --max-mb=64
      - --keep-revisions=1000
    volumes:
      - store-2:/var/lib/tristate
      - secrets-store:/run/tristate:ro

  store-3:
    <<: *store
    command:
      - --max-old-space-size=96
      - --max-semi-space-size=1
      - dist/bundle/services/store/main.js
      - --name=store-3
      - --client=0.0.0.0:2379
      - --advertise-client=store-3:2379
      - --peer=0.0.0.0:2380
      - *store-members
      - --data=/var/lib/tristate/store
      - --password-file=/run/tristate/secrets/admin-token
      - --max-mb=64
      - --keep-revisions=1000
    volumes:
      - store-3:/var/lib/tristate
      - secrets-store:/run/tristate:ro

  # Promotes a replica when the primary fails, and assigns each PostgreSQL server its role. The store decides which instance is active.
  database-failover-1:
    <<: [*tristate, *first]
    command:
      [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/database-failover/main.js]
    environment:
      <<: [*environment, *store-clients, *database]
      TRISTATE_SERVICE: database-failover
      TRISTATE_NAME: database-failover-1
      TRISTATE_HTTP_ADDRESS: database-failover-1:8080
      TRISTATE_CALL_ADDRESS: database-failover-1:9090
      TRISTATE_DATABASE_URL: postgres://failover@postgres-1:5432/cluster
      TRISTATE_DATABASE_POOL_SIZE: '2'
      TRISTATE_CLUSTER_RECORD: /var/lib/tristate/cluster.json
      TRISTATE_REPLICATION_MEMBERS: *members
      TRISTATE_DATABASE_SYNCHRONOUS: flush
      TRISTATE_DATABASE_FAILOVER: hot
      TRISTATE_DATABASE_PATIENCE: '1'
    depends_on:
      secrets: { condition: service_completed_successfully }
    networks: { default: { aliases: [database-failover] } }
    healthcheck: *healthy
    volumes:
      - secrets-database-failover:/run/tristate:ro
      - record:/var/lib/tristate

  database-failover-2:
    <<: [*tristate, *first]
    command:
      [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/database-failover/main.js]
    environment:
      <<: [*environment, *store-clients, *database]
      TRISTATE_SERVICE: database-failover
      TRISTATE_NAME: database-failover-2
      TRISTATE_HTTP_ADDRESS: database-failover-2:8080
      TRISTATE_CALL_ADDRESS: database-failover-2:9090
      TRISTATE_DATABASE_URL: postgres://failover@postgres-1:5432/cluster
      TRISTATE_DATABASE_POOL_SIZE: '2'
      TRISTATE_CLUSTER_RECORD: /var/lib/tristate/cluster.json
      TRISTATE_REPLICATION_MEMBERS: *members
      TRISTATE_DATABASE_SYNCHRONOUS: flush
      TRISTATE_DATABASE_FAILOVER: hot
      TRISTATE_DATABASE_PATIENCE: '1'
    depends_on:
      secrets: { condition: service_completed_successfully }
    networks: { default: { aliases: [database-failover] } }
    healthcheck: *healthy
    volumes:
      - secrets-database-failover:/run/tristate:ro
      - record:/var/lib/tristate

  control-plane:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/control-plane/main.js]
    environment:
      <<: [*environment, *store-clients, *balancing]
      TRISTATE_SERVICE: control-plane
      TRISTATE_NAME: control-plane
      TRISTATE_HTTP_ADDRESS: control-plane:8080
      TRISTATE_CALL_ADDRESS: control-plane:9090
      TRISTATE_ORDER_RETENTION: ${TRISTATE_ORDER_RETENTION:-7d}
      TRISTATE_INVARIANTS_INTERVAL_SECONDS: '${TRISTATE_INVARIANTS_INTERVAL_SECONDS:-15}'
      TRISTATE_TOPOLOGY: >-
        {"stage": 10, "url": "http://localhost:8080", "processes": [
        {"name": "account-1", "service": "account", "httpAddress": "account-1:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "account-1:9090"},
        {"name": "account-2", "service": "account", "httpAddress": "account-2:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "account-2:9090"},
        {"name": "coordinator-1", "service": "coordinator", "httpAddress": "coordinator-1:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "coordinator-1:9090"},
        {"name": "coordinator-2", "service": "coordinator", "httpAddress": "coordinator-2:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "coordinator-2:9090"},
        {"name": "inventory-1", "service": "inventory", "httpAddress": "inventory-1:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "inventory-1:9090"},
        {"name": "inventory-2", "service": "inventory", "httpAddress": "inventory-2:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "inventory-2:9090"},
        {"name": "order-1", "service": "order", "httpAddress": "order-1:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "order-1:9090"},
        {"name": "order-2", "service": "order", "httpAddress": "order-2:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "order-2:9090"},
        {"name": "control-plane", "service": "control-plane", "httpAddress": "control-plane:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "control-plane:9090"},
        {"name": "search", "service": "search", "httpAddress": "search:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "search:9090"},
        {"name": "database-failover-1", "service": "database-failover", "httpAddress": "database-failover-1:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "database-failover-1:9090"},
        {"name": "database-failover-2", "service": "database-failover", "httpAddress": "database-failover-2:8080", "${TRISTATE_TRANSPORT:-grpc}Address": "database-failover-2:9090"}
        ]}
    depends_on:
      secrets: { condition: service_completed_successfully }
    healthcheck: *healthy
    volumes:
      - secrets-control-plane:/run/tristate:ro

  coordinator-1:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/coordinator/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: coordinator
      TRISTATE_NAME: coordinator-1
      TRISTATE_HTTP_ADDRESS: coordinator-1:8080
      TRISTATE_CALL_ADDRESS: coordinator-1:9090
      TRISTATE_DATABASE_URL: postgres://coordinator@postgres-1:5432/coordinator
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-coordinator:/run/tristate:ro

  coordinator-2:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/coordinator/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: coordinator
      TRISTATE_NAME: coordinator-2
      TRISTATE_HTTP_ADDRESS: coordinator-2:8080
      TRISTATE_CALL_ADDRESS: coordinator-2:9090
      TRISTATE_DATABASE_URL: postgres://coordinator@postgres-1:5432/coordinator
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-coordinator:/run/tristate:ro

  account-1:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/account/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: account
      TRISTATE_NAME: account-1
      TRISTATE_HTTP_ADDRESS: account-1:8080
      TRISTATE_CALL_ADDRESS: account-1:9090
      TRISTATE_DATABASE_URL: postgres://account@postgres-1:5432/account
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-account:/run/tristate:ro

  account-2:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/account/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: account
      TRISTATE_NAME: account-2
      TRISTATE_HTTP_ADDRESS: account-2:8080
      TRISTATE_CALL_ADDRESS: account-2:9090
      TRISTATE_DATABASE_URL: postgres://account@postgres-1:5432/account
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-account:/run/tristate:ro

  inventory-1:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/inventory/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: inventory
      TRISTATE_NAME: inventory-1
      TRISTATE_HTTP_ADDRESS: inventory-1:8080
      TRISTATE_CALL_ADDRESS: inventory-1:9090
      TRISTATE_DATABASE_URL: postgres://inventory@postgres-1:5432/inventory
      TRISTATE_REDIS_PASSWORD_FILE: /run/tristate/redis/password
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-inventory:/run/tristate:ro

  inventory-2:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/inventory/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: inventory
      TRISTATE_NAME: inventory-2
      TRISTATE_HTTP_ADDRESS: inventory-2:8080
      TRISTATE_CALL_ADDRESS: inventory-2:9090
      TRISTATE_DATABASE_URL: postgres://inventory@postgres-1:5432/inventory
      TRISTATE_REDIS_PASSWORD_FILE: /run/tristate/redis/password
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-inventory:/run/tristate:ro

  order-1:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/order/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: order
      TRISTATE_NAME: order-1
      TRISTATE_HTTP_ADDRESS: order-1:8080
      TRISTATE_CALL_ADDRESS: order-1:9090
      TRISTATE_DATABASE_URL: postgres://orders@postgres-1:5432/orders
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-order:/run/tristate:ro

  order-2:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/order/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: order
      TRISTATE_NAME: order-2
      TRISTATE_HTTP_ADDRESS: order-2:8080
      TRISTATE_CALL_ADDRESS: order-2:9090
      TRISTATE_DATABASE_URL: postgres://orders@postgres-1:5432/orders
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
      redis: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-order:/run/tristate:ro

  # Reads from the database of inventory, without a cache.
  search:
    <<: *tristate
    command: [--max-old-space-size=192, --max-semi-space-size=4, dist/bundle/services/search/main.js]
    environment:
      <<: [*environment, *balancing, *orders, *database]
      TRISTATE_SERVICE: search
      TRISTATE_NAME: search
      TRISTATE_HTTP_ADDRESS: search:8080
      TRISTATE_CALL_ADDRESS: search:9090
      TRISTATE_DATABASE_URL: postgres://inventory@postgres-1:5432/inventory
      TRISTATE_DATABASE_POOL_SIZE: '4'
    depends_on:
      postgres-1: { condition: service_healthy }
      database-failover-1: { condition: service_healthy }
    healthcheck: *healthy
    volumes:
      - secrets-search:/run/tristate:ro

  # nginx does not start without a configuration. This container writes the first one, and ends.
  front-door-configuration:
    <<: *tristate
    restart: 'no'
    command: [dist/bundle/services/front-door/main.js]
    environment: &front-door-environment
      TRISTATE_FRONT_DOOR_ONCE: 'yes'
      TRISTATE_FRONT_DOOR_SIGNAL: 'no'
      TRISTATE_FRONT_DOOR_FOLDER: /run/nginx
      TRISTATE_FRONT_DOOR_LISTEN: '8080'
      TRISTATE_FRONT_DOOR_WORKERS: '1'
      TRISTATE_FRONT_DOOR_UPSTREAM_KEEP_ALIVE: '512'
      # Requests of this machine arrive from a private address, which the engine chooses.
      TRISTATE_FRONT_DOOR_TRUSTED_PROXIES: ${TRISTATE_TRUSTED_PROXIES-10.0.0.0/8,172.16.0.0/12,192.168.0.0/16}
      TRISTATE_FRONT_DOOR_STRATEGY: round-robin
      TRISTATE_HEARTBEAT_KEEP_SHARE: '0.5'
      TRISTATE_FRONT_DOOR_UPSTREAMS: account=account-1:8080,account-2:8080;coordinator=coordinator-1:8080,coordinator-2:8080;inventory=inventory-1:8080,inventory-2:8080;order=order-1:8080,order-2:8080;control-plane=control-plane:8080;search=search:8080;database-failover=database-failover-1:8080,database-failover-2:8080
      TRISTATE_ORDER_DEADLINE_MS: '2000'
      TRISTATE_OVERLOAD: 'on'
      TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT: '72'
      TRISTATE_OVERLOAD_READS_IN_FLIGHT: '96'
      TRISTATE_SECRETS_DIR: /run/tristate/secrets
      TRISTATE_CONTROL_PLANE_URL: http://control-plane:8080
      TRISTATE_CONSOLE_URL: http://localhost:${TRISTATE_CONSOLE_PORT:-8090}
    depends_on:
      secrets: { condition: service_completed_successfully }
    volumes: &front-door-volumes
      - nginx:/run/nginx
      - secrets-front-door:/run/tristate:ro

  # Like the console, it publishes its port on the loopback interface only.
  nginx:
    <<: *hardened
    image: ${TRISTATE_MIRROR:-}nginx:1.30
    user: '1000:1000'
    entrypoint: [bash, /opt/tristate/run.sh]
    ports:
      - '127.0.0.1:${TRISTATE_PORT:-8080}:8080'
    tmpfs: ['/tmp:size=16m']
    stop_signal: SIGQUIT
    depends_on:
      front-door-configuration: { condition: service_completed_successfully }
    healthcheck:
      test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/8080']
      interval: 3s
      timeout: 3s
      retries: 20
    volumes:
      - nginx:/run/nginx
      - ./deploy/nginx/run.sh:/opt/tristate/run.sh:ro,z

  # Writes the configuration of nginx after each change of the members. The container of nginx watches the file.
  front-door:
    <<: *tristate
    command: [--max-old-space-size=64, dist/bundle/services/front-door/main.js]
    environment:
      <<: *front-door-environment
      TRISTATE_FRONT_DOOR_ONCE: 'no'
    depends_on:
      nginx: { condition: service_started }
    volumes: *front-door-volumes

  # Web console. It observes the shop, and is no part of it. Labs run in this container too.
  console:
    <<: *tristate
    command: [dist/bundle/services/console/main.js]
    environment:
      NODE_ENV: production
      TRISTATE_CONSOLE_ADDRESS: 0.0.0.0:8080
      TRISTATE_CONSOLE_SHOP_URL: http://nginx:8080
      TRISTATE_CONSOLE_WHERE: compose
      TRISTATE_SECRETS_DIR: /run/tristate/secrets
      TRISTATE_LOG_LEVEL: info
    ports:
      - '127.0.0.1:${TRISTATE_CONSOLE_PORT:-8090}:8080'
    depends_on:
      secrets: { condition: service_completed_successfully }
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /healthz HTTP/1.0\r\nHost:localhost\r\n\r\n' >&3; grep -q ' 200 ' <&3
      interval: 5s
      timeout: 4s
      retries: 20
    volumes:
      - secrets-console:/run/tristate:ro

  # Background visitors. The last argument is their number of requests per second.
  traffic:
    <<: *tristate
    profiles: [traffic]
    command: [dist/packages/load/traffic/main.js, 'http://nginx:8080', '${TRISTATE_TRAFFIC_RATE:-5}']
    depends_on:
      nginx: { condition: service_started }

  prometheus:
    <<: *hardened
    profiles: [observability]
    image: prom/prometheus:v3.13.7
    user: '65534:65534'
    command:
      [
        --config.file=/etc/prometheus/prometheus.yml,
        --storage.tsdb.path=/prometheus,
        --storage.tsdb.retention.time=2d,
      ]
    ports:
      - '127.0.0.1:${TRISTATE_PROMETHEUS_PORT:-9091}:9090'
    volumes:
      - ./deploy/prometheus/prometheus.yml:/etc/prometheus/prometheus.yml:ro,z
      - prometheus:/prometheus

  # Collects the traces of all services in memory, and shows them.
  jaeger:
    <<: *hardened
    profiles: [tracing]
    image: jaegertracing/jaeger:2.23.0
    ports:
      - '127.0.0.1:${TRISTATE_JAEGER_PORT:-16686}:16686'
    tmpfs: ['/tmp:size=64m']

  # Anonymous users of this machine can view the dashboards, and cannot change them.
  grafana:
    <<: *hardened
    profiles: [observability]
    image: grafana/grafana:13.4.1
    user: '472:0'
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: 'true'
      GF_AUTH_BASIC_ENABLED: 'false'
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: 'true'
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      # The Prometheus data source is a plugin in the image. An update would stop it, and then fail on the read-only files.
      GF_PLUGINS_PREINSTALL_AUTO_UPDATE: 'false'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/tristate/dashboards/shop.json
    ports:
      - '127.0.0.1:${TRISTATE_GRAFANA_PORT:-3000}:3000'
    tmpfs: ['/tmp:size=64m']
    volumes:
      - ./deploy/grafana/datasource.yml:/etc/grafana/provisioning/datasources/tristate.yml:ro,z
      - ./deploy/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/tristate.yml:ro,z
      - ./charts/tristate/files/dashboards:/etc/tristate/dashboards:ro,z
      - grafana:/var/lib/grafana

volumes:
  secrets: {}
  secrets-account: {}
  secrets-inventory: {}
  secrets-order: {}
  secrets-coordinator: {}
  secrets-search: {}
  secrets-control-plane: {}
  secrets-database-failover: {}
  secrets-front-door: {}
  secrets-console: {}
  secrets-postgres: {}
  secrets-redis: {}
  secrets-store: {}
  record: {}
  store-1: {}
  store-2: {}
  store-3: {}
  postgres-1: {}
  postgres-2: {}
  postgres-3: {}
  postgres-had-data: {}
  nginx: {}
  prometheus: {}
  grafana: {}
