{{- include "tristate.prepareValues" . -}}
{{/* Combinations of values that values.schema.json cannot check. Each message contains the fix. */}}
{{- include "tristate.checkDeclarations" . -}}
{{- include "tristate.checkCanaries" . -}}
{{- include "tristate.checkNames" . -}}
{{- include "tristate.checkMachines" . -}}
{{- include "tristate.checkOwnSecrets" . -}}
{{- if eq (toJson .Values.enabled) "false" -}}
{{- fail "enabled is false, but only a parent chart can leave out the shop: give its dependency a condition, such as tristate.enabled" -}}
{{- end -}}
{{- $services := .Values.services -}}
{{- $serving := 0 -}}
{{- range $service, $values := $services -}}
{{- $serving = add $serving (int $values.replicas) -}}
{{- end -}}
{{- if and (not .Values.frontDoor.enabled) (ne (int $serving) (int $services.monolith.replicas)) -}}
{{- fail (printf "frontDoor.enabled is false, but %d processes are not the monolith. Without nginx, only the monolith can serve: set the replicas of all other services to 0" (int (sub $serving (int $services.monolith.replicas)))) -}}
{{- end -}}
{{- if and (gt (int $services.monolith.replicas) 0) (gt (int $services.order.replicas) 0) -}}
{{- fail "services.monolith and services.order both accept orders: set the replicas of one of them to 0, as the overlays in stages/ do" -}}
{{- end -}}
{{- if eq (int $services.monolith.replicas) 0 -}}
{{- $needed := list "order" "inventory" "account" -}}
{{- if or (gt (int $services.coordinator.replicas) 0) (gt (int (index $services "control-plane").replicas) 0) -}}
{{- $needed = concat $needed (list "coordinator" "control-plane") -}}
{{- end -}}
{{- range $service := $needed -}}
{{- if eq (int (get $services $service).replicas) 0 -}}
{{- fail (printf "services.%s.replicas is 0: without the monolith, the shop needs at least one replica of each of %s" $service (join ", " $needed)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if eq .Values.transport "rest" -}}
{{- range $service := list "coordinator" "control-plane" -}}
{{- if gt (int (get $services $service).replicas) 0 -}}
{{- fail (printf "transport is rest, but services.%s.replicas is %d, and this service supports only grpc and rpc: set its replicas to 0, or transport to grpc or rpc" $service (int (get $services $service).replicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and .Values.store.external (gt (int .Values.store.replicas) 0) -}}
{{- fail (printf "store.external is set, but store.replicas is %d: set store.replicas to 0 to use that etcd cluster" (int .Values.store.replicas)) -}}
{{- end -}}
{{- if and (gt (int (index $services "database-failover").replicas) 1) (eq (int .Values.store.replicas) 0) (not .Values.store.external) -}}
{{- fail "services.database-failover.replicas is 2, but without a store both instances would be active: set it to 1, or store.replicas to 3" -}}
{{- end -}}
{{- if gt (int .Values.postgres.orderShards) 1 -}}
{{- if gt (int $services.coordinator.replicas) 0 -}}
{{- fail (printf "postgres.orderShards is %d, but the coordinator supports only one database for orders: set postgres.orderShards to 1, or services.coordinator.replicas to 0" (int .Values.postgres.orderShards)) -}}
{{- end -}}
{{- if and (gt (int $services.monolith.replicas) 0) (not .Values.postgres.split) -}}
{{- fail (printf "postgres.orderShards is %d, but postgres.split is false, and a shared database has no shards: set postgres.split to true, or postgres.orderShards to 1" (int .Values.postgres.orderShards)) -}}
{{- end -}}
{{- end -}}
{{- if .Values.postgres.enabled -}}
{{- if and (eq .Values.postgres.placement "beside") (or (ne (int $services.monolith.replicas) 1) (gt (int .Values.postgres.replicas) 0)) -}}
{{- fail "postgres.placement is beside, which needs one monolith and one PostgreSQL server: set services.monolith.replicas to 1 and postgres.replicas to 0, or postgres.placement to apart" -}}
{{- end -}}
{{- if and (gt (int .Values.postgres.replicas) 0) (eq (int (index $services "database-failover").replicas) 0) -}}
{{- fail "postgres.replicas is above 0: set services.database-failover.replicas to 1 or 2, since the database failover chooses the primary" -}}
{{- end -}}
{{- if and (eq (int .Values.postgres.replicas) 0) (gt (int (index $services "database-failover").replicas) 0) -}}
{{- fail (printf "services.database-failover.replicas is %d, but there is no replica to promote: set it to 0, or postgres.replicas above 0" (int (index $services "database-failover").replicas)) -}}
{{- end -}}
{{- with regexFind `:(9|1[0-79]|2[0-9])([.-][^/]*)?$` (.Values.images.postgres | splitList "@" | first) -}}
{{- fail (printf "images.postgres is %s, but the servers' settings and data folder need PostgreSQL 18: choose an image of that version, such as postgres:18" $.Values.images.postgres) -}}
{{- end -}}
{{- if .Values.postgres.external.host -}}
{{- fail "postgres.external.host is set, but postgres.enabled is true: set postgres.enabled to false to use that database" -}}
{{- end -}}
{{- if .Values.postgres.external.databases -}}
{{- fail "postgres.external.databases is set, but postgres.enabled is true: set postgres.enabled to false to use those databases" -}}
{{- end -}}
{{- if and (eq .Values.postgres.placement "beside") (include "tristate.isSeparate" .) -}}
{{- fail "postgres.placement is beside, but with postgres.layout=separate each database has its own machines: set postgres.placement to apart" -}}
{{- end -}}
{{- range $component, $_ := .clusters -}}
{{- if hasKey $services $component -}}
{{- fail (printf "services.%s has the name of a PostgreSQL cluster: give the service another name" $component) -}}
{{- end -}}
{{- end -}}
{{- else -}}
{{- include "tristate.checkExternalDatabases" . -}}
{{- if not .Values.secrets.existingDatabase -}}
{{- range $role := splitList " " (include "tristate.databases" .) -}}
{{- if not (hasKey $.Values.postgres.external.credentials $role) -}}
{{- fail (printf "postgres.enabled is false, and the password of the role %s is unknown: set postgres.external.credentials.%s, or secrets.existingDatabase to a Secret with the key ROLE.password for each role (commands: docs/reference/standard-engines.md)" $role $role) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and .Values.postgres.external.tls.caSecret (has .Values.postgres.external.tls.mode (list "disable" "prefer" "require")) -}}
{{- fail (printf "postgres.external.tls.caSecret is set, but the mode %s does not check the server: set postgres.external.tls.mode to verify-full" .Values.postgres.external.tls.mode) -}}
{{- end -}}
{{- if or (gt (int .Values.postgres.replicas) 0) (gt (int (index $services "database-failover").replicas) 0) -}}
{{- fail "postgres.enabled is false: set postgres.replicas and services.database-failover.replicas to 0, since an external database has its own failover" -}}
{{- end -}}
{{- end -}}
{{- if and .Values.redis.sentinels (not .Values.redis.externalUrl) -}}
{{- fail "redis.sentinels is set: set redis.externalUrl to the master name that they know, such as redis://mymaster" -}}
{{- end -}}
{{- if and .Values.redis.caSecret (not (hasPrefix "rediss://" .Values.redis.externalUrl)) -}}
{{- fail "redis.caSecret is set, but redis.externalUrl does not begin with rediss://, which encrypts the connection" -}}
{{- end -}}
{{- if and .Values.monitoring.serviceMonitor.enabled .Values.networkPolicy.enabled (not .Values.networkPolicy.metricsFrom) -}}
{{- fail "monitoring.serviceMonitor.enabled is true, but a NetworkPolicy blocks Prometheus: set networkPolicy.metricsFrom to the peers of its pods, for example [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]" -}}
{{- end -}}
{{- if .Values.postgres.networkFaults -}}
{{- fail "only the local launcher supports postgres.networkFaults: set it to false, and cut the network of a cluster with a NetworkPolicy" -}}
{{- end -}}
{{- if and (has .Values.orders.protocol (list "2pc" "3pc")) .Values.postgres.enabled (eq (int .Values.postgres.maxPreparedTransactions) 0) -}}
{{- fail (printf "orders.protocol is %s, but postgres.maxPreparedTransactions is 0: set it to three for each order in flight, for example 256" .Values.orders.protocol) -}}
{{- end -}}
{{- if .Values.autoscaling.enabled -}}
{{- range $service, $values := $services -}}
{{- $replicas := int $values.replicas -}}
{{- if and (include "tristate.isScaled" (dict "root" $ "service" $service)) (gt $replicas (int $.Values.autoscaling.maxReplicas)) -}}
{{- fail (printf "services.%s.replicas is %d, above autoscaling.maxReplicas (%d): raise the maximum, or lower the replicas" $service $replicas (int $.Values.autoscaling.maxReplicas)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and .Values.exposure.httpRoute.enabled (not .Values.exposure.httpRoute.gateway) -}}
{{- fail "exposure.httpRoute.enabled is true: set exposure.httpRoute.gateway to the name of the Gateway" -}}
{{- end -}}
{{- if ge (int .Values.pods.preStopSeconds) (int .Values.pods.terminationGracePeriodSeconds) -}}
{{- fail "pods.preStopSeconds must be below pods.terminationGracePeriodSeconds: otherwise pods are killed while they serve requests" -}}
{{- end -}}
{{- $installed := values .installedClusters | first | default dict -}}
{{- $volumes := dict -}}
{{- if and .clusters .Values.persistence.enabled (not $installed) -}}
{{- $found := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" | default dict -}}
{{- $volumes = include "tristate.ofClusters" (dict "root" . "found" $found) | fromJson -}}
{{- end -}}
{{- with include "tristate.clusterRefusal" (dict "root" . "volumes" $volumes) -}}
{{- fail . -}}
{{- end -}}
{{- with and .clusters (include "tristate.volumeRefusal" (dict "root" . "installed" $installed)) -}}
{{- fail . -}}
{{- end -}}
{{- $needsVolumes := and .Values.persistence.enabled (or .Values.postgres.enabled (gt (int .Values.store.replicas) 0)) -}}
{{- if and $needsVolumes .Values.persistence.checkStorageClass (not .installedKeeper) -}}
{{- $classes := lookup "storage.k8s.io/v1" "StorageClass" "" "" | default dict -}}
{{- with include "tristate.storageRefusal" (dict "root" . "classes" $classes) -}}
{{- fail . -}}
{{- end -}}
{{- end -}}
{{- if hasKey $services "remember-data" -}}
{{- fail "services.remember-data would share the labels of a Job of the chart: give the service another name" -}}
{{- end -}}
{{- range $service, $key := dict "store" "storeSize" "database-failover" "failoverSize" -}}
{{- $name := include "tristate.statefulSetName" (dict "root" $ "service" $service) -}}
{{- $installed := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name | default dict -}}
{{- with include "tristate.sizeRefusal" (dict "root" $ "installed" $installed "key" $key) -}}
{{- fail . -}}
{{- end -}}
{{- end -}}
{{- $store := .Values.store -}}
{{- if and (not $store.external) (or $store.user $store.prefix $store.caSecret $store.clientCertSecret .Values.secrets.existingStore) -}}
{{- fail "a login, a certificate or a prefix for etcd is set, but store.external is empty: set it to the URLs of your etcd" -}}
{{- end -}}
{{- if and (or $store.caSecret $store.clientCertSecret) (contains "http://" $store.external) -}}
{{- fail "a certificate for etcd is set, but store.external has a URL without encryption: use https://" -}}
{{- end -}}
{{- if or (contains "@" $store.external) (and $store.user (not .Values.secrets.existingStore)) -}}
{{- fail "a login to etcd needs store.user and secrets.existingStore, a Secret with the key password, and has no place in store.external" -}}
{{- end -}}
