# Number of instances. With three, a policy can require two votes for a failover while one instance is down.
replicas: 3

image:
  repository: failover-dashboard
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Any variable from docs/reference/configuration.md. FAILOVER_DB_HOST is required.
settings: {}

# An existing Secret with the keys FAILOVER_SECRET_KEY, FAILOVER_ADMIN_PASSWORD, FAILOVER_METRICS_PASSWORD,
# FAILOVER_DB_PASSWORD and FAILOVER_REDIS_URL. The chart does not create it, to keep it out of the release history.
secret: failover-dashboard

# An existing Secret with tls.crt and tls.key, as cert-manager writes it. Renewals need no restart. If empty, each
# instance uses a self-signed certificate.
tlsSecret: ""

# An existing Secret whose files hold the passwords of monitored servers (docs/operations/clusters.md).
nodePasswordsSecret: ""

# An existing ConfigMap with CA certificates, mounted at /etc/failover/ca, for FAILOVER_DB_CA_FILE,
# FAILOVER_NODES_CA_FILE and FAILOVER_REDIS_CA_FILE.
caConfigMap: ""

# An existing ConfigMap with scripts for hooks and commands, mounted as executable files at /etc/failover/scripts.
scriptsConfigMap: ""

# Omits the user and group ID 10001, for a platform that assigns its own, such as OpenShift.
platformAssignsIds: false

# Keeps buffered history across restarts while the control database is unavailable.
journal:
  size: 1Gi
  storageClass: ""

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  # No CPU limit, because it would throttle the instance during a failover.
  limits:
    memory: 2Gi

# Instances in one zone or on one host fail together. DoNotSchedule leaves a pod pending to prevent that.
spread:
  zone: ScheduleAnyway
  host: ScheduleAnyway

service:
  type: ClusterIP
  annotations: {}

ingress:
  enabled: false
  className: ""
  host: ""
  # The name of a Secret with the certificate that browsers see.
  tlsSecret: ""
  # The backend serves only HTTPS, and pages keep a WebSocket open. These annotations are specific to ingress-nginx.
  annotations:
    nginx.ingress.kubernetes.io/backend-protocol: HTTPS
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "3600"

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may reach the pages and REST API, and the load balancer checks. Empty allows all.
  from: []
  agentsFrom: []
  # NetworkPolicy egress rules. Empty allows all. A monitored server that these rules block appears down to every
  # instance.
  egress: []

# Creates a Service postgres-CLUSTER that routes to each cluster's primary. keySecret names an existing Secret whose
# "key" is an API key that can view the clusters (docs/getting-started/installation.md). Empty disables these Services.
primaries:
  keySecret: ""
  resources:
    requests:
      cpu: 20m
      memory: 128Mi
    limits:
      memory: 256Mi

# Forwards switchovers to CloudNativePG (docs/operations/cloudnativepg.md).
cloudnativepg:
  # The namespaces of this Kubernetes cluster in which switchovers are allowed.
  namespaces: []
  # Also allows switchovers to replica clusters, which needs the permission to change a Cluster's spec.
  replicaClusters: false
  # The name of this Kubernetes cluster in the inventory.
  connection: local
  # Other Kubernetes clusters: a connection name, and an existing Secret with the keys server, token and ca.crt.
  connectionSecrets: {}

# For the Prometheus Operator. Labels are those that your Prometheus selects by.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}

nodeSelector: {}
tolerations: []
