# The topology of the full shop, stage 10. It is read by Helm and by the local launcher (`npm start`); the files
# in stages/ are overlays on it. values.schema.json refuses a key that is not known.

stage:
  number: 10
  name: services
  pressure: >-
    Applications that call each other over REST know each other's addresses by heart, and each of them
    invents its own way to undo half an order.
  change: >-
    gRPC between the services, a registry that knows what runs, and a coordinator that owns the decision of
    every order that spans services.
  gain: >-
    An order across three databases ends in one outcome, also when a process dies on the way, and every copy
    of a service can be replaced while the shop is open.
  newProblem: >-
    Every remote call can end in a third state, and everything from here on is about living with it.

# How many processes run of each service. `database` names the service's own database and its role.
services:
  order:
    replicas: 2
    database: orders
    databasePoolSize: 8
  inventory:
    replicas: 2
    database: inventory
    databasePoolSize: 8
  account:
    replicas: 2
    database: account
    databasePoolSize: 8
  # One is active; another is a standby that takes over within 2 s.
  coordinator:
    replicas: 2
    database: coordinator
    databasePoolSize: 8
  # Lists products from an index in memory that follows the products' database; without it inventory scans that.
  search:
    replicas: 1
    database: inventory
    databasePoolSize: 4
  registry:
    replicas: 1
  # Watches over the primary and its replicas, and promotes a replica when the primary is gone.
  supervisor:
    replicas: 1
  # All services in one process, for the stages before they were split.
  monolith:
    replicas: 0
    database: shop
    databasePoolSize: 16

# How services that are apart call each other: grpc, or rest, which knows neither a coordinator nor a registry.
transport: grpc

orders:
  # The commit protocol of an order that does not name one: saga, tcc, 2pc, 3pc or none.
  protocol: saga
  # How long POST /api/orders waits for the outcome before it answers 202 PENDING.
  deadlineMs: 2000
  # Orders that the coordinator has under way at once. More are answered 429 with Retry-After.
  maxUnderWay: 4096

# nginx, the door in front of every copy. Without it the copies of the monolith serve themselves, on one machine at the
# door's port and those after it.
frontDoor:
  enabled: true
  workers: 2
  # Idle connections that each worker keeps to each service.
  upstreamKeepAlive: 128
  # Pods of nginx; on one machine there is one.
  replicas: 1

# How copies are chosen at the start; `tristate balance set` changes it while the shop is open.
balancing:
  # By nginx: round-robin, weighted, least-conn, ip-hash, consistent-hash or random-two.
  frontDoor: round-robin
  # By a service that calls another: one of those, least-request or ewma.
  grpc: round-robin
  # Whether weights follow the load that the copies tell of.
  adaptive: false

postgres:
  # false: the database is another's, at postgres.external, without replicas of ours and without the supervisor.
  enabled: true
  # Whether each context of the monolith (accounts, inventory, orders) has a database of its own, those that services.account,
  # services.inventory and services.order name, instead of one for all. Services have their own in any case.
  split: false
  # Databases of orders, each with the orders of some accounts: above 1 the one that services.order names, with _1, _2 and so on at its
  # end. A coordinator needs 1.
  orderShards: 1
  # Streaming replicas of the primary; 0 for a primary alone.
  replicas: 2
  # What a write waits for: none (asynchronous: a failover may lose it), flush (a replica has it on disk) or
  # remote_apply (and shows it). With either of the latter, writes are refused while no replica is there.
  synchronous: none
  # hot: a replica is promoted by itself when the primary is gone; cold: by command.
  failover: hot
  # How patient one is with a primary that does not answer. 1: a replica is promoted after about 3 s. 3: after 8 to 9, for machines
  # so busy that a server that is well may not answer for seconds.
  patience: 1
  # A replica that is further behind gets no reads.
  maxReplicaLagMs: 10000
  # Where a server runs when there are several machines (a cluster's nodes): beside the only application, or apart from
  # all of them where there is room.
  placement: apart
  # TCP proxies before the servers, through which the network can be cut. They cost time with every statement.
  wires: false
  # Three for each order under way with two-phase commit; 0 would switch it off.
  maxPreparedTransactions: 256
  sharedBuffersMb: 64
  # Where the database is when postgres.enabled is false.
  external:
    host: ''
    port: 5432

# What a read shows when its X-Consistency header does not say: strong, read-your-writes, monotonic, causal, eventual.
consistency:
  default: read-your-writes
  # How a user's own writes are read: from the primary, from it for a window of time after a write, or from any replica
  # that has caught up with the token in the X-Session header.
  readYourWrites: token
  windowMs: 2000
  # How long a read waits for a replica to catch up before it goes to the primary.
  waitMs: 100

# Beyond these a process refuses what it could not answer in time, before anything is touched.
overload:
  enabled: true
  ordersUnderWay: 72
  readsUnderWay: 96

# How processes tell the registry that they live, and how it judges them.
heartbeat:
  intervalMs: 200
  # phi-accrual: waits out pauses of a second; periodic: quick, and wrong about every longer pause. Both listen always,
  # and can be switched while the shop is open.
  detector: phi-accrual
  # Never are more of a service's copies left out as dead than leaves this share of them.
  keepShare: 0.5
  # How long a copy that has just come gets less than its share.
  slowStartMs: 3000

redis:
  enabled: true
  maxMemoryMb: 64
  # A Redis of another's instead of the bundled one, for example redis://redis.example:6379.
  externalUrl: ''

log:
  level: info

# Limits for the memory of each Node process, in MB.
node:
  maxOldSpaceMb: 192
  maxSemiSpaceMb: 4

# Everything below is of Kubernetes alone; on one machine nothing reads it.

image:
  repository: tristate
  # Empty: the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent

images:
  postgres: postgres:18
  redis: redis:8
  nginx: nginx:1.29

imagePullSecrets: []

nameOverride: ''
fullnameOverride: ''

# Generated at the first install and kept at upgrades, unless Secrets of yours are named here.
secrets:
  existingKeys: ''
  existingDatabase: ''

serviceAccount:
  create: true
  name: ''
  annotations: {}

# What all pods have in common.
pods:
  annotations: {}
  labels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''
  # Copies of a service go to different nodes where there are several.
  topologySpread: true
  # At most one copy of a service is taken away at a time by a drain of its node.
  disruptionBudget: true
  # How long a pod goes on taking requests after it was told to go, until nobody sends it any.
  preStopSeconds: 5
  terminationGracePeriodSeconds: 30

# Requests are what is reserved; a process that needs more than its memory limit is ended.
resources:
  service:
    requests: { cpu: 55m, memory: 80Mi }
    limits: { memory: 384Mi }
  postgres:
    requests: { cpu: 250m, memory: 128Mi }
    limits: { memory: 512Mi }
  redis:
    requests: { cpu: 25m, memory: 32Mi }
    limits: { memory: 128Mi }
  nginx:
    requests: { cpu: 50m, memory: 24Mi }
    limits: { memory: 128Mi }
  frontDoor:
    requests: { cpu: 25m, memory: 64Mi }
    limits: { memory: 256Mi }

# More copies of order, inventory, account or the monolith while they are busy; replicas is then the least.
autoscaling:
  enabled: false
  maxReplicas: 6
  targetCpuPercent: 70

# false: data lives as long as its pod. true: in a volume of its own.
persistence:
  enabled: false
  # Empty: the cluster's default.
  storageClass: ''
  size: 2Gi
  # Whether `helm uninstall` leaves the volumes.
  retainOnUninstall: true

# How the front door is reached from outside of the cluster.
exposure:
  serviceType: ClusterIP
  port: 8080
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

# Nobody talks to anybody, but for what the shop needs.
networkPolicy:
  enabled: true
  # Who may call the front door: a list of NetworkPolicy peers; empty: everybody.
  frontDoorFrom: []
  # Who may read /metrics: a list of NetworkPolicy peers; empty: nobody else.
  metricsFrom: []

monitoring:
  serviceMonitor:
    enabled: false
    intervalSeconds: 15
    labels: {}
  dashboards:
    enabled: false
    labels: { grafana_dashboard: '1' }
