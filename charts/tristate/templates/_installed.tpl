{{/*
Decisions that depend on what the cluster has already. Their parameters are objects from `lookup`, which is empty for
`helm template`. So a test can call them with recorded objects.
*/}}

{{/* Bytes of a quantity such as 2Gi. Takes the text. */}}
{{- define "tristate.bytes" -}}
{{- include "tristate.quantity" (list . 1) -}}
{{- end -}}

{{/* A quantity such as 2Gi or 500m, times a factor, as a whole number. Takes (list TEXT FACTOR). */}}
{{- define "tristate.quantity" -}}
{{- $factors := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- mulf (regexFind "^[0-9.]+" (first .)) (get $factors (regexFind "[A-Za-z]*$" (first .))) (last .) | ceil | int64 -}}
{{- end -}}

{{/*
Reason why the installed PostgreSQL servers cannot get the volumes of the values, or nothing. Kubernetes rejects any
change of a StatefulSet's volumes, after Helm has changed other objects. Takes (dict "root" $ "installed" STATEFULSET).
*/}}
{{- define "tristate.volumeRefusal" -}}
{{- $wanted := .root.Values.persistence -}}
{{- $claim := dig "spec" "volumeClaimTemplates" list .installed | first | default dict -}}
{{- if and .installed $wanted.enabled (not $claim) -}}
persistence.enabled is true, but release {{ .root.Release.Name }} was installed without volumes, and Kubernetes cannot add them: set persistence.enabled to false, or run `{{ include "tristate.moveToVolumes" .root }}`
{{- else if and $claim (not $wanted.enabled) -}}
persistence.enabled is false, but release {{ .root.Release.Name }} was installed with volumes, and Kubernetes cannot remove them: set persistence.enabled to true
{{- else if $claim -}}
{{- $size := dig "spec" "resources" "requests" "storage" "" $claim -}}
{{- $class := dig "spec" "storageClassName" "" $claim -}}
{{- if ne (include "tristate.bytes" $size) (include "tristate.bytes" $wanted.size) -}}
persistence.size is {{ $wanted.size }}, but the volumes of release {{ .root.Release.Name }} have {{ $size }}, and Kubernetes cannot change this: set persistence.size to {{ $size }}
{{- else if ne $class $wanted.storageClass -}}
persistence.storageClass is {{ $wanted.storageClass | quote }}, but release {{ .root.Release.Name }} was installed with {{ $class | quote }}, and Kubernetes cannot change this: set persistence.storageClass to {{ $class | quote }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
The objects of this release's PostgreSQL clusters by their component, one of each, as JSON. Takes (dict "root" $ "found"
LIST), with the StatefulSets or the PersistentVolumeClaims of the namespace.
*/}}
{{- define "tristate.ofClusters" -}}
{{- $objects := dict -}}
{{- range $object := dig "items" list .found -}}
{{- $labels := dig "metadata" "labels" dict $object -}}
{{- $component := get $labels "app.kubernetes.io/component" -}}
{{- $isOfRelease := and (eq (get $labels "app.kubernetes.io/instance") $.root.Release.Name) (eq (get $labels "app.kubernetes.io/name") (include "tristate.nameLabel" $.root)) -}}
{{- $isService := hasKey (include "tristate.variablesOf" $object | fromJson) "TRISTATE_SERVICE" -}}
{{- if and $isOfRelease (regexMatch "(^|-)postgres$" $component) (not $isService) -}}
{{- $_ := set $objects $component $object -}}
{{- end -}}
{{- end -}}
{{- toJson $objects -}}
{{- end -}}

{{/*
Reason why the clusters of the values would hide or delete data, or nothing. Takes (dict "root" $ "volumes" MAP), with the
volumes that a removed release of this name has left, by their component.
*/}}
{{- define "tristate.clusterRefusal" -}}
{{- $root := .root -}}
{{- $release := $root.Release.Name -}}
{{- $wanted := ternary "shared" "separate" (hasKey $root.clusters "postgres") -}}
{{- $former := $root.installedClusters | default .volumes -}}
{{- $layout := ternary "shared" "separate" (hasKey $former "postgres") -}}
{{- $keep := ternary "set postgres.layout to shared" "set postgres.layout to separate at a stage from 8 on" (eq $layout "shared") -}}
{{- $removed := list -}}
{{- range $component, $statefulSet := $root.installedClusters -}}
{{- $keepsVolumes := eq (dig "spec" "persistentVolumeClaimRetentionPolicy" "whenDeleted" "" $statefulSet) "Retain" -}}
{{- if not (or (hasKey $root.clusters $component) (and $keepsVolumes $statefulSet.spec.volumeClaimTemplates)) -}}
{{- $removed = append $removed $statefulSet.metadata.name -}}
{{- end -}}
{{- end -}}
{{- $hidden := list -}}
{{- if and $root.Values.evolve.enabled (eq $wanted "separate") -}}
{{- $ofOrders := (include "tristate.dataOfValues" $root.Values | fromJson).databases.orders | first -}}
{{- if not (hasKey .volumes (include "tristate.componentOf" (dict "root" $root "database" $ofOrders))) -}}
{{- $hidden = keys .volumes | sortAlpha -}}
{{- end -}}
{{- end -}}
{{- $changesLayout := and $root.clusters (ne $layout $wanted) -}}
{{- if and $root.installedClusters $changesLayout -}}
release {{ $release }} has its data in the layout {{ $layout }}, and the servers of the layout {{ $wanted }} would start empty: {{ $keep }}, or install a second release for a new shop in the layout {{ $wanted }} (docs/reference/kubernetes.md)
{{- else if and $former $changesLayout -}}
an earlier release {{ $release }} has left volumes with data in the layout {{ $layout }}, and the servers of the layout {{ $wanted }} would start empty: {{ $keep }}, choose another release name, or delete the volumes with `kubectl delete pvc --selector app.kubernetes.io/instance={{ $release }}`
{{- else if $hidden -}}
an earlier release {{ $release }} has left volumes with the data of another stage ({{ join ", " $hidden }}), and the servers of this stage would start empty: install that stage, or set evolve.enabled=false to open stage {{ int $root.Values.stage.number }} without its customers and orders
{{- else if $removed -}}
this upgrade would remove PostgreSQL clusters together with their data, because they have no volumes that outlive them (persistence.enabled and persistence.retainOnUninstall): keep the stage and the services that use them, or give up the data with `kubectl delete statefulset {{ join " " $removed }}`
{{- end -}}
{{- end -}}

{{/*
As tristate.volumeRefusal, for the size of other volumes. Takes (dict "root" $ "installed" STATEFULSET "key" KEY), with a key of
`persistence`.
*/}}
{{- define "tristate.sizeRefusal" -}}
{{- $wanted := get .root.Values.persistence .key -}}
{{- $claim := dig "spec" "volumeClaimTemplates" list .installed | first | default dict -}}
{{- $size := dig "spec" "resources" "requests" "storage" "" $claim -}}
{{- if and $size $wanted (ne (include "tristate.bytes" $size) (include "tristate.bytes" $wanted)) -}}
persistence.{{ .key }} is {{ $wanted }}, but the volumes of release {{ .root.Release.Name }} have {{ $size }}, and Kubernetes cannot change this: set persistence.{{ .key }} to {{ $size }}
{{- end -}}
{{- end -}}

{{/*
Reason why the cluster cannot provide the volumes, or nothing. Takes (dict "root" $ "classes" LIST), with the
StorageClasses of the cluster.
*/}}
{{- define "tristate.storageRefusal" -}}
{{- $wanted := .root.Values.persistence.storageClass -}}
{{- $names := list -}}
{{- $isFound := false -}}
{{- range $class := dig "items" list .classes -}}
{{- $names = append $names $class.metadata.name -}}
{{- $isDefault := eq "true" (dig "metadata" "annotations" "storageclass.kubernetes.io/is-default-class" "" $class) -}}
{{- if or (eq $wanted $class.metadata.name) (and (not $wanted) $isDefault) -}}
{{- $isFound = true -}}
{{- end -}}
{{- end -}}
{{- if and (hasKey .classes "items") (not $isFound) -}}
the shop keeps its data on volumes, but the cluster has no {{ ternary (printf "storage class %s" $wanted) "default storage class" (ne $wanted "") }}: set persistence.storageClass to {{ $names | join " or " | default "a class that you have created" }}. For a shop whose data may be lost with its pods, set persistence.enabled to false
{{- end -}}
{{- end -}}

{{/*
Number of instances of a service that the autoscaler controls: the current one. Without it, Kubernetes would reduce a
running service to one instance first. Takes (dict "minimum" N "installed" STATEFULSET).
*/}}
{{- define "tristate.scaledReplicas" -}}
{{- with dig "spec" "replicas" 0 .installed -}}
{{ max (int .) (int $.minimum) }}
{{- end -}}
{{- end -}}

{{/*
`fixed` or `platform`, for pods.userIds=auto. A running release keeps fixed ids, which own the files in its volumes.
Takes (dict "isOpenShift" ANY "installed" STATEFULSET).
*/}}
{{- define "tristate.userIds" -}}
{{- $runsWithFixedIds := and (dig "status" "readyReplicas" 0 .installed) (dig "spec" "template" "spec" "securityContext" "runAsUser" 0 .installed) -}}
{{- if and .isOpenShift (not $runsWithFixedIds) }}platform{{ else }}fixed{{ end -}}
{{- end -}}

{{/* Class of the volumes under a global one: existing volumes keep theirs. Takes (dict "global" CLASS "installed" STATEFULSET). */}}
{{- define "tristate.storageClass" -}}
{{- with dig "spec" "volumeClaimTemplates" list .installed | first -}}
{{- dig "spec" "storageClassName" "" . -}}
{{- else -}}
{{- .global -}}
{{- end -}}
{{- end -}}

{{/* Variables of a workload's containers, as a JSON object. Takes a StatefulSet. */}}
{{- define "tristate.variablesOf" -}}
{{- $variables := dict -}}
{{- range $container := dig "spec" "template" "spec" "containers" list . -}}
{{- range $container.env -}}
{{- $_ := set $variables .name .value -}}
{{- end -}}
{{- end -}}
{{- toJson $variables -}}
{{- end -}}
