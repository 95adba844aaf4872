{{- /*
Refuses an upgrade that would stop a pod while another one is down. A StatefulSet with parallel pod management updates
its pods from the highest ordinal down, and ignores both the pods below and the disruption budget. An update is
therefore safe only if no ready pod comes before one that is not ready. That still permits the repair of an update or
an installation whose new pods never became ready.

Arguments: the root context, and the checksum of the new pod template.
*/ -}}
{{- define "gramme.checkUpdate" -}}
{{- $root := first . -}}
{{- $name := include "gramme.name" $root -}}
{{- $set := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name -}}
{{- $replicas := dig "spec" "replicas" 0 $set | int -}}
{{- $changed := ne (last .) (dig "metadata" "annotations" "checksum/pods" "" $set) -}}
{{- if and $changed (lt (dig "status" "readyReplicas" 0 $set | int) $replicas) -}}
{{- $down := "" -}}
{{- range until $replicas -}}
{{- $pod := printf "%s-%d" $name . -}}
{{- $ready := false -}}
{{- range lookup "v1" "Pod" $root.Release.Namespace $pod | dig "status" "conditions" list -}}
{{- $ready = or $ready (and (eq .type "Ready") (eq .status "True")) -}}
{{- end -}}
{{- if not $ready -}}
{{- $down = $pod -}}
{{- else if $down -}}
{{- fail (printf "pod %s is not ready, and this upgrade would also stop %s, which can cost the cluster its quorum. Repair %s first. If it needs this upgrade, add --set updateStrategy=OnDelete and then delete that pod. To upgrade anyway, add --set forceRevision=%d" $down $pod $down $root.Release.Revision) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
