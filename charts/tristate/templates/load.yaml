{{- include "tristate.prepareValues" . -}}
{{- $context := dict "root" . "component" "load" "args" (list "dist/packages/load/pod/main.js") }}
---
# `tristate load --in-cluster` creates its Job from this, so that the pods have the settings of the release.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "tristate.fullname" . }}-load
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
data:
  url: {{ include "tristate.url" . }}
  pod.json: {{ include "tristate.loadPod" $context | fromYaml | toJson | quote }}
