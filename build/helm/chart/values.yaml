# The name of this site. It is required, and must differ from that of every other site.
clusterName: ''

# 1, or 3 for high availability. Three syncers elect their leader through three etcd members, which the chart also runs.
replicas: 1
# Three syncers are named like beijing-syncer-0, because names must be unique in the pool. With false, they have the
# names of their pods, as in three.yaml.
siteInNodeNames: true

# What "syncer setup" does, at the first start with an empty volume and never again.
setup:
  # A Secret whose key "invitation" has a code from "syncer invite". You may delete the Secret once the site has joined.
  secret: ''
  # A member of that pool that may manage this site, and its role: viewer, operator or admin.
  managedBy: ''
  role: admin

registry:
  # servicecenter, eureka, nacos, consul, zookeeper, kubernetes (this cluster), or an external driver.
  kind: servicecenter
  # Required, unless the kind is kubernetes. For example: [http://service-center:30100]
  addresses: []

# Only if the kind of the registry is kubernetes. With any other kind, the syncer has no access to the API server.
kubernetes:
  # Services of other sites appear in this namespace. Install no application there.
  namespace: imported
  # Set it to false if that namespace exists already. Uninstalling never deletes it.
  createNamespace: true
  # Further namespaces in which the syncer may write, so that instances of other sites can stand by for Services there.
  writeNamespaces: []

# Syncers of other sites in an open pool, such as [10.0.0.10:30190]. With "syncer invite" or "syncer join", leave it empty.
join: []
# Without "join", a new site starts a closed pool of its own. With { closed: false } it starts an open one, which others
# can join by address. With { closed: true } it waits for "syncer join" or "syncer invite".
pool: {}

# How other sites reach a single syncer. Three syncers have a headless Service, and use the addresses of their pods.
service:
  # NodePort uses the ports 30190 and 30191 of the nodes. ClusterIP is enough for a site that only dials out.
  type: LoadBalancer
  annotations: {}
  # The outer address of the Service, such as 203.0.113.7:30190.
  advertise: ''

# The content of syncer.yaml, such as rules. The values above take precedence. The file is read-only, so leave this
# empty if you want to change settings with commands or in the web UI.
config: {}
# Further variables, as in a container. Take passwords from a Secret with these.
env: []
envFrom: []
# For certificates and other files that the settings name.
volumes: []
volumeMounts: []

image:
  repository: servicecenter-syncer
  # By default, the version of the chart.
  tag: ''
imagePullSecrets: []

resources:
  requests: { cpu: 100m, memory: 256Mi }
  # Enough for 150,000 copies. Node uses up to half of it for its objects.
  limits: { memory: 1Gi }
storage: 1Gi
# By default, that of the cluster.
storageClassName: ''

# Only for three syncers.
etcd:
  resources:
    requests: { cpu: 100m, memory: 128Mi }
  storage: 2Gi
  # This etcd has no login, so a NetworkPolicy admits only the syncers and its own members.
  networkPolicy: true

# For the Prometheus Operator, which must be installed.
serviceMonitor:
  enabled: false
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}

podAnnotations: {}
nodeSelector: {}
tolerations: []

# Names no user id, and allows copies with addresses in the cluster's own networks.
openshift: false
