{{- if not .Values.secretName }}
{{- $name := include "gramme.name" . }}
{{- $admin := randAlphaNum 48 }}
{{- $metrics := randAlphaNum 48 }}
{{- $tokens := printf "- {name: admin, hash: 'sha256:%s', allow: [read, write, admin]}\n- {name: prometheus, hash: 'sha256:%s', allow: [read], buckets: [none]}\n" (sha256sum $admin) (sha256sum $metrics) }}
{{- $new := dict "secret" (randAlphaNum 48) "admin.token" $admin "metrics.token" $metrics "tokens.yaml" $tokens }}
{{- if and .Values.tls.enabled (not .Values.tls.certManager.enabled) }}
{{- $authority := genCA $name 3650 }}
{{- $node := genSignedCert $name (list "127.0.0.1") (include "gramme.hosts" . | fromJsonArray) 3650 $authority }}
{{- $new = merge $new (dict "ca.crt" $authority.Cert "ca.key" $authority.Key "tls.crt" $node.Cert "tls.key" $node.Key) }}
{{- end }}
{{- $known := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
  annotations:
    # The volumes also outlive the release, and cannot be opened without this secret.
    helm.sh/resource-policy: keep
type: Opaque
data:
  {{- range $key, $value := $new }}
  {{ $key }}: {{ get $known $key | default (b64enc $value) }}
  {{- end }}
{{- end }}
