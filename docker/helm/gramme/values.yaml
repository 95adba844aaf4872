image:
  repository: gramme
  # Defaults to the chart's appVersion.
  tag: ""
  # For example sha256:3f5a..., which takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Number of pods. A new pod owns no partitions until it joins the ring (gramme plan join).
replicas: 3
# Number of initial members, which bootstrap the cluster. Do not change it after installation.
founders: 3
# A pod that returns with an empty volume replaces its former self after this time, and a pod that has not joined the
# ring replaces a dead member of its zone. At least 10m; 30m is recommended. If empty, every replacement needs a plan.
replaceAfter: ""

# For a cluster in several regions, install one release in each. The releases need different names.
region:
  # The region of this release's nodes (node.region).
  name: ""
  # A DNS suffix under which all regions resolve this release's pods, as POD.SUFFIX. Defaults to the headless Service.
  domain: ""
  # Set these in every release but the first. Its nodes then join that cluster and never bootstrap one.
  join:
    # The existing cluster's cluster.name, which is the name of the first release's StatefulSet.
    clusterName: ""
    # The peer addresses of some existing nodes, as HOST:7072.
    seeds: []
    # A copy of the first release's Secret, from which the chart takes the cluster secret, the access tokens and the
    # certificate authority at installation. Not needed with secretName.
    secretName: ""

# Additional node settings, in the format of gramme.yaml:
#   replication: {w: 2}
#   limits: {maxValue: 4MiB}
settings: {}

# The heap is half the memory limit, up to 1 GiB. GRAMME_NODE_OPTS in extraEnv replaces the memory flags.
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Fields that override those of the chart's probes, for example {failureThreshold: 900}.
startupProbe: {}
livenessProbe: {}
readinessProbe: {}

# If set, replaces the pods' security context, which runs them as user and group 10001. Where the platform assigns
# users, as OpenShift does, use {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}.
podSecurityContext: {}

# RollingUpdate, or OnDelete to replace the pods yourself.
updateStrategy: RollingUpdate
# The pause after each pod of a rolling update, in which clients find the pod's new address in DNS. Before
# Kubernetes 1.34, it delays each pod's first readiness probe instead.
minReadySeconds: 30
# The chart refuses an upgrade that would stop a pod while another one is not ready, or while gramme node ok-to-stop
# refuses. To upgrade anyway, set this to the revision in the error message. It has no effect on later revisions.
forceRevision: 0

storage:
  # Changing the size of existing volumes takes extra steps; see docs/how-to/run-on-kubernetes.md.
  size: 20Gi
  # Defaults to the Kubernetes cluster's default storage class.
  className: ""

# An existing Secret with the keys secret, tokens.yaml, admin.token, ca.crt, tls.crt and tls.key, plus metrics.token for
# the ServiceMonitor, backup.token for the backup agent and secret.previous during a rotation. If empty, the chart
# generates a Secret and preserves it across upgrades. `helm template` cannot look up that Secret and generates a new one
# each time, so set this value if you install that way (as Argo CD does).
secretName: ""

# The DNS domain of the Kubernetes cluster, for the full names in the certificate.
clusterDomain: cluster.local

tls:
  # If false, nodes serve plain HTTP to clients. Use this behind a service mesh that encrypts traffic.
  enabled: true
  # Additional DNS names and IP addresses for the certificate, such as those of a load balancer.
  extraHosts: []
  # Use certificates from cert-manager instead of those in the Secret.
  certManager:
    enabled: false
    # The issuer must provide ca.crt. Set the group for an external issuer.
    issuer: {group: cert-manager.io, kind: Issuer, name: ""}

service:
  type: ClusterIP
  annotations: {}
# The Service that gives each pod its DNS name. Annotate it to have ExternalDNS publish the pods under region.domain.
headlessService:
  annotations: {}

# The agent of continuous backups. Enabling it restarts the nodes once, to load its access token.
backup:
  enabled: false
  # s3://BUCKET/PREFIX, or the absolute path at which to mount backup.volume.
  location: ""
  # The period that stays restorable, or forever.
  keep: 14d
  # An existing Secret with the key backup.key, from `gramme backup create-key`. Keep a copy outside Kubernetes.
  keySecret: ""
  # For a directory, for example {persistentVolumeClaim: {claimName: backups}}.
  volume: {}
  s3:
    # Defaults to AWS.
    endpoint: ""
    region: ""
    # An existing Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    credentialsSecret: ""
    # Use the role of the service account or the machine instead.
    awsRoles: false
    # An existing Secret with the key ca.crt, for an endpoint with a private certificate authority.
    caSecret: ""
  serviceAccount:
    # For example {eks.amazonaws.com/role-arn: ...}.
    annotations: {}
  # The heap is the memory limit less 256 MiB, up to 1 GiB.
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 1280Mi}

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
  # PromQL label matchers that select this cluster's series, for example job="shop". Defaults to the series of the
  # ServiceMonitor, or to all series if that is disabled.
  matchers: ""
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
