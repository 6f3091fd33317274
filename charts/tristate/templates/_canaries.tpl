{{/*
A canary is a second version of a service. It has a StatefulSet and a Service of its own, and the component label
NAME-canary. So the Service, the autoscaler and the disruption budget of the stable instances do not select its pods.
tools/launcher/plan/values/canaries.ts has the same rules.
*/}}

{{/* The canary of a service with its defaults, as JSON; {} if it has no instances. Takes the values of the service. */}}
{{- define "tristate.canaryOf" -}}
{{- $canary := dict -}}
{{- if hasKey . "canary" -}}
{{- $canary = dict "replicas" (dig "replicas" 1 .canary | int) "percent" (dig "percent" 10 .canary | int) "program" (.canary.program | default .program) "image" (.canary.image | default .image) -}}
{{- end -}}
{{- ternary $canary dict (gt (int $canary.replicas) 0) | toJson -}}
{{- end -}}

{{/*
Returns a JSON list of components, together with those of their possible canaries. Network policies admit a canary even
while none is configured, because its pods still serve requests for some seconds after the upgrade that removes it. Takes
(dict "root" $ "components" LIST).
*/}}
{{- define "tristate.withCanaries" -}}
{{- $components := .components -}}
{{- range $name := .components -}}
{{- $service := get $.root.Values.services $name | default dict -}}
{{- if and (gt (int $service.replicas) 0) (or $service.program (has $name (list "order" "inventory" "account"))) -}}
{{- $components = append $components (printf "%s-canary" $name) -}}
{{- end -}}
{{- end -}}
{{- $components | uniq | sortAlpha | toJson -}}
{{- end -}}

{{/* Host names of the canaries of a service, as a JSON list. Takes (dict "root" $ "service" NAME). */}}
{{- define "tristate.canaryHosts" -}}
{{- $canary := include "tristate.canaryOf" (get .root.Values.services .service) | fromJson -}}
{{- $name := include "tristate.statefulSetName" (dict "root" .root "service" (printf "%s-canary" .service)) -}}
{{- $hosts := list -}}
{{- range $index := until (int $canary.replicas) -}}
{{- $hosts = append $hosts (printf "%s-%d.%s" $name (add1 $index) $name) -}}
{{- end -}}
{{- toJson $hosts -}}
{{- end -}}

{{/*
TRISTATE_CANARIES: the canaries of some services. Empty without a canary, and also with a control plane, which reports
the canaries itself. Takes (dict "root" $ "services" LIST "port" PORT).
*/}}
{{- define "tristate.plannedCanaries" -}}
{{- $planned := dict -}}
{{- range $service := .services -}}
{{- $context := dict "root" $.root "service" $service -}}
{{- $canary := include "tristate.canaryOf" (get $.root.Values.services $service | default dict) | fromJson -}}
{{- if and $canary (not (include "tristate.isReported" $context)) -}}
{{- $addresses := list -}}
{{- range include "tristate.canaryHosts" $context | fromJsonArray -}}
{{- $addresses = append $addresses (printf "%s:%d" . $.port) -}}
{{- end -}}
{{- $_ := set $planned $service (dict "addresses" $addresses "percent" $canary.percent) -}}
{{- end -}}
{{- end -}}
{{- if $planned }}{{ toJson $planned }}{{ end -}}
{{- end -}}

{{/* Fails for a canary that cannot run. Takes $. */}}
{{- define "tristate.checkCanaries" -}}
{{- range $service, $values := .Values.services -}}
{{- if include "tristate.canaryOf" $values | fromJson -}}
{{- $key := printf "services.%s.canary" $service -}}
{{- if eq (int $values.replicas) 0 -}}
{{- fail (printf "%[1]s needs a service that runs, but services.%[2]s.replicas is 0: choose stage 9 or 10, or set %[1]s.replicas to 0" $key $service) -}}
{{- else if not (or $values.canary.program $values.canary.image) -}}
{{- fail (printf "%[1]s names no version: set %[1]s.program or %[1]s.image, or set %[1]s.replicas to 0" $key) -}}
{{- else if hasKey $.Values.services (printf "%s-canary" $service) -}}
{{- fail (printf "%s has the same name as services.%s-canary: rename that service" $key $service) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
