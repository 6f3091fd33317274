{{/*
The PostgreSQL clusters, and the servers of each database. A cluster is a workload whose component is `postgres` in the
layout `shared`, and DATABASE-postgres in the layout `separate`. packages/contract/database/cluster-names.ts has the same
names.
*/}}

{{/* Whether accounts, products and orders have a database each, as from stage 8 on. */}}
{{- define "tristate.hasSplitData" -}}
{{- if or .Values.postgres.split (eq (int .Values.services.monolith.replicas) 0) -}}yes{{- end -}}
{{- end -}}

{{/* Whether each database has a cluster of the chart for itself. Below stage 8 there is always one cluster. */}}
{{- define "tristate.isSeparate" -}}
{{- if and .Values.postgres.enabled (eq .Values.postgres.layout "separate") (include "tristate.hasSplitData" .) -}}yes{{- end -}}
{{- end -}}

{{/* Whether the clusters have replicas that the database failover can promote. */}}
{{- define "tristate.isReplicated" -}}
{{- if and .Values.postgres.enabled (gt (int .Values.postgres.replicas) 0) -}}yes{{- end -}}
{{- end -}}

{{/*
Name by which the services tell the cluster of a database from the others; empty if all databases share one. Equal
external addresses can lead to different servers, through a proxy, so each database counts as a cluster there too.
Takes (dict "root" $ "database" NAME).
*/}}
{{- define "tristate.clusterOf" -}}
{{- if or (include "tristate.isSeparate" .root) .root.Values.postgres.external.databases -}}
{{ replace "_" "-" .database }}
{{- end -}}
{{- end -}}

{{/* Component of the servers that hold a database. Takes (dict "root" $ "database" NAME). */}}
{{- define "tristate.componentOf" -}}
{{- with include "tristate.clusterOf" . }}{{ . }}-{{ end }}postgres
{{- end -}}

{{/* The databases of each cluster of the chart, by its component, as JSON: {"postgres": ["account", "orders"]}. */}}
{{- define "tristate.clusters" -}}
{{- $clusters := dict -}}
{{- if .Values.postgres.enabled -}}
{{- range $database := include "tristate.databases" . | splitList " " -}}
{{- $component := include "tristate.componentOf" (dict "root" $ "database" $database) -}}
{{- $_ := set $clusters $component (append (get $clusters $component | default list) $database) -}}
{{- end -}}
{{- end -}}
{{- toJson $clusters -}}
{{- end -}}

{{/* HOST:PORT of the n-th server of a cluster. Takes (dict "root" $ "component" NAME "index" N). */}}
{{- define "tristate.memberAddress" -}}
{{- $name := include "tristate.statefulSetName" (dict "root" .root "service" .component) -}}
{{ $name }}-{{ .index }}.{{ $name }}:5432
{{- end -}}

{{/* postgres-1=HOST:PORT,postgres-2=HOST:PORT; empty for single servers. Takes (dict "root" $ "components" LIST). */}}
{{- define "tristate.databaseMembers" -}}
{{- $members := list -}}
{{- if include "tristate.isReplicated" .root -}}
{{- range $component := .components -}}
{{- range $index := untilStep 1 (add 2 (int $.root.Values.postgres.replicas) | int) 1 -}}
{{- $address := include "tristate.memberAddress" (dict "root" $.root "component" $component "index" $index) -}}
{{- $members = append $members (printf "%s-%d=%s" $component (int $index) $address) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- join "," $members -}}
{{- end -}}

{{/* A host as a URL has it: an IPv6 address is in brackets. */}}
{{- define "tristate.urlHost" -}}
{{- ternary (printf "[%s]" (trimAll "[]" .)) . (contains ":" .) -}}
{{- end -}}

{{/* Fails unless `host` and `readHost` are empty, names or IP addresses. Takes (dict "key" KEY "address" MAPPING). */}}
{{- define "tristate.requireHosts" -}}
{{- $name := `\w[\w-]*(\.\w[\w-]*)*\.?` -}}
{{- $ipv6 := `((G:){6}(G:G|V4)|(G(:G){0,6})?::((G:){0,6}(G|V4))?)` | replace "G" "[0-9A-Fa-f]{1,4}" | replace "V4" `\d{1,3}(\.\d{1,3}){3}` -}}
{{- range $field, $host := pick .address "host" "readHost" -}}
{{- if and $host (not (regexMatch (printf `^(%s|%[2]s|\[%[2]s\])$` $name $ipv6) $host)) -}}
{{- fail (printf "%s.%s is %q: it must be a host name or an IP address, without a scheme or a port" $.key $field $host) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* {host, port, readHost, readPort} of a database outside of the chart, as JSON. Takes (dict "root" $ "database" NAME). */}}
{{- define "tristate.externalServer" -}}
{{- $values := .root.Values -}}
{{- $common := dict "host" $values.postgres.external.host "readHost" $values.postgres.external.readHost -}}
{{- $ports := dict "port" $values.postgres.external.port "readPort" $values.postgres.external.readPort -}}
{{- merge (dict) (get $values.postgres.external.databases .database | default $common) $ports | toJson -}}
{{- end -}}

{{/*
The servers of a database, as JSON: {cluster, address, members, readAddress}. `address` is that of the only or the first
server; the other three may be empty. Takes (dict "root" $ "database" NAME).
*/}}
{{- define "tristate.serversOf" -}}
{{- $servers := dict "cluster" (include "tristate.clusterOf" .) "members" "" "readAddress" "" -}}
{{- if .root.Values.postgres.enabled -}}
{{- $component := include "tristate.componentOf" . -}}
{{- $_ := set $servers "address" (include "tristate.memberAddress" (dict "root" .root "component" $component "index" 1)) -}}
{{- $_ = set $servers "members" (include "tristate.databaseMembers" (dict "root" .root "components" (list $component))) -}}
{{- else -}}
{{- $server := include "tristate.externalServer" . | fromJson -}}
{{- $_ := set $servers "address" (printf "%s:%d" (include "tristate.urlHost" $server.host) (int $server.port)) -}}
{{- with $server.readHost -}}
{{- $_ = set $servers "readAddress" (printf "%s:%d" (include "tristate.urlHost" .) (int $server.readPort)) -}}
{{- end -}}
{{- end -}}
{{- toJson $servers -}}
{{- end -}}

{{/* TRISTATE_DATABASE_SERVERS, for a process with databases in several clusters. Takes (dict "root" $ "databases" LIST). */}}
{{- define "tristate.serversByDatabase" -}}
{{- $all := dict -}}
{{- range $database := .databases -}}
{{- $servers := include "tristate.serversOf" (dict "root" $.root "database" $database) | fromJson -}}
{{- $url := printf "postgres://%[1]s@%[2]s/%[1]s%[3]s" $database $servers.address (include "tristate.databaseTls" $.root) -}}
{{- $entry := dict "cluster" $servers.cluster "url" $url "members" $servers.members -}}
{{- with $servers.readAddress -}}
{{- $_ := set $entry "readAddress" . -}}
{{- end -}}
{{- $_ := set $all $database $entry -}}
{{- end -}}
{{- toRawJson $all -}}
{{- end -}}

{{/* Components that connect to the cluster of one database, as a JSON list. Takes (dict "root" $ "database" NAME). */}}
{{- define "tristate.clientsOf" -}}
{{- $clients := list (include "tristate.componentOf" .) "database-failover" -}}
{{- range $service, $values := .root.Values.services -}}
{{- $databases := include "tristate.databasesOf" (dict "root" $.root "service" $service) | splitList "," -}}
{{- if and (gt (int $values.replicas) 0) (has $.database $databases) -}}
{{- $clients = append $clients $service -}}
{{- end -}}
{{- end -}}
{{- include "tristate.withCanaries" (dict "root" .root "components" $clients) -}}
{{- end -}}

{{/* Fails unless each database outside of the chart has an address. Takes $. */}}
{{- define "tristate.checkExternalDatabases" -}}
{{- $external := .Values.postgres.external -}}
{{- $databases := include "tristate.databases" . | splitList " " -}}
{{- range $name, $_ := $external.databases -}}
{{- if not (has $name $databases) -}}
{{- fail (printf "postgres.external.databases.%s names no database of this stage: choose from %s" $name (join ", " $databases)) -}}
{{- end -}}
{{- end -}}
{{- include "tristate.requireHosts" (dict "key" "postgres.external" "address" $external) -}}
{{- range $name, $address := $external.databases -}}
{{- include "tristate.requireHosts" (dict "key" (printf "postgres.external.databases.%s" $name) "address" (default (dict) $address)) -}}
{{- end -}}
{{- if not (or $external.host $external.databases) -}}
{{- fail "postgres.enabled is false: set postgres.external.host to the name of your PostgreSQL server, or postgres.external.databases to an address for each database" -}}
{{- end -}}
{{- range $name := $databases -}}
{{- if not (or $external.host (hasKey $external.databases $name)) -}}
{{- fail (printf "the database %[1]s has no address: set postgres.external.databases.%[1]s.host, or postgres.external.host for all databases without one" $name) -}}
{{- end -}}
{{- end -}}
{{- if and (eq .Values.postgres.layout "separate") (not $external.databases) (include "tristate.hasSplitData" .) -}}
{{- fail "postgres.layout is separate, but all databases are at postgres.external.host: set postgres.external.databases to their addresses, or postgres.layout to shared" -}}
{{- end -}}
{{- end -}}
