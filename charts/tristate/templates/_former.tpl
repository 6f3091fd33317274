{{/* Names of earlier releases. files/former-names.json is generated from packages/contract/former-names.ts. */}}

{{/*
Moves values from their former names to the current ones, and collects notices in .formerNotices.

A chart cannot see which file or option has set a value. If both names are set, the current one wins if it differs from
its default. For services the former name wins, because the overlay of every stage sets the current one.
*/}}
{{- define "tristate.adoptFormerValues" -}}
{{- $notices := list -}}
{{- if eq (dig "registry" "replicas" 1 .Values.services | int) 0 -}}
{{- /* These values describe a stage below 10, from a time when there was no store and only one database failover. */ -}}
{{- $failover := index .Values.services "database-failover" -}}
{{- $_ := set $failover "replicas" (min 1 (int $failover.replicas)) -}}
{{- $_ = set .Values.store "replicas" 0 -}}
{{- $notices = append $notices "services.registry.replicas is 0, so there is no store, and at most one database failover." -}}
{{- end -}}
{{- range $name := (.Files.Get "files/former-names.json" | fromJson).values -}}
{{- $parent := index $.Values $name.parent -}}
{{- if hasKey $parent $name.former -}}
{{- $notices = append $notices $name.notice -}}
{{- if not $name.hasOwnUnit -}}
{{- $former := get $parent $name.former -}}
{{- $current := get $parent $name.current -}}
{{- if kindIs "map" $former -}}
{{- range $key, $value := $former -}}
{{- $_ := set $current $key $value -}}
{{- end -}}
{{- else if eq (toJson $current) (toJson $name.default) -}}
{{- $_ := set $parent $name.current $former -}}
{{- end -}}
{{- $_ := unset $parent $name.former -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $_ := set . "formerNotices" $notices -}}
{{- end -}}

{{/* Former name of a key in a Secret, or nothing. Takes (dict "root" $ "key" NAME). */}}
{{- define "tristate.formerKey" -}}
{{- get (.root.Files.Get "files/former-names.json" | fromJson).secrets .key -}}
{{- end -}}
