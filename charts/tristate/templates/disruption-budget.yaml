{{- include "tristate.prepareValues" . -}}
{{- if eq (include "tristate.budgetScope" .) "release" }}
{{- $components := concat (keys .Values.services) (keys .clusters) (list "store" "redis" "front-door" "console") }}
---
# If a drain moved a dozen pods at once, their start would leave a small cluster no CPU time for orders.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "tristate.fullname" . }}
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "") | nindent 6 }}
    # Jobs and canaries must not block a drain.
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values: {{ $components | sortAlpha | toJson }}
{{- end }}
