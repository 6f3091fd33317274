{{- include "tristate.prepareValues" . -}}
{{/*
A PostgreSQL cluster that had data must not start empty. Pods and volumes can all be lost together, so this fact is kept
in the cluster's ConfigMap, as the key `had-data`. Helm cannot know when the data exists, so a Job adds the key, and each
upgrade repeats it. The Job is no hook of Helm, which would wait for it. The next upgrade removes these objects.
*/}}
{{- $names := list -}}
{{- range $component, $_ := .clusters -}}
{{- $name := include "tristate.statefulSetName" (dict "root" $ "service" $component) -}}
{{- if not (include "tristate.hadData" (dict "root" $ "name" $name)) -}}
{{- $names = append $names $name -}}
{{- end -}}
{{- end -}}
{{- if and $names .Values.persistence.rememberData }}
{{- $name := printf "%s-remember-data" (include "tristate.fullname" .) }}
{{- /* Other pods of the namespace mount the token of the account `default`, so that account gets no rights. */}}
{{- $account := include "tristate.serviceAccount" . }}
{{- $context := dict "root" . "component" "remember-data" "serviceAccount" (ternary $name $account (eq $account "default")) "names" $names }}
{{- if eq $account "default" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "tristate.rememberDataMetadata" $context | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  {{- include "tristate.rememberDataMetadata" $context | nindent 2 }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: {{ toJson $names }}, verbs: [get] }
  - { apiGroups: [''], resources: [configmaps], resourceNames: {{ toJson $names }}, verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  {{- include "tristate.rememberDataMetadata" $context | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $context.serviceAccount | quote }}, namespace: {{ .Release.Namespace | quote }} }
{{- if .Values.networkPolicy.enabled }}
---
# The address and the port of the API server differ between clusters.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  {{- include "tristate.rememberDataMetadata" $context | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "tristate.selector" $context | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - {}
{{- end }}
{{- $pod := include "tristate.rememberDataPod" $context }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a Job cannot change, so another pod needs another name.
  name: {{ $name }}-{{ sha256sum $pod | trunc 8 }}
  {{- include "tristate.rememberDataMetadata" $context | nindent 2 }}
spec:
  template:
    {{- $pod | nindent 4 }}
{{- end }}

{{/* The value of the key in the cluster, or nothing. Takes (dict "root" $ "name" NAME), with the name of the ConfigMap. */}}
{{- define "tristate.hadData" -}}
{{- dig "data" "had-data" "" (lookup "v1" "ConfigMap" .root.Release.Namespace .name | default dict) -}}
{{- end -}}

{{/* Argo CD never sees the key, and renders these objects at each sync. As its hooks, they exist only during the sync. */}}
{{- define "tristate.rememberDataMetadata" -}}
labels:
  {{- include "tristate.labels" . | nindent 2 }}
annotations:
  argocd.argoproj.io/hook: Sync
  argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded,HookFailed
{{- end -}}

{{- define "tristate.rememberDataPod" -}}
metadata:
  labels:
    {{- include "tristate.podLabels" . | nindent 4 }}
  {{- with include "tristate.podAnnotations" . }}
  annotations:
    {{- . | nindent 4 }}
  {{- end }}
spec:
  {{- include "tristate.placement" . | nindent 2 }}
  restartPolicy: OnFailure
  securityContext:
    {{- include "tristate.podSecurity" (dict "root" .root "id" 1000) | nindent 4 }}
  containers:
    - name: remember-data
      image: {{ include "tristate.image" .root }}
      imagePullPolicy: {{ .root.Values.image.pullPolicy }}
      args:
        - --input-type=module
        - --eval
        - |
          {{- .root.Files.Get "files/remember-data.mjs" | trim | nindent 10 }}
        {{- toYaml .names | nindent 8 }}
      env:
        - { name: NAMESPACE, value: {{ .root.Release.Namespace | quote }} }
        - { name: API_FOLDER, value: /run/tristate/api }
        - { name: NODE_EXTRA_CA_CERTS, value: /run/tristate/api/ca.crt }
      resources:
        {{- toYaml .root.Values.resources.rememberData | nindent 8 }}
      securityContext:
        {{- include "tristate.containerSecurity" .root | nindent 8 }}
      volumeMounts:
        - { name: api, mountPath: /run/tristate/api, readOnly: true }
  volumes:
    - name: api
      projected:
        sources:
          - serviceAccountToken: { path: token }
          - configMap: { name: kube-root-ca.crt }
{{- end -}}
