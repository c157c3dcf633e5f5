{{- $name := include "ringtail.name" . }}
{{- $kept := list }}
{{- range until (int .Values.replicas) }}
{{- $kept = append $kept (printf "%s-%d.%s" $name . (include "ringtail.nodesDomain" $)) }}
{{- end -}}
# Refuses to restart pods while another is down, and removes the nodes whose pods the upgrade is about to delete.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  labels: {{- include "ringtail.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels:
        {{- include "ringtail.releaseLabels" . | nindent 8 }}
        app.kubernetes.io/component: shrink
    spec:
      {{- include "ringtail.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: shrink
          {{- include "ringtail.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - {{ .Files.Get "scripts/before-upgrade.sh" | toYaml | indent 12 | trim }}
            - shrink
          args:
            - --keep={{ join "," $kept }}
            - --host={{ first $kept }}
            {{- include "ringtail.tlsArguments" . | nindent 12 }}
          # The references are optional, because Argo CD runs this hook before the first installation, too.
          env:
            - name: REPLICAS
              value: {{ .Values.replicas | int | quote }}
            - name: NAME
              value: {{ $name }}
            - name: NODES_DOMAIN
              value: {{ include "ringtail.nodesDomain" . }}
            - name: POD_CHECKSUM
              value: {{ include "ringtail.podChecksum" . | quote }}
            - name: RESTARTS_WHILE_DOWN
              value: {{ (.Values.allow).restartWhilePodsAreDown | default false | quote }}
            # The hook runs before the upgrade, so the ConfigMap still has the former values.
            - name: FORMER_POD_CHECKSUM
              valueFrom: {configMapKeyRef: {name: {{ $name }}, key: pod-checksum, optional: true}}
            - name: FORMER_REPLICAS
              valueFrom: {configMapKeyRef: {name: {{ $name }}, key: replicas, optional: true}}
            {{- if .Values.auth.enabled }}
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef: {name: {{ include "ringtail.secretName" . | quote }}, key: password, optional: true}
            {{- end }}
          resources: {{- toYaml .Values.jobResources | nindent 12 }}
          volumeMounts: {{- include "ringtail.mounts" . | nindent 12 }}
      volumes: {{- include "ringtail.volumes" . | nindent 8 }}
