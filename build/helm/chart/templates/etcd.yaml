{{- if include "syncer.replicated" . }}
{{- $name := print .Release.Name "-etcd" -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: { app: {{ $name }} }
  {{- include "syncer.serviceAnnotations" (dict "root" .) }}
spec:
  clusterIP: None
  # The members have to find each other before the first of them is ready.
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: client, port: 2379, protocol: TCP }
    - { name: peer, port: 2380, protocol: TCP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: { app: {{ $name }} }
spec:
  serviceName: {{ $name }}
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: {{ $name }} }
  template:
    metadata:
      labels: { app: {{ $name }} }
    spec:
      automountServiceAccountToken: false
      {{- include "syncer.pod" (dict "root" . "app" $name) | nindent 6 }}
      containers:
        - name: etcd
          image: {{ include "syncer.image" . }}
          # The script replaces a member whose data is damaged or lost.
          command:
            - /usr/lib/servicecenter-syncer/node/node
            - /usr/lib/servicecenter-syncer/daemon/etcd-pod.js
            - /usr/lib/servicecenter-syncer/etcd/etcd
          args:
            - --name=$(POD)
            - --data-dir=/var/lib/syncer/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD).{{ $name }}:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD).{{ $name }}:2380
            - --initial-cluster={{ range until 3 }}{{ if . }},{{ end }}{{ $name }}-{{ . }}=http://{{ $name }}-{{ . }}.{{ $name }}:2380{{ end }}
            - --auto-compaction-retention=1
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
          readinessProbe:
            httpGet: { path: /health, port: client }
          {{- include "syncer.containerSecurity" . | nindent 10 }}
          resources: {{- toYaml .Values.etcd.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/syncer }
  {{- include "syncer.claim" (dict "root" . "size" .Values.etcd.storage) | nindent 2 }}
{{- if .Values.etcd.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchLabels: { app: {{ $name }} }
  ingress:
    - from: [{ podSelector: { matchLabels: { app: {{ .Release.Name }} } } }]
      ports: [{ port: client }]
    - from: [{ podSelector: { matchLabels: { app: {{ $name }} } } }]
{{- end }}
{{- end }}
