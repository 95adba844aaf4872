{{- define "gramme.name" -}}
{{- if contains "gramme" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-gramme{{ end -}}
{{- end }}

{{- define "gramme.selector" -}}
app.kubernetes.io/name: gramme
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "gramme.labels" -}}
{{ include "gramme.selector" . }}
app.kubernetes.io/version: {{ .Values.image.tag | default .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "gramme.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* The DNS suffix of all node names. */ -}}
{{- define "gramme.domain" -}}
{{ include "gramme.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "gramme.secret" -}}
{{ .Values.secretName | default (include "gramme.name" .) }}
{{- end }}

{{- define "gramme.certificates" -}}
{{- if .Values.tls.certManager.enabled }}{{ include "gramme.name" . }}-tls{{ else }}{{ include "gramme.secret" . }}{{ end -}}
{{- end }}

{{- define "gramme.scheme" -}}
{{- if .Values.tls.enabled }}https{{ else }}http{{ end -}}
{{- end }}

{{- /* The host names that clients use to reach a node. */ -}}
{{- define "gramme.hosts" -}}
{{- $name := include "gramme.name" . -}}
{{- list "localhost" $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace) (printf "*.%s" (include "gramme.domain" .)) | toJson -}}
{{- end }}

{{- /* The settings shared by all nodes. */ -}}
{{- define "gramme.settings" -}}
{{- $seeds := list -}}
{{- range until (int .Values.founders) -}}
{{- $seeds = append $seeds (printf "%s-%d.%s:7072" (include "gramme.name" $) . (include "gramme.domain" $)) -}}
{{- end -}}
{{- $tls := dict "mode" "off" -}}
{{- if .Values.tls.enabled -}}
{{- $tls = dict "cert" "/certificates/tls.crt" "key" "/certificates/tls.key" -}}
{{- end -}}
{{- $own := dict
  "cluster" (dict "name" (include "gramme.name" .) "seeds" $seeds "secretFile" "/keys/secret")
  "node" (dict "dataDir" "/var/lib/gramme")
  "listen" (dict "data" "0.0.0.0:7070" "admin" "0.0.0.0:7071" "peer" "0.0.0.0:7072")
  "tls" $tls
  "auth" (dict "tokensFile" "/keys/tokens.yaml") -}}
{{- mergeOverwrite $own (deepCopy .Values.settings) | toYaml -}}
{{- end }}
