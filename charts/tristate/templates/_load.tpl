{{/*
Template of a pod that sends requests to the shop. It holds no secret. Takes (dict "root" $ "component" NAME "args"
LIST).
*/}}
{{- define "tristate.loadPod" -}}
metadata:
  labels:
    {{- include "tristate.podLabels" . | nindent 4 }}
  {{- with include "tristate.podAnnotations" . }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  {{- include "tristate.placement" . | nindent 2 }}
  securityContext:
    {{- include "tristate.podSecurity" (dict "root" .root "id" 1000) | nindent 4 }}
  containers:
    - name: {{ .component }}
      image: {{ include "tristate.programImage" (list .root .component) }}
      imagePullPolicy: {{ .root.Values.image.pullPolicy }}
      args: {{ toJson .args }}
      resources:
        {{- toYaml .root.Values.resources.load | nindent 8 }}
      securityContext:
        {{- include "tristate.containerSecurity" .root | nindent 8 }}
{{- end -}}
