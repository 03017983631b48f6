{{- $cnpg := .Values.cloudnativepg | default dict -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}-observers
  # Pods start independently, so that all can restart while the control database is unavailable.
  podManagementPolicy: Parallel
  # A rolling update continues after the previous instance has monitored the clusters for this long.
  minReadySeconds: 15
  selector:
    matchLabels:
      {{- include "selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "labels" . | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- if or (.Values.primaries).keySecret $cnpg.namespaces }}
      serviceAccountName: {{ .Release.Name }}-primaries
      {{- end }}
      # Service links would add variables such as FAILOVER_PORT, which are not settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        {{- if not .Values.platformAssignsIds }}
        fsGroup: 10001
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ .Values.spread.zone }}
          maxSkew: 1
          labelSelector:
            matchLabels:
              {{- include "selector" . | nindent 14 }}
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: {{ .Values.spread.host }}
          maxSkew: 1
          labelSelector:
            matchLabels:
              {{- include "selector" . | nindent 14 }}
      containers:
        - name: observer
          image: {{ include "image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          securityContext:
            {{- include "rights" . | nindent 12 }}
          env:
            - name: FAILOVER_INSTANCE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- if not (hasKey .Values.settings "FAILOVER_AGENT_ADDRESS") }}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # A pod's address changes when it is replaced, but that of the Service does not.
            - name: FAILOVER_AGENT_ADDRESS
              value: {{ .Release.Name }}.$(POD_NAMESPACE).svc:9480
            {{- end }}
            {{- if .Values.tlsSecret }}
            - name: FAILOVER_HTTPS_CERTIFICATE_FILE
              value: /etc/failover/tls/tls.crt
            - name: FAILOVER_HTTPS_KEY_FILE
              value: /etc/failover/tls/tls.key
            {{- end }}
            {{- if .Values.nodePasswordsSecret }}
            - name: FAILOVER_SECRETS_DIRECTORY
              value: /etc/failover/node-passwords
            {{- end }}
            {{- if or $cnpg.namespaces $cnpg.connectionSecrets }}
            - name: FAILOVER_KUBERNETES_DIRECTORY
              value: /etc/failover/kubernetes
            {{- end }}
            {{- if and .Values.ingress.enabled (not (hasKey .Values.settings "FAILOVER_PUBLIC_URL")) }}
            - name: FAILOVER_PUBLIC_URL
              value: https://{{ .Values.ingress.host }}
            {{- end }}
            - name: FAILOVER_DB_HOST
              value: {{ required "Set settings.FAILOVER_DB_HOST to the host of the control database, which all instances share." .Values.settings.FAILOVER_DB_HOST | quote }}
            {{- range $name, $value := omit .Values.settings "FAILOVER_DB_HOST" }}
            - name: {{ $name }}
              value: {{ include "setting" $value }}
            {{- end }}
          envFrom:
            - secretRef:
                name: {{ .Values.secret }}
          ports:
            - name: https
              containerPort: {{ include "https" . }}
            - name: agent
              containerPort: {{ .Values.settings.FAILOVER_AGENT_PORT | int64 | default 9480 }}
          startupProbe:
            httpGet: {path: /health/live, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Passes once the inventory is loaded, because the instance then responds from memory. /health/ready also
          # checks the control database and Redis, so an outage of either would remove all instances at once.
          readinessProbe:
            httpGet: {path: /health/started, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          lifecycle:
            preStop:
              # Waits until no new requests are routed to this pod.
              sleep: {seconds: 5}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: journal
              mountPath: /data
            - name: scratch
              mountPath: /tmp
            {{- if .Values.tlsSecret }}
            - name: tls
              mountPath: /etc/failover/tls
              readOnly: true
            {{- end }}
            {{- if .Values.nodePasswordsSecret }}
            - name: node-passwords
              mountPath: /etc/failover/node-passwords
              readOnly: true
            {{- end }}
            {{- if $cnpg.namespaces }}
            - name: connection
              mountPath: /etc/failover/kubernetes/{{ $cnpg.connection | default "local" }}
              readOnly: true
            {{- end }}
            {{- range $name, $secret := $cnpg.connectionSecrets }}
            - name: connection-{{ $name }}
              mountPath: /etc/failover/kubernetes/{{ $name }}
              readOnly: true
            {{- end }}
            {{- if .Values.caConfigMap }}
            - name: ca
              mountPath: /etc/failover/ca
              readOnly: true
            {{- end }}
            {{- if .Values.scriptsConfigMap }}
            - name: scripts
              mountPath: /etc/failover/scripts
              readOnly: true
            {{- end }}
        {{- if (.Values.primaries).keySecret }}
        # Runs in every pod, because a single copy could fail together with a primary.
        - name: primaries
          image: {{ include "image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [services, --key-file, /etc/failover/key/key]
          securityContext:
            {{- include "rights" . | nindent 12 }}
          {{- with pick .Values.settings "FAILOVER_HTTP_HOST" "FAILOVER_HTTP_PORT" }}
          env:
            {{- range $name, $value := . }}
            - name: {{ $name }}
              value: {{ include "setting" $value }}
            {{- end }}
          {{- end }}
          resources:
            {{- toYaml .Values.primaries.resources | nindent 12 }}
          volumeMounts:
            - name: kubernetes
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: key
              mountPath: /etc/failover/key
              readOnly: true
            - name: scratch
              mountPath: /tmp
        {{- end }}
      volumes:
        - name: scratch
          emptyDir:
            sizeLimit: 1Gi
        {{- with .Values.tlsSecret }}
        - name: tls
          secret:
            secretName: {{ . }}
        {{- end }}
        {{- with .Values.nodePasswordsSecret }}
        - name: node-passwords
          secret:
            secretName: {{ . }}
        {{- end }}
        {{- if $cnpg.namespaces }}
        - name: connection
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3607
              - configMap:
                  name: kube-root-ca.crt
              - configMap:
                  name: {{ .Release.Name }}-cloudnativepg
        {{- end }}
        {{- range $name, $secret := $cnpg.connectionSecrets }}
        - name: connection-{{ $name }}
          secret:
            secretName: {{ $secret }}
        {{- end }}
        {{- with .Values.caConfigMap }}
        - name: ca
          configMap:
            name: {{ . }}
        {{- end }}
        {{- with .Values.scriptsConfigMap }}
        - name: scripts
          configMap:
            name: {{ . }}
            defaultMode: 365 # 0555
        {{- end }}
        {{- with (.Values.primaries).keySecret }}
        - name: key
          secret:
            secretName: {{ . }}
        # The same volume that Kubernetes would otherwise mount into all containers.
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3607
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - {key: ca.crt, path: ca.crt}
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        fieldPath: metadata.namespace
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: journal
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.journal.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.journal.size }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # An unhealthy pod must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "selector" . | nindent 6 }}
