{{- if (.Values.networkPolicy).enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "ringtail.name" . }}
  labels: {{- include "ringtail.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "ringtail.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The nodes and the jobs of this release reach every port.
    - from:
        - podSelector:
            matchLabels: {{- include "ringtail.releaseLabels" . | nindent 14 }}
    - from: {{- .Values.networkPolicy.clients | default (list (dict "podSelector" dict)) | toYaml | nindent 8 }}
      ports: [{port: 6379}, {port: 11379}{{ if .Values.sentinel.enabled }}, {port: 26379}{{ end }}]
    {{- with .Values.networkPolicy.monitors }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{port: 9121}{{ if ($.Values.console).enabled }}, {port: 8080}{{ end }}]
    {{- end }}
{{- end }}
