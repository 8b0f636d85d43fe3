{{- /*
Some objects cannot be corrected by a patch. Before an upgrade, a hook takes the name of such an object: Helm deletes
the object, then the hook, and creates the object anew. Volumes stay.
*/}}
{{- define "syncer.recreate" -}}
metadata:
  name: {{ .metadata.name }}
  namespace: {{ .metadata.namespace }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
{{- end }}

{{- if .Release.IsUpgrade }}
{{- $name := .Release.Name }}

{{- /* With OrderedReady, a pod that is not ready is never replaced. Of etcd, one is, but cannot become ready alone. */}}
{{- $replicated := include "syncer.replicated" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name (ternary "" "-etcd" (empty $replicated))) }}
{{- $waits := or $replicated (eq .spec.podManagementPolicy "OrderedReady") }}
{{- $keepsVolumes := eq (dig "persistentVolumeClaimRetentionPolicy" "whenDeleted" "Retain" .spec) "Retain" }}
{{- if and $waits $keepsVolumes .status.replicas (not .status.readyReplicas) }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "syncer.recreate" . }}
spec:
  serviceName: {{ .metadata.name }}
  replicas: 0
  selector:
    matchLabels: { app: {{ .metadata.name }}-none }
  template:
    metadata:
      labels: { app: {{ .metadata.name }}-none }
    spec: {{ toJson .spec.template.spec }}
  volumeClaimTemplates: {{ toJson .spec.volumeClaimTemplates }}
{{- end }}
{{- end }}

{{- /* The patches of Helm 3 merge ports by their number, so UDP would keep the node port that it had. */}}
{{- if and (not $replicated) (eq .Values.service.type "NodePort") }}
{{- with $service := lookup "v1" "Service" .Release.Namespace $name }}
{{- range .spec.ports }}
{{- if and (eq .name "gossip-udp") (ne (int .nodePort) 30190) }}
---
apiVersion: v1
kind: Service
{{ include "syncer.recreate" $service }}
spec:
  clusterIP: None
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
