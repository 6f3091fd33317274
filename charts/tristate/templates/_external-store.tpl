{{/* Variables with which a service uses an external etcd, as YAML: a list of [NAME, VALUE]. Takes $. */}}
{{- define "tristate.externalStoreEnvironment" -}}
{{- $store := .Values.store -}}
{{- $installed := dict -}}
{{- range $service := list "control-plane" "database-failover" -}}
{{- $name := include "tristate.statefulSetName" (dict "root" $ "service" $service) -}}
{{- $installed = lookup "apps/v1" "StatefulSet" $.Release.Namespace $name | default $installed -}}
{{- end }}
- [TRISTATE_STORE_PREFIX, {{ include "tristate.storePrefix" (dict "root" . "installed" $installed) | quote }}]
{{- with $store.user }}
- [TRISTATE_STORE_USER, {{ quote . }}]
{{- end }}
{{- if .Values.secrets.existingStore }}
- [TRISTATE_STORE_PASSWORD_FILE, /run/tristate/etcd/password]
{{- end }}
{{- if $store.caSecret }}
- [TRISTATE_STORE_CA_FILE, /run/tristate/etcd-ca/ca.crt]
{{- end }}
{{- if $store.clientCertSecret }}
- [TRISTATE_STORE_CERT_FILE, /run/tristate/etcd-client/tls.crt]
- [TRISTATE_STORE_KEY_FILE, /run/tristate/etcd-client/tls.key]
{{- end }}
{{- end -}}

{{/*
Prefix of the shop's keys in an external etcd. An upgrade must keep it: otherwise the records are lost, and an old and
a new database failover are active together. Version 0.1 used /tristate/, without a variable. Argo CD, which needs
secrets.existingKeys, never sees what is installed. Takes (dict "root" $ "installed" STATEFULSET).
*/}}
{{- define "tristate.storePrefix" -}}
{{- $variables := include "tristate.variablesOf" .installed | fromJson -}}
{{- $urls := get $variables "TRISTATE_STORE_URLS" -}}
{{- $usesEtcd := and $urls (not (contains (printf "//%s-store-1." (include "tristate.fullname" .root)) $urls)) -}}
{{- $default := printf "/tristate/shops/%s/%s/" .root.Release.Namespace .root.Release.Name -}}
{{- if or $usesEtcd .root.Values.secrets.existingKeys -}}
{{- $default = "/tristate/" -}}
{{- end -}}
{{- coalesce .root.Values.store.prefix (get $variables "TRISTATE_STORE_PREFIX" | replace "$$" "$") $default -}}
{{- end -}}
