apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ringtail.name" . }}
  labels: {{- include "ringtail.labels" . | nindent 4 }}
spec:
  # A majority of two nodes is both of them.
  maxUnavailable: {{ eq (int .Values.replicas) 2 | ternary 0 1 }}
  selector:
    matchLabels: {{- include "ringtail.nodeLabels" . | nindent 6 }}
