{{- include "tristate.prepareValues" . -}}
{{- if .Values.networkPolicy.enabled }}
{{- $root := . }}
{{- $fullname := include "tristate.fullname" . }}
{{- $hasDatabase := .Values.postgres.enabled }}
---
# Denies all connections except DNS. The policies below allow those that the shop needs.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-deny
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  egress:
    - {{- include "tristate.dnsRule" . | nindent 6 }}
---
# The HTTP ports of the services: for nginx, probes and REST calls.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-services
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "") | nindent 6 }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.withCanaries" (dict "root" . "components" (keys .Values.services)) }} }
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - { protocol: TCP, port: 8080 }
      from:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "") | nindent 14 }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: NotIn, values: [redis] }
    {{- with .Values.networkPolicy.metricsFrom }}
    - ports:
        - { protocol: TCP, port: 8080 }
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- if not .Values.frontDoor.enabled }}
    - ports:
        - { protocol: TCP, port: 8080 }
      {{- with .Values.networkPolicy.frontDoorFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "") | nindent 14 }}
    {{- if not $hasDatabase }}
    - ports:
        {{- $ports := list }}
        {{- range $database := include "tristate.databases" . | splitList " " }}
        {{- $server := include "tristate.externalServer" (dict "root" $root "database" $database) | fromJson }}
        {{- $ports = concat $ports (list (int $server.port) (int $server.readPort)) }}
        {{- end }}
        {{- range $port := uniq $ports }}
        - { protocol: TCP, port: {{ $port }} }
        {{- end }}
    {{- end }}
    {{- if .Values.store.external }}
    # Only the ports of an etcd cluster are restricted.
    {{- range $url := splitList "," .Values.store.external }}
    - ports:
        - { protocol: TCP, port: {{ (urlParse $url).host | splitList ":" | last | int | default 2379 }} }
    {{- end }}
    {{- end }}
    {{- if .Values.redis.externalUrl }}
    # The address of an external Redis is unknown here, so only its port is restricted.
    - ports:
        - { protocol: TCP, port: {{ (urlParse .Values.redis.externalUrl).host | splitList ":" | last | int | default 6379 }} }
        {{- range regexFindAll ":[0-9]+," (printf "%s," (join "," .Values.redis.sentinels)) -1 | uniq }}
        - { protocol: TCP, port: {{ trimAll ":," . }} }
        {{- end }}
    {{- end }}
    {{- range include "tristate.collectorPorts" . | splitList "," | compact }}
    # As for Redis.
    - ports:
        - { protocol: TCP, port: {{ . }} }
    {{- end }}
{{- range $service, $values := .Values.services }}
{{- $context := dict "root" $root "service" $service }}
{{- if and (gt (int $values.replicas) 0) (include "tristate.servesCalls" $context) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-calls-to-{{ $service }}
  labels:
    {{- include "tristate.labels" (dict "root" $root "component" $service) | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" $root "component" "") | nindent 6 }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.withCanaries" (dict "root" $root "components" (list $service)) }} }
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { protocol: TCP, port: 9090 }
      from:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" $root "component" "") | nindent 14 }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.callers" $context }} }
{{- end }}
{{- end }}
{{- if .Values.frontDoor.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-front-door
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "front-door") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "front-door") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - { protocol: TCP, port: 8080 }
      {{- with .Values.networkPolicy.frontDoorFrom }}
      from:
        {{- toYaml . | nindent 8 }}
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" $root "component" "") | nindent 14 }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: [console, load, traffic, test] }
      {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "") | nindent 14 }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.withCanaries" (dict "root" . "components" (keys .Values.services)) }} }
      ports:
        - { protocol: TCP, port: 8080 }
{{- end }}
{{- if .Values.console.enabled }}
---
# Without peers there is no rule, which admits no pod. For the front door, no peers means all.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-console
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "console") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "console") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  {{- with .Values.networkPolicy.consoleFrom }}
  ingress:
    - ports:
        - { protocol: TCP, port: 8080 }
      from:
        {{- toYaml . | nindent 8 }}
  {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "") | nindent 14 }}
      ports:
        - { protocol: TCP, port: 8080 }
{{- end }}
{{- range $component, $databases := .clusters }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-{{ $component }}
  labels:
    {{- include "tristate.labels" (dict "root" $root "component" $component) | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" $root "component" $component) | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - { protocol: TCP, port: 5432 }
      from:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" $root "component" "") | nindent 14 }}
            matchExpressions:
              {{- if include "tristate.isSeparate" $root }}
              - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.clientsOf" (dict "root" $root "database" (first $databases)) }} }
              {{- else }}
              - { key: app.kubernetes.io/component, operator: NotIn, values: [redis, front-door, console, load, traffic, test] }
              {{- end }}
  egress:
    # Replicas stream from the primary, and every server reads its role from the database failover.
    - ports:
        - { protocol: TCP, port: 5432 }
      to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" $root "component" $component) | nindent 14 }}
    - ports:
        - { protocol: TCP, port: 8080 }
      to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" $root "component" "database-failover") | nindent 14 }}
{{- end }}
{{- if gt (int .Values.store.replicas) 0 }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-store
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "store") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "store") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - { protocol: TCP, port: 2379 }
      from:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "") | nindent 14 }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: [control-plane, database-failover, store] }
        {{- with .Values.networkPolicy.metricsFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    - ports:
        - { protocol: TCP, port: 2380 }
      from:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "store") | nindent 14 }}
  egress:
    - ports:
        - { protocol: TCP, port: 2379 }
        - { protocol: TCP, port: 2380 }
      to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "store") | nindent 14 }}
{{- end }}
{{- if and .Values.redis.enabled (not .Values.redis.externalUrl) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-redis
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "redis") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "redis") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { protocol: TCP, port: 6379 }
      from:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "") | nindent 14 }}
            matchExpressions:
              - { key: app.kubernetes.io/component, operator: In, values: {{ include "tristate.withCanaries" (dict "root" . "components" (keys .Values.services)) }} }
{{- end }}
---
# `helm test`, load tests and the background visitors call the front door like clients.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $fullname }}-test
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "test") | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" (dict "root" . "component" "") | nindent 6 }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: [load, traffic, test] }
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" (ternary "front-door" "monolith" .Values.frontDoor.enabled)) | nindent 14 }}
      ports:
        - { protocol: TCP, port: 8080 }
{{- end }}
