# Generated from the Helm chart by build/helm/write.ts.
# One syncer for which this cluster is the registry: kubectl apply -f registry.yaml
# To be changed: what is marked HERE. The syncer runs in the namespace "default". Services from other sites appear in
# the namespace "imported", where no application may be installed: pods call http://orders.imported
# For OpenShift, see openshift.yaml.
apiVersion: v1
kind: Namespace
metadata:
  name: imported
  # Deleting the namespace would remove all copies.
  annotations: { helm.sh/resource-policy: keep }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: syncer
  namespace: default
---
# What it reads: Services and where they lead, in every namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: syncer-read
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
# What it writes. Bound in the namespace of the copies, and in its own for its Lease. Bind it in others
# where instances of other sites are to stand by for Services there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: syncer-write
rules:
  - { apiGroups: [''], resources: [services], verbs: [create, update, delete] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [create, update, delete] }
  - { apiGroups: [''], resources: [endpoints], verbs: [get, create, update, delete] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update] }
  # Only where the Multi-Cluster Services API is installed.
  - {
      apiGroups: [multicluster.x-k8s.io],
      resources: [serviceimports],
      verbs: [get, create, update],
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: syncer-read
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: syncer-read }
subjects:
  - { kind: ServiceAccount, name: syncer, namespace: default }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: syncer-write
  namespace: default
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: syncer-write }
subjects:
  - { kind: ServiceAccount, name: syncer, namespace: default }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: syncer-write
  namespace: imported
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: syncer-write }
subjects:
  - { kind: ServiceAccount, name: syncer, namespace: default }
---
apiVersion: v1
kind: Service
metadata:
  name: syncer
  namespace: default
  labels: { app: syncer }
  annotations:
    # It is no application: other sites need not see it.
    servicecenter-syncer/export: 'false'
spec:
  # Other sites have to reach it. The address that it gets goes into SYNCER_ADVERTISE_ADDR below.
  # Load balancers of some clouds, and all before Kubernetes 1.24, cannot mix TCP and UDP. Then use "type: NodePort"
  # with "nodePort: 30190" for both gossip ports and "nodePort: 30191" for rpc, and the address of a node.
  # Without Helm, delete the Service before that change: a patch reaches only one of the two gossip ports.
  type: LoadBalancer
  selector: { app: syncer }
  ports:
    - { name: gossip, port: 30190, protocol: TCP }
    - { name: gossip-udp, port: 30190, protocol: UDP }
    - { name: rpc, port: 30191, protocol: TCP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: syncer
  namespace: default
  labels: { app: syncer }
spec:
  serviceName: syncer
  replicas: 1
  # "kubectl apply" does not replace a pod that is not ready. After a correction: kubectl delete pod syncer-0
  selector:
    matchLabels: { app: syncer }
  template:
    metadata:
      labels: { app: syncer }
    spec:
      serviceAccountName: syncer
      # The variables that Kubernetes sets for every Service would look like settings of the syncer.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: syncer
          image: servicecenter-syncer:0.6.0
          env:
            - { name: SYNCER_SC_PLUGIN, value: 'kubernetes' }
            # Options of the driver. With isolate, copies cannot block deployments or add variables to pods.
            - { name: SYNCER_REGISTRY_DEFAULTS, value: 'isolate: true, namespace: imported' }
            - { name: SYNCER_CLUSTER_NAME, value: 'beijing' } # HERE: another name at every site
            # - { name: SYNCER_JOIN_ADDR, value: '10.0.0.10:30190' } # any syncer of another site
            # The address that the Service gets. Then: kubectl exec syncer-0 -- syncer invite --addr 203.0.113.7:30191
            # - { name: SYNCER_ADVERTISE_ADDR, value: '203.0.113.7:30190' }
            # A new site that joins no other one is closed. SYNCER_POOL_CLOSED=false starts an open pool instead.
            - { name: SYNCER_POOL_CLOSED_BY_DEFAULT, value: 'true' }
            # For the probes and for Prometheus, over IPv4 and IPv6.
            - { name: SYNCER_METRICS_ADDR, value: '[::]:30193' }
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
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          # 1Gi is enough for 150,000 copies. Node uses up to half of it for its objects.
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 256Mi
          volumeMounts:
            - { name: data, mountPath: /var/lib/syncer }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
