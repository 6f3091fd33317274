{{/*
The stage of a shop and the databases of its contexts, as JSON:
{"stage": 7, "databases": {"account": ["shop"], "inventory": ["shop"], "orders": ["shop"]}}. Takes the values.
*/}}
{{- define "tristate.dataOfValues" -}}
{{- $services := .services -}}
{{- $shared := list $services.monolith.database -}}
{{- $databases := dict "account" $shared "inventory" $shared "orders" $shared -}}
{{- if or (eq (int $services.monolith.replicas) 0) .postgres.split -}}
{{- $orders := splitList "," (include "tristate.orderDatabases" (dict "Values" .)) -}}
{{- $databases = dict "account" (list $services.account.database) "inventory" (list $services.inventory.database) "orders" $orders -}}
{{- end -}}
{{- dict "stage" (int .stage.number) "databases" $databases | toJson -}}
{{- end -}}

{{/*
The same of the installed release, from the variables of its services, and "hasSeveralClusters" if it has; {} without
access to the cluster. Takes $.
*/}}
{{- define "tristate.installedData" -}}
{{- $data := dict -}}
{{- range $context, $service := dict "account" "account" "inventory" "inventory" "orders" "order" -}}
{{- $installed := dict -}}
{{- range $name := list "monolith" $service -}}
{{- $name = include "tristate.statefulSetName" (dict "root" $ "service" $name) -}}
{{- $installed = $installed | default (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) -}}
{{- end -}}
{{- with include "tristate.variablesOf" ($installed | default dict) | fromJson -}}
{{- $listed := regexFind (printf "%s=[^;]+" $context) (get . "TRISTATE_DATABASE_CONTEXTS") | trimPrefix (print $context "=") -}}
{{- $names := $listed | default (.TRISTATE_DATABASE_URL | splitList "?" | first | base) | splitList "," -}}
{{- $data = merge $data (dict "stage" (int .TRISTATE_STAGE) "databases" (dict $context $names)) -}}
{{- if or .TRISTATE_DATABASE_CLUSTER .TRISTATE_DATABASE_SERVERS -}}
{{- $_ := set $data "hasSeveralClusters" true -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $data -}}
{{- end -}}

{{/*
The same of the shop before this upgrade; {} if it is unknown. evolve.fromStage counts unless the installed release shows a
change of the databases: a stage that PostgreSQL keeps closed is installed, and still needs the data. Takes $.
*/}}
{{- define "tristate.formerData" -}}
{{- $installed := include "tristate.installedData" . -}}
{{- $to := (include "tristate.dataOfValues" .Values | fromJson).databases -}}
{{- $showsChange := not (deepEqual (merge ((fromJson $installed).databases | default dict) $to) $to) -}}
{{- if or $showsChange (not .Values.evolve.fromStage) -}}
{{- $installed -}}
{{- else -}}
{{- range .Files.Glob (printf "stages/%02d-*.yaml" (int .Values.evolve.fromStage)) -}}
{{- include "tristate.dataOfValues" (mergeOverwrite (deepCopy (omit $.Values "global")) (toString . | fromYaml)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Not empty if this upgrade gives customers, products or orders other databases. Takes $. */}}
{{- define "tristate.changesDatabases" -}}
{{- $to := (include "tristate.dataOfValues" .Values | fromJson).databases -}}
{{- $from := (include "tristate.formerData" . | fromJson).databases | default dict -}}
{{- if not (deepEqual (merge $from $to) $to) }}yes{{ end -}}
{{- end -}}

{{/* Fails if the Job cannot carry the data to the new databases. Takes (dict "root" $ "from" DATA "to" DATA). */}}
{{- define "tristate.checkEvolve" -}}
{{- $values := .root.Values -}}
{{- $without := printf "set evolve.enabled=false to open stage %d without the present customers and orders" (int .to.stage) -}}
{{- if ne (len .from.databases) (len .to.databases) -}}
{{- fail (printf "the StatefulSet of account, inventory or order is missing, so the databases of the shop are unknown: first upgrade with the values of stage %d, or %s" (int .from.stage) $without) -}}
{{- end -}}
{{- if gt (int .from.stage) (int .to.stage) -}}
{{- fail (printf "data cannot move back from stage %d to stage %d: keep the stage, or %s" (int .from.stage) (int .to.stage) $without) -}}
{{- end -}}
{{- if or .from.hasSeveralClusters (include "tristate.isSeparate" .root) $values.postgres.external.databases -}}
{{- $advice := ternary "keep the stage" "keep all databases in their cluster, with postgres.layout=shared and without postgres.external.databases" (hasKey .from "hasSeveralClusters") -}}
{{- fail (printf "the chart copies only within one PostgreSQL cluster, and the data of stage %d would move to other servers at stage %d: %s, or %s" (int .from.stage) (int .to.stage) $advice $without) -}}
{{- end -}}
{{- if hasKey $values.services "evolve" -}}
{{- fail "the Job that carries the data would share the labels of services.evolve: give that service another name" -}}
{{- end -}}
{{- end -}}

{{/* Metadata of the hooks. Takes (dict "root" $ "weight" N): a lower weight is created first. */}}
{{- define "tristate.evolveHook" -}}
name: {{ include "tristate.fullname" .root }}-evolve
labels:
  {{- include "tristate.labels" (dict "root" .root "component" "evolve") | nindent 2 }}
annotations:
  helm.sh/hook: pre-upgrade
  helm.sh/hook-weight: {{ quote .weight }}
  # A failed Job remains, so that its logs can be read.
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
{{- end -}}
