{{- include "tristate.prepareValues" . -}}
{{/*
Carries the data to the databases of a later stage. As a hook, the Job runs before Helm changes any object: if it
fails, the former stage stays. So it cannot use the new Secret and NetworkPolicies, and brings its own.
*/}}
{{- if and .Values.evolve.enabled (include "tristate.changesDatabases" .) -}}
{{- $from := include "tristate.formerData" . | fromJson -}}
{{- $to := include "tristate.dataOfValues" .Values | fromJson -}}
{{- include "tristate.checkEvolve" (dict "root" . "from" $from "to" $to) -}}
{{- $context := dict "root" . "component" "evolve" -}}
{{- $postgres := .Values.postgres -}}
{{- $created := ternary (splitList " " (include "tristate.databases" .)) list $postgres.enabled -}}
{{- $roles := append $created "postgres" | sortAlpha -}}
{{- if not $postgres.enabled -}}
{{- $roles = list -}}
{{- range concat (values $from.databases) (values $to.databases) -}}
{{- $roles = concat $roles . | uniq | sortAlpha -}}
{{- end -}}
{{- end -}}
{{- $secret := .Values.secrets.existingDatabase -}}
{{- if and $postgres.enabled (not $secret) }}
{{- $secret = printf "%s-evolve" (include "tristate.fullname" .) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "tristate.evolveHook" (dict "root" . "weight" 0) | nindent 2 }}
type: Opaque
data:
  {{- range $role := $roles }}
  {{ $role }}.password: {{ include "tristate.password" (dict "root" $ "role" $role) | quote }}
  {{- end }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "tristate.evolveHook" (dict "root" . "weight" 0) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - {{- include "tristate.dnsRule" . | nindent 6 }}
    - ports:
        - { protocol: TCP, port: {{ ternary 5432 $postgres.external.port $postgres.enabled }} }
        {{- if and (not $postgres.enabled) $postgres.external.readHost (ne (int $postgres.external.readPort) (int $postgres.external.port)) }}
        - { protocol: TCP, port: {{ $postgres.external.readPort }} }
        {{- end }}
      {{- if $postgres.enabled }}
      to:
        - podSelector:
            matchLabels:
              {{- include "tristate.selector" (dict "root" . "component" "postgres") | nindent 14 }}
      {{- end }}
{{- end }}
{{- $cluster := include "tristate.serversOf" (dict "root" . "database" (first $to.databases.account)) | fromJson }}
{{- $servers := regexReplaceAll "postgres-[0-9]+=" $cluster.members "" | default $cluster.address | splitList "," }}
{{- $servers = append $servers $cluster.readAddress | compact }}
{{- $plan := dict "from" $from.databases "to" $to.databases "toStage" $to.stage "servers" $servers "create" $created }}
{{- $_ := set $plan "urlParameters" (include "tristate.databaseTls" . | trimPrefix "?") }}
{{- $_ = set $plan "passwordFolder" "/run/tristate/database" }}
{{- $caSecret := and (not $postgres.enabled) $postgres.external.tls.caSecret }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "tristate.evolveHook" (dict "root" . "weight" 1) | nindent 2 }}
spec:
  # A further attempt starts afresh, or completes the move.
  backoffLimit: 2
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
      restartPolicy: Never
      securityContext:
        {{- include "tristate.podSecurity" (dict "root" . "id" 1000) | nindent 8 }}
      containers:
        - name: evolve
          image: {{ include "tristate.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --max-old-space-size={{ .Values.node.maxOldSpaceMb }}
            - dist/bundle/services/evolve/main.js
            - {{ toJson $plan | quote }}
          resources:
            {{- toYaml .Values.resources.service | nindent 12 }}
          securityContext:
            {{- include "tristate.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: database
              mountPath: /run/tristate/database
              readOnly: true
            {{- if $caSecret }}
            - name: database-ca
              mountPath: /run/tristate/database-ca
              readOnly: true
            {{- end }}
      volumes:
        - name: database
          projected:
            defaultMode: 0440
            sources:
              {{- range $role := $roles }}
              {{- $own := get $postgres.external.credentials $role | default (dict "secret" $secret "key" (printf "%s.password" $role)) }}
              {{- if not $own.secret }}
              {{- fail (printf "the Job that carries the data reads the database %[1]s: keep postgres.external.credentials.%[1]s for this upgrade" $role) }}
              {{- end }}
              - secret:
                  name: {{ quote $own.secret }}
                  items:
                    - key: {{ default "password" $own.key | quote }}
                      path: {{ $role }}.password
              {{- end }}
        {{- with $caSecret }}
        - name: database-ca
          secret:
            secretName: {{ quote . }}
            defaultMode: 0440
        {{- end }}
{{- end }}
