{{- define "selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "labels" -}}
{{ include "selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "rights" -}}
runAsNonRoot: true
{{- if not .Values.platformAssignsIds }}
runAsUser: 10001
runAsGroup: 10001
{{- end }}
seccompProfile:
  type: RuntimeDefault
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{- define "image" -}}
"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
{{- end -}}

{{- /* Helm reads a number of a values file as a float, and would write a million as 1e+06. */}}
{{- define "setting" -}}
{{ kindIs "float64" . | ternary (int64 .) . | toString | quote }}
{{- end -}}

{{- define "https" -}}
{{ .Values.settings.FAILOVER_HTTPS_PORT | int64 | default 9443 }}
{{- end -}}
