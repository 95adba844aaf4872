{{- if .Values.prometheusRule.enabled }}
{{- /* Restricts the rules to this release, so that several releases can share a Prometheus. */}}
{{- $monitored := "" }}
{{- if .Values.serviceMonitor.enabled }}
{{- $monitored = printf `job="%s-nodes", namespace="%s"` (include "gramme.name" .) .Release.Namespace }}
{{- end }}
{{- $matchers := .Values.prometheusRule.matchers | default $monitored }}
{{- $rules := .Files.Get "alerts.yaml" | fromYaml }}
{{- if $matchers }}
{{- range $rules.groups }}
{{- range .rules }}
{{- /* This cluster is known to exist, so the alert need not depend on a node having been scraped recently. */}}
{{- if and (eq $matchers $monitored) (eq (get . "alert") "GrammeClusterDown") }}
{{- $_ := set . "expr" "absent(gramme_build_info)" }}
{{- end }}
{{- $marked := regexReplaceAll `\b(gramme[_:][\w:]+|up)\b` .expr "${1}{MATCHERS}" | replace "}{" ", " }}
{{- $_ := set . "expr" (replace "MATCHERS" $matchers $marked) }}
{{- end }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- toYaml $rules | nindent 2 }}
{{- end }}
