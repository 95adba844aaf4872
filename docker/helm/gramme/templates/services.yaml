# Routes client requests to ready pods.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gramme.name" . }}
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "gramme.selector" . | nindent 4 }}
  ports:
    - {name: data, port: 7070, targetPort: data}
---
# Gives each node a DNS name before it is ready, because nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gramme.name" . }}-nodes
  labels:
    {{- include "gramme.labels" . | nindent 4 }}
    gramme.io/nodes: "true"
  {{- with get (.Values.headlessService | default dict) "annotations" }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "gramme.selector" . | nindent 4 }}
  ports:
    - {name: data, port: 7070, targetPort: data}
    - {name: admin, port: 7071, targetPort: admin}
    - {name: peer, port: 7072, targetPort: peer}
    - {name: gossip, port: 7072, targetPort: gossip, protocol: UDP}
