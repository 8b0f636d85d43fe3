# Generated from the Helm chart by build/helm/write.ts.
# One syncer beside the registry of a Kubernetes cluster: kubectl apply -f one.yaml
# To be changed: the two values marked HERE, and the image, where your registry of images holds it.
apiVersion: v1
kind: Service
metadata:
  name: syncer
  labels: { app: syncer }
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
      annotations:
        prometheus.io/port: '30193'
        prometheus.io/scrape: 'true'
    spec:
      automountServiceAccountToken: false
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
            - { name: SYNCER_CLUSTER_NAME, value: 'beijing' } # HERE: another name at every site
            - { name: SYNCER_SC_ADDR, value: 'http://service-center:30100' } # HERE: the registry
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
