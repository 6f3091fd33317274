{{/* Without a volume, a PostgreSQL server's data ends with its pod. These templates keep an upgrade from replacing the last such pod. */}}

{{/*
Not empty unless a cluster's first pod is seen never to have run. Such a pod has no data, and may need other values to start.
Takes (dict "root" $ "name" NAME), with the name of the StatefulSet.
*/}}
{{- define "tristate.mayHaveData" -}}
{{- $status := dig "status" dict (lookup "v1" "Pod" .root.Release.Namespace (print .name "-1") | default dict) -}}
{{- $restarts := dig "restartCount" 0 ($status.containerStatuses | default list | first | default dict) -}}
{{- if or (ne (get $status "phase") "Pending") $restarts }}yes{{ end -}}
{{- end -}}

{{/* Not empty if the values keep a cluster's data in one pod, and on no volume. Takes the same. */}}
{{- define "tristate.isOnlyCopy" -}}
{{- if not (or .root.Values.persistence.enabled (include "tristate.isReplicated" .root)) -}}
{{- include "tristate.mayHaveData" . -}}
{{- end -}}
{{- end -}}

{{/*
Reason why the new pod template would cost a cluster its data, or nothing. Kubernetes replaces the pods from the last one
down, and waits for each, so only the first pod that goes can be the last copy. Takes (dict "root" $ "installed" STATEFULSET
"name" NAME "pod" TEMPLATE).
*/}}
{{- define "tristate.replacementRefusal" -}}
{{- $root := .root -}}
{{- $move := include "tristate.moveToVolumes" $root -}}
{{- if and .installed (ne .installed.metadata.name .name) -}}
this upgrade would rename the StatefulSet {{ .installed.metadata.name }} to {{ .name }}, whose servers would start empty: keep fullnameOverride
{{- else if and .installed (not .installed.spec.volumeClaimTemplates) (not $root.Values.persistence.enabled) -}}
{{- $change := include "tristate.podDifference" (list "" .pod .installed.spec.template) | trimPrefix "." -}}
{{- $wanted := add1 $root.Values.postgres.replicas | int -}}
{{- $running := int .installed.spec.replicas -}}
{{- /* New replicas are no way out: Kubernetes replaces the first pod before they are sure to have each order. */ -}}
{{- if and $change (has 1 (list $wanted $running)) (include "tristate.mayHaveData" .) -}}
this upgrade would replace the pod {{ .name }}-1, because it changes {{ ternary $change "the number of servers" (eq $wanted $running) }}. That PostgreSQL server has no volume, and would lose the shop's data: keep the former stage and values, or first run `{{ $move }}`
{{- else if and (gt $running 1) (eq (dig "status" "readyReplicas" 0 .installed | int) 1) -}}
{{- $firstToGo := ternary (min $wanted $running) (add1 $wanted) (ne $change "") | int -}}
{{- range $ordinal := untilStep $firstToGo (add1 $running | int) 1 -}}
{{- $pod := printf "%s-%d" $.name $ordinal -}}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $root.Release.Namespace $pod | default dict) -}}
{{- if and (eq .type "Ready") (eq .status "True") -}}
this upgrade would end the pod {{ $pod }}, which is the only ready server of its PostgreSQL cluster, and has no volume: wait until another server is ready, or first run `{{ $move }}`
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "tristate.moveToVolumes" -}}
npx tristate --kube {{ .Release.Namespace }}/{{ .Release.Name }} move-to-volumes shop.backup
{{- end -}}

{{/*
Path of the first field in which a rendered pod template differs from the cluster's, or nothing. The API server adds defaults,
omits empty values, and rewrites quantities. So a field that only the cluster has counts only if a value can remove it. Takes
(list PATH RENDERED INSTALLED).
*/}}
{{- define "tristate.podDifference" -}}
{{- $path := index . 0 -}}
{{- $rendered := index . 1 -}}
{{- $installed := index . 2 -}}
{{- $removable := `\.(labels|nodeSelector|affinity|tolerations|topologySpreadConstraints|priorityClassName|imagePullSecrets|limits|lifecycle)\b|(Probe|runAsUser)$` -}}
{{- $found := "" -}}
{{- if and (kindIs "map" $rendered) (kindIs "map" $installed) -}}
{{- range $key := keys $rendered $installed | uniq | sortAlpha -}}
{{- $at := print $path "." $key -}}
{{- if and (not $found) (or (hasKey $rendered $key) (regexMatch $removable $at)) -}}
{{- $found = include "tristate.podDifference" (list $at (get $rendered $key) (get $installed $key)) -}}
{{- end -}}
{{- end -}}
{{- else if and (kindIs "slice" $rendered) (kindIs "slice" $installed) (eq (len $rendered) (len $installed)) -}}
{{- range $index, $item := $rendered -}}
{{- $label := and (kindIs "map" $item) (get $item "name") | default $index -}}
{{- $found = or $found (include "tristate.podDifference" (list (printf "%s[%v]" $path $label) $item (index $installed $index))) -}}
{{- end -}}
{{- else if and $rendered $installed (regexMatch `\.resources\.\w+\.` $path) -}}
{{- $thousandths := list -}}
{{- range list $rendered $installed -}}
{{- $thousandths = append $thousandths (include "tristate.quantity" (list (include "tristate.text" .) 1000)) -}}
{{- end -}}
{{- $found = ternary "" $path (eq (first $thousandths) (last $thousandths)) -}}
{{- else if and (or $rendered $installed) (ne (toJson $rendered) (toJson $installed)) -}}
{{- $found = $path -}}
{{- end -}}
{{- $found -}}
{{- end -}}
