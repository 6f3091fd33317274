# Values of the complete shop (stage 10). Helm and the local launcher (`npm start`) both read them. The files
# in stages/ are overlays for the earlier stages. values.schema.json rejects unknown keys. A key left blank keeps
# its default.

stage:
  number: 10
  name: services
  pressure: >-
    After a timeout an order can stay half done. Each application has a fixed list of addresses, which
    includes crashed instances.
  change: >-
    The services call each other over gRPC. A control plane detects unavailable instances. A coordinator logs
    one decision for each order, and every service carries it out.
  gain: >-
    An order across three databases has one outcome, even if a process crashes midway. Each instance can be
    replaced without downtime.
  newProblem: >-
    Every order depends on the coordinator, and waits while its standby takes over. There are more processes
    to operate than at any other stage.

# Processes of the shop. Each entry is the only declaration of its service: docs/guide/add-a-service.md adds one.
#   replicas          number of instances
#   database          name of its database and of its role
#   databasePoolSize  connections of each instance
#   routes            paths that nginx passes to it, each with all paths below it. With $ at the end: only that path
#   calls             services whose API it may call; `coordinator` lets it start transactions
#   participant       true: it executes branches of transactions, has failpoints, and `verify` checks it
# order, inventory, account and a service of your own can run another version (docs/guide/judge-a-release.md):
#   program           folder with its main.ts, in services/ or examples/; or the path of a JavaScript file
#   image             its image in a cluster, if that of the shop does not contain the program
#   canary            a second version beside it: {program, image, replicas: 1, percent: 10}
# A service of your own needs a program, and can also have:
#   orderBranch       its action that becomes a branch of every order
#   orderBranchPosition  sorts the added branches: lower numbers run first, equal ones alphabetically; by default 0
#   env               its environment variables, such as {PAGE_SIZE: 20}
#   secretEnv         names of its secret variables: from the shell or .env, or from the Secret FULLNAME-NAME-env
#   timeoutMs         longest silence before or within a response; by default orders.deadlineMs + 4000
services:
  order:
    replicas: 2
    database: orders
    databasePoolSize: 8
    routes: [/api/orders, /api/docs, /api/openapi.json]
    calls: [inventory, account, coordinator]
    participant: true
  inventory:
    replicas: 2
    database: inventory
    databasePoolSize: 8
    routes: [/api/products, /control/products]
    participant: true
  account:
    replicas: 2
    database: account
    databasePoolSize: 8
    routes: [/api/accounts, /api/tokens, /api/transfers]
    calls: [coordinator]
    participant: true
  # One instance is active. The others are standbys: one takes over within 2 s.
  coordinator:
    replicas: 2
    database: coordinator
    databasePoolSize: 8
  # Lists products from an index in memory. With 0 replicas, inventory queries the database instead.
  search:
    replicas: 1
    database: inventory
    databasePoolSize: 4
    routes: [/api/products$]
  control-plane:
    replicas: 1
    routes: [/control]
  # Promotes a replica when the primary fails.
  database-failover:
    replicas: 2
    routes: [/control/database]
  # All services in one process, for stages 1 to 8.
  monolith:
    replicas: 0
    database: shop
    databasePoolSize: 16

# Calls between the services: grpc, rpc (docs/how-it-works/transport.md), or rest. rest has neither a coordinator nor a control
# plane: set their replicas to 0.
transport: grpc

orders:
  # Commit protocol of orders that name none: saga, tcc, 2pc, 3pc or none.
  protocol: saga
  # 3pc and none can destroy money and stock, so a request that names either needs the admin token in X-Admin-Token, unless
  # it names `protocol`. With true, every customer may choose them.
  allowUnsafeProtocols: false
  # Time that POST /api/orders waits for the outcome. Then the response is 202 PENDING.
  deadlineMs: 2000
  # Maximum of orders in flight at the coordinator. Further orders get 429 with Retry-After.
  maxInFlight: 4096
  # Concurrent orders and transfers share SQL statements, messages and writes of the coordinator's log, and under load they
  # wait briefly for each other. With false, each has its own, also in added services; use it to measure what batching buys.
  # What remains shared is the same as at stage 9: PostgreSQL's group commit, queries for the WAL position, waits for a
  # synchronous replica, cache invalidations, and network packets. Stages without a coordinator never batch.
  batching: true
  # Time after which the log records and fences of an ended transaction are deleted: 10s or more (units s, m, h, d), or
  # forever. The orders themselves stay.
  retention: 7d

catalogue:
  # Number of products, from the standard 194 to 50000. The shop adds the missing ones at its start, and removes none.
  # Without the search service, each list and each search reads all of them.
  products: 194

# nginx in front of all instances. If disabled, only instances of the monolith can serve; on one machine they
# use the shop's port and the next ones.
frontDoor:
  enabled: true
  # One worker forwards more requests than the default services can serve, and hands them over in larger batches.
  workers: 1
  # Idle connections that each worker keeps to each service.
  upstreamKeepAlive: 512
  # IPv4 addresses or networks of proxies, such as 10.244.0.0/16, whose X-Forwarded-For names the client. nginx ignores
  # this header of all others. `tristate --kube` reaches nginx from 127.0.0.1.
  trustedProxies: [127.0.0.1]
  # Number of nginx pods. While one is replaced, the other serves. The local launcher always starts one nginx.
  replicas: 2

# Load balancing after the start. `tristate balance set` changes it at run time.
balancing:
  # Strategy of nginx: round-robin, weighted, least-conn, ip-hash, consistent-hash or random-two.
  frontDoor: round-robin
  # Strategy of calls between services: one of the above, least-request, ewma or pinned.
  grpc: round-robin
  # true: weights follow the load that the instances report.
  adaptive: false
  # true: an instance that fails requests leaves the traffic for a while.
  eject: false

postgres:
  # false: use the server at postgres.external, without replicas and database failover.
  enabled: true
  # true: accounts, inventory and orders of the monolith get a database each, named by services.*.database.
  # false: they share one. Separate services always have their own.
  split: false
  # Number of databases for orders, sharded by account. Above 1, their names end with _1, _2 and so on. The
  # coordinator supports only 1.
  orderShards: 1
  # shared: one PostgreSQL cluster holds all databases. separate: each database has a cluster of its own, which
  # fails over alone. No effect while the monolith keeps all data in one database, as below stage 8.
  layout: shared
  # Number of streaming replicas of each cluster. 0: only a primary.
  replicas: 2
  # Condition for the commit of a write. flush: a replica has it on disk, so that it survives every failover.
  # remote_apply: a replica also shows it to reads. none: no replica, so that a failover can lose confirmed orders.
  # While all replicas are down, flush and remote_apply refuse writes, and reads go on. No effect with `replicas: 0`.
  synchronous: flush
  # hot: a replica is promoted automatically when the primary fails. cold: only by command.
  failover: hot
  # Factor for the time without a response after which a replica is promoted. 1: about 3 s. 3: 8 to 9 s, for
  # machines so busy that a healthy server may not respond for seconds.
  patience: 1
  # Replicas with a larger lag get no reads.
  maxReplicaLagMs: 10000
  # Node of the PostgreSQL servers in a cluster. beside: the node of the monolith. apart: another node, if
  # there is one. With `machines`, beside also means that both share the CPU of one machine.
  placement: apart
  # true: all connections pass a TCP proxy, which can cut or delay them. It adds latency to every call.
  networkFaults: false
  # PostgreSQL's max_prepared_transactions: three for each order in flight with 2pc or 3pc. 0 disables both
  # protocols.
  maxPreparedTransactions: 256
  sharedBuffersMb: 32
  # Address of your own server, if postgres.enabled is false.
  external:
    host: ''
    port: 5432
    # Name of a server or Service with its replicas. Empty: all reads go to `host`.
    readHost: ''
    readPort: 5432
    # Addresses of databases that have servers of their own, by the name of the database, for example
    # {orders: {host: orders.example, readHost: orders-read.example}}. The ports are those above, unless the entry has
    # `port` or `readPort`. The other databases are at `host`.
    databases: {}
    # Encryption: disable, prefer, require, verify-ca or verify-full, as in libpq. `caSecret` is a Secret with the
    # certificate of your own certificate authority.
    tls: { mode: prefer, caSecret: '', caKey: ca.crt }
    # Secret with the password of each role, for example {orders: {secret: db-orders, key: password}}. The other
    # roles use secrets.existingDatabase.
    credentials: {}

# Consistency of reads without an X-Consistency header: strong, read-your-writes, monotonic, causal or
# eventual.
consistency:
  default: read-your-writes
  # Source of reads after a write of the same session. primary: always the primary. window: the primary during
  # windowMs after a write. token: any replica that has reached the position in the X-Session header.
  readYourWrites: token
  windowMs: 2000
  # Time that a read waits for a replica to catch up. Then it goes to the primary.
  waitMs: 100

# Overload protection. The limits are requests in flight for each instance. Further requests wait, and are
# rejected without any effect if their response would be late.
overload:
  enabled: true
  ordersInFlight: 72
  readsInFlight: 96

# Heartbeats of the processes, and the failure detector of the control plane.
heartbeat:
  intervalMs: 200
  # phi-accrual tolerates pauses of about a second. periodic is faster, and suspects every instance that
  # pauses. Both are always computed; `tristate members --detector` selects one at run time.
  detector: phi-accrual
  # Minimal share of a service's instances that stay in traffic, even if more are suspected.
  keepShare: 0.5
  # Time over which the traffic of a new instance grows to its full share.
  slowStartMs: 3000

# Replicated store with etcd's API. It keeps the settings of the control plane, and which database failover is active.
store:
  # Number of members: 0, 1, 3 or 5. The store works while more than half of them are available.
  replicas: 3
  # URLs of your own etcd cluster instead, separated by commas: http://etcd-0.example:2379. Set replicas to 0.
  external: ''
  # User of that etcd, whose password is in the Secret secrets.existingStore. Empty: root.
  user: ''
  # For https:// URLs: Secrets with the certificate of your own authority (ca.crt), and with a client
  # certificate (tls.crt and tls.key).
  caSecret: ''
  clientCertSecret: ''
  # Prefix of the shop's keys in that etcd. Empty: the installed one, or /tristate/shops/NAMESPACE/RELEASE/ for a
  # new release. With secrets.existingKeys it is /tristate/: set a prefix if such shops share an etcd.
  prefix: ''

redis:
  enabled: true
  maxMemoryMb: 64
  # URL of your own Redis instead of the bundled one, for example redis://redis.example:6379.
  # Its password belongs into the Secret secrets.existingRedis.
  externalUrl: ''
  # HOST:PORT of each Sentinel that watches your Redis. The host of externalUrl is then the master name: redis://mymaster.
  sentinels: []
  # Secret with the certificate of your own certificate authority (ca.crt), for a rediss:// URL.
  caSecret: ''

log:
  level: info

# Memory limits of each Node process, in MB.
node:
  maxOldSpaceMb: 192
  maxSemiSpaceMb: 4

# CPU of the machines in the stage's picture: each instance, each PostgreSQL server, Redis and nginx. The launcher
# enforces it on Linux, and in a cluster it becomes CPU limits (docs/guide/machines.md).
machines:
  # Cores of each machine, such as 0.2 or 200m. 0: no limit.
  cpu: 0
  # Other sizes for a service or a server, and locally also for one instance: {postgres: 0.5, monolith-2: 0.1}.
  overrides: {}
  # How the launcher limits. cgroup: the kernel's quota. signals: a stand-in that stops and continues the processes.
  # auto: the kernel's quota where it is allowed.
  method: auto

# Only the chart uses the values below, except that the local launcher also reads `monitoring`.

image:
  repository: tristate
  # Empty: the appVersion of the chart. A digest fixes the content: 0.11.0@sha256:…
  tag: ''
  pullPolicy: IfNotPresent
  # Tags of single programs, such as {account: tree-1a2b}, which `npm run deploy` sets so that unchanged programs keep
  # their pods. They apply only while `tag` equals `programTagsFor`, so a new `tag` reaches every program.
  programTags: {}
  programTagsFor: ''

images:
  postgres: postgres:18
  redis: redis:8
  nginx: nginx:1.30

imagePullSecrets: []

nameOverride: ''
fullnameOverride: ''

# Names of existing Secrets. Empty: generated at the first install, and kept by upgrades. `npx tristate secrets`
# prints both for GitOps tools, which would generate new ones at each sync.
secrets:
  existingKeys: ''
  # separate: only the account service holds the key that signs the tokens of users. shared: all services with users
  # hold it. auto: separate, unless an upgrade finds shared keys in the cluster. A change ends all log-ins.
  keyLayout: auto
  existingDatabase: ''
  # Password of Redis, in the key `password`. Empty: the bundled Redis has `redis-password` of existingKeys, or a generated one.
  existingRedis: ''
  # Password of your own etcd, in the key `password`. Empty: it needs no login.
  existingStore: ''

serviceAccount:
  create: true
  name: ''
  annotations: {}

# Settings of all pods.
pods:
  annotations: {}
  labels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''
  # true: spread the instances of a service over the nodes.
  topologySpread: true
  # true: the drain of a node evicts at most one instance of a service at a time.
  disruptionBudget: true
  # true: a drain evicts only one pod of the whole shop at a time, so that a small cluster keeps serving. The drain then
  # takes minutes, and waits while any pod is not ready. Applies only to the bundled PostgreSQL with replicas, and without
  # volumes.
  drainOneAtATime: true
  # Time between the request to stop a pod and SIGTERM. Requests still arrive until all clients know of the
  # removal. A service that takes turns announces its end itself, and pauses only if this value is above 5.
  preStopSeconds: 5
  terminationGracePeriodSeconds: 30
  # With a control plane, the services take turns: a pod that is asked to stop keeps serving while another pod is being
  # replaced, for at most this time, which is added to its grace period. 0: an upgrade replaces all workloads at once.
  maxTurnWaitSeconds: 180
  # Tolerance for nodes that starting pods or a build can saturate, from 1 to 10. It is the lease of the active database
  # failover in seconds, and a factor for the store's timeouts. Above 1, a slow primary or coordinator also gets more
  # time. The price: if the active database failover crashes, orders pause for about `patience` minus 1 seconds.
  patience: 4
  # User and group ids. fixed: those of the images. platform: none, so that the platform assigns them. auto: platform on
  # OpenShift, unless the release already runs with fixed ids.
  userIds: auto
  # Timing of the probes, as in Kubernetes. A pod that does not respond to `liveness` is restarted. null or
  # {enabled: false} removes a probe. The limits are long, because a restart makes an overloaded node even slower.
  probes:
    startup: { periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 300 }
    liveness: { periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6 }
    readiness: { periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 3 }
  # Other settings for single workloads, for example {redis: {nodeSelector: {disk: ssd}}}.
  overrides:
    # A server starts only after its clone or a restore, which a restart would end, so its start has no limit in practice.
    # A restart of a busy server costs more than patience.
    # With replicas, the readiness probe runs every 10 s, unless you change its periodSeconds.
    postgres:
      probes:
        startup: { failureThreshold: 100000000 }
        liveness: { timeoutSeconds: 5, failureThreshold: 12 }
        readiness: { timeoutSeconds: 5 }

# Added to all services.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Requests reserve capacity of a node. A process above its memory limit is killed. On a busy node, processes share the
# CPUs in proportion to their requests: the store and the databases must also respond while other pods start.
resources:
  service:
    requests: { cpu: 30m, memory: 72Mi }
    limits: { memory: 384Mi }
  postgres:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { memory: 512Mi }
  store:
    requests: { cpu: 40m, memory: 32Mi }
    limits: { memory: 320Mi }
  redis:
    requests: { cpu: 15m, memory: 32Mi }
    limits: { memory: 128Mi }
  nginx:
    requests: { cpu: 15m, memory: 24Mi }
    # 5,000 clients that stall with the largest headers and bodies take about 525 MiB.
    limits: { memory: 768Mi }
  frontDoor:
    requests: { cpu: 15m, memory: 64Mi }
    limits: { memory: 256Mi }
  console:
    requests: { cpu: 15m, memory: 64Mi }
    limits: { memory: 512Mi }
  load:
    requests: { cpu: 15m, memory: 96Mi }
    limits: { memory: 512Mi }
  rememberData:
    requests: { cpu: 5m, memory: 16Mi }
    limits: { memory: 128Mi }

# Adds instances of order, inventory, account, the monolith and your own services under load. `replicas` is the minimum.
autoscaling:
  enabled: false
  maxReplicas: 6
  # Average CPU time of the instances above which one is added. An idle one uses up to 50m.
  targetCpu: 250m

persistence:
  # true: PostgreSQL's servers, the store and the database failover have volumes. false: their data is deleted with the pod.
  # auto: true for a new release, and an installed release stays as it is.
  enabled: auto
  # true: servers that had data refuse to start empty. A Job records that fact, which needs the right to create a Role.
  rememberData: true
  # Empty: the default class of the cluster.
  storageClass: ''
  # false: do not check that the class exists. The check needs the right to list StorageClasses.
  checkStorageClass: true
  size: 2Gi
  # Volumes of the store's members and of the database failover. Raise them to the minimum of your storage class.
  storeSize: 512Mi
  failoverSize: 16Mi
  # true: `helm uninstall` keeps the volumes.
  retainOnUninstall: true

# true: an upgrade to a later stage carries the data to the databases of that stage, in a Job. Writes fail meanwhile, and
# the former databases are closed. A change of the stage that cannot carry the data is refused. false: each stage opens
# its own databases as they are, without the customers and orders of the former stage.
evolve:
  enabled: true
  # Stage that has the data, where the chart cannot see it: under Argo CD, or on the volumes of a removed release. 0: none.
  fromStage: 0

# Web console. It observes the shop, and is none of its services. `kubectl port-forward` opens it: no Ingress and
# no HTTPRoute leads to it.
console:
  enabled: true
  # Port of its Service.
  port: 8090
  # Address for browsers, if you publish the console through a proxy with TLS and its own log-in. `/` at the front
  # door then leads there. Empty: `/` is a page with the commands that open the console.
  publicUrl: ''

# Background visitors who browse, search and order, so that the dashboards have data.
traffic:
  enabled: false
  # Requests per second. Every tenth is an order, which stays in the database.
  rate: 5

# Access to nginx, the load balancer, from outside the cluster.
exposure:
  serviceType: ClusterIP
  port: 8080
  # Port on each node, for the types NodePort and LoadBalancer. 0: Kubernetes chooses the port.
  nodePort: 0
  # Annotations of the Service, by which most clouds configure their load balancers.
  annotations: {}
  ingress:
    enabled: false
    className: ''
    host: tristate.local
    tlsSecret: ''
    annotations: {}
  httpRoute:
    enabled: false
    gateway: ''
    gatewayNamespace: ''
    hostnames: []

# true: all connections are denied, except those that the shop needs.
networkPolicy:
  enabled: true
  # NetworkPolicy peers that may call nginx. Empty: all.
  frontDoorFrom: []
  # NetworkPolicy peers that may call the console. Empty: none, and `kubectl port-forward` still works. Each peer
  # can order and watch without a log-in, and operators send the admin token to the console without encryption.
  consoleFrom: []
  # NetworkPolicy peers that may read /metrics, besides the shop itself. Empty: none.
  metricsFrom: []

monitoring:
  invariants:
    # Pause between two checks of the invariants by the control plane, which exports the results as metrics. The pause
    # grows with the data, so that the checks use at most 5 % of the time. 0: no periodic check.
    intervalSeconds: 15
  serviceMonitor:
    enabled: false
    intervalSeconds: 15
    labels: {}
  # Alerts: outages, errors, no primary, no coordinator, late replicas, and violated or unchecked invariants.
  prometheusRule:
    enabled: false
    labels: {}
  dashboards:
    enabled: false
    labels: { grafana_dashboard: '1' }
  # OpenTelemetry collector that receives a trace of each request over HTTP, for example http://collector:4318.
  # Empty: no traces.
  otlpEndpoint: ''
