{{- /*
The data of the cluster's Secret, as JSON with base64 values: the existing keys and, in the chart's own Secret, generated
values for the missing ones. The result is cached in .Values, so that all templates see the same random values.
*/ -}}
{{- define "gramme.secretData" -}}
{{- if not (hasKey .Values "_secretData") -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace (include "gramme.secret" .) -}}
{{- $data := $secret.data | default dict -}}
{{- if not .Values.secretName -}}
{{- $join := include "gramme.join" . -}}
{{- if and $join (not (get $data "secret")) -}}
{{- $name := (fromJson $join).secretName -}}
{{- $copy := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict -}}
{{- if not (get $copy "secret") -}}
{{- fail (printf "region.join.secretName is %s, but namespace %s has no such Secret with the key secret; copy it from the first release" $name .Release.Namespace) -}}
{{- end -}}
{{- $data = pick $copy "secret" "secret.previous" "admin.token" "metrics.token" "backup.token" "tokens.yaml" "ca.crt" "ca.key" -}}
{{- end -}}
{{- $admin := get $data "admin.token" | b64dec | trim | default (randAlphaNum 48) -}}
{{- $metrics := get $data "metrics.token" | b64dec | trim | default (randAlphaNum 48) -}}
{{- $tokens := printf "- {name: admin, hash: 'sha256:%s', allow: [read, write, admin]}\n- {name: prometheus, hash: 'sha256:%s', allow: [read], buckets: [none]}\n" (sha256sum $admin) (sha256sum $metrics) -}}
{{- range $key, $value := dict "secret" (randAlphaNum 48) "secret.previous" "" "admin.token" $admin "metrics.token" $metrics "tokens.yaml" $tokens -}}
{{- $_ := set $data $key (get $data $key | default (b64enc $value)) -}}
{{- end -}}
{{- if get (.Values.backup | default dict) "enabled" -}}
{{- include "gramme.addBackupToken" $data -}}
{{- end -}}
{{- end -}}
{{- $_ := set .Values "_secretData" $data -}}
{{- end -}}
{{- toJson (get .Values "_secretData") -}}
{{- end }}

{{- /* Adds the backup agent's token to the Secret's data, and its hash to tokens.yaml in place of an earlier one. */ -}}
{{- define "gramme.addBackupToken" -}}
{{- $token := get . "backup.token" | b64dec | trim | default (randAlphaNum 48) -}}
{{- $_ := set . "backup.token" (b64enc $token) -}}
{{- $text := get . "tokens.yaml" | b64dec -}}
{{- if not (contains (sha256sum $token) $text) -}}
{{- $tokens := list -}}
{{- range fromYamlArray $text -}}
{{- if not (kindIs "map" .) -}}
{{- fail "cannot add the backup agent's token, because tokens.yaml in the Secret is not a list of tokens" -}}
{{- else if ne (toString .name) "backup-agent" -}}
{{- $tokens = append $tokens . -}}
{{- end -}}
{{- end -}}
{{- $entry := dict "name" "backup-agent" "hash" (print "sha256:" (sha256sum $token)) "allow" (list "backup") -}}
{{- $_ := set . "tokens.yaml" (append $tokens $entry | toYaml | printf "%s\n" | b64enc) -}}
{{- end -}}
{{- end }}

{{- /*
Adds a node certificate to the Secret's data if it has none, or if the chart issued one that is now outdated. An existing
CA signs it, so clients keep their ca.crt. A certificate that the operator has put into the Secret is never replaced.

Arguments: the root context, the data, and whether the hosts have changed.
*/ -}}
{{- define "gramme.issueCertificate" -}}
{{- $root := index . 0 -}}
{{- $data := index . 1 -}}
{{- $name := include "gramme.name" $root -}}
{{- $subject := "Gramme node" -}}
{{- /* Helm cannot parse certificates, so search the DER bytes for a common name as Go encodes it. */ -}}
{{- $der := regexReplaceAll `-----[A-Z ]+-----|\s` (get $data "tls.crt" | b64dec) "" | b64dec -}}
{{- $commonName := "\x55\x04\x03\x13%c%s" -}}
{{- $issuedHere := contains (printf $commonName (len $subject) $subject) $der -}}
{{- /* Charts up to 0.3.0 gave the node and the CA the same name, which OpenSSL rejects as a self-signed certificate. */ -}}
{{- $namedLikeCa := eq 3 (splitList (printf $commonName (len $name) $name) $der | len) -}}
{{- $outdated := or $namedLikeCa (and $issuedHere (index . 2)) -}}
{{- $hasCa := and (get $data "ca.crt") (get $data "ca.key") -}}
{{- if and $outdated (not $hasCa) $root.Values.tls.extraHosts -}}
{{- fail (printf "cannot issue a certificate for tls.extraHosts, because Secret %s lacks ca.crt or ca.key; restore them, or remove tls.crt to generate a new CA" $name) -}}
{{- end -}}
{{- if or (not $der) (and $outdated $hasCa) -}}
{{- if not $hasCa -}}
{{- $new := genCA (printf "%s-ca" $name) 3650 -}}
{{- $_ := set $data "ca.crt" (b64enc $new.Cert) -}}
{{- $_ := set $data "ca.key" (b64enc $new.Key) -}}
{{- end -}}
{{- $hosts := include "gramme.hosts" $root | fromJson -}}
{{- $node := buildCustomCert (get $data "ca.crt") (get $data "ca.key") | genSignedCert $subject $hosts.addresses $hosts.names 3650 -}}
{{- $_ := set $data "tls.crt" (b64enc $node.Cert) -}}
{{- $_ := set $data "tls.key" (b64enc $node.Key) -}}
{{- end -}}
{{- end }}
