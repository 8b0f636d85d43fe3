# Generated from the Helm chart by build/helm/write.ts.
# Three syncers for one registry, so that one machine may fail. They elect who writes through
# etcd, three members of which run here from the same image: kubectl apply -f three.yaml
# To be changed: the two values marked HERE, and the image, where your registry of images holds it.
# It takes the place of one.yaml: kubectl delete -f one.yaml comes first, and leaves the copies where they are.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: syncer-etcd
spec:
  podSelector:
    matchLabels: { app: syncer-etcd }
  ingress:
    - from: [{ podSelector: { matchLabels: { app: syncer } } }]
      ports: [{ port: client }]
    - from: [{ podSelector: { matchLabels: { app: syncer-etcd } } }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: syncer
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: syncer }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: syncer-etcd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: syncer-etcd }
---
apiVersion: v1
kind: Service
metadata:
  name: syncer-etcd
  labels: { app: syncer-etcd }
spec:
  clusterIP: None
  # The members have to find each other before the first of them is ready.
  publishNotReadyAddresses: true
  selector: { app: syncer-etcd }
  ports:
    - { name: client, port: 2379, protocol: TCP }
    - { name: peer, port: 2380, protocol: TCP }
---
apiVersion: v1
kind: Service
metadata:
  name: syncer
  labels: { app: syncer }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: syncer }
  ports:
    - { name: gossip, port: 30190, protocol: TCP }
    - { name: gossip-udp, port: 30190, protocol: UDP }
    - { name: rpc, port: 30191, protocol: TCP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: syncer-etcd
  labels: { app: syncer-etcd }
spec:
  serviceName: syncer-etcd
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: syncer-etcd }
  template:
    metadata:
      labels: { app: syncer-etcd }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: syncer-etcd }
      containers:
        - name: etcd
          image: servicecenter-syncer:0.6.0
          # The script replaces a member whose data is damaged or lost.
          command:
            - /usr/lib/servicecenter-syncer/node/node
            - /usr/lib/servicecenter-syncer/daemon/etcd-pod.js
            - /usr/lib/servicecenter-syncer/etcd/etcd
          args:
            - --name=$(POD)
            - --data-dir=/var/lib/syncer/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD).syncer-etcd:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD).syncer-etcd:2380
            - --initial-cluster=syncer-etcd-0=http://syncer-etcd-0.syncer-etcd:2380,syncer-etcd-1=http://syncer-etcd-1.syncer-etcd:2380,syncer-etcd-2=http://syncer-etcd-2.syncer-etcd:2380
            - --auto-compaction-retention=1
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
          readinessProbe:
            httpGet: { path: /health, port: client }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
          volumeMounts:
            - { name: data, mountPath: /var/lib/syncer }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 2Gi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: syncer
  labels: { app: syncer }
spec:
  serviceName: syncer
  replicas: 3
  podManagementPolicy: Parallel
  # An update waits this long after each one, until it has read the registry and can lead.
  minReadySeconds: 15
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
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: syncer }
      containers:
        - name: syncer
          image: servicecenter-syncer:0.6.0
          env:
            - { name: SYNCER_MODE, value: cluster }
            # Must be unique in the pool. If another site uses this file too, give this StatefulSet another name.
            - name: SYNCER_NODE
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: SYNCER_CLUSTER_NAME, value: 'beijing' } # HERE: another name at every site
            - { name: SYNCER_SC_ADDR, value: 'http://service-center:30100' } # HERE: the registry
            # The other two, and behind a comma any syncer of another site.
            - { name: SYNCER_JOIN_ADDR, value: 'syncer:30190' }
            - name: SYNCER_ETCD_ADDR
              value: http://syncer-etcd-0.syncer-etcd:2379,http://syncer-etcd-1.syncer-etcd:2379,http://syncer-etcd-2.syncer-etcd:2379
            # A new site that joins no other one is closed. SYNCER_POOL_CLOSED=false starts an open pool instead.
            - { name: SYNCER_POOL_CLOSED_BY_DEFAULT, value: 'true' }
            - { name: SYNCER_POOL_OWN_SERVICE, value: 'syncer' }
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
