{{- if and .Values.tls.enabled .Values.tls.certManager.enabled }}
{{- $hosts := include "gramme.hosts" . | fromJson }}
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
  # A SelfSigned issuer copies the subject to the issuer name, and Java rejects an empty issuer name.
  commonName: {{ include "gramme.name" . }}
  dnsNames: {{ toJson $hosts.names }}
  ipAddresses: {{ toJson $hosts.addresses }}
  issuerRef:
    group: {{ .Values.tls.certManager.issuer.group | default "cert-manager.io" }}
    kind: {{ .Values.tls.certManager.issuer.kind }}
    name: {{ required "tls.certManager.issuer.name: set it to the Issuer that signs the nodes' certificates" .Values.tls.certManager.issuer.name }}
{{- end }}
