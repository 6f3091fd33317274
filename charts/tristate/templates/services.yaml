{{- include "tristate.prepareValues" . -}}
{{- $root := . -}}
{{- $callPort := ternary "rpc" "grpc" (eq .Values.transport "rpc") -}}
{{- range $service, $stable := .Values.services }}
{{- /* Each service has a workload for its stable instances, and can have a second one for its canary. */}}
{{- range $isCanary, $values := list $stable (include "tristate.canaryOf" $stable | fromJson) }}
{{- if gt (int $values.replicas) 0 }}
{{- $component := ternary (printf "%s-canary" $service) $service (eq $isCanary 1) }}
{{- $statefulSet := include "tristate.statefulSetName" (dict "root" $root "service" $component) }}
{{- $name := ternary $statefulSet (printf "%s-%s" (include "tristate.fullname" $root) $service) (eq $isCanary 1) }}
{{- $context := dict "root" $root "component" $component "service" $service "workload" $values "serviceName" $name }}
{{- /* The processes take turns by the control plane's view. A canary stops at once, because it may be doing damage. */}}
{{- $takesTurns := and (not $isCanary) (ne $service "monolith") (gt (int (index $root.Values.services "control-plane").replicas) 0) }}
{{- $_ := set $context "turnSeconds" (ternary (int $root.Values.pods.maxTurnWaitSeconds) 0 $takesTurns) }}
{{- $isScaled := and (not $isCanary) (include "tristate.isScaled" $context) }}
{{- $isDatabaseFailover := and (eq $service "database-failover") (include "tristate.isReplicated" $root) }}
{{- $role := ternary "failover" $stable.database (not (not $isDatabaseFailover)) }}
{{- $externalSecrets := include "tristate.externalSecrets" (merge (dict "role" $role) $context) | fromYamlArray }}
{{- $keepsRecord := and $isDatabaseFailover $root.Values.persistence.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  # Each instance has its own address. Instances also find each other before they are ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tristate.selector" $context | nindent 4 }}
  ports:
    - name: http
      port: 8080
      targetPort: http
    {{- if include "tristate.servesCalls" $context }}
    - name: {{ $callPort }}
      port: 9090
      targetPort: {{ $callPort }}
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $statefulSet }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  serviceName: {{ $name }}
  {{- if not $isScaled }}
  replicas: {{ $values.replicas }}
  {{- else }}
  {{- $installed := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $statefulSet | default dict }}
  {{- with include "tristate.scaledReplicas" (dict "minimum" $values.replicas "installed" $installed) }}
  replicas: {{ . }}
  {{- end }}
  {{- end }}
  ordinals:
    start: 1
  podManagementPolicy: Parallel
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "tristate.podLabels" $context | nindent 8 }}
      annotations:
        # A change of the Secrets' names restarts the pods that mount them.
        tristate/secrets: {{ printf "%s %s" (include "tristate.keysSecret" $root) (include "tristate.databaseSecret" $root) | sha256sum | trunc 16 }}
        {{- with include "tristate.podAnnotations" $context }}
        {{- . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "tristate.placement" $context | nindent 6 }}
      securityContext:
        {{- include "tristate.podSecurity" (dict "root" $ "id" 1000) | nindent 8 }}
      containers:
        - name: {{ $service | quote }}
          image: {{ $values.image | default (include "tristate.programImage" (list $root ($values.program | default $service))) }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          args:
            - --max-old-space-size={{ $root.Values.node.maxOldSpaceMb }}
            - --max-semi-space-size={{ $root.Values.node.maxSemiSpaceMb }}
            - {{ include "tristate.program" $context }}
          env:
            {{- include "tristate.environment" $context | nindent 12 }}
            {{- with include "tristate.ownEnvironment" $context | fromYamlArray }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
            {{- if include "tristate.servesCalls" $context }}
            - name: {{ $callPort }}
              containerPort: 9090
            {{- end }}
          # At the first start, the database may need minutes.
          {{- include "tristate.probe" (list $context "startup" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          # Liveness checks only the process: a restart does not help if the database is unavailable.
          {{- include "tristate.probe" (list $context "liveness" "httpGet: { path: /healthz, port: http }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "readiness" "httpGet: { path: /readyz, port: http }") | nindent 10 }}
          {{- /* A process that takes turns announces its end itself, so it pauses only if the user has raised the default. */}}
          {{- if or (not $context.turnSeconds) (gt (int $root.Values.pods.preStopSeconds) 5) }}
          lifecycle:
            preStop:
              sleep:
                seconds: {{ $root.Values.pods.preStopSeconds }}
          {{- end }}
          resources:
            {{- include "tristate.machineResources" (dict "root" $root "machine" $service "resources" (default $root.Values.resources.service $stable.resources)) | nindent 12 }}
          securityContext:
            {{- include "tristate.containerSecurity" $root | nindent 12 }}
          volumeMounts:
            - name: secrets
              mountPath: /run/tristate/secrets
              readOnly: true
            {{- if $role }}
            - name: database
              mountPath: /run/tristate/database
              readOnly: true
            {{- end }}
            {{- range $externalSecrets }}
            - name: {{ .name }}
              mountPath: {{ .mountPath }}
              readOnly: true
            {{- end }}
            {{- with $root.Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            - name: scratch
              mountPath: /tmp
            {{- if $isDatabaseFailover }}
            - name: record
              mountPath: /var/lib/tristate
            {{- end }}
      volumes:
        - {{- include "tristate.keysVolume" $context | nindent 10 }}
        {{- if $role }}
        - {{- include "tristate.databaseVolume" (merge (dict "role" $role) $context) | nindent 10 }}
        {{- end }}
        {{- range $externalSecrets }}
        - name: {{ .name }}
          secret:
            {{- include "tristate.secretSource" . | nindent 12 }}
        {{- end }}
        {{- with $root.Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        - name: scratch
          {{- include "tristate.scratch" $root | nindent 10 }}
        {{- if and $isDatabaseFailover (not $keepsRecord) }}
        - name: record
          emptyDir:
            sizeLimit: 1Mi
        {{- end }}
  {{- if $keepsRecord }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ ternary "Retain" "Delete" $root.Values.persistence.retainOnUninstall }}
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: record
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $root.Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $root.Values.persistence.failoverSize | quote }}
  {{- end }}
{{- if $isScaled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: {{ $statefulSet }}
  minReplicas: {{ $values.replicas }}
  maxReplicas: {{ $root.Values.autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: AverageValue
          averageValue: {{ $root.Values.autoscaling.targetCpu | quote }}
{{- end }}
{{- /* A canary needs no budget: the stable instances take its requests, and a broken canary must not block a drain. */}}
{{- if and (eq (include "tristate.budgetScope" $root) "workload") (not $isCanary) (gt (int $values.replicas) 1) }}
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
{{- end }}
{{- end }}
