{{/*
Ports of the collectors that the values name, separated by commas; empty without tracing. An address from a Secret or
a ConfigMap is unknown here, and gets the usual ports.
*/}}
{{- define "tristate.collectorPorts" -}}
{{- $urls := compact (list .Values.monitoring.otlpEndpoint) -}}
{{- $ports := list -}}
{{- range .Values.extraEnv -}}
{{- if regexMatch "^OTEL_EXPORTER_OTLP_(TRACES_)?ENDPOINT$" .name -}}
{{- if .value -}}
{{- $urls = append $urls .value -}}
{{- else if .valueFrom -}}
{{- $ports = concat $ports (list "443" "4317" "4318") -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $urls -}}
{{- $port := regexFind ":[0-9]+(/|$)" . | trimAll ":/" -}}
{{- $ports = append $ports (default (ternary "443" "80" (hasPrefix "https:" .)) $port) -}}
{{- end -}}
{{- $ports | uniq | join "," -}}
{{- end -}}
