{{/* Security context for the level `restricted` of Pod Security. Takes (dict "root" $ "id" USER_ID). */}}
{{- define "tristate.podSecurity" -}}
runAsNonRoot: true
{{- if eq .root.Values.pods.userIds "fixed" }}
runAsUser: {{ .id }}
runAsGroup: {{ .id }}
fsGroup: {{ .id }}
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{- define "tristate.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
privileged: false
capabilities:
  drop: [ALL]
{{- end -}}

{{/* Scheduling and service account of a pod. Takes (dict "root" $ "component" NAME). */}}
{{- define "tristate.placement" -}}
{{- $pods := get .root.podSettings .component -}}
serviceAccountName: {{ .serviceAccount | default (include "tristate.serviceAccount" .root) | quote }}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ add $pods.terminationGracePeriodSeconds (.turnSeconds | default 0) }}
{{- with .root.Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $pods.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with $pods.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $pods.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with mergeOverwrite (include "tristate.affinity" . | fromYaml) (deepCopy $pods.affinity) }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- if .root.Values.pods.topologySpread }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "tristate.selector" . | nindent 8 }}
{{- end }}
{{- end -}}

{{/*
Nodes of a workload. Its instances prefer different ones: the spread constraint alone has less weight than the free
capacity of a node. PostgreSQL follows postgres.placement. With `beside`, a volume binds the server to its node, so the
monolith follows the server; without a volume, the server follows the monolith. Takes (dict "root" $ "component" NAME).
*/}}
{{- define "tristate.affinity" -}}
{{- $isPostgres := hasKey .root.clusters .component -}}
{{- $isBeside := and .root.Values.postgres.enabled (eq .root.Values.postgres.placement "beside") -}}
{{- $pair := ternary (list "monolith" "postgres") (list "postgres" "monolith") .root.Values.persistence.enabled -}}
{{- if and $isBeside (eq .component (first $pair)) -}}
podAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
      labelSelector:
        matchLabels:
          {{- include "tristate.selector" (dict "root" .root "component" (last $pair)) | nindent 10 }}
{{- else if and $isBeside $isPostgres -}}
{}
{{- else if or $isPostgres .root.Values.pods.topologySpread -}}
podAntiAffinity:
  preferredDuringSchedulingIgnoredDuringExecution:
    {{- if .root.Values.pods.topologySpread }}
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "tristate.selector" . | nindent 12 }}
    {{- end }}
    {{- if $isPostgres }}
    - weight: 50
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "tristate.selector" (dict "root" .root "component" "") | nindent 12 }}
          matchExpressions:
            - { key: app.kubernetes.io/component, operator: NotIn, values: [{{ .component }}] }
    {{- end }}
{{- else -}}
{}
{{- end -}}
{{- end -}}

{{/*
The scope of a disruption budget: the whole `release`, a `workload`, or `none`. Kubernetes cannot evict a pod that has two
budgets. A pod that is bound to its node, by a volume or by postgres.placement, stays Pending after its eviction, and
would use up the release's budget for good. Takes $.
*/}}
{{- define "tristate.budgetScope" -}}
{{- $canMove := and (not .Values.persistence.enabled) (ne .Values.postgres.placement "beside") -}}
{{- if not .Values.pods.disruptionBudget -}}none
{{- else if and .Values.pods.drainOneAtATime $canMove (include "tristate.isReplicated" .) -}}release
{{- else -}}workload
{{- end -}}
{{- end -}}

{{/* Volume for temporary files. */}}
{{- define "tristate.scratch" -}}
emptyDir:
  sizeLimit: 64Mi
{{- end -}}

{{/* Keys of one service: its own key, and the hashes by which it authenticates callers. */}}
{{- define "tristate.keysVolume" -}}
name: secrets
secret:
  secretName: {{ include "tristate.keysSecret" .root | quote }}
  defaultMode: 0440
  items:
    {{- range include "tristate.keyFiles" . | splitList "," }}
    - key: {{ . }}
      path: {{ . }}
    {{- end }}
    - key: callers.json
      path: callers.json
    - key: {{ .service }}.service-key
      path: service-key
{{- end -}}

{{/*
Passwords of a service's database roles. A service with several databases has a file for each. Takes (dict "root" $
"service" NAME "role" ROLE).
*/}}
{{- define "tristate.databaseVolume" -}}
{{- $root := .root -}}
{{- $roles := list .role -}}
{{- $isSeveral := include "tristate.contexts" . -}}
{{- if $isSeveral -}}
{{- $roles = splitList "," (include "tristate.databasesOf" .) -}}
{{- end -}}
{{- $credentials := .root.Values.postgres.external.credentials -}}
name: database
{{- if not $credentials }}
secret:
  secretName: {{ include "tristate.databaseSecret" $root | quote }}
  defaultMode: 0440
  items:
    {{- range $role := $roles }}
    - key: {{ $role }}.password
      path: {{ ternary (printf "%s.password" $role) "password" (ne $isSeveral "") }}
    {{- end }}
{{- else }}
projected:
  defaultMode: 0440
  sources:
    {{- range $role := $roles }}
    {{- $own := get $credentials $role | default (dict "secret" (include "tristate.databaseSecret" $root) "key" (printf "%s.password" $role)) }}
    - secret:
        name: {{ $own.secret | quote }}
        items:
          - key: {{ default "password" $own.key | quote }}
            path: {{ ternary (printf "%s.password" $role) "password" (ne $isSeveral "") }}
    {{- end }}
{{- end }}
{{- end -}}

{{/*
The place of the password of Redis, as JSON: {secret, key, isGenerated}; {} if no Redis demands a password. Argo CD would
generate another password at each sync, so it comes from secrets.existingKeys, unless that Secret is seen to lack it. Takes $.
*/}}
{{- define "tristate.redisPassword" -}}
{{- $secrets := .Values.secrets -}}
{{- $place := dict -}}
{{- if and (include "tristate.redisUrl" .) $secrets.existingRedis -}}
{{- $place = dict "secret" $secrets.existingRedis "key" "password" -}}
{{- else if and .Values.redis.enabled (not .Values.redis.externalUrl) -}}
{{- $found := and $secrets.existingKeys (include "tristate.installedKeys" . | fromJson) -}}
{{- if and $secrets.existingKeys (or (not $found) (hasKey $found "redis-password")) -}}
{{- $place = dict "secret" $secrets.existingKeys "key" "redis-password" -}}
{{- else -}}
{{- $place = dict "secret" (printf "%s-redis" (include "tristate.fullname" .)) "key" "password" "isGenerated" true -}}
{{- end -}}
{{- end -}}
{{- toJson $place -}}
{{- end -}}

{{/* Source of a volume with all keys of a Secret, or with one key as the file `password`. Takes (dict "secret" NAME "key" KEY). */}}
{{- define "tristate.secretSource" -}}
secretName: {{ quote .secret }}
defaultMode: 0440
{{- with .key }}
items:
  - key: {{ . }}
    path: password
{{- end }}
{{- end -}}

{{/*
Secrets with which a service reaches Redis, and servers outside of the chart, as YAML: a list of {name, secret, key, mountPath}. Only
inventory and added services use Redis. Takes (dict "root" $ "service" NAME "role" ROLE).
*/}}
{{- define "tristate.externalSecrets" -}}
{{- $values := .root.Values -}}
{{- $external := $values.postgres.external -}}
{{- $usesRedis := or (has .service (list "inventory" "monolith")) (include "tristate.isAdded" .service) -}}
{{- if and .role (not $values.postgres.enabled) $external.tls.caSecret }}
- { name: database-ca, secret: {{ $external.tls.caSecret | quote }}, mountPath: /run/tristate/database-ca }
{{- end }}
{{- with and $usesRedis (include "tristate.redisPassword" .root | fromJson) }}
- { name: redis, secret: {{ quote .secret }}, key: {{ .key }}, mountPath: /run/tristate/redis }
{{- end }}
{{- if and $usesRedis $values.redis.caSecret }}
- { name: redis-ca, secret: {{ $values.redis.caSecret | quote }}, mountPath: /run/tristate/redis-ca }
{{- end }}
{{- if and $values.store.external (has .service (list "control-plane" "database-failover")) }}
{{- range $name, $secret := dict "etcd" $values.secrets.existingStore "etcd-ca" $values.store.caSecret "etcd-client" $values.store.clientCertSecret }}
{{- if $secret }}
- { name: {{ $name }}, secret: {{ $secret | quote }}, mountPath: /run/tristate/{{ $name }} }
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Egress rule of a NetworkPolicy. Takes $. */}}
{{- define "tristate.dnsRule" -}}
ports:
  - { protocol: UDP, port: 53 }
  - { protocol: TCP, port: 53 }
  {{- if include "tristate.isOpenShift" . }}
  # A policy sees the port of the DNS pods, not that of their Service.
  - { protocol: UDP, port: 5353 }
  - { protocol: TCP, port: 5353 }
  {{- end }}
{{- end -}}
