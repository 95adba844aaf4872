image:
  repository: gramme
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Number of pods. A new pod owns no partitions until it joins the ring (gramme plan join).
replicas: 3
# Number of initial members, which bootstrap the cluster. Do not change it after installation.
founders: 3

# Additional node settings, in the format of gramme.yaml:
#   replication: {w: 2}
#   limits: {maxValue: 4MiB}
settings: {}

# The heap is half the memory limit, up to 1 GiB. GRAMME_NODE_OPTS in extraEnv replaces all JVM flags.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
extraEnv: []

storage:
  size: 20Gi
  # Defaults to the Kubernetes cluster's default storage class.
  className: ""

# An existing Secret with the keys secret, tokens.yaml, admin.token, ca.crt, tls.crt and tls.key, plus metrics.token for
# the ServiceMonitor. If empty, the chart generates a Secret and preserves it across upgrades. `helm template` cannot
# look up that Secret and generates a new one each time, so set this value if you install that way (as Argo CD does).
secretName: ""

tls:
  # If false, nodes serve plain HTTP to clients. Use this behind a service mesh that encrypts traffic.
  enabled: true
  # Use certificates from cert-manager instead of those in the Secret.
  certManager:
    enabled: false
    issuer: {kind: Issuer, name: ""}

service:
  type: ClusterIP
  annotations: {}

# At most one pod is evicted at a time.
disruptionBudget:
  enabled: true

# A ServiceMonitor for the Prometheus Operator. Set the labels by which your Prometheus selects monitors.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
# The rules in alerts.yaml, as a PrometheusRule for the Prometheus Operator.
prometheusRule:
  enabled: false
  labels: {}

topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
nodeSelector: {}
tolerations: []
affinity: {}
podAnnotations: {}
