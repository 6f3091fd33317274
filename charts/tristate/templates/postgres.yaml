{{- include "tristate.prepareValues" . -}}
{{- /* Argo CD must not remove a cluster whose data would end with it. Helm is refused by tristate.clusterRefusal. */}}
{{- $outlivesCluster := and .Values.persistence.enabled .Values.persistence.retainOnUninstall }}
{{- $pruneGuard := ternary dict (dict "argocd.argoproj.io/sync-options" "Prune=false") $outlivesCluster }}
{{- range $component, $databases := .clusters }}
{{- with $ }}
{{- $context := dict "root" . "component" $component }}
{{- $name := include "tristate.statefulSetName" (dict "root" . "service" $component) }}
{{- $installed := get .installedClusters $component | default dict }}
{{- $isOnlyCopy := include "tristate.isOnlyCopy" (dict "root" . "name" $name) }}
{{- $kept := ternary (dig "spec" "template" dict $installed) dict (not (empty $isOnlyCopy)) }}
{{- $pod := include "tristate.postgresPod" (dict "root" . "component" $component "kept" $kept) }}
{{- with include "tristate.replacementRefusal" (dict "root" . "installed" $installed "name" $name "pod" (fromYaml $pod)) }}
{{- fail . }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
  {{- with $pruneGuard }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  # A file instead of environment variables: a stage with more databases does not restart the servers.
  databases: {{ join " " $databases | quote }}
  {{- if not .Values.evolve.enabled }}
  leave-data: "yes"
  {{- end }}
  {{- /* `helm upgrade --force` replaces this object, so it must repeat the key of remember-data.yaml. */}}
  {{- with include "tristate.hadData" (dict "root" . "name" $name) }}
  had-data: {{ quote . }}
  {{- end }}
  server.sh: |
    {{- .Files.Get "files/postgres-server.sh" | trim | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
  {{- with $pruneGuard }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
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
  {{- with $pruneGuard }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceName: {{ $name }}
  replicas: {{ add 1 (int .Values.postgres.replicas) }}
  ordinals:
    start: 1
  # Replicas wait for the primary, so all servers can start in parallel.
  podManagementPolicy: Parallel
  {{- if $isOnlyCopy }}
  # The only server has no volume. Kubernetes must not replace its pod, also for a rollback or a sync of Argo CD.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: 1
  {{- end }}
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
  template:
    {{- $pod | nindent 4 }}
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

{{/*
The pod of a cluster's servers. Takes (dict "root" $ "component" NAME "kept" TEMPLATE). TEMPLATE is empty, or that of a pod
which must not be replaced: the parts that differ between versions of the chart then stay as they are.
*/}}
{{- define "tristate.postgresPod" -}}
{{- $component := .component -}}
{{- $kept := .kept -}}
{{- $context := dict "root" .root "component" $component -}}
{{- $name := include "tristate.statefulSetName" (dict "root" .root "service" $component) -}}
{{- with .root -}}
metadata:
  labels:
    {{- include "tristate.podLabels" $context | nindent 4 }}
  annotations:
    {{- /* The revision of server.sh. Another text restarts the servers, so change it only if they need the new script. */}}
    tristate/script: {{ dig "metadata" "annotations" "tristate/script" "b83e5d1a09c7f264" $kept }}
    {{- with include "tristate.podAnnotations" $context }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  {{- include "tristate.placement" $context | nindent 2 }}
  securityContext:
    {{- include "tristate.podSecurity" (dict "root" . "id" 999) | nindent 4 }}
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
      {{- if include "tristate.isReplicated" . }}
      {{- $isReady = `exec: { command: [sh, -c, 'server=$(command -v postgres); PATH=${server%/*}:$PATH; exec pg_isready -q -h /tmp'] }` }}
      {{- end }}
      # A server may wait for its clone, for a promotion or for a restore, and a restart would end each of them.
      {{- with $kept }}
      {{- with pick (first .spec.containers) "startupProbe" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- else }}
      {{- include "tristate.probe" (list $context "startup" $isReady) | nindent 6 }}
      {{- end }}
      # Restarts a server only if it runs and does not respond.
      {{- include "tristate.probe" (list $context "liveness" "tcpSocket: { port: postgres }") | nindent 6 }}
      {{- include "tristate.probe" (list $context "readiness" $isReady) | nindent 6 }}
      {{- if include "tristate.isReplicated" . }}
      # A planned stop hands over first, so that less time passes without a primary than after a crash.
      lifecycle:
        preStop:
          exec:
            command: [bash, /run/tristate/postgres/server.sh, hand-over, {{ div .Values.pods.terminationGracePeriodSeconds 2 | quote }}]
      {{- end }}
      resources:
        {{- include "tristate.machineResources" (dict "root" . "machine" $component "resources" .Values.resources.postgres) | nindent 8 }}
      securityContext:
        {{- include "tristate.containerSecurity" . | nindent 8 }}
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
    {{- /* Only servers with replicas send the token. */}}
    {{- $hasToken := or (include "tristate.isReplicated" .) (toJson $kept | contains "admin-token") }}
    - {{- include "tristate.adminTokenVolume" (dict "root" . "isUsed" $hasToken) | nindent 6 }}
    - name: scratch
      {{- include "tristate.scratch" . | nindent 6 }}
    - name: memory
      emptyDir:
        medium: Memory
        sizeLimit: 64Mi
    {{- if not .Values.persistence.enabled }}
    - name: data
      emptyDir: {}
    {{- end }}
{{- end -}}
{{- end -}}
