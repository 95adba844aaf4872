{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "gramme.selector" . | nindent 6 }}
      gramme.io/nodes: "true"
  endpoints:
    - port: admin
      path: /metrics
      scheme: {{ include "gramme.scheme" . }}
      interval: {{ .Values.serviceMonitor.interval }}
      relabelings:
        # A pod keeps its name across restarts, but not its address.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      authorization:
        credentials: {name: {{ include "gramme.secret" . }}, key: metrics.token}
      {{- if .Values.tls.enabled }}
      tlsConfig:
        ca:
          secret: {name: {{ include "gramme.certificates" . }}, key: ca.crt}
        # Prometheus scrapes by IP address, so it needs a name to verify the certificate against.
        serverName: {{ include "gramme.name" . }}
      {{- end }}
{{- end }}
