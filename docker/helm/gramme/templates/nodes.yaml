{{- $pod := include "gramme.pod" . }}
{{- $strategy := .Values.updateStrategy | default "RollingUpdate" }}
{{- if not (has $strategy (list "RollingUpdate" "OnDelete")) }}
{{- fail (printf "updateStrategy is %v; set it to RollingUpdate or OnDelete" $strategy) }}
{{- end }}
{{- $checksum := print $strategy $pod | sha256sum }}
{{- if and (eq $strategy "RollingUpdate") (ne (int .Values.forceRevision) .Release.Revision) }}
{{- include "gramme.checkUpdate" (list . $checksum) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
  annotations:
    checksum/pods: {{ $checksum }}
spec:
  serviceName: {{ include "gramme.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # The initial members wait for each other, so pods start in parallel. Updates still roll one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: {{ include "gramme.minReadySeconds" . }}
  updateStrategy:
    type: {{ $strategy }}
    {{- if eq $strategy "RollingUpdate" }}
    rollingUpdate: {partition: 0}
    {{- else }}
    # Removes the default that Kubernetes added to a release of an older chart.
    rollingUpdate: null
    {{- end }}
  selector:
    matchLabels:
      {{- include "gramme.selector" . | nindent 6 }}
  template:
    {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "gramme.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
