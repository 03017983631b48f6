{{- if or (.Values.primaries).keySecret (.Values.cloudnativepg).namespaces }}
# A pod has one service account, so the instance and its sidecar share this one.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-primaries
  labels:
    {{- include "labels" . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- if (.Values.primaries).keySecret }}
---
# Permissions of the sidecar that routes each database Service to its primary.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-primaries
  labels:
    {{- include "labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [services]
    verbs: [get, create]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, create, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-primaries
  labels:
    {{- include "labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-primaries
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-primaries
    namespace: {{ .Release.Namespace }}
{{- end }}
