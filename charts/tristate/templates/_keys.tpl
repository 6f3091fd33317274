{{/* The data of the Secret with the keys, as the cluster has it; {} if there is none, or no access to it. Takes $. */}}
{{- define "tristate.installedKeys" -}}
{{- if not (hasKey . "installedKeys") -}}
{{- $_ := set . "installedKeys" (dig "data" dict (lookup "v1" "Secret" .Release.Namespace (include "tristate.keysSecret" .) | default dict)) -}}
{{- end -}}
{{- toJson .installedKeys -}}
{{- end -}}

{{/*
`separate` or `shared`: see secrets.keyLayout. With `auto` the keys are shared only if an installed release is seen to have
such keys, because a change ends all log-ins and sessions. Takes $.
*/}}
{{- define "tristate.keyLayout" -}}
{{- if not (hasKey . "keyLayout") -}}
{{- $found := include "tristate.installedKeys" . | fromJson -}}
{{- $layout := .Values.secrets.keyLayout -}}
{{- if eq $layout "auto" -}}
{{- $layout = ternary "shared" "separate" (and .Release.IsUpgrade (hasKey $found "token-key") (not (hasKey $found "session-key"))) -}}
{{- end -}}
{{- if and .Values.secrets.existingKeys $found (eq $layout "separate") -}}
{{- range $key := list "token-public-key" "session-key" "admin-token-hash" -}}
{{- if not (hasKey $found $key) -}}
{{- fail (printf "the Secret %s has no %s: give it the keys that `tristate secrets` prints (\"Separate the keys\" in docs/reference/kubernetes.md)" $.Values.secrets.existingKeys $key) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $_ := set . "keyLayout" $layout -}}
{{- end -}}
{{- .keyLayout -}}
{{- end -}}

{{/*
Fails if a Secret of the user lacks a key of the shop's own processes, whose pods could then not start. Takes $.
*/}}
{{- define "tristate.checkOwnSecrets" -}}
{{- $dataOf := dict -}}
{{- range $kind := list "existingKeys" "existingDatabase" -}}
{{- with $name := get $.Values.secrets $kind -}}
{{- $_ := set $dataOf $kind (dig "data" dict (lookup "v1" "Secret" $.Release.Namespace $name | default dict)) -}}
{{- end -}}
{{- end -}}
{{- $missing := list -}}
{{- with $data := $dataOf.existingKeys -}}
{{- $callers := get $data "callers.json" | b64dec | fromJson -}}
{{- range $service, $values := $.Values.services -}}
{{- if and (gt (int $values.replicas) 0) (not (include "tristate.isAdded" $service)) -}}
{{- if not (hasKey $data (print $service ".service-key")) -}}
{{- $missing = append $missing (printf "%s.service-key in %s" $service $.Values.secrets.existingKeys) -}}
{{- else if not (hasKey $callers $service) -}}
{{- $missing = append $missing (printf "%s in callers.json of %s" $service $.Values.secrets.existingKeys) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $dataOf.existingDatabase (include "tristate.isReplicated" .) -}}
{{- range $key := list "replicator.password" "failover.password" -}}
{{- if not (hasKey $dataOf.existingDatabase $key) -}}
{{- $missing = append $missing (printf "%s in %s" $key $.Values.secrets.existingDatabase) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if $missing -}}
{{- fail (printf "your Secrets lack %s: add these keys as `tristate secrets` prints them, or rename them as in docs/reference/older-releases.md" (join ", " $missing)) -}}
{{- end -}}
{{- end -}}

{{/*
The public key of a token-key, derived as in packages/contract/key-files.ts. A certificate is the only form in which
Helm can compute one; its name and dates are never checked. Takes the text of the key.
*/}}
{{- define "tristate.tokenPublicKey" -}}
{{- $pkcs8 := print (b64dec "MC4CAQAwBQYDK2VwBCIEIA==") (trim . | sha256sum | trunc 32) | b64enc -}}
{{- $pem := printf "-----BEGIN %[1]s-----\n%[2]s\n-----END %[1]s-----\n" "PRIVATE KEY" $pkcs8 -}}
{{- (genSelfSignedCertWithKey "tristate" nil nil 36500 $pem).Cert -}}
{{- end -}}

{{/*
The keys that a service uses beside its own, separated by commas, by the rules of packages/contract/key-files.ts. Takes
(dict "root" $ "service" NAME).
*/}}
{{- define "tristate.keyFiles" -}}
{{- $values := .root.Values -}}
{{- $isSeparate := eq (include "tristate.keyLayout" .root) "separate" -}}
{{- $signs := has .service (list "account" "monolith") -}}
{{- $hasUsers := include "tristate.isApplication" .service -}}
{{- $usesStore := and (has .service (list "control-plane" "database-failover")) (include "tristate.storeUrls" .root) (not $values.store.external) -}}
{{- $lacksHash := and $values.secrets.existingKeys (not $isSeparate) -}}
{{- if or $signs (and $hasUsers (not $isSeparate)) }}token-key,{{ end -}}
{{- if and $hasUsers $isSeparate }}token-public-key,session-key,{{ end -}}
{{- if or $usesStore $lacksHash }}admin-token{{ else }}admin-token-hash{{ end -}}
{{- end -}}

{{/* Volume of a pod that sends the admin token at some stages, and is empty at the others. Takes (dict "root" $ "isUsed" ANY). */}}
{{- define "tristate.adminTokenVolume" -}}
name: secrets
{{- if .isUsed }}
secret:
  secretName: {{ include "tristate.keysSecret" .root | quote }}
  defaultMode: 0440
  items:
    - key: admin-token
      path: admin-token
{{- else }}
emptyDir:
  sizeLimit: 1Mi
{{- end }}
{{- end -}}

{{/*
Password of a database role, in base64: the installed one, or a new one that is the same in all templates. Takes (dict
"root" $ "role" NAME).
*/}}
{{- define "tristate.password" -}}
{{- if not (hasKey .root "passwords") -}}
{{- $secret := lookup "v1" "Secret" .root.Release.Namespace (include "tristate.databaseSecret" .root) | default dict -}}
{{- $_ := set .root "passwords" (dig "data" dict $secret) -}}
{{- end -}}
{{- $key := printf "%s.password" .role -}}
{{- if not (get .root.passwords $key) -}}
{{- $_ := set .root.passwords $key (randAlphaNum 40 | b64enc) -}}
{{- end -}}
{{- get .root.passwords $key -}}
{{- end -}}
