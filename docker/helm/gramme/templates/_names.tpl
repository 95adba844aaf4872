{{- /*
`helm upgrade --reuse-values` ignores the defaults in values.yaml that the installed chart did not have, so all templates
must also work without them.
*/ -}}

{{- /* At most 52 characters, because Kubernetes appends 11 to a StatefulSet's name for a label of at most 63. */ -}}
{{- define "gramme.name" -}}
{{- $name := contains "gramme" .Release.Name | ternary .Release.Name (printf "%s-gramme" .Release.Name) -}}
{{- $name | trunc 52 | trimAll "-" -}}
{{- end }}

{{- define "gramme.selector" -}}
app.kubernetes.io/name: gramme
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "gramme.labels" -}}
{{ include "gramme.selector" . }}
app.kubernetes.io/version: {{ include "gramme.tag" . | splitList "@" | first | trunc 63 | trimAll "-_." | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "gramme.tag" -}}
{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "gramme.image" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ .Values.image.repository }}:{{ include "gramme.tag" . }}
{{- end -}}
{{- end }}

{{- /* The DNS suffix of the pods within their Kubernetes cluster. */ -}}
{{- define "gramme.localDomain" -}}
{{ include "gramme.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- /* The DNS suffix of the names that the nodes advertise. */ -}}
{{- define "gramme.domain" -}}
{{ dig "domain" "" (.Values.region | default dict) | trimAll "." | default (include "gramme.localDomain" .) }}
{{- end }}

{{- /* The values of region.join as JSON; empty unless this release joins an existing cluster. */ -}}
{{- define "gramme.join" -}}
{{- $region := .Values.region | default dict -}}
{{- $join := $region.join | default dict -}}
{{- if or $join.seeds $join.clusterName $join.secretName -}}
{{- if not (and $region.name $join.seeds $join.clusterName (or $join.secretName .Values.secretName)) -}}
{{- fail "to join an existing cluster, set all of region.name, region.join.clusterName, region.join.seeds and either region.join.secretName or secretName" -}}
{{- end -}}
{{- toJson $join -}}
{{- end -}}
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

{{- /* The DNS names and IP addresses that clients use to reach a node, as JSON: {"names": [], "addresses": []}. */ -}}
{{- define "gramme.hosts" -}}
{{- $name := include "gramme.name" . -}}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace -}}
{{- $pods := printf "*.%s" (include "gramme.localDomain" .) -}}
{{- $domain := .Values.clusterDomain | default "cluster.local" | trimAll "." -}}
{{- $names := list "localhost" $name (trimSuffix ".svc" $service) $service (printf "%s.%s" $service $domain) $pods (printf "%s.%s" $pods $domain) (printf "*.%s" (include "gramme.domain" .)) -}}
{{- $addresses := list "127.0.0.1" -}}
{{- $extra := .Values.tls.extraHosts | default list -}}
{{- range kindIs "string" $extra | ternary (list $extra) $extra -}}
{{- if regexMatch `^([0-9]+(\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)$` . -}}
{{- $addresses = append $addresses . -}}
{{- else if regexMatch `^(\*\.)?[\w-]+(\.[\w-]+)*$` . -}}
{{- $names = append $names . -}}
{{- else -}}
{{- fail (printf "tls.extraHosts contains %q, which is neither a DNS name nor an IP address; omit the scheme and the port" .) -}}
{{- end -}}
{{- end -}}
{{- dict "names" (uniq $names) "addresses" (uniq $addresses) | toJson -}}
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
{{- with dig "name" "" (.Values.region | default dict) -}}
{{- $_ := set $own.node "region" (toString .) -}}
{{- end -}}
{{- with .Values.replaceAfter -}}
{{- $_ := set $own.node "replaceAfter" (toString .) -}}
{{- end -}}
{{- with include "gramme.join" . -}}
{{- $join := fromJson . -}}
{{- $_ := set $own.cluster "name" $join.clusterName -}}
{{- $_ := set $own.cluster "seeds" $join.seeds -}}
{{- $_ := set $own "bootstrap" (dict "auto" false) -}}
{{- end -}}
{{- mergeOverwrite $own (deepCopy .Values.settings) | toYaml -}}
{{- end }}
