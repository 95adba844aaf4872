{{- /* The spec of a pod that runs the CLI once. Arguments: the root context, the container's name and a script. */ -}}
{{- define "gramme.commandPod" -}}
{{- $container := index . 1 -}}
{{- $script := last . -}}
{{- with first . -}}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- include "gramme.placement" . | nindent 2 }}
  containers:
    - name: {{ $container }}
      image: {{ include "gramme.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: ["/bin/sh", "-ec"]
      args:
        - |
          {{- $script | nindent 10 }}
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
        # The upgrade that enables TLS has not created it yet.
        optional: true
    {{- end }}
{{- end }}
{{- end }}
