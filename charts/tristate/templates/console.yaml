{{- include "tristate.prepareValues" . -}}
{{- if .Values.console.enabled }}
{{- $context := dict "root" . "component" "console" }}
{{- $name := printf "%s-console" (include "tristate.fullname" .) }}
---
# For `kubectl port-forward`. No Ingress and no HTTPRoute leads to it.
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
    - name: http
      port: {{ .Values.console.port }}
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  replicas: 1
  revisionHistoryLimit: 5
  # A second instance would not know the labs of the first.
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
        {{- include "tristate.podSecurity" (dict "root" $ "id" 1000) | nindent 8 }}
      containers:
        - name: console
          image: {{ include "tristate.programImage" (list . "console") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [dist/bundle/services/console/main.js]
          env:
            - name: NODE_ENV
              value: production
            - name: TRISTATE_CONSOLE_ADDRESS
              value: 0.0.0.0:8080
            - name: TRISTATE_CONSOLE_SHOP_URL
              value: http://{{ include "tristate.fullname" . }}:{{ .Values.exposure.port }}
            - name: TRISTATE_CONSOLE_WHERE
              value: chart
            {{- with .Values.console.publicUrl }}
            - name: TRISTATE_CONSOLE_URL
              value: {{ . | quote }}
            {{- end }}
            - name: TRISTATE_SECRETS_DIR
              value: /run/tristate/secrets
            - name: TRISTATE_LOG_LEVEL
              value: {{ .Values.log.level }}
          ports:
            - name: http
              containerPort: 8080
          {{- include "tristate.probe" (list $context "startup" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "liveness" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "readiness" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          resources:
            {{- toYaml .Values.resources.console | nindent 12 }}
          securityContext:
            {{- include "tristate.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: secrets
              mountPath: /run/tristate/secrets
              readOnly: true
            - name: scratch
              mountPath: /tmp
      volumes:
        - name: secrets
          secret:
            secretName: {{ include "tristate.keysSecret" . | quote }}
            defaultMode: 0440
            items:
              - key: admin-token
                path: admin-token
        - name: scratch
          {{- include "tristate.scratch" . | nindent 10 }}
{{- end }}
