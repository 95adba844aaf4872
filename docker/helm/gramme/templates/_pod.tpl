{{- /* The fields that every pod of the release needs in order to be admitted and scheduled. */ -}}
{{- define "gramme.placement" -}}
securityContext:
  {{- with .Values.podSecurityContext }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
  {{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "gramme.minReadySeconds" -}}
{{- hasKey .Values "minReadySeconds" | ternary .Values.minReadySeconds 30 -}}
{{- end }}

{{- /* The pod template of the nodes. */ -}}
{{- define "gramme.pod" -}}
{{- $scheme := include "gramme.scheme" . | upper -}}
{{- $live := dict "path" "/health/live" "port" "admin" "scheme" $scheme -}}
{{- $ready := dict "path" "/health/ready" "port" "admin" "scheme" $scheme -}}
{{- $readiness := dict "httpGet" $ready "periodSeconds" 2 "timeoutSeconds" 2 -}}
{{- /*
Before Kubernetes 1.34, an update with parallel pod management ignores minReadySeconds. A pod's address is in DNS
before the pod is ready, so a delayed first probe gives clients the same time to find it.
*/ -}}
{{- if semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version -}}
{{- $_ := set $readiness "initialDelaySeconds" (include "gramme.minReadySeconds" . | int) -}}
{{- end -}}
metadata:
  labels:
    {{- include "gramme.selector" . | nindent 4 }}
  annotations:
    checksum/settings: {{ include "gramme.settings" . | sha256sum }}
    # Nodes read these keys only at startup. They reload certificates while they run.
    checksum/secret: {{ pick (include "gramme.secretData" . | fromJson) "secret" "secret.previous" "tokens.yaml" | toJson | sha256sum }}
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  enableServiceLinks: false
  automountServiceAccountToken: false
  # Allows time to complete requests and flush the index.
  terminationGracePeriodSeconds: 90
  {{- include "gramme.placement" . | nindent 2 }}
  containers:
    - name: gramme
      image: {{ include "gramme.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      # Kubernetes 1.35 and later labels a pod with its machine's zone, if any. Otherwise all nodes are in zone a.
      command:
        - /bin/sh
        - -c
        - |
          [ ! -s /keys/secret.previous ] || export GRAMME_CLUSTER_PREVIOUS_SECRET_FILE=/keys/secret.previous
          exec gramme server ${ZONE:+--node.zone "$ZONE"}
      env:
        - name: GRAMME_NODE_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: GRAMME_LISTEN_ADVERTISE
          value: $(GRAMME_NODE_NAME).{{ include "gramme.domain" . }}
        {{- if not (dig "bootstrap" "contacts" "" (.Values.settings | default dict)) }}
        {{- $contact := include "gramme.join" . | empty | ternary (int .Values.founders) 0 }}
        # Initial members that have lost their volumes look for the cluster at the first pods that were added later.
        - name: GRAMME_BOOTSTRAP_CONTACTS
          value: {{ printf "%[1]s-%[3]d.%[2]s:7072,%[1]s-%[4]d.%[2]s:7072" (include "gramme.name" .) (include "gramme.domain" .) $contact (add1 $contact) }}
        {{- end }}
        - name: ZONE
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
        - name: GRAMME_DIR
          value: /etc/gramme
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {name: data, containerPort: 7070}
        - {name: admin, containerPort: 7071}
        - {name: peer, containerPort: 7072}
        - {name: gossip, containerPort: 7072, protocol: UDP}
      startupProbe:
        {{- dict "httpGet" $live "periodSeconds" 2 "timeoutSeconds" 5 "failureThreshold" 300 | merge (deepCopy (.Values.startupProbe | default dict)) | toYaml | nindent 8 }}
      livenessProbe:
        {{- dict "httpGet" $live "periodSeconds" 10 "timeoutSeconds" 5 "failureThreshold" 6 | merge (deepCopy (.Values.livenessProbe | default dict)) | toYaml | nindent 8 }}
      readinessProbe:
        {{- $readiness | merge (deepCopy (.Values.readinessProbe | default dict)) | toYaml | nindent 8 }}
      lifecycle:
        preStop:
          # Gives Services time to stop routing requests here before SIGTERM drains the node.
          exec: {command: ["sleep", "5"]}
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /var/lib/gramme}
        - {name: settings, mountPath: /etc/gramme, readOnly: true}
        - {name: keys, mountPath: /keys, readOnly: true}
        {{- if .Values.tls.enabled }}
        - {name: certificates, mountPath: /certificates, readOnly: true}
        {{- end }}
        - {name: tmp, mountPath: /tmp}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    - name: settings
      configMap: {name: {{ include "gramme.name" . }}}
    - name: keys
      secret:
        secretName: {{ include "gramme.secret" . }}
        defaultMode: 0440
        # For secret.previous. A node does not start without its secret or its tokens.
        optional: true
        items:
          - {key: secret, path: secret}
          - {key: secret.previous, path: secret.previous}
          - {key: tokens.yaml, path: tokens.yaml}
          - {key: admin.token, path: admin.token}
    {{- if .Values.tls.enabled }}
    - name: certificates
      secret:
        secretName: {{ include "gramme.certificates" . }}
        defaultMode: 0440
        items:
          - {key: ca.crt, path: ca.crt}
          - {key: tls.crt, path: tls.crt}
          - {key: tls.key, path: tls.key}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- range . }}
    - {{- merge (dict "labelSelector" (dict "matchLabels" (include "gramme.selector" $ | fromYaml))) . | toYaml | nindent 6 }}
    {{- end }}
  {{- end }}
  {{- with .Values.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
