{{- if not .Values.secretName }}
{{- $name := include "gramme.name" . }}
{{- $data := include "gramme.secretData" . | fromJson }}
{{- $hosts := lookup "v1" "Secret" .Release.Namespace $name | dig "metadata" "annotations" "checksum/hosts" "" }}
{{- if and .Values.tls.enabled (not .Values.tls.certManager.enabled) }}
{{- $wanted := include "gramme.hosts" . | sha256sum }}
{{- include "gramme.issueCertificate" (list . $data (ne $hosts $wanted)) }}
{{- $hosts = $wanted }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
  annotations:
    # The volumes also outlive the release, and cannot be opened without this secret.
    helm.sh/resource-policy: keep
    checksum/hosts: {{ quote $hosts }}
type: Opaque
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
