{{- if .Values.serviceMonitor.enabled }}
{{- $name := print .Release.Name "-metrics" -}}
# A Service of its own, so that the load balancer does not publish the metrics.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: { app: {{ $name }}, app.kubernetes.io/name: syncer }
  {{- include "syncer.serviceAnnotations" (dict "root" .) }}
spec:
  clusterIP: None
  selector: { app: {{ .Release.Name }} }
  ports:
    - { name: metrics, port: 30193, protocol: TCP }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  {{- with .Values.serviceMonitor.labels }}
  labels: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  # The alert rules of the manual expect the job "syncer".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: { app: {{ $name }} }
  endpoints:
    - { port: metrics, path: /metrics }
{{- end }}
