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
{{- $script := "gramme put --replace --ttl 1h helm-test/greeting hello\n[ \"$(gramme get helm-test/greeting)\" = hello ]" }}
{{ include "gramme.commandPod" (list . "put-and-get" $script) }}
