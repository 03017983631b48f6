# Made by Helm from the chart beside this file: change that one.
---
# Source: failover-dashboard/templates/network.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: failover
  labels:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: failover-dashboard
      app.kubernetes.io/instance: failover
  policyTypes:
    - Ingress
  ingress:
    - ports:
        - port: https
    - ports:
        - port: agent
---
# Source: failover-dashboard/templates/observers.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: failover
  labels:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  # An unhealthy pod must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: failover-dashboard
      app.kubernetes.io/instance: failover
---
# Source: failover-dashboard/templates/network.yaml
apiVersion: v1
kind: Service
metadata:
  name: failover
  labels:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/managed-by: Helm
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
  ports:
    - name: https
      port: 443
      targetPort: https
      appProtocol: https
    # HAProxy's agent checks (docs/operations/load-balancing.md).
    - name: agent
      port: 9480
      targetPort: agent
---
# Source: failover-dashboard/templates/network.yaml
# Gives each instance its own DNS name.
apiVersion: v1
kind: Service
metadata:
  name: failover-observers
  labels:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/managed-by: Helm
    failover-dashboard/observers: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
  ports:
    - name: https
      port: 9443
      targetPort: https
---
# Source: failover-dashboard/templates/observers.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: failover
  labels:
    app.kubernetes.io/name: failover-dashboard
    app.kubernetes.io/instance: failover
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 3
  serviceName: failover-observers
  # Pods start independently, so that all can restart while the control database is unavailable.
  podManagementPolicy: Parallel
  # A rolling update continues after the previous instance has monitored the clusters for this long.
  minReadySeconds: 15
  selector:
    matchLabels:
      app.kubernetes.io/name: failover-dashboard
      app.kubernetes.io/instance: failover
  template:
    metadata:
      labels:
        app.kubernetes.io/name: failover-dashboard
        app.kubernetes.io/instance: failover
        app.kubernetes.io/version: "0.3.0"
        app.kubernetes.io/managed-by: Helm
    spec:
      automountServiceAccountToken: false
      # Service links would add variables such as FAILOVER_PORT, which are not settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          maxSkew: 1
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: failover-dashboard
              app.kubernetes.io/instance: failover
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          maxSkew: 1
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: failover-dashboard
              app.kubernetes.io/instance: failover
      containers:
        - name: observer
          image: "failover-dashboard:0.3.0"
          imagePullPolicy: IfNotPresent
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            seccompProfile:
              type: RuntimeDefault
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: FAILOVER_INSTANCE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # A pod's address changes when it is replaced, but that of the Service does not.
            - name: FAILOVER_AGENT_ADDRESS
              value: failover.$(POD_NAMESPACE).svc:9480
            - name: FAILOVER_DB_HOST
              value: "control-database"
          envFrom:
            - secretRef:
                name: failover-dashboard
          ports:
            - name: https
              containerPort: 9443
            - name: agent
              containerPort: 9480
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
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - name: journal
              mountPath: /data
            - name: scratch
              mountPath: /tmp
      volumes:
        - name: scratch
          emptyDir:
            sizeLimit: 1Gi
  volumeClaimTemplates:
    - metadata:
        name: journal
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
