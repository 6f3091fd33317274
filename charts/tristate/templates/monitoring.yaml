{{- include "tristate.prepareValues" . -}}
{{- if .Values.monitoring.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "tristate.fullname" . }}
  labels:
    {{- include "tristate.labelsWith" (dict "root" . "labels" .Values.monitoring.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "") | nindent 6 }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.withCanaries" (dict "root" . "components" (keys .Values.services)) }} }
  endpoints:
    - port: http
      path: /metrics
      # The metrics have a label `service` themselves.
      honorLabels: true
      interval: {{ .Values.monitoring.serviceMonitor.intervalSeconds }}s
{{- end }}
{{- if .Values.monitoring.prometheusRule.enabled }}
{{- $shop := printf "namespace=%q, job=~\"%s-.+\"" .Release.Namespace (include "tristate.fullname" .) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "tristate.fullname" . }}
  labels:
    {{- include "tristate.labelsWith" (dict "root" . "labels" .Values.monitoring.prometheusRule.labels) | nindent 4 }}
spec:
  groups:
    - name: {{ include "tristate.fullname" . }}
      rules:
        - alert: ShopRequestsFail
          expr: |
            sum by (service) (rate(http_server_request_duration_seconds_count{ {{- $shop }}, status=~"5.."}[5m]))
              > 0.05 * sum by (service) (rate(http_server_request_duration_seconds_count{ {{- $shop -}} }[5m]))
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: More than 5 % of the requests to {{ "{{ $labels.service }}" }} fail.
        {{- if include "tristate.isReplicated" . }}
        - alert: ShopHasNoPrimary
          # A process can use several clusters. The name of a member begins with that of its servers.
          expr: |
            sum by (service, process, servers) (
              label_replace(database_primary{ {{- $shop -}} }, "servers", "$1", "member", "(.+)-[0-9]+")
            ) == 0
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: "{{ "{{ $labels.process }}" }} finds no server of {{ "{{ $labels.servers }}" }} that accepts writes."
        - alert: ShopReplicaLags
          expr: max by (member) (database_replica_lag_seconds{ {{- $shop -}} }) > {{ div .Values.postgres.maxReplicaLagMs 1000 }}
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: "{{ "{{ $labels.member }}" }} gets no reads, because it is too far behind the primary."
        {{- end }}
        {{- if gt (int .Values.services.coordinator.replicas) 0 }}
        - alert: ShopHasNoCoordinator
          expr: (sum(coordinator_active{ {{- $shop -}} }) or vector(0)) < 1
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: No coordinator is active, so new orders remain pending.
        {{- end }}
        {{- $checkSeconds := int .Values.monitoring.invariants.intervalSeconds }}
        {{- if and (gt $checkSeconds 0) (gt (int (index .Values.services "control-plane").replicas) 0) }}
        - alert: ShopInvariantViolated
          # The gauge is absent while a service is unavailable. Using its last value keeps a short outage from resolving
          # the alert. The alert needs no `for`, because the control plane reports only violations that persist.
          expr: max by (invariant) (last_over_time(invariant_violated{ {{- $shop -}} }[5m])) == 1
          labels: { severity: critical }
          annotations:
            summary: "This invariant is violated: {{ "{{ $labels.invariant }}" }}."
            description: "`tristate verify` lists the affected orders, and says how to repair them."
        - alert: ShopInvariantsUnchecked
          expr: time() - (max(invariants_last_check_timestamp_seconds{ {{- $shop -}} }) or vector(0)) > {{ add $checkSeconds 1800 }}
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: The invariants have not been checked recently, so a violation would raise no alert.
        {{- end }}
{{- end }}
{{- if .Values.monitoring.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "tristate.fullname" . }}-dashboards
  labels:
    {{- include "tristate.labelsWith" (dict "root" . "labels" .Values.monitoring.dashboards.labels) | nindent 4 }}
data:
  {{- range $path, $content := .Files.Glob "files/dashboards/*.json" }}
  {{ base $path }}: |
    {{- $content | toString | nindent 4 }}
  {{- end }}
{{- end }}
