{{- $name := .Release.Name }}
{{- $replicated := include "syncer.replicated" . }}
{{- $usesApi := include "syncer.usesApi" . }}
{{- $annotations := deepCopy .Values.podAnnotations }}
{{- $volumes := .Values.volumes }}
{{- /* An upgrade with --reuse-values may lack it. */}}
{{- $setup := .Values.setup | default dict }}
{{- with $setup.secret }}
{{- /* Optional and a file, so that the Secret may come later, be corrected, and be deleted. */}}
{{- $volumes = append $volumes (dict "name" "setup" "secret" (dict "secretName" . "optional" true)) }}
{{- end }}
{{- with .Values.config }}
{{- /* Most settings take effect at a restart, which a new checksum causes. */}}
{{- $_ := set $annotations "checksum/config" (toYaml . | sha256sum) }}
{{- $volumes = append $volumes (dict "name" "config" "configMap" (dict "name" $name)) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels: { app: {{ $name }} }
data:
  syncer.yaml: | {{- toYaml . | nindent 4 }}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: { app: {{ $name }} }
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  {{- if $replicated }}
  podManagementPolicy: Parallel
  # An update waits this long after each one, until it has read the registry and can lead.
  minReadySeconds: 15
  {{- else if include "syncer.mayBeParallel" . }}
  podManagementPolicy: Parallel
  {{- else }}
  # "kubectl apply" does not replace a pod that is not ready. After a correction: kubectl delete pod {{ $name }}-0
  {{- end }}
  selector:
    matchLabels: { app: {{ $name }} }
  template:
    metadata:
      labels: { app: {{ $name }} }
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if $usesApi }}
      serviceAccountName: {{ $name }}
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      # The variables that Kubernetes sets for every Service would look like settings of the syncer.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      {{- include "syncer.pod" (dict "root" . "app" $name) | nindent 6 }}
      containers:
        - name: syncer
          image: {{ include "syncer.image" . }}
          env:
            {{- if $replicated }}
            - { name: SYNCER_MODE, value: cluster }
            {{- if .Values.siteInNodeNames }}
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: SYNCER_NODE, value: {{ print .Values.clusterName "-$(POD)" | quote }} }
            {{- else }}
            # Must be unique in the pool. If another site uses this file too, give this StatefulSet another name.
            - name: SYNCER_NODE
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- end }}
            {{- end }}
            {{- if ne .Values.registry.kind "servicecenter" }}
            - { name: SYNCER_SC_PLUGIN, value: {{ quote .Values.registry.kind }} }
            {{- end }}
            {{- if $usesApi }}
            # Options of the driver. With isolate, copies cannot block deployments or add variables to pods.
            - { name: SYNCER_REGISTRY_DEFAULTS, value: 'isolate: true, namespace: {{ .Values.kubernetes.namespace }}' }
            {{- end }}
            {{- if $setup.secret }}
            - { name: SYNCER_INVITATION, value: '@/etc/syncer/setup/invitation' }
            {{- with $setup.managedBy }}
            - { name: SYNCER_MANAGED_BY, value: {{ quote . }} }
            - { name: SYNCER_MANAGER_ROLE, value: {{ $setup.role | default "admin" }} }
            {{- end }}
            {{- end }}
            - { name: SYNCER_CLUSTER_NAME, value: {{ quote .Values.clusterName }} } # HERE: another name at every site
            {{- with .Values.registry.addresses }}
            - { name: SYNCER_SC_ADDR, value: {{ join "," . | quote }} } # HERE: the registry
            {{- end }}
            {{- if $replicated }}
            # The other two, and behind a comma any syncer of another site.
            - { name: SYNCER_JOIN_ADDR, value: {{ prepend .Values.join (print $name ":30190") | join "," | quote }} }
            - name: SYNCER_ETCD_ADDR
              value: {{ range until 3 }}{{ if . }},{{ end }}http://{{ $name }}-etcd-{{ . }}.{{ $name }}-etcd:2379{{ end }}
            {{- else }}
            {{- with .Values.join }}
            - { name: SYNCER_JOIN_ADDR, value: {{ join "," . | quote }} }
            {{- else }}
            # - { name: SYNCER_JOIN_ADDR, value: '10.0.0.10:30190' } # any syncer of another site
            {{- end }}
            {{- with .Values.service.advertise }}
            - { name: SYNCER_ADVERTISE_ADDR, value: {{ quote . }} }
            {{- else }}
            # The address that the Service gets. Then: kubectl exec {{ $name }}-0 -- syncer invite --addr 203.0.113.7:30191
            # - { name: SYNCER_ADVERTISE_ADDR, value: '203.0.113.7:30190' }
            {{- end }}
            {{- end }}
            # A new site that joins no other one is closed. SYNCER_POOL_CLOSED=false starts an open pool instead.
            - { name: SYNCER_POOL_CLOSED_BY_DEFAULT, value: 'true' }
            {{- if $replicated }}
            - { name: SYNCER_POOL_OWN_SERVICE, value: {{ quote $name }} }
            {{- end }}
            {{- if kindIs "bool" (.Values.pool).closed }}
            - { name: SYNCER_POOL_CLOSED, value: {{ quote .Values.pool.closed }} }
            {{- end }}
            # For the probes and for Prometheus, over IPv4 and IPv6.
            - { name: SYNCER_METRICS_ADDR, value: '[::]:30193' }
            {{- if .Values.config }}
            - { name: SYNCER_CONFIG, value: /etc/syncer/config/syncer.yaml }
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: gossip, containerPort: 30190, protocol: TCP }
            - { name: gossip-udp, containerPort: 30190, protocol: UDP }
            - { name: rpc, containerPort: 30191 }
            - { name: metrics, containerPort: 30193 }
          # No probe asks /readyz: other sites must also reach this syncer while it cannot read its registry.
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            failureThreshold: 30
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
          {{- include "syncer.containerSecurity" . | nindent 10 }}
          # 1Gi is enough for 150,000 copies. Node uses up to half of it for its objects.
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/syncer }
            {{- if .Values.config }}
            - { name: config, mountPath: /etc/syncer/config }
            {{- end }}
            {{- if $setup.secret }}
            - { name: setup, mountPath: /etc/syncer/setup }
            {{- end }}
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- with $volumes }}
      volumes: {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- include "syncer.claim" (dict "root" . "size" .Values.storage) | nindent 2 }}
