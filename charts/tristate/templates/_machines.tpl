{{/* Millicores of a number of cores, or of a quantity such as 200m. */}}
{{- define "tristate.millicores" -}}
{{- $text := include "tristate.text" . -}}
{{- if hasSuffix "m" $text }}{{ trimSuffix "m" $text | int }}{{ else }}{{ round (mulf $text 1000) 0 | int }}{{ end -}}
{{- end -}}

{{/*
Requests and limits of a container, with the CPU of its machine as the limit. tools/launcher/plan/values/plan-machines.ts has
the same rules. Takes (dict "root" $ "machine" NAME "resources" MAP).
*/}}
{{- define "tristate.machineResources" -}}
{{- $values := .root.Values -}}
{{- $isShared := and $values.postgres.enabled (eq $values.postgres.placement "beside") (has .machine (list "monolith" "postgres")) -}}
{{- $machine := ternary "monolith" .machine $isShared -}}
{{- $cores := ternary 0 $values.machines.cpu (has $machine (list "control-plane" "database-failover" "store")) -}}
{{- if and (hasKey .root.clusters $machine) (not $isShared) -}}
{{- $cores = dig "postgres" $cores $values.machines.overrides -}}
{{- end -}}
{{- $limit := include "tristate.millicores" (dig $machine $cores $values.machines.overrides) | int -}}
{{- $resources := deepCopy (.resources | default dict) -}}
{{- if gt $limit 0 -}}
{{- /* Two pods cannot share a limit, so each gets half. */ -}}
{{- $limit = ternary (div $limit 2) $limit $isShared | int -}}
{{- $request := dig "requests" "cpu" "" $resources -}}
{{- $cpu := dict "cpu" (printf "%dm" $limit) -}}
{{- $_ := set $resources "limits" (merge (dict) $cpu ($resources.limits | default dict)) -}}
{{- if and $request (gt (int (include "tristate.millicores" $request)) $limit) -}}
{{- $_ = set $resources "requests" (merge (dict) $cpu $resources.requests) -}}
{{- end -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}

{{- define "tristate.checkMachines" -}}
{{- $known := concat (keys .Values.services | sortAlpha) (list "postgres" "redis" "nginx" "store") (keys .clusters | sortAlpha) | uniq -}}
{{- $sizes := dict "cpu" .Values.machines.cpu -}}
{{- range $name, $cores := .Values.machines.overrides -}}
{{- $service := regexReplaceAll "-[0-9]+$" $name "" -}}
{{- if not (has $service $known) -}}
{{- fail (printf "machines.overrides.%s names no service or server: name one of %s" $name (join ", " $known)) -}}
{{- else if ne $service $name -}}
{{- fail (printf "machines.overrides.%s names one instance, but in a cluster all pods of a workload have the same limit: use machines.overrides.%s" $name $service) -}}
{{- end -}}
{{- $_ := set $sizes (print "overrides." $name) $cores -}}
{{- end -}}
{{- range $key, $cores := $sizes -}}
{{- $millicores := include "tristate.millicores" $cores | int -}}
{{- if and (gt $millicores 0) (lt $millicores 50) -}}
{{- fail (printf "machines.%s is %v: give it at least 0.05 core, or 0 for no limit" $key $cores) -}}
{{- else if ge $millicores 50000 -}}
{{- fail (printf "machines.%s is %v cores: write %vm for millicores, or 0 for no limit" $key $cores $cores) -}}
{{- end -}}
{{- end -}}
{{- end -}}
