# Gives each pod its name. Nodes must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ringtail.name" . }}-nodes
  labels: {{- include "ringtail.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "ringtail.nodeLabels" . | nindent 4 }}
  ports:
    - {name: node, port: 16379, targetPort: node}
    - {name: redis, port: 6379, targetPort: redis}
    - {name: redis-cluster, port: 11379, targetPort: redis-cluster}
    - {name: metrics, port: 9121, targetPort: metrics}
    {{- if (.Values.console).enabled }}
    - {name: console, port: 8080, targetPort: console}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ringtail.name" . }}
  labels: {{- include "ringtail.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{- include "ringtail.nodeLabels" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
    - {name: redis-cluster, port: 11379, targetPort: redis-cluster}
{{- if .Values.sentinel.enabled }}
---
# A Service of its own, which is never public: Sentinel answers with names that only pods can resolve.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ringtail.name" . }}-sentinel
  labels: {{- include "ringtail.labels" . | nindent 4 }}
spec:
  selector: {{- include "ringtail.nodeLabels" . | nindent 4 }}
  ports:
    - {name: sentinel, port: 26379, targetPort: sentinel}
{{- end }}
