{{/* What follows from the entries of `services`. packages/contract/declarations.ts has the same rules. */}}

{{/* TRISTATE_SERVICES: what each process knows about the others. An added service without instances is left out. */}}
{{- define "tristate.declarations" -}}
{{- $declarations := dict -}}
{{- range $service, $values := .Values.services -}}
{{- if or (not (include "tristate.isAdded" $service)) (gt (int $values.replicas) 0) -}}
{{- $_ := set $declarations $service (pick $values "routes" "calls" "participant" "orderBranch" "orderBranchPosition" "timeoutMs") -}}
{{- end -}}
{{- end -}}
{{- toJson $declarations -}}
{{- end -}}

{{/* Whether the values have added a service to the built-in ones. Takes its name. */}}
{{- define "tristate.isAdded" -}}
{{- if not (has . (list "order" "inventory" "account" "search" "monolith" "coordinator" "control-plane" "database-failover")) -}}yes{{- end -}}
{{- end -}}

{{/* Whether a service serves customers, in contrast to those that run the shop. Takes its name. */}}
{{- define "tristate.isApplication" -}}
{{- if not (has . (list "coordinator" "control-plane" "database-failover")) -}}yes{{- end -}}
{{- end -}}

{{/*
Services that may call a service over gRPC or the RPC, as a JSON list. packages/service-kit/auth/callers.ts has the
rules for each method. Takes (dict "root" $ "service" NAME).
*/}}
{{- define "tristate.callers" -}}
{{- $callers := list (include "tristate.controlPlane" .root) -}}
{{- if (get .root.Values.services .service).participant -}}{{- $callers = append $callers "coordinator" -}}{{- end -}}
{{- if eq .service "database-failover" -}}{{- $callers = append $callers .service -}}{{- end -}}
{{- range $name, $values := .root.Values.services -}}
{{- /* Every service sends heartbeats to the control plane. */ -}}
{{- if or (has $.service ($values.calls | default list)) (eq $.service "control-plane") -}}
{{- $callers = append $callers $name -}}
{{- end -}}
{{- end -}}
{{- include "tristate.withCanaries" (dict "root" .root "components" $callers) -}}
{{- end -}}

{{/* File that Node runs. Takes (dict "service" NAME "workload" VALUES), with the values of the service or of its canary. */}}
{{- define "tristate.program" -}}
{{- $program := .workload.program | default .service -}}
{{- if regexMatch "[.][cm]?js$" $program -}}
{{ $program }}
{{- else -}}
dist/bundle/services/{{ base $program }}/main.js
{{- end -}}
{{- end -}}

{{/* Fails for declarations that contradict each other, as tools/launcher/plan/values/declared-services.ts does. */}}
{{- define "tristate.checkDeclarations" -}}
{{- $services := .Values.services -}}
{{- $routes := dict -}}
{{- range $service, $values := $services -}}
{{- range $callee := $values.calls -}}
{{- if not (hasKey $services $callee) -}}
{{- fail (printf "services.%s.calls names %s, which is not a service: choose from %s" $service $callee (keys $services | sortAlpha | join ", ")) -}}
{{- end -}}
{{- end -}}
{{- if or (not (include "tristate.isAdded" $service)) (gt (int $values.replicas) 0) -}}
{{- range $route := $values.routes -}}
{{- if hasKey $routes $route -}}
{{- fail (printf "services.%s and services.%s both have the route %s: remove it from one of them" (get $routes $route) $service $route) -}}
{{- end -}}
{{- $_ := set $routes $route $service -}}
{{- end -}}
{{- end -}}
{{- if and (include "tristate.isAdded" $service) (gt (int $values.replicas) 0) -}}
{{- if and $values.orderBranch (not $values.participant) -}}
{{- fail (printf "services.%[1]s has an orderBranch: set services.%[1]s.participant to true" $service) -}}
{{- end -}}
{{- if and $values.participant (not $values.database) -}}
{{- fail (printf "services.%[1]s is a participant, which keeps its fence in PostgreSQL: set services.%[1]s.database" $service) -}}
{{- end -}}
{{- if and $values.participant (eq (int $services.coordinator.replicas) 0) -}}
{{- fail (printf "services.%[1]s is a participant, which needs the coordinator: choose stage 10, or set services.%[1]s.replicas to 0" $service) -}}
{{- end -}}
{{- if regexMatch "^(postgres|template[01]|public|none|pg_.*|cluster|failover|replicator)$" ($values.database | default "") -}}
{{- fail (printf "services.%s.database is %s, which is reserved: choose another name" $service $values.database) -}}
{{- end -}}
{{- range $other, $its := omit $services $service -}}
{{- if and $values.participant (eq $values.database ($its.database | default "")) -}}
{{- fail (printf "services.%s.database is %s, like that of %s: a participant needs a database of its own" $service $values.database $other) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $workloads := keys .podSettings | sortAlpha -}}
{{- range $name, $_ := .Values.pods.overrides -}}
{{- if not (has $name $workloads) -}}
{{- fail (printf "pods.overrides.%s names no workload: choose from %s" $name (join ", " $workloads)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
