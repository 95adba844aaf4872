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
{{- else if and $changed (ge $replicas 3) }}
{{- /*
Ready pods can still depend on each other, for example while a disk is full. Only the cluster's refusal, which is exit
code 10, stops the upgrade; the upgrade may be what repairs the credentials of this check.
*/}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-ok-to-stop
  labels:
    app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
    app.kubernetes.io/managed-by: {{ $root.Release.Service }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
{{- $advice := printf "echo 'To upgrade anyway, add --set forceRevision=%d'" (add1 $root.Release.Revision) }}
{{- $script := printf "gramme node ok-to-stop --each --timeout 1m || [ $? != 10 ] || { %s; exit 1; }" $advice }}
{{ include "gramme.commandPod" (list $root "ok-to-stop" $script) }}
---
{{- end -}}
{{- end }}
