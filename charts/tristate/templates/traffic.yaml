{{- include "tristate.prepareValues" . -}}
{{- if .Values.traffic.enabled }}
{{- $args := list "dist/packages/load/traffic/main.js" (include "tristate.url" .) (toString .Values.traffic.rate) }}
{{- $context := dict "root" . "component" "traffic" "args" $args }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "tristate.fullname" . }}-traffic
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  replicas: 1
  revisionHistoryLimit: 5
  # Two pods during an update would double the rate.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
  template:
    {{- include "tristate.loadPod" $context | nindent 4 }}
{{- end }}
