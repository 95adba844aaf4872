{{- if and (not (include "gramme.join" .)) (lt (int .Values.replicas) (int .Values.founders)) }}
{{- fail (printf "replicas is %d, but the cluster needs all %d founders (initial members) to bootstrap; for a smaller cluster, set founders equal to replicas" (int .Values.replicas) (int .Values.founders)) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
data:
  gramme.yaml: |
    {{- include "gramme.settings" . | nindent 4 }}
  profiles.properties: |
    current=here
    here.endpoints={{ include "gramme.scheme" . }}://localhost:7070,{{ include "gramme.scheme" . }}://{{ include "gramme.name" . }}.{{ .Release.Namespace }}.svc:7070
    here.token-file=/keys/admin.token
    {{- if .Values.tls.enabled }}
    here.ca=/certificates/ca.crt
    {{- end }}
