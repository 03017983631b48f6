{{- with (.Values.cloudnativepg).namespaces }}
# The connection to this Kubernetes cluster, for switchovers of CloudNativePG clusters.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-cloudnativepg
  labels:
    {{- include "labels" $ | nindent 4 }}
data:
  server: https://kubernetes.default.svc
{{- range . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $.Release.Name }}-cloudnativepg
  namespace: {{ quote . }}
  labels:
    {{- include "labels" $ | nindent 4 }}
rules:
  - apiGroups: [postgresql.cnpg.io]
    resources: [clusters]
    verbs: [get{{ if $.Values.cloudnativepg.replicaClusters }}, patch{{ end }}]
  - apiGroups: [postgresql.cnpg.io]
    resources: [clusters/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Release.Name }}-cloudnativepg
  namespace: {{ quote . }}
  labels:
    {{- include "labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $.Release.Name }}-cloudnativepg
subjects:
  - kind: ServiceAccount
    name: {{ $.Release.Name }}-primaries
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
