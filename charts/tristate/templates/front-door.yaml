{{- include "tristate.prepareValues" . -}}
{{- $context := dict "root" . "component" "front-door" }}
{{- $name := printf "%s-front-door" (include "tristate.fullname" .) }}
---
# Address of the shop. Without nginx, it selects the instances of the monolith, which also have their own
# addresses.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "tristate.fullname" . }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
  {{- with .Values.exposure.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.exposure.serviceType }}
  selector:
    {{- include "tristate.selector" (dict "root" . "component" (ternary "front-door" "monolith" .Values.frontDoor.enabled)) | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.exposure.port }}
      targetPort: http
      {{- if and .Values.exposure.nodePort (ne .Values.exposure.serviceType "ClusterIP") }}
      nodePort: {{ .Values.exposure.nodePort }}
      {{- end }}
{{- if .Values.frontDoor.enabled }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  replicas: {{ .Values.frontDoor.replicas }}
  revisionHistoryLimit: 5
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "tristate.podLabels" $context | nindent 8 }}
      {{- with include "tristate.podAnnotations" $context }}
      annotations:
        {{- . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "tristate.placement" $context | nindent 6 }}
      # This container writes the configuration of nginx, and signals nginx to reload it.
      shareProcessNamespace: true
      securityContext:
        {{- include "tristate.podSecurity" (dict "root" $ "id" 1000) | nindent 8 }}
      initContainers:
        # nginx does not start without a configuration.
        - name: first-configuration
          {{- include "tristate.frontDoorContainer" (dict "root" . "once" "yes") | nindent 10 }}
      containers:
        - name: follower
          {{- include "tristate.frontDoorContainer" (dict "root" . "once" "") | nindent 10 }}
          # nginx must follow the instances for as long as it serves.
          lifecycle:
            preStop:
              sleep:
                seconds: {{ .Values.pods.preStopSeconds }}
        - name: nginx
          image: {{ .Values.images.nginx }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [nginx]
          args: [-p, /run/nginx/, -c, nginx.conf, -e, stderr]
          ports:
            - name: http
              containerPort: 8080
          {{- include "tristate.probe" (list $context "startup" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "liveness" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "readiness" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          lifecycle:
            preStop:
              sleep:
                seconds: {{ .Values.pods.preStopSeconds }}
          resources:
            {{- include "tristate.machineResources" (dict "root" $ "machine" "nginx" "resources" .Values.resources.nginx) | nindent 12 }}
          securityContext:
            {{- include "tristate.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: configuration
              mountPath: /run/nginx
            - name: scratch
              mountPath: /tmp
      volumes:
        - {{- include "tristate.adminTokenVolume" (dict "root" . "isUsed" (index .Values.services "control-plane").replicas) | nindent 10 }}
        - name: configuration
          {{- include "tristate.scratch" . | nindent 10 }}
        - name: scratch
          {{- include "tristate.scratch" . | nindent 10 }}
{{- if and (eq (include "tristate.budgetScope" $) "workload") (gt (int .Values.frontDoor.replicas) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
{{- end }}
{{- end }}
{{- with .Values.exposure.ingress }}
{{- if .enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "tristate.fullname" $ }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with .tlsSecret }}
  tls:
    - hosts: [{{ $.Values.exposure.ingress.host | quote }}]
      secretName: {{ . | quote }}
  {{- end }}
  rules:
    - host: {{ .host | quote }}
      http:
        paths:
          # The control plane stays internal.
          - path: /api
            pathType: Prefix
            backend:
              service:
                name: {{ include "tristate.fullname" $ }}
                port: { name: http }
          - path: /healthz
            pathType: Exact
            backend:
              service:
                name: {{ include "tristate.fullname" $ }}
                port: { name: http }
{{- end }}
{{- end }}
{{- with .Values.exposure.httpRoute }}
{{- if .enabled }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "tristate.fullname" $ }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  parentRefs:
    - name: {{ .gateway | quote }}
      {{- with .gatewayNamespace }}
      namespace: {{ . | quote }}
      {{- end }}
  {{- with .hostnames }}
  hostnames:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    - matches:
        - path: { type: PathPrefix, value: /api }
        - path: { type: Exact, value: /healthz }
      backendRefs:
        - name: {{ include "tristate.fullname" $ }}
          port: {{ $.Values.exposure.port }}
{{- end }}
{{- end }}
