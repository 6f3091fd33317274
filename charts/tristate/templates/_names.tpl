{{- define "tristate.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Name of a service's StatefulSet. Above 52 characters Kubernetes creates no pods, because their label
controller-revision-hash would be too long. Only such names are shortened, since a renamed StatefulSet loses its volumes.
Takes (dict "root" $ "service" NAME).
*/}}
{{- define "tristate.statefulSetName" -}}
{{- $fullname := include "tristate.fullname" .root -}}
{{- $room := sub 51 (len .service) | int -}}
{{- if gt (len $fullname) $room -}}
{{- $fullname = printf "%s-%s" ($fullname | trunc (sub $room 7 | int) | trimSuffix "-") (sha256sum $fullname | trunc 6) -}}
{{- end -}}
{{ $fullname }}-{{ .service }}
{{- end -}}

{{/* Selector of a component's pods. It is immutable, so that upgrades work. Takes (dict "root" $ "component" NAME). */}}
{{- define "tristate.selector" -}}
app.kubernetes.io/name: {{ default .root.Chart.Name .root.Values.nameOverride }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
{{- with .component }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- end -}}

{{- define "tristate.labels" -}}
{{ include "tristate.selector" . }}
app.kubernetes.io/part-of: tristate
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" }}
{{- end -}}

{{/*
Labels of a pod. They have no version: a new version of the chart must not replace the pods, and with them the
databases.
*/}}
{{- define "tristate.podLabels" -}}
{{ include "tristate.selector" . }}
app.kubernetes.io/part-of: tristate
{{- with (include "tristate.pods" . | fromYaml).labels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* Settings of a workload's pods: `pods` with its overrides. Takes (dict "root" $ "component" NAME). */}}
{{- define "tristate.pods" -}}
{{- $overrides := get .root.Values.pods.overrides .component | default dict -}}
{{- mergeOverwrite (omit .root.Values.pods "overrides" | deepCopy) (deepCopy $overrides) | toYaml -}}
{{- end -}}

{{/* Annotations of a pod, or nothing. */}}
{{- define "tristate.podAnnotations" -}}
{{- with (include "tristate.pods" . | fromYaml).annotations -}}
{{- toYaml . -}}
{{- end -}}
{{- end -}}

{{/* Timing of a probe. Takes (dict "root" $ "component" NAME "probe" "startup", "liveness" or "readiness"). */}}
{{- define "tristate.probe" -}}
{{- get (include "tristate.pods" . | fromYaml).probes .probe | toYaml -}}
{{- end -}}

{{- define "tristate.image" -}}
{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end -}}

{{- define "tristate.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "tristate.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "tristate.keysSecret" -}}
{{- default (printf "%s-keys" (include "tristate.fullname" .)) .Values.secrets.existingKeys -}}
{{- end -}}

{{- define "tristate.databaseSecret" -}}
{{- default (printf "%s-database" (include "tristate.fullname" .)) .Values.secrets.existingDatabase -}}
{{- end -}}
