{{- /* A single syncer has none: it would either allow everything, or block every drain of its node. */}}
{{- if include "syncer.replicated" . }}
{{- range list .Release.Name (print .Release.Name "-etcd") }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ . }}
  namespace: {{ $.Release.Namespace }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ . }} }
{{- end }}
{{- end }}
