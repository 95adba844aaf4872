{{- $backup := .Values.backup | default dict }}
{{- if $backup.enabled }}
{{- $name := printf "%s-backup" (include "gramme.name" .) }}
{{- $s3 := $backup.s3 | default dict }}
{{- $location := $backup.location | default "" | toString }}
{{- $isS3 := hasPrefix "s3://" (lower $location) }}
{{- if not (or $isS3 (hasPrefix "/" $location)) }}
{{- fail (printf "backup.location is %q; set it to s3://BUCKET/PREFIX or to an absolute path" $location) }}
{{- else if not $backup.keySecret }}
{{- fail "set backup.keySecret to a Secret with the key backup.key, which gramme backup create-key creates" }}
{{- else if eq $isS3 (not (empty $backup.volume)) }}
{{- fail "set backup.volume if backup.location is a directory, and only then" }}
{{- else if and $isS3 (eq (empty $s3.credentialsSecret) (empty $s3.awsRoles)) }}
{{- fail "set exactly one of backup.s3.credentialsSecret and backup.s3.awsRoles" }}
{{- end }}
{{- $secret := include "gramme.secretData" . | fromJson }}
{{- if and $secret (not (get $secret "backup.token")) }}
{{- fail (printf "Secret %s needs the key backup.token, with a token that its tokens.yaml allows backup" .Values.secretName) }}
{{- end }}
{{- /* The Services and the disruption budget select the nodes by their name label. */}}
{{- $selector := dict "app.kubernetes.io/name" "gramme-backup" "app.kubernetes.io/instance" .Release.Name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
  {{- with get ($backup.serviceAccount | default dict) "annotations" }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
spec:
  replicas: 1
  # A volume may admit only one pod.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml $selector | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- include "gramme.placement" . | nindent 6 }}
      containers:
        # It has no probes, because the nodes raise an alert if backups stall.
        - name: agent
          image: {{ include "gramme.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [gramme, backup, run]
          args:
            - {{ quote $location }}
            - {{ print "--keep=" ($backup.keep | default "14d") | quote }}
            - --key-file=/backup-key/backup.key
            - --token-file=/keys/backup.token
            {{- with $s3.endpoint }}
            - {{ print "--s3-endpoint=" . | quote }}
            {{- end }}
            {{- with $s3.region }}
            - {{ print "--s3-region=" . | quote }}
            {{- end }}
            {{- if $s3.awsRoles }}
            - --aws-roles
            {{- end }}
          env:
            - name: GRAMME_ENDPOINTS
              value: {{ include "gramme.scheme" . }}://{{ include "gramme.name" . }}.{{ .Release.Namespace }}.svc:7070
            {{- if .Values.tls.enabled }}
            - {name: GRAMME_CA, value: /certificates/ca.crt}
            {{- end }}
            {{- if $s3.caSecret }}
            - {name: AWS_CA_BUNDLE, value: /s3-ca/ca.crt}
            {{- end }}
          {{- with $s3.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          resources:
            {{- $backup.resources | default dict | toYaml | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: backup-key, mountPath: /backup-key, readOnly: true}
            - {name: keys, mountPath: /keys, readOnly: true}
            {{- if .Values.tls.enabled }}
            - {name: certificates, mountPath: /certificates, readOnly: true}
            {{- end }}
            {{- if $s3.caSecret }}
            - {name: s3-ca, mountPath: /s3-ca, readOnly: true}
            {{- end }}
            {{- if $backup.volume }}
            - {name: backup, mountPath: {{ quote $location }}}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: backup-key
          secret:
            secretName: {{ quote $backup.keySecret }}
            defaultMode: 0440
            items: [{key: backup.key, path: backup.key}]
        - name: keys
          secret:
            secretName: {{ include "gramme.secret" . }}
            defaultMode: 0440
            items: [{key: backup.token, path: backup.token}]
        {{- if .Values.tls.enabled }}
        - name: certificates
          secret:
            secretName: {{ include "gramme.certificates" . }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
        {{- with $s3.caSecret }}
        - name: s3-ca
          secret:
            secretName: {{ quote . }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
        {{- with $backup.volume }}
        - name: backup
          {{- toYaml . | nindent 10 }}
        {{- end }}
{{- end }}
