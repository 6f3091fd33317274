{{- include "tristate.prepareValues" . -}}
{{- if and .Values.redis.enabled (not .Values.redis.externalUrl) }}
{{- $context := dict "root" . "component" "redis" }}
{{- $name := printf "%s-redis" (include "tristate.fullname" .) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  selector:
    {{- include "tristate.selector" $context | nindent 4 }}
  ports:
    - name: redis
      port: 6379
      targetPort: redis
---
# The cache writes nothing to disk, evicts the least recently used entries, and may lose its data at any time.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  replicas: 1
  revisionHistoryLimit: 5
  # Two instances during an update would be two separate caches.
  strategy:
    type: Recreate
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
      securityContext:
        {{- include "tristate.podSecurity" (dict "root" $ "id" 999) | nindent 8 }}
      containers:
        - name: redis
          image: {{ .Values.images.redis }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Redis has no option for a password file, and overwrites its command line when it starts.
          command: [sh, -ec, 'password=$(cat /run/tristate/redis/password); exec redis-server "$@" --requirepass "$password"', sh]
          args:
            - --bind
            - '*'
            - --protected-mode
            - 'no'
            - --port
            - '6379'
            - --save
            - ''
            - --appendonly
            - 'no'
            - --maxmemory
            - {{ .Values.redis.maxMemoryMb }}mb
            - --maxmemory-policy
            - allkeys-lru
          ports:
            - name: redis
              containerPort: 6379
          {{- include "tristate.probe" (list $context "startup" "tcpSocket: { port: redis }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "liveness" "tcpSocket: { port: redis }") | nindent 10 }}
          # This Redis loads no data, so it is ready once it listens. An exec probe would cost more CPU than Redis itself.
          {{- include "tristate.probe" (list $context "readiness" "tcpSocket: { port: redis }") | nindent 10 }}
          resources:
            {{- include "tristate.machineResources" (dict "root" $ "machine" "redis" "resources" .Values.resources.redis) | nindent 12 }}
          securityContext:
            {{- include "tristate.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: scratch
              mountPath: /data
            - name: redis
              mountPath: /run/tristate/redis
              readOnly: true
      volumes:
        - name: redis
          secret:
            {{- include "tristate.secretSource" (include "tristate.redisPassword" . | fromJson) | nindent 12 }}
        - name: scratch
          {{- include "tristate.scratch" . | nindent 10 }}
{{- end }}
