{{- /* Refuses values that would harm or mislead. This file makes no object. */ -}}
{{- $allow := .Values.allow | default dict }}
{{- if and (eq (int .Values.replicas) 2) (not $allow.twoReplicas) }}
{{- fail "with replicas: 2 the cluster serves nothing while either pod is down. Use 1 or 3, or set allow.twoReplicas" }}
{{- end }}
{{- $isLimited := and (eq .Values.service.type "LoadBalancer") .Values.service.loadBalancerSourceRanges }}
{{- $isExposed := and (ne .Values.service.type "ClusterIP") (not $isLimited) }}
{{- if and $isExposed (not .Values.auth.enabled) (not .Values.tls.authClients) (not $allow.exposedWithoutPassword) }}
{{- fail (printf "a %s without auth.enabled gives all data to everybody who reaches it. Enable auth, or set allow.exposedWithoutPassword" .Values.service.type) }}
{{- end }}
{{- if and .Values.service.loadBalancerSourceRanges (not $isLimited) }}
{{- fail "service.loadBalancerSourceRanges limits nothing unless service.type is LoadBalancer" }}
{{- end }}
{{- if and .Values.tls.authClients (not .Values.tls.existingSecret) }}
{{- fail "tls.authClients needs tls.existingSecret: without TLS no client is asked for a certificate" }}
{{- end }}
{{- if regexMatch `(?im)^\s*leave-on-shutdown\s+["']?yes` .Values.config }}
{{- fail "config: with leave-on-shutdown yes, every restart of a pod would remove its node. Lower replicas to remove nodes" }}
{{- end }}
{{- if regexMatch `(?im)^\s*daemonize\s+["']?yes` .Values.config }}
{{- fail "config: with daemonize yes, the container would end as soon as its node is ready" }}
{{- end }}
{{- if le (int .Values.terminationGracePeriodSeconds) (int .Values.drainSeconds) }}
{{- fail "terminationGracePeriodSeconds must be above drainSeconds, or every node is killed before it can stop" }}
{{- end }}
