apiVersion: v1
kind: Pod
metadata:
  name: {{ include "gramme.name" . }}-test
  labels:
    app.kubernetes.io/instance: {{ .Release.Name | quote }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- include "gramme.placement" . | nindent 2 }}
  containers:
    - name: put-and-get
      image: {{ include "gramme.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: ["/bin/sh", "-ec"]
      args:
        - |
          gramme put --replace --ttl 1h helm-test/greeting hello
          [ "$(gramme get helm-test/greeting)" = hello ]
      env:
        - {name: GRAMME_DIR, value: /etc/gramme}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: settings, mountPath: /etc/gramme, readOnly: true}
        - {name: keys, mountPath: /keys, readOnly: true}
        {{- if .Values.tls.enabled }}
        - {name: certificates, mountPath: /certificates, readOnly: true}
        {{- end }}
  volumes:
    - name: settings
      configMap: {name: {{ include "gramme.name" . }}}
    - name: keys
      secret:
        secretName: {{ include "gramme.secret" . }}
        items: [{key: admin.token, path: admin.token}]
    {{- if .Values.tls.enabled }}
    - name: certificates
      secret:
        secretName: {{ include "gramme.certificates" . }}
        items: [{key: ca.crt, path: ca.crt}]
    {{- end }}
