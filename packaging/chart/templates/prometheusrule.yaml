{{- if (.Values.metrics.prometheusRule).enabled }}
{{- /* Each metric gets the labels of this release, so that two releases do not raise each other's alerts. */}}
{{- $own := printf `job="%s",namespace="%s"` .Release.Name .Release.Namespace }}
{{- $groups := (.Files.Get "alerts.yml" | fromYaml).groups }}
{{- range $groups }}
{{- range .rules }}
{{- $expr := replace `job="ringtail"` $own .expr }}
{{- $expr = regexReplaceAll `\b(ringtail_\w+)\{` $expr (printf "${1}{%s," $own) }}
{{- $_ := set . "expr" (regexReplaceAll `\b(ringtail_\w+)([^\w{]|$)` $expr (printf "${1}{%s}${2}" $own)) }}
{{- end }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "ringtail.name" . }}
  labels:
    {{- include "ringtail.labels" . | nindent 4 }}
    {{- with .Values.metrics.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
