image:
  repository: gramme
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

replicas: 3
founders: 3

settings: {}

resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}
extraEnv: []

storage:
  size: 20Gi
  className: ""

secretName: ""

tls:
  enabled: true
  certManager:
    enabled: false
    issuer: {kind: Issuer, name: ""}

service:
  type: ClusterIP
  annotations: {}

disruptionBudget:
  enabled: true

serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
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
