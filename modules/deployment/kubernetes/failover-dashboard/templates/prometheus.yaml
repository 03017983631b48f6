{{- if .Values.serviceMonitor.enabled }}
# The metrics user. Its password is FAILOVER_METRICS_PASSWORD in the main Secret.
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-metrics-user
  labels:
    {{- include "labels" . | nindent 4 }}
stringData:
  username: metrics
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "selector" . | nindent 6 }}
    # Selects only one Service, so that no instance is scraped twice.
    matchExpressions:
      - {key: failover-dashboard/observers, operator: Exists}
  endpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      # The alert rules expect this job name. The Prometheus Operator would use the Service name.
      relabelings:
        - {targetLabel: job, replacement: failover}
      basicAuth:
        username:
          name: {{ .Release.Name }}-metrics-user
          key: username
        password:
          name: {{ .Values.secret }}
          key: FAILOVER_METRICS_PASSWORD
      # The certificate names the Service, not the pod address that Prometheus scrapes.
      tlsConfig:
        insecureSkipVerify: true
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "labels" . | nindent 4 }}
    {{- with .Values.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "rules.yaml" | required "This chart was packed without rules.yaml, the rules for Prometheus." | nindent 2 }}
{{- end }}
