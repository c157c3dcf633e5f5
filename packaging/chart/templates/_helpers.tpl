{{/* Short enough for the suffixes of pods and jobs. A Service's name begins with a letter and has no dots. */}}
{{- define "ringtail.name" -}}
{{- $name := contains "ringtail" .Release.Name | ternary .Release.Name (printf "%s-ringtail" .Release.Name) -}}
{{- $name = .Values.fullnameOverride | default $name -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) -}}
{{- fail (printf "the name %s must begin with a letter, and have no dots and at most 45 characters" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The name that has the addresses of all pods. Each pod has a name of its own below it. */}}
{{- define "ringtail.nodesDomain" -}}
{{ include "ringtail.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "ringtail.clientHost" -}}
{{ include "ringtail.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "ringtail.secretName" -}}
{{ .Values.auth.existingSecret | default (include "ringtail.name" .) }}
{{- end }}

{{- define "ringtail.releaseLabels" -}}
app.kubernetes.io/name: ringtail
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the nodes, and not the pods of jobs. */}}
{{- define "ringtail.nodeLabels" -}}
{{ include "ringtail.releaseLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "ringtail.labels" -}}
{{ include "ringtail.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The settings that all nodes share. Of two lines for one setting the later one counts. */}}
{{- define "ringtail.conf" -}}
{{ .Values.config }}
bind *
data-dir /data
node-port 16379
cluster-client-port 11379
metrics-port 9121
join {{ include "ringtail.nodesDomain" . }}:16379
{{- if .Values.tls.existingSecret }}
port 0
tls-port 6379
tls-cluster yes
tls-cert-file /etc/tls/tls.crt
tls-key-file /etc/tls/tls.key
tls-ca-cert-file /etc/tls/ca.crt
tls-auth-clients {{ .Values.tls.authClients | ternary "yes" "no" }}
{{- else }}
port 6379
{{- end }}
{{- if .Values.sentinel.enabled }}
sentinel-port 26379
sentinel-master-name {{ join " " .Values.sentinel.masterNames }}
{{- end }}
{{- if (.Values.console).enabled }}
console-port 8080
{{- end }}
{{- if not .Values.auth.enabled }}
protected-mode no
{{- end }}
{{- end }}

{{/* What the specifications of all pods share. */}}
{{- define "ringtail.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
{{- range . }}
  - name: {{ quote . }}
{{- end }}
{{- end }}
{{- with .Values.placement.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.placement.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.placement.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Keeps the nodes on separate machines. */}}
{{- define "ringtail.affinity" -}}
podAntiAffinity:
  {{- if .Values.placement.requireSeparateMachines }}
  requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
      labelSelector:
        matchLabels: {{- include "ringtail.nodeLabels" . | nindent 10 }}
  {{- else }}
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- include "ringtail.nodeLabels" . | nindent 12 }}
  {{- end }}
{{- end }}

{{/* Changes exactly when an upgrade restarts the pods of the nodes. */}}
{{- define "ringtail.podChecksum" -}}
{{ (include (print .Template.BasePath "/statefulset.yaml") . | fromYaml).spec.template | toJson | sha256sum }}
{{- end }}

{{/* What all containers share. */}}
{{- define "ringtail.container" -}}
{{- $image := printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) }}
{{- with .Values.image.digest }}{{ $image = printf "%s@%s" $image . }}{{ end -}}
image: {{ quote $image }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The volumes and the mounts of a container that speaks to nodes, or is one. */}}
{{- define "ringtail.volumes" -}}
- name: tmp
  emptyDir: {medium: Memory, sizeLimit: 64Mi}
{{- with .Values.tls.existingSecret }}
- name: tls
  secret: {secretName: {{ quote . }}}
{{- end }}
{{- end }}

{{- define "ringtail.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if .Values.tls.existingSecret }}
- {name: tls, mountPath: /etc/tls, readOnly: true}
{{- end }}
{{- end }}

{{/* The arguments of a tool that connects to a node. */}}
{{- define "ringtail.tlsArguments" -}}
{{- if .Values.tls.existingSecret -}}
- --cacert=/etc/tls/ca.crt
{{- if .Values.tls.authClients }}
- --cert=/etc/tls/tls.crt
- --key=/etc/tls/tls.key
{{- end }}
{{- end }}
{{- end }}

{{/* The arguments, variables and volume of a tool that uses S3. */}}
{{- define "ringtail.s3Arguments" -}}
- --encryption-key-file=/etc/backup/encryption-key
{{- with .Values.s3.endpoint }}
- {{ printf "--endpoint=%s" . | quote }}
{{- end }}
{{- end }}

{{- define "ringtail.s3Variables" -}}
{{- with .Values.s3.credentialsSecret -}}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
{{- end }}

{{- define "ringtail.s3Volume" -}}
- name: backup-key
  secret:
    secretName: {{ required "backup and restore need s3.encryptionKeySecret" .Values.s3.encryptionKeySecret | quote }}
{{- end }}
