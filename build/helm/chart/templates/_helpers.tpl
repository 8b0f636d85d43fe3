{{/* Not empty if this cluster is the registry. */}}
{{- define "syncer.usesApi" -}}
{{- if eq .Values.registry.kind "kubernetes" }}true{{ end -}}
{{- end }}

{{/* Not empty for three syncers. */}}
{{- define "syncer.replicated" -}}
{{- if eq (int .Values.replicas) 3 }}true{{ end -}}
{{- end }}

{{/*
Not empty if a single syncer gets the policy Parallel, which also replaces a pod that is not ready. Kubernetes refuses to
change the policy, so that takes a cluster in which this StatefulSet is new or has it already. "helm template" sees none.
*/}}
{{- define "syncer.mayBeParallel" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if eq .spec.podManagementPolicy "Parallel" }}true{{ end }}
{{- else }}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end }}
{{- end }}
{{- end }}

{{- define "syncer.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* The annotations of a Service. Takes the root and further annotations. */}}
{{- define "syncer.serviceAnnotations" -}}
{{- $usesApi := include "syncer.usesApi" .root }}
{{- if or $usesApi .more }}
  annotations:
    {{- if $usesApi }}
    # It is no application: other sites need not see it.
    servicecenter-syncer/export: 'false'
    {{- end }}
    {{- with .more }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}

{{/* What the pods of the syncers and of etcd share. Takes the root and the label "app". */}}
{{- define "syncer.pod" -}}
{{- $values := .root.Values -}}
securityContext:
  runAsNonRoot: true
  {{- if $values.openshift }}
  # OpenShift assigns the user and the group of the volume, and refuses a pod that names its own.
  {{- else }}
  runAsUser: 10001
  fsGroup: 10001
  {{- end }}
  seccompProfile: { type: RuntimeDefault }
{{- if include "syncer.replicated" .root }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: { app: {{ .app }} }
{{- end }}
{{- range $key, $value := pick $values "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- with $value }}
{{ $key }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "syncer.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Takes the root and a size. Kubernetes refuses any later change, so the claim has no labels. */}}
{{- define "syncer.claim" -}}
volumeClaimTemplates:
  - metadata: { name: data }
    spec:
      accessModes: [ReadWriteOnce]
      {{- with .root.Values.storageClassName }}
      storageClassName: {{ quote . }}
      {{- end }}
      resources: { requests: { storage: {{ .size }} } }
{{- end }}
