{{- include "tristate.prepareValues" . -}}
{{- /*
Tools that only render the chart, such as Argo CD, need secrets.existingKeys, and validation.yaml cannot see their installed
layout. Kubernetes refuses a change of this object instead, and its sync wave comes before that of all others.
*/}}
{{- if and .clusters .Values.secrets.existingKeys }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "tristate.fullname" . }}-layout
  labels:
    {{- include "tristate.labels" (dict "root" . "component" "") | nindent 4 }}
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
immutable: true
data:
  layout: {{ ternary "shared" "separate" (hasKey .clusters "postgres") }}
{{- end }}
{{- range $component, $databases := .clusters }}
{{- with $ }}
{{- $context := dict "root" . "component" $component }}
{{- $name := include "tristate.statefulSetName" (dict "root" . "service" $component) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
data:
  # A file instead of environment variables: a stage with more databases does not restart the servers.
  databases: {{ join " " $databases | quote }}
  server.sh: |
    {{- .Files.Get "files/postgres-server.sh" | trim | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tristate.selector" $context | nindent 4 }}
  ports:
    - name: postgres
      port: 5432
      targetPort: postgres
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ add 1 (int .Values.postgres.replicas) }}
  ordinals:
    start: 1
  # Replicas wait for the primary, so all servers can start in parallel.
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
        {{- /*
        The revision of server.sh. Another text restarts all servers, and a single one without a volume loses its data.
        So change it only if running servers need the new script.
        */}}
        tristate/script: 343d5feb7897a78e
        {{- with include "tristate.podAnnotations" $context }}
        {{- . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "tristate.placement" $context | nindent 6 }}
      securityContext:
        {{- include "tristate.podSecurity" (dict "root" $ "id" 999) | nindent 8 }}
      containers:
        - name: postgres
          image: {{ .Values.images.postgres }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /run/tristate/postgres/server.sh]
          args:
            {{- range $option := include "tristate.postgresOptions" . | fromJsonArray }}
            - -c
            - {{ $option | quote }}
            {{- end }}
          env:
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: MEMBER
              value: {{ $component }}-$(POD_INDEX)
            - name: MEMBERS
              value: {{ include "tristate.databaseMembers" (dict "root" . "components" (list $component)) | quote }}
            - name: DATABASE_FAILOVER
              value: {{ include "tristate.fullname" . }}-database-failover:8080
            - name: PGDATA
              value: /var/lib/postgresql/18/shop
          ports:
            - name: postgres
              containerPort: 5432
          {{- /*
          The pg_isready on the PATH is a Perl wrapper, which needs seven times the CPU time of the program beside `postgres`.
          */}}
          {{- $isReady := "exec: { command: [pg_isready, -q, -h, /tmp] }" }}
          {{- if include "tristate.hasCheapPostgresProbes" . }}
          {{- $isReady = `exec: { command: [sh, -c, 'server=$(command -v postgres); PATH=${server%/*}:$PATH; exec pg_isready -q -h /tmp'] }` }}
          {{- end }}
          # Cloning a replica takes time, and a primary may wait for the promotion of another server.
          {{- include "tristate.probe" (list $context "startup" $isReady) | nindent 10 }}
          # Restarts a server only if it runs and does not respond.
          {{- include "tristate.probe" (list $context "liveness" "tcpSocket: { port: postgres }") | nindent 10 }}
          {{- include "tristate.probe" (list $context "readiness" $isReady) | nindent 10 }}
          {{- if include "tristate.isReplicated" . }}
          # A planned stop hands over first, so that less time passes without a primary than after a crash.
          lifecycle:
            preStop:
              exec:
                command: [bash, /run/tristate/postgres/server.sh, hand-over, {{ div .Values.pods.terminationGracePeriodSeconds 2 | quote }}]
          {{- end }}
          resources:
            {{- include "tristate.machineResources" (dict "root" $ "machine" $component "resources" .Values.resources.postgres) | nindent 12 }}
          securityContext:
            {{- include "tristate.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/postgresql
            - name: script
              mountPath: /run/tristate/postgres
              readOnly: true
            - name: database
              mountPath: /run/tristate/database
              readOnly: true
            - name: secrets
              mountPath: /run/tristate/secrets
              readOnly: true
            - name: scratch
              mountPath: /tmp
            - name: memory
              mountPath: /dev/shm
      volumes:
        - name: script
          configMap:
            name: {{ $name }}
        - name: database
          secret:
            secretName: {{ include "tristate.databaseSecret" . | quote }}
            defaultMode: 0440
        {{- /*
        Only servers with replicas send the token. A single one that has it, or may have it under Argo CD, keeps it:
        a changed pod restarts, and loses its data if it has no volume.
        */}}
        {{- $hasToken := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | toJson | contains "admin-token" }}
        - {{- include "tristate.adminTokenVolume" (dict "root" . "isUsed" (or (include "tristate.isReplicated" .) $hasToken .Values.secrets.existingKeys)) | nindent 10 }}
        - name: scratch
          {{- include "tristate.scratch" . | nindent 10 }}
        - name: memory
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ ternary "Retain" "Delete" .Values.persistence.retainOnUninstall }}
    # Replicas keep their data when a stage with fewer of them is installed for a while.
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
  {{- end }}
{{- if and (eq (include "tristate.budgetScope" $) "workload") (gt (int .Values.postgres.replicas) 0) }}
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
