{{/*
Environment of a process, in the order of tools/launcher/servers/services.ts; a test compares the two. Takes (dict
"root" $ "service" NAME "component" NAME "workload" VALUES "serviceName" NAME), as services.yaml builds it.
*/}}
{{- define "tristate.environment" -}}
{{- $values := .root.Values -}}
{{- $service := get $values.services .service -}}
{{- $database := $service.database -}}
{{- $role := $service.database -}}
{{- $poolSize := $service.databasePoolSize | default 8 -}}
{{- if and (eq .service "database-failover") (include "tristate.isReplicated" .root) -}}
{{- $database = "cluster" -}}
{{- $role = "failover" -}}
{{- $poolSize = 2 -}}
{{- end -}}
{{- $contexts := include "tristate.contexts" . -}}
{{- $passwordFile := "password" -}}
{{- if $contexts -}}
{{- /* The process replaces {database} by the name of each database, which is also its role. */ -}}
{{- $database = "{database}" -}}
{{- $role = "{database}" -}}
{{- $passwordFile = "{database}.password" -}}
{{- end -}}
- name: POD_INDEX
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: POD_IP
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
{{- $plain := list
  (list "NODE_ENV" "production")
  (list "TRISTATE_SERVICE" .service)
  (list "TRISTATE_SERVICES" (include "tristate.declarations" .root))
  (list "TRISTATE_NAME" (include "tristate.processName" .))
  (list "TRISTATE_STAGE" ($values.stage.number | int | toString))
  (list "TRISTATE_HTTP_ADDRESS" "0.0.0.0:8080")
  (list "TRISTATE_ADVERTISED_HOST" (printf "$(POD_NAME).%s" .serviceName))
  (list "TRISTATE_SECRETS_DIR" "/run/tristate/secrets")
  (list "TRISTATE_HEARTBEAT_INTERVAL_MS" ($values.heartbeat.intervalMs | int | toString))
  (list "TRISTATE_HEARTBEAT_DETECTOR" $values.heartbeat.detector)
  (list "TRISTATE_HEARTBEAT_KEEP_SHARE" ($values.heartbeat.keepShare | toString))
  (list "TRISTATE_HEARTBEAT_SLOW_START_MS" ($values.heartbeat.slowStartMs | int | toString))
  (list "TRISTATE_LOG_LEVEL" $values.log.level)
-}}
{{- if include "tristate.servesCalls" . -}}
{{- $plain = append $plain (list "TRISTATE_CALL_ADDRESS" "$(POD_IP):9090") -}}
{{- end -}}
{{- if ne .service "monolith" -}}
{{- $plain = append $plain (list "TRISTATE_TRANSPORT" $values.transport) -}}
{{- $plain = append $plain (list "TRISTATE_PEERS" (include "tristate.peers" .root)) -}}
{{- end -}}
{{- $program := .workload.program | default .service -}}
{{- $image := include "tristate.programImage" (list .root $program) -}}
{{- $image = .workload.image | default (ternary "" $image (hasSuffix (print ":" .root.Chart.AppVersion) $image)) -}}
{{- with list (ternary "" $program (eq (base $program) .service)) $image | compact -}}
{{- $plain = append $plain (list "TRISTATE_RELEASE" (join "," .)) -}}
{{- end -}}
{{- if ne .component .service -}}
{{- $plain = append $plain (list "TRISTATE_CANARY_PERCENT" (.workload.percent | int | toString)) -}}
{{- end -}}
{{- with include "tristate.plannedCanaries" (dict "root" .root "services" $service.calls "port" (ternary 8080 9090 (eq $values.transport "rest"))) -}}
{{- $plain = append $plain (list "TRISTATE_CANARIES" .) -}}
{{- end -}}
{{- $watches := has .service (list "control-plane" "database-failover") -}}
{{- with include "tristate.storeUrls" .root -}}
{{- if $watches -}}
{{- $plain = append $plain (list "TRISTATE_STORE_URLS" .) -}}
{{- if $values.store.external -}}
{{- $plain = concat $plain (include "tristate.externalStoreEnvironment" $.root | fromYamlArray) -}}
{{- else -}}
{{- $plain = append $plain (list "TRISTATE_STORE_PASSWORD_FILE" "/run/tristate/secrets/admin-token") -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- /* A change of these settings must not restart the control plane and the database failover. */ -}}
{{- if not $watches -}}
{{- $plain = concat $plain (list
  (list "TRISTATE_ORDER_PROTOCOL" $values.orders.protocol)
  (list "TRISTATE_ORDER_DEADLINE_MS" ($values.orders.deadlineMs | int | toString))
  (list "TRISTATE_ORDER_MAX_IN_FLIGHT" ($values.orders.maxInFlight | int | toString))
  (list "TRISTATE_CONSISTENCY_DEFAULT" $values.consistency.default)
  (list "TRISTATE_CONSISTENCY_READ_YOUR_WRITES" $values.consistency.readYourWrites)
  (list "TRISTATE_CONSISTENCY_WINDOW_MS" ($values.consistency.windowMs | int | toString))
  (list "TRISTATE_CONSISTENCY_WAIT_MS" ($values.consistency.waitMs | int | toString))
  (list "TRISTATE_OVERLOAD" (ternary "on" "off" $values.overload.enabled))
  (list "TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT" ($values.overload.ordersInFlight | int | toString))
  (list "TRISTATE_OVERLOAD_READS_IN_FLIGHT" ($values.overload.readsInFlight | int | toString))
) -}}
{{- if $values.orders.allowUnsafeProtocols -}}
{{- $plain = append $plain (list "TRISTATE_ORDER_ALLOW_UNSAFE_PROTOCOLS" "on") -}}
{{- end -}}
{{- if not $values.orders.batching -}}
{{- $plain = append $plain (list "TRISTATE_ORDER_BATCHING" "off") -}}
{{- end -}}
{{- with include "tristate.redisUrl" .root -}}
{{- $plain = append $plain (list "TRISTATE_REDIS_URL" .) -}}
{{- end -}}
{{- with $values.redis.sentinels -}}
{{- $plain = append $plain (list "TRISTATE_REDIS_SENTINELS" (join "," .)) -}}
{{- end -}}
{{- if include "tristate.redisPassword" .root | fromJson -}}
{{- $plain = append $plain (list "TRISTATE_REDIS_PASSWORD_FILE" "/run/tristate/redis/password") -}}
{{- end -}}
{{- if and $values.redis.externalUrl $values.redis.caSecret -}}
{{- $plain = append $plain (list "TRISTATE_REDIS_CA_FILE" "/run/tristate/redis-ca/ca.crt") -}}
{{- end -}}
{{- end -}}
{{- if ne .service "database-failover" -}}
{{- $plain = concat $plain (list
  (list "TRISTATE_BALANCING_FRONT_DOOR" $values.balancing.frontDoor)
  (list "TRISTATE_BALANCING_GRPC" $values.balancing.grpc)
  (list "TRISTATE_BALANCING_ADAPTIVE" (ternary "on" "off" $values.balancing.adaptive))
) -}}
{{- if $values.balancing.eject -}}
{{- $plain = append $plain (list "TRISTATE_BALANCING_EJECT" "on") -}}
{{- end -}}
{{- end -}}
{{- if has .service (list "monolith" (include "tristate.controlPlane" .root)) -}}
{{- $plain = append $plain (list "TRISTATE_TOPOLOGY" (include "tristate.topology" .root)) -}}
{{- $plain = append $plain (list "TRISTATE_ORDER_RETENTION" $values.orders.retention) -}}
{{- end -}}
{{- if eq .service "control-plane" -}}
{{- $plain = append $plain (list "TRISTATE_INVARIANTS_INTERVAL_SECONDS" ($values.monitoring.invariants.intervalSeconds | int | toString)) -}}
{{- end -}}
{{- if and (has .service (list "monolith" "inventory")) (gt (int $values.catalogue.products) 194) -}}
{{- $plain = append $plain (list "TRISTATE_CATALOGUE_PRODUCTS" ($values.catalogue.products | int | toString)) -}}
{{- end -}}
{{- with $values.monitoring.otlpEndpoint -}}
{{- $plain = append $plain (list "TRISTATE_OTLP_ENDPOINT" .) -}}
{{- end -}}
{{- if and (or (eq .service "monolith") (include "tristate.collectorPorts" .root)) $values.console.publicUrl -}}
{{- $plain = append $plain (list "TRISTATE_CONSOLE_URL" $values.console.publicUrl) -}}
{{- end -}}
{{- $allMembers := include "tristate.databaseMembers" (dict "root" .root "components" (keys .root.clusters | sortAlpha)) -}}
{{- if $database -}}
{{- /* The database failover connects to all clusters. */ -}}
{{- $databases := ternary (include "tristate.databases" .root | splitList " ") (include "tristate.databasesOf" . | splitList ",") (eq $role "failover") -}}
{{- $servers := include "tristate.serversOf" (dict "root" .root "database" (first $databases)) | fromJson -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_URL" (printf "postgres://%s@%s/%s%s" $role $servers.address $database (include "tristate.databaseTls" .root))) -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_PASSWORD_FILE" (printf "/run/tristate/database/%s" $passwordFile)) -}}
{{- with $contexts -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_CONTEXTS" .) -}}
{{- end -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_POOL_SIZE" ($poolSize | int | toString)) -}}
{{- if eq $role "failover" -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_MEMBERS" $allMembers) -}}
{{- else if and $contexts $servers.cluster -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_MEMBERS" "") -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_SERVERS" (include "tristate.serversByDatabase" (dict "root" .root "databases" $databases))) -}}
{{- else -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_MEMBERS" $servers.members) -}}
{{- with $servers.readAddress -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_READ_ADDRESS" .) -}}
{{- end -}}
{{- with $servers.cluster -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_CLUSTER" .) -}}
{{- end -}}
{{- end -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_MAX_REPLICA_LAG_MS" ($values.postgres.maxReplicaLagMs | int | toString)) -}}
{{- end -}}
{{- if and (eq .service "database-failover") (include "tristate.isReplicated" .root) -}}
{{- $plain = append $plain (list "TRISTATE_CLUSTER_RECORD" "/var/lib/tristate/cluster.json") -}}
{{- $plain = append $plain (list "TRISTATE_REPLICATION_MEMBERS" $allMembers) -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_SYNCHRONOUS" $values.postgres.synchronous) -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_FAILOVER" $values.postgres.failover) -}}
{{- $plain = append $plain (list "TRISTATE_DATABASE_PATIENCE" ($values.postgres.patience | toString)) -}}
{{- $plain = append $plain (list "TRISTATE_NODE_PATIENCE" ($values.pods.patience | toString)) -}}
{{- end -}}
{{- if eq .service "coordinator" -}}
{{- $plain = append $plain (list "TRISTATE_NODE_PATIENCE" ($values.pods.patience | toString)) -}}
{{- end -}}
{{- with .turnSeconds -}}
{{- $plain = append $plain (list "TRISTATE_MAX_TURN_WAIT_SECONDS" (toString .)) -}}
{{- end -}}
{{- $withReferences := list "TRISTATE_NAME" "TRISTATE_ADVERTISED_HOST" "TRISTATE_CALL_ADDRESS" -}}
{{- range $plain }}
- name: {{ first . }}
  value: {{ ternary (last .) (include "tristate.literal" (toString (last .))) (has (first .) $withReferences) | quote }}
{{- end }}
{{- end -}}

{{/* A text that reaches a container as it is. Kubernetes would expand $(NAME), and reads $$ as $. */}}
{{- define "tristate.literal" -}}
{{- ternary (replace "$" "$$" .) . (regexMatch `\$[($]` .) -}}
{{- end -}}

{{/*
The variables of `extraEnv`, and of a service's `env` and `secretEnv`, as a list. The later source replaces a variable of
the same name. Takes (dict "root" $ "service" NAME).
*/}}
{{- define "tristate.ownEnvironment" -}}
{{- $values := get .root.Values.services .service -}}
{{- $secrets := $values.secretEnv | default list -}}
{{- $list := list -}}
{{- range .root.Values.extraEnv -}}
{{- if not (or (has .name $secrets) (hasKey ($values.env | default dict) .name)) -}}{{- $list = append $list . -}}{{- end -}}
{{- end -}}
{{- range $name, $value := $values.env -}}
{{- if not (has $name $secrets) -}}
{{- $list = append $list (dict "name" $name "value" (include "tristate.text" $value | include "tristate.literal")) -}}
{{- end -}}
{{- end -}}
{{- $secret := printf "%s-%s-env" (include "tristate.fullname" .root) .service -}}
{{- range $secrets -}}
{{- $list = append $list (dict "name" . "valueFrom" (dict "secretKeyRef" (dict "name" $secret "key" .))) -}}
{{- end -}}
{{- toYaml $list -}}
{{- end -}}
