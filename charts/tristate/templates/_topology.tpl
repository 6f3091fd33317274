{{/*
Processes and their addresses, in the format of the local launcher. Each instance has its own name, which the
control plane, the logs and X-Served-By show, and its own address. Services are therefore StatefulSets,
numbered from 1.
*/}}

{{/* Whether a HorizontalPodAutoscaler sets the number of instances. Takes (dict "root" $ "service" NAME). */}}
{{- define "tristate.isScaled" -}}
{{- if and .root.Values.autoscaling.enabled (include "tristate.isApplication" .service) (ne .service "search") -}}yes{{- end -}}
{{- end -}}

{{- define "tristate.processName" -}}
{{- $replicas := (get .root.Values.services .service).replicas | int -}}
{{- if and (eq .component .service) (eq $replicas 1) (not (include "tristate.isScaled" .)) -}}
{{ .service }}
{{- else -}}
{{ .component }}-$(POD_INDEX)
{{- end -}}
{{- end -}}

{{/* Host name of the n-th instance inside the cluster. Takes (dict "root" $ "service" NAME "index" N). */}}
{{- define "tristate.copyHost" -}}
{{- $name := printf "%s-%s" (include "tristate.fullname" .root) .service -}}
{{ include "tristate.statefulSetName" . }}-{{ .index }}.{{ $name }}
{{- end -}}

{{/*
Whether other services call a service over gRPC or the RPC. Only the control plane calls search. Takes (dict
"root" $ "service" NAME).
*/}}
{{- define "tristate.servesCalls" -}}
{{- if and (ne .root.Values.transport "rest") (ne .service "monolith") -}}
{{- if or (ne .service "search") (gt (int (index .root.Values.services "control-plane").replicas) 0) -}}yes{{- end -}}
{{- end -}}
{{- end -}}

{{/* Service that serves /control if the services are separate. */}}
{{- define "tristate.controlPlane" -}}
{{- ternary "control-plane" "order" (gt (int (index .Values.services "control-plane").replicas) 0) -}}
{{- end -}}

{{/*
Addresses of a service's instances, separated by commas. Every pod has them in its environment, so an additional
address restarts all services. The control plane reports the instances of the shop's services, therefore one
address is enough for them. Takes (dict "root" $ "service" NAME "port" PORT).
*/}}
{{- define "tristate.addresses" -}}
{{- $replicas := int (get .root.Values.services .service).replicas -}}
{{- $isReported := include "tristate.isReported" . -}}
{{- $addresses := list -}}
{{- range $index := untilStep 1 (add 1 (ternary 1 $replicas (ne $isReported "")) | int) 1 -}}
{{- $addresses = append $addresses (printf "%s:%d" (include "tristate.copyHost" (dict "root" $.root "service" $.service "index" $index)) $.port) -}}
{{- end -}}
{{- join "," $addresses -}}
{{- end -}}

{{/* inventory=HOST:PORT,HOST:PORT;account=…, with the ports of the transport. */}}
{{- define "tristate.peers" -}}
{{- $root := . -}}
{{- $peers := list -}}
{{- $port := ternary 8080 9090 (eq .Values.transport "rest") -}}
{{- range $service, $values := .Values.services -}}
{{- $isCalled := or (and (eq $root.Values.transport "rest") (ne $service "monolith")) (include "tristate.servesCalls" (dict "root" $root "service" $service)) -}}
{{- if and (gt (int $values.replicas) 0) $isCalled -}}
{{- $peers = append $peers (printf "%s=%s" $service (include "tristate.addresses" (dict "root" $root "service" $service "port" $port))) -}}
{{- end -}}
{{- end -}}
{{- join ";" $peers -}}
{{- end -}}

{{- define "tristate.topology" -}}
{{- $root := . -}}
{{- $processes := list -}}
{{- range $service, $values := .Values.services -}}
{{- $context := dict "root" $root "service" $service -}}
{{- $instances := list -}}
{{- range $index := untilStep 1 (add 1 (int $values.replicas) | int) 1 -}}
{{- $name := ternary $service (printf "%s-%d" $service (int $index)) (eq (int $values.replicas) 1) -}}
{{- $instances = append $instances (list $name (include "tristate.copyHost" (dict "root" $root "service" $service "index" $index))) -}}
{{- end -}}
{{- /* The control plane learns of canaries from their heartbeats, so that a canary does not restart it. */ -}}
{{- if not (include "tristate.isReported" $context) -}}
{{- range $index, $host := include "tristate.canaryHosts" $context | fromJsonArray -}}
{{- $instances = append $instances (list (printf "%s-canary-%d" $service (add1 $index)) $host) -}}
{{- end -}}
{{- end -}}
{{- range $instance := $instances -}}
{{- $host := last $instance -}}
{{- $process := dict "name" (first $instance) "service" $service "httpAddress" (printf "%s:8080" $host) -}}
{{- if include "tristate.servesCalls" (dict "root" $root "service" $service) -}}
{{- $process = set $process (printf "%sAddress" $root.Values.transport) (printf "%s:9090" $host) -}}
{{- end -}}
{{- $processes = append $processes $process -}}
{{- end -}}
{{- end -}}
{{- dict "stage" (int .Values.stage.number) "url" (include "tristate.url" .) "processes" $processes | toJson -}}
{{- end -}}

{{- define "tristate.url" -}}
http://{{ include "tristate.fullname" . }}:{{ .Values.exposure.port }}
{{- end -}}

{{/* Whether the control plane reports the instances of a service. Takes (dict "root" $ "service" NAME). */}}
{{- define "tristate.isReported" -}}
{{- if and (include "tristate.isApplication" .service) (ne .service "monolith") (gt (int (index .root.Values.services "control-plane").replicas) 0) -}}
yes
{{- end -}}
{{- end -}}

{{/*
Upstreams of nginx until the first view from the control plane: order=HOST:PORT,HOST:PORT;… The name of a Service has the
addresses of all instances, and stays the same when their number changes.
*/}}
{{- define "tristate.upstreams" -}}
{{- $root := . -}}
{{- $upstreams := list -}}
{{- range $service, $values := .Values.services -}}
{{- if gt (int $values.replicas) 0 -}}
{{- $context := dict "root" $root "service" $service "port" 8080 -}}
{{- $all := printf "%s-%s:8080" (include "tristate.fullname" $root) $service -}}
{{- $upstreams = append $upstreams (printf "%s=%s" $service (ternary $all (include "tristate.addresses" $context) (ne (include "tristate.isReported" $context) ""))) -}}
{{- end -}}
{{- end -}}
{{- join ";" $upstreams -}}
{{- end -}}

{{/* Parameters of a connection string for postgres.external.tls: ?sslmode=verify-full&sslrootcert=FILE. A string without them means prefer. */}}
{{- define "tristate.databaseTls" -}}
{{- $tls := .Values.postgres.external.tls -}}
{{- if and (not .Values.postgres.enabled) (ne $tls.mode "prefer") -}}
?sslmode={{ $tls.mode }}
{{- if $tls.caSecret -}}
&sslrootcert=/run/tristate/database-ca/{{ .Values.postgres.external.tls.caKey }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Databases for orders, one for each shard: order_1,order_2 */}}
{{- define "tristate.orderDatabases" -}}
{{- $database := .Values.services.order.database -}}
{{- $shards := int .Values.postgres.orderShards -}}
{{- $databases := list -}}
{{- range $shard := untilStep 1 (add 1 $shards | int) 1 -}}
{{- $databases = append $databases (ternary $database (printf "%s_%d" $database (int $shard)) (eq $shards 1)) -}}
{{- end -}}
{{- join "," $databases -}}
{{- end -}}

{{/*
account=account;inventory=inventory;orders=order_1,order_2 for a service with a database for each context;
empty for a service with a single database. Takes (dict "root" $ "service" NAME).
*/}}
{{- define "tristate.contexts" -}}
{{- $values := .root.Values -}}
{{- $orders := printf "orders=%s" (include "tristate.orderDatabases" .root) -}}
{{- if and (eq .service "monolith") $values.postgres.split -}}
account={{ $values.services.account.database }};inventory={{ $values.services.inventory.database }};{{ $orders }}
{{- else if and (eq .service "order") (gt (int $values.postgres.orderShards) 1) -}}
{{ $orders }}
{{- end -}}
{{- end -}}

{{/* Databases of a service, each with a role of the same name: account,inventory. Takes (dict "root" $ "service" NAME). */}}
{{- define "tristate.databasesOf" -}}
{{- $contexts := include "tristate.contexts" . -}}
{{- if $contexts -}}
{{ regexReplaceAll ";?[a-z]+=" $contexts "," | trimPrefix "," }}
{{- else -}}
{{ (get .root.Values.services .service).database }}
{{- end -}}
{{- end -}}

{{/* Databases of all services, each with a role of the same name, separated by spaces. */}}
{{- define "tristate.databases" -}}
{{- $root := . -}}
{{- $databases := list -}}
{{- range $service, $values := .Values.services -}}
{{- if and $values.database (gt (int $values.replicas) 0) -}}
{{- $databases = concat $databases (splitList "," (include "tristate.databasesOf" (dict "root" $root "service" $service))) -}}
{{- end -}}
{{- end -}}
{{- $databases | uniq | join " " -}}
{{- end -}}

{{- define "tristate.redisUrl" -}}
{{- if .Values.redis.externalUrl -}}
{{ .Values.redis.externalUrl }}
{{- else if .Values.redis.enabled -}}
redis://{{ include "tristate.fullname" . }}-redis:6379
{{- end -}}
{{- end -}}

{{/* Addresses of the store for its clients; empty without a store. */}}
{{- define "tristate.storeUrls" -}}
{{- if .Values.store.external -}}
{{ .Values.store.external }}
{{- else -}}
{{- $name := printf "%s-store" (include "tristate.fullname" .) -}}
{{- $urls := list -}}
{{- range $index := untilStep 1 (add 1 (int .Values.store.replicas) | int) 1 -}}
{{- $urls = append $urls (printf "http://%s-%d.%s:2379" $name $index $name) -}}
{{- end -}}
{{- join "," $urls -}}
{{- end -}}
{{- end -}}
