apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "ringtail.name" . }}
  labels: {{- include "ringtail.labels" . | nindent 4 }}
data:
  # The number is here and not in the template of the pods, so that a change of it restarts none.
  replicas: {{ .Values.replicas | int | quote }}
  # The hook of the next upgrade compares it with its own.
  pod-checksum: {{ include "ringtail.podChecksum" . | quote }}
  ringtail.conf: {{ printf "%s\n" (include "ringtail.conf" . | trim) | toYaml | indent 2 | trim }}
  start.sh: {{ .Files.Get "scripts/start.sh" | toYaml | indent 2 | trim }}
