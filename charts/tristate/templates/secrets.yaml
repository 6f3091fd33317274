{{- include "tristate.prepareValues" . -}}
{{/*
Secrets are generated at the first install. An upgrade reads the existing Secrets from the cluster, and
generates only missing keys. `helm template` and --dry-run have no access to the cluster, and generate all
keys.
*/}}
{{- $root := . -}}
{{- $context := dict "root" . "component" "" -}}
{{- $fullname := include "tristate.fullname" . -}}
{{- if not .Values.secrets.existingKeys }}
{{- $found := include "tristate.installedKeys" . | fromJson }}
{{- /* Under shared keys, the services that only verify tokens have held token-key. It must not go on signing. */}}
{{- if and (eq (include "tristate.keyLayout" .) "separate") (not (hasKey $found "session-key")) }}
{{- $found = omit $found "token-key" }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $fullname }}-keys
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
type: Opaque
data:
  {{- $tokenKey := default (randAlphaNum 64 | b64enc) (get $found "token-key") }}
  {{- $adminToken := default (randAlphaNum 64 | b64enc) (get $found "admin-token") }}
  token-key: {{ $tokenKey | quote }}
  {{- if eq (include "tristate.keyLayout" .) "separate" }}
  {{- $publicKey := and (hasKey $found "token-key") (get $found "token-public-key") }}
  token-public-key: {{ default (include "tristate.tokenPublicKey" (b64dec $tokenKey) | b64enc) $publicKey | quote }}
  session-key: {{ default (randAlphaNum 64 | b64enc) (get $found "session-key") | quote }}
  {{- end }}
  admin-token: {{ $adminToken | quote }}
  admin-token-hash: {{ $adminToken | b64dec | trim | sha256sum | b64enc | quote }}
  {{- $callers := dict }}
  {{- range $service := append (keys .Values.services | sortAlpha) "front-door" }}
  {{- $key := default (randAlphaNum 64 | b64enc) (get $found (printf "%s.service-key" $service)) }}
  {{ $service }}.service-key: {{ $key | quote }}
  {{- if ne $service "front-door" }}
  {{- $_ := set $callers $service ($key | b64dec | sha256sum) }}
  {{- end }}
  {{- end }}
  callers.json: {{ $callers | toJson | b64enc | quote }}
{{- end }}
{{- if not .Values.secrets.existingDatabase }}
{{- $roles := concat (list "postgres" "replicator" "failover") (splitList "," (include "tristate.orderDatabases" .)) }}
{{- range $values := .Values.services }}
{{- with $values.database }}
{{- $roles = append $roles . }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $fullname }}-database
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
type: Opaque
data:
  {{- range $role := $roles | uniq | sortAlpha }}
  {{ $role }}.password: {{ include "tristate.password" (dict "root" $root "role" $role) | quote }}
  {{- end }}
{{- end }}
{{- $redis := include "tristate.redisPassword" . | fromJson }}
{{- with and $redis.isGenerated $redis.secret }}
{{- $found := dig "data" dict (lookup "v1" "Secret" $root.Release.Namespace . | default dict) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ . }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
type: Opaque
data:
  password: {{ default (randAlphaNum 64 | b64enc) (get $found "password") | quote }}
{{- end }}
{{- if .Values.serviceAccount.create }}
---
# Only the Job of remember-data.yaml uses the Kubernetes API. No other pod mounts the token of this account.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "tristate.serviceAccount" . | quote }}
  labels:
    {{- include "tristate.labels" $context | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
