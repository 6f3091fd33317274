{{/*
Brings .Values into the one form that the templates read: without blanks, with texts where Kubernetes
wants texts, and with the global values applied. It also sets .clusters (see _clusters.tpl), .installedClusters,
.installedKeeper (a StatefulSet that keeps this release's data: PostgreSQL, or else the store), and .podSettings, which has
`pods` with the overrides of each workload. Every template begins with this, since Helm promises no order among them.
*/}}
{{- define "tristate.prepareValues" -}}
{{- if not (hasKey . "podSettings") -}}
{{- $defaults := .Files.Get "files/defaults.json" | fromJson -}}
{{- include "tristate.dropNulls" (omit .Values "global") -}}
{{- include "tristate.fillBlanks" (dict "values" .Values "defaults" $defaults.values "removable" $defaults.removable "at" "") -}}
{{- include "tristate.convertToTexts" .Values -}}
{{- $_ := set . "clusters" (include "tristate.clusters" . | fromJson) -}}
{{- $found := lookup "apps/v1" "StatefulSet" .Release.Namespace "" | default dict -}}
{{- $_ = set . "installedClusters" (include "tristate.ofClusters" (dict "root" . "found" $found) | fromJson) -}}
{{- $postgres := values .installedClusters | first | default dict -}}
{{- $store := include "tristate.statefulSetName" (dict "root" . "service" "store") -}}
{{- $_ = set . "installedKeeper" ($postgres | default (lookup "apps/v1" "StatefulSet" .Release.Namespace $store) | default dict) -}}
{{- if eq (toString .Values.persistence.enabled) "auto" -}}
{{- $hasVolumes := not (empty (dig "spec" "volumeClaimTemplates" list .installedKeeper)) -}}
{{- $_ := set .Values.persistence "enabled" (or (empty .installedKeeper) $hasVolumes) -}}
{{- end -}}
{{- include "tristate.applyGlobals" (dict "values" .Values "installed" .installedKeeper) -}}
{{- $pods := .Values.pods -}}
{{- if eq $pods.userIds "auto" -}}
{{- $_ := set $pods "userIds" (include "tristate.userIds" (dict "isOpenShift" (include "tristate.isOpenShift" .) "installed" $postgres)) -}}
{{- end -}}
{{- $common := omit $pods "overrides" -}}
{{- $settings := dict -}}
{{- range $workload := concat (keys .Values.services) (list "postgres" "store" "redis" "front-door" "console" "load" "traffic" "test" "evolve" "remember-data") -}}
{{- $_ := set $settings $workload $common -}}
{{- with get $pods.overrides $workload -}}
{{- $_ := set $settings $workload (mergeOverwrite (deepCopy $common) .) -}}
{{- end -}}
{{- end -}}
{{- range $service, $values := .Values.services -}}
{{- if hasKey $values "canary" -}}
{{- $_ := set $settings (printf "%s-canary" $service) (mergeOverwrite (deepCopy (get $settings $service)) (get $pods.overrides (printf "%s-canary" $service) | default dict)) -}}
{{- end -}}
{{- end -}}
{{- /* An evicted pod of a load test ends by itself once its successor has started, which is slow on a busy node. */ -}}
{{- $_ := set $settings "load" (set (deepCopy $settings.load) "terminationGracePeriodSeconds" (max 120 $pods.terminationGracePeriodSeconds)) -}}
{{- /* An exec probe is expensive, and no traffic depends on the readiness of a server with replicas. */ -}}
{{- $hasDefaultPeriod := eq (dig "probes" "readiness" "periodSeconds" 0 $pods | int) (int $defaults.values.pods.probes.readiness.periodSeconds) -}}
{{- if and (include "tristate.isReplicated" .) $hasDefaultPeriod (not (dig "postgres" "probes" "readiness" "periodSeconds" 0 $pods.overrides)) -}}
{{- $_ := set $settings "postgres" (mergeOverwrite (deepCopy $settings.postgres) (dict "probes" (dict "readiness" (dict "periodSeconds" 10)))) -}}
{{- end -}}
{{- range $component := without (keys .clusters) "postgres" -}}
{{- $_ := set $settings $component (mergeOverwrite (deepCopy $settings.postgres) (get $pods.overrides $component | default dict)) -}}
{{- end -}}
{{- $_ := set . "podSettings" $settings -}}
{{- end -}}
{{- end -}}

{{- define "tristate.isOpenShift" -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}yes{{- end -}}
{{- end -}}

{{/* Helm removes a blank key that has a default, and leaves the others as null. Takes a mapping. */}}
{{- define "tristate.dropNulls" -}}
{{- range $key, $value := . -}}
{{- if kindIs "invalid" $value -}}
{{- $_ := unset $ $key -}}
{{- else if kindIs "map" $value -}}
{{- include "tristate.dropNulls" $value -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Gives missing keys their defaults, as tools/launcher/plan/values/blanks.ts does. A template cannot read values.yaml, so
files/defaults.json is generated from it. Takes (dict "values" MAP "defaults" MAP "removable" PATTERN "at" PATH).
*/}}
{{- define "tristate.fillBlanks" -}}
{{- range $key, $default := .defaults -}}
{{- if not (hasKey $.values $key) -}}
{{- if not (regexMatch $.removable (print $.at $key)) -}}
{{- $_ := set $.values $key $default -}}
{{- end -}}
{{- else if kindIs "map" $default -}}
{{- include "tristate.fillBlanks" (dict "values" (get $.values $key) "defaults" $default "removable" $.removable "at" (print $.at $key ".")) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A number or a boolean as text. Helm would print 1000000 as 1e+06. */}}
{{- define "tristate.text" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end -}}

{{/* Converts the numbers and booleans that people write without quotes. Takes .Values. */}}
{{- define "tristate.convertToTexts" -}}
{{- $labels := dict "pods.labels" .pods.labels "pods.nodeSelector" .pods.nodeSelector -}}
{{- $annotations := dict "pods.annotations" .pods.annotations "serviceAccount.annotations" .serviceAccount.annotations "exposure.annotations" .exposure.annotations "exposure.ingress.annotations" .exposure.ingress.annotations -}}
{{- range $workload, $own := .pods.overrides -}}
{{- $_ := set $labels (printf "pods.overrides.%s.labels" $workload) $own.labels -}}
{{- $_ = set $labels (printf "pods.overrides.%s.nodeSelector" $workload) $own.nodeSelector -}}
{{- $_ = set $annotations (printf "pods.overrides.%s.annotations" $workload) $own.annotations -}}
{{- end -}}
{{- range $kind := list "serviceMonitor" "prometheusRule" "dashboards" -}}
{{- $_ := set $labels (printf "monitoring.%s.labels" $kind) (get $.monitoring $kind).labels -}}
{{- end -}}
{{- range $path, $entries := merge dict $labels $annotations -}}
{{- range $key, $value := $entries -}}
{{- $_ := set $entries $key (include "tristate.text" $value) -}}
{{- include "tristate.checkMetadata" (dict "path" $path "key" $key "value" (get $entries $key) "isLabel" (hasKey $labels $path)) -}}
{{- end -}}
{{- end -}}
{{- $withValue := concat .extraEnv .pods.tolerations -}}
{{- range .pods.overrides -}}
{{- $withValue = concat $withValue (.tolerations | default list) -}}
{{- end -}}
{{- range $entry := $withValue -}}
{{- include "tristate.dropNulls" $entry -}}
{{- if hasKey $entry "value" -}}
{{- $_ := set $entry "value" (include "tristate.text" $entry.value) -}}
{{- end -}}
{{- end -}}
{{- range $key := list "size" "storeSize" "failoverSize" -}}
{{- $_ := set $.persistence $key (include "tristate.text" (get $.persistence $key)) -}}
{{- end -}}
{{- /* The number of a build is safe, but YAML has already made 1.1 of the version 1.10, and 2 of 2.0. */ -}}
{{- $tag := include "tristate.text" .image.tag -}}
{{- if and (kindIs "float64" .image.tag) (not (regexMatch "^[0-9]{3,15}$" $tag)) -}}
{{- fail (printf "image.tag was read as the number %s, which may have lost digits: put it in quotes" $tag) -}}
{{- end -}}
{{- $_ := set .image "tag" $tag -}}
{{- end -}}

{{/* Fails for a label or an annotation that cannot be set. Takes (dict "path" PATH "key" KEY "value" TEXT "isLabel" BOOLEAN). */}}
{{- define "tristate.checkMetadata" -}}
{{- $name := "[A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?" -}}
{{- $own := ternary "^app\\.kubernetes\\.io/(name|instance|component|part-of)$" "^(tristate/(secrets|script)$|helm\\.sh/hook)" .isLabel -}}
{{- if not (regexMatch (printf "^([a-z0-9]([a-z0-9.-]*[a-z0-9])?/)?%s$" $name) (ternary .key (lower .key) .isLabel)) -}}
{{- fail (printf "%s has the key %q, which Kubernetes refuses: use at most 63 letters, digits and -_. after an optional DOMAIN/" .path .key) -}}
{{- else if and .isLabel (not (regexMatch (printf "^(%s)?$" $name) .value)) -}}
{{- fail (printf "%s gives %s the value %q, which Kubernetes refuses: use at most 63 letters, digits and -_." .path .key .value) -}}
{{- else if and (regexMatch "^pods\\.(.*\\.)?(labels|annotations)$" .path) (regexMatch $own .key) -}}
{{- fail (printf "%s has the key %s, which the chart sets itself: remove it" .path .key) -}}
{{- end -}}
{{- end -}}

{{/* Takes (dict "values" .Values "installed" STATEFULSET), with .installedKeeper. */}}
{{- define "tristate.applyGlobals" -}}
{{- $values := .values -}}
{{- $global := $values.global | default dict -}}
{{- with $global.imageRegistry -}}
{{- $registry := trimSuffix "/" . -}}
{{- $places := list (list $values.image "repository") (list $values.images "postgres") (list $values.images "redis") (list $values.images "nginx") -}}
{{- range $values.services -}}
{{- if .image }}{{ $places = append $places (list . "image") }}{{ end -}}
{{- if dig "canary" "image" "" . }}{{ $places = append $places (list .canary "image") }}{{ end -}}
{{- end -}}
{{- range $places -}}
{{- /* As for Docker, the first part of a name is a registry if it has a dot or a port. */ -}}
{{- $image := get (first .) (last .) | trimPrefix (print $registry "/") -}}
{{- $_ := set (first .) (last .) (printf "%s/%s" $registry (regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $image "")) -}}
{{- end -}}
{{- end -}}
{{- $secrets := list -}}
{{- range concat ($global.imagePullSecrets | default list) $values.imagePullSecrets -}}
{{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
{{- end -}}
{{- $_ := set $values "imagePullSecrets" (uniq $secrets) -}}
{{- $class := $global.storageClass | default $global.defaultStorageClass -}}
{{- if and $class (not $values.persistence.storageClass) -}}
{{- $_ := set $values.persistence "storageClass" (include "tristate.storageClass" (dict "global" $class "installed" .installed)) -}}
{{- end -}}
{{- end -}}
