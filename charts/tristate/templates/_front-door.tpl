{{/*
Process that writes the configuration of nginx, once or after each change of the members. Takes (dict "root" $
"once" "yes").
*/}}
{{- define "tristate.frontDoorContainer" -}}
{{- $values := .root.Values -}}
image: {{ include "tristate.programImage" (list .root "front-door") }}
imagePullPolicy: {{ $values.image.pullPolicy }}
args:
  - --max-old-space-size=64
  - dist/bundle/services/front-door/main.js
env:
  - name: TRISTATE_FRONT_DOOR_ONCE
    value: {{ default "no" .once | quote }}
  - name: TRISTATE_FRONT_DOOR_FOLDER
    value: /run/nginx
  - name: TRISTATE_FRONT_DOOR_LISTEN
    value: '8080'
  - name: TRISTATE_FRONT_DOOR_WORKERS
    value: {{ $values.frontDoor.workers | quote }}
  - name: TRISTATE_FRONT_DOOR_UPSTREAM_KEEP_ALIVE
    value: {{ $values.frontDoor.upstreamKeepAlive | quote }}
  - name: TRISTATE_FRONT_DOOR_TRUSTED_PROXIES
    value: {{ join "," $values.frontDoor.trustedProxies | quote }}
  - name: TRISTATE_FRONT_DOOR_STRATEGY
    value: {{ $values.balancing.frontDoor }}
  - name: TRISTATE_FRONT_DOOR_UPSTREAMS
    value: {{ include "tristate.upstreams" .root | quote }}
  {{- with include "tristate.plannedCanaries" (dict "root" .root "services" (keys $values.services) "port" 8080) }}
  - name: TRISTATE_CANARIES
    value: {{ . | quote }}
  {{- end }}
  - name: TRISTATE_SERVICES
    value: {{ include "tristate.declarations" .root | quote }}
  - name: TRISTATE_HEARTBEAT_KEEP_SHARE
    value: {{ $values.heartbeat.keepShare | quote }}
  - name: TRISTATE_ORDER_DEADLINE_MS
    value: {{ $values.orders.deadlineMs | int | quote }}
  - name: TRISTATE_OVERLOAD
    value: {{ ternary "on" "off" $values.overload.enabled | quote }}
  - name: TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT
    value: {{ $values.overload.ordersInFlight | int | quote }}
  - name: TRISTATE_OVERLOAD_READS_IN_FLIGHT
    value: {{ $values.overload.readsInFlight | int | quote }}
  - name: TRISTATE_SECRETS_DIR
    value: /run/tristate/secrets
  {{- if gt (int (index $values.services "control-plane").replicas) 0 }}
  - name: TRISTATE_CONTROL_PLANE_URL
    value: http://{{ include "tristate.copyHost" (dict "root" .root "service" "control-plane" "index" 1) }}:8080
  {{- end }}
  {{- with $values.console.publicUrl }}
  - name: TRISTATE_CONSOLE_URL
    value: {{ . | quote }}
  {{- end }}
resources:
  {{- toYaml $values.resources.frontDoor | nindent 2 }}
securityContext:
  {{- include "tristate.containerSecurity" .root | nindent 2 }}
volumeMounts:
  - name: configuration
    mountPath: /run/nginx
  - name: secrets
    mountPath: /run/tristate/secrets
    readOnly: true
{{- end -}}
