{{- $name := .Release.Name }}
{{- $labels := dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" $name | toJson }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  replicas: 3
  serviceName: {{ $name }}
  # etcd needs two members before any pod can become ready.
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      automountServiceAccountToken: false
      # etcd and Patroni would read service links as settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ .Values.topologyKey }}
              labelSelector:
                matchLabels: {{ $labels }}
      containers:
        {{- range list "etcd" "patroni" "redis" "sentinel" }}
        - name: {{ . }}
          image: {{ $.Values.image }}
          args: [{{ . }}]
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: HOST
              value: $(POD).{{ $name }}
            - name: HOSTS
              value: {{ $name }}-0.{{ $name }},{{ $name }}-1.{{ $name }},{{ $name }}-2.{{ $name }}
            - name: LISTEN
              value: 0.0.0.0
          envFrom:
            - secretRef:
                name: {{ $.Values.secret }}
          {{- if eq . "patroni" }}
          readinessProbe:
            httpGet: {path: /readiness, port: 8008}
          {{- end }}
          resources: {{ index $.Values.resources . | toJson }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: scratch, mountPath: /tmp}
        {{- end }}
      volumes:
        - name: scratch
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels: {{ $labels }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ $labels }}
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: failover-dashboard}
      ports: [{port: 5432}, {port: 6379}, {port: 26379}]
