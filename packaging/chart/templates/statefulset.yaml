{{- if and .Values.restore.from (ne (int .Values.replicas) 1) }}
{{- /* A pod of a larger cluster that lost its volume would restore the backup, and be a second cluster. */}}
{{- fail "restore.from needs replicas: 1. Restore one node, then set more replicas and an empty restore.from" }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "ringtail.name" . }}
  labels: {{- include "ringtail.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas | int }}
  serviceName: {{ include "ringtail.name" . }}-nodes
  # No node is ready without the others, so they must start together. An update then waits only for pods of a higher
  # number. The hook looks at the others.
  podManagementPolicy: Parallel
  # Without a partition, a pod that is deleted during an update may come back with the old template.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  # With Delete, a kubectl scale to 0 would delete all data. The container "recycle" makes old volumes fit for use.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- include "ringtail.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "ringtail.nodeLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/settings: {{ print (include "ringtail.conf" .) (.Files.Get "scripts/start.sh") | sha256sum | quote }}
        kubectl.kubernetes.io/default-container: ringtail
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "ringtail.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | int }}
      {{- $affinity := include "ringtail.affinity" . | fromYaml }}
      {{- range $kind, $given := .Values.placement.affinity }}{{ $_ := set $affinity $kind $given }}{{ end }}
      affinity: {{- toYaml $affinity | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.placement.requireEvenZones | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{- include "ringtail.nodeLabels" . | nindent 14 }}
      initContainers:
        # Runs for a new pod only. So a node that was just removed stays out, also if its container starts again.
        - name: recycle
          {{- include "ringtail.container" . | nindent 10 }}
          command: [ringtail, recycle, --data-dir=/data]
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
        {{- if .Values.restore.from }}
        - name: restore
          {{- include "ringtail.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - |
              if compgen -G '/data/manifest-*' > /dev/null; then
                echo 'The volume has data already, so nothing is restored.'
              elif [[ $POD_NAME == *-0 ]]; then
                exec ringtail restore "$@" ${ZONE:+"--rack=$ZONE"}
              fi
            - restore
          args:
            - {{ quote .Values.restore.from }}
            - --data-dir=/data
            {{- with .Values.restore.at }}
            - {{ printf "--at=%s" . | quote }}
            {{- end }}
            {{- include "ringtail.s3Arguments" . | nindent 12 }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # A node that holds data keeps its rack, so the restore has to give it one.
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
          {{- include "ringtail.s3Variables" . | nindent 10 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: backup-key, mountPath: /etc/backup, readOnly: true}
        {{- end }}
      containers:
        - name: ringtail
          {{- include "ringtail.container" . | nindent 10 }}
          command: [bash, /etc/chart/start.sh]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: NODES_DOMAIN
              value: {{ include "ringtail.nodesDomain" . }}
            - name: CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: {{ include "ringtail.secretName" . | quote }}, key: cluster-secret}}
            {{- if .Values.auth.enabled }}
            # Under this name the tools find the password, too.
            - name: REDISCLI_AUTH
              valueFrom: {secretKeyRef: {name: {{ include "ringtail.secretName" . | quote }}, key: password}}
            {{- if .Values.metrics.podMonitor.enabled }}
            - name: METRICS_USER
              valueFrom: {secretKeyRef: {name: {{ include "ringtail.secretName" . | quote }}, key: metrics-user}}
            - name: METRICS_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ include "ringtail.secretName" . | quote }}, key: metrics-password}}
            {{- end }}
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: redis-cluster, containerPort: 11379}
            - {name: node, containerPort: 16379}
            - {name: metrics, containerPort: 9121}
            {{- if .Values.sentinel.enabled }}
            - {name: sentinel, containerPort: 26379}
            {{- end }}
            {{- if (.Values.console).enabled }}
            - {name: console, containerPort: 8080}
            {{- end }}
          # The port opens when the log has been replayed.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ div .Values.startupSeconds 2 }}
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            {{- if kindIs "string" .Values.readinessKeyspace }}
            httpGet: {path: "/readyz?keyspace={{ urlquery .Values.readinessKeyspace }}", port: metrics}
            {{- else }}
            httpGet: {path: /readyz, port: metrics}
            {{- end }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop: {sleep: {seconds: {{ .Values.drainSeconds | int }}}}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: chart, mountPath: /etc/chart, readOnly: true}
            {{- include "ringtail.mounts" . | nindent 12 }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: chart
          configMap: {name: {{ include "ringtail.name" . }}}
        {{- include "ringtail.volumes" . | nindent 8 }}
        {{- if .Values.restore.from }}{{ include "ringtail.s3Volume" . | nindent 8 }}{{ end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
