{{- if include "syncer.usesApi" . }}
{{- $name := .Release.Name }}
{{- $own := .Release.Namespace }}
{{- $copies := .Values.kubernetes.namespace }}
{{- $written := append .Values.kubernetes.writeNamespaces $copies | uniq }}
{{- if and .Values.kubernetes.createNamespace (ne $copies $own) }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $copies }}
  # Deleting the namespace would remove all copies.
  annotations: { helm.sh/resource-policy: keep }
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $own }}
---
# What it reads: Services and where they lead, in every namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-read
rules:
  - { apiGroups: [''], resources: [services], verbs: [get, list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch] }
  # To leave part of the range of Service addresses to applications.
  - { apiGroups: [networking.k8s.io], resources: [servicecidrs], verbs: [list] }
  # For the addresses of Services of type NodePort.
  - { apiGroups: [''], resources: [nodes], verbs: [list, watch] }
  # Only with "address: ingress", in the options or on a Service.
  - { apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch] }
  # Only with "export: service-export" in the options.
  - { apiGroups: [multicluster.x-k8s.io], resources: [serviceexports], verbs: [list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-read
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}-read }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ $own }} }
---
# What it writes. Bound in the namespace of the copies, and in its own for its Lease. Bind it in others
# where instances of other sites are to stand by for Services there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-write
rules:
  - { apiGroups: [''], resources: [services], verbs: [create, update, delete] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [create, update, delete] }
  - { apiGroups: [''], resources: [endpoints], verbs: [get, create, update, delete] }
  {{- if .Values.openshift }}
  # OpenShift demands these for addresses that lie in its own pod or service network.
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices/restricted], verbs: [create] }
  - { apiGroups: [''], resources: [endpoints/restricted], verbs: [create] }
  {{- end }}
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
  # Only where the Multi-Cluster Services API is installed.
  - {
      apiGroups: [multicluster.x-k8s.io],
      resources: [serviceimports],
      verbs: [get, create, update],
    }
{{- range $written }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-write
  namespace: {{ . }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}-write }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ $own }} }
{{- end }}
{{- if not (has $own $written) }}
---
# In its own namespace, it writes only its Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-lease
  namespace: {{ $own }}
rules:
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-lease
  namespace: {{ $own }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-lease }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ $own }} }
{{- end }}
{{- end }}
