{{- $replicated := include "syncer.replicated" . }}
{{- $onNodes := and (not $replicated) (eq .Values.service.type "NodePort") -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: { app: {{ .Release.Name }} }
  {{- include "syncer.serviceAnnotations" (dict "root" . "more" .Values.service.annotations) }}
spec:
  {{- if $replicated }}
  clusterIP: None
  publishNotReadyAddresses: true
  {{- else }}
  # Other sites have to reach it. The address that it gets goes into SYNCER_ADVERTISE_ADDR below.
  # Load balancers of some clouds, and all before Kubernetes 1.24, cannot mix TCP and UDP. Then use "type: NodePort"
  # with "nodePort: 30190" for both gossip ports and "nodePort: 30191" for rpc, and the address of a node.
  # Without Helm, delete the Service before that change: a patch reaches only one of the two gossip ports.
  type: {{ .Values.service.type }}
  {{- end }}
  selector: { app: {{ .Release.Name }} }
  ports:
    - { name: gossip, port: 30190, protocol: TCP{{ if $onNodes }}, nodePort: 30190{{ end }} }
    - { name: gossip-udp, port: 30190, protocol: UDP{{ if $onNodes }}, nodePort: 30190{{ end }} }
    - { name: rpc, port: 30191, protocol: TCP{{ if $onNodes }}, nodePort: 30191{{ end }} }
