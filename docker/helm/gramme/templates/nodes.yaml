{{- $scheme := include "gramme.scheme" . | upper }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "gramme.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # The initial members wait for each other, so pods start in parallel. Updates still roll one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "gramme.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gramme.selector" . | nindent 8 }}
      annotations:
        checksum/settings: {{ include "gramme.settings" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Allows time to complete requests and flush the index.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: gramme
          image: {{ include "gramme.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Kubernetes 1.35 and later labels a pod with its machine's zone, if any. Otherwise all nodes are in zone a.
          command: ["/bin/sh", "-c", 'exec gramme server ${ZONE:+--node.zone "$ZONE"}']
          env:
            - name: GRAMME_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: GRAMME_LISTEN_ADVERTISE
              value: $(GRAMME_NODE_NAME).{{ include "gramme.domain" . }}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: GRAMME_DIR
              value: /etc/gramme
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: data, containerPort: 7070}
            - {name: admin, containerPort: 7071}
            - {name: peer, containerPort: 7072}
            - {name: gossip, containerPort: 7072, protocol: UDP}
          # Replaying a long log can take minutes.
          startupProbe:
            httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop:
              # Gives Services time to stop routing requests here before SIGTERM drains the node.
              exec: {command: ["sleep", "5"]}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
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
      volumes:
        - name: tmp
          emptyDir: {}
        - name: settings
          configMap: {name: {{ include "gramme.name" . }}}
        - name: keys
          secret:
            secretName: {{ include "gramme.secret" . }}
            defaultMode: 0440
            items:
              - {key: secret, path: secret}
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
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        - {{- merge (dict "labelSelector" (dict "matchLabels" (include "gramme.selector" $ | fromYaml))) . | toYaml | nindent 10 }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "gramme.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
