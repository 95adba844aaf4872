{{- if and .Values.tls.enabled .Values.tls.certManager.enabled }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
spec:
  secretName: {{ include "gramme.certificates" . }}
  # Nodes load a renewed certificate without a restart.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth]
  dnsNames:
    {{- include "gramme.hosts" . | fromJsonArray | toYaml | nindent 4 }}
  ipAddresses: ["127.0.0.1"]
  issuerRef:
    kind: {{ .Values.tls.certManager.issuer.kind }}
    name: {{ required "tls.certManager.issuer.name: set it to the Issuer that signs the nodes' certificates" .Values.tls.certManager.issuer.name }}
{{- end }}
