{{/*
A probe, unless the values remove it. Takes (list CONTEXT KIND HANDLER), with the kind startup, liveness or readiness,
and the handler as YAML.
*/}}
{{- define "tristate.probe" -}}
{{- $context := index . 0 -}}
{{- $kind := index . 1 -}}
{{- $timing := get (get $context.root.podSettings $context.component).probes $kind | default dict -}}
{{- if and (hasKey $context.root.Values.pods.probes $kind) (dig "enabled" true $timing) -}}
{{ $kind }}Probe:
  {{ index . 2 }}
  {{- range $key, $value := omit $timing "enabled" }}
  {{ $key }}: {{ int $value }}
  {{- end }}
  {{- /* A process that hangs does not get the time for its turn. */}}
  {{- if and $context.turnSeconds (ne $kind "readiness") (not (hasKey $timing "terminationGracePeriodSeconds")) }}
  terminationGracePeriodSeconds: {{ (get $context.root.podSettings $context.component).terminationGracePeriodSeconds }}
  {{- end }}
{{- end -}}
{{- end -}}
