{{- include "tristate.prepareValues" . -}}
{{- /*
Tools that only render the chart, such as Argo CD, need secrets.existingKeys, and validation.yaml cannot see what they have
installed. So each fact whose change would hide or delete data is an immutable ConfigMap. Kubernetes refuses its change, and
its sync wave comes before that of all other objects.
*/}}
{{- if .Values.secrets.existingKeys }}
{{- $guards := dict }}
{{- if .clusters }}
{{- $_ := set $guards "layout" (dict "layout" (ternary "shared" "separate" (hasKey .clusters "postgres"))) }}
{{- end }}
{{- /* Helm could not apply a change that the chart has checked and permits. */}}
{{- if not (or .installedClusters (include "tristate.installedData" . | fromJson)) }}
{{- $databases := dict }}
{{- range $context, $names := (include "tristate.dataOfValues" .Values | fromJson).databases }}
{{- $_ := set $databases $context (join " " $names) }}
{{- end }}
{{- $_ := set $guards "databases" $databases }}
{{- if and .clusters (not .Values.persistence.enabled) }}
{{- $_ := set $guards "servers-without-volumes" (dict "servers" (ternary "several" "one" (gt (int .Values.postgres.replicas) 0))) }}
{{- end }}
{{- end }}
{{- range $name, $data := $guards }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "tristate.fullname" $ }}-{{ $name }}
  labels:
    {{- include "tristate.labels" (dict "root" $ "component" "") | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
    {{- if and (eq $name "databases") (or (not $.Values.evolve.enabled) (include "tristate.changesDatabases" $)) }}
    # The Job has carried the data by now, or the user leaves the data behind.
    argocd.argoproj.io/sync-options: Force=true,Replace=true
    {{- end }}
immutable: true
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
