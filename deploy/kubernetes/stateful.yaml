# Like application.yaml, but with persistent volumes, so that the data of the cluster outlasts a stop of all pods.
# Change the names and the image. docs/deploy/kubernetes.md has the dependencies, the secret and the ConfigMap that it needs.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stock
spec:
  replicas: 3
  selector:
    matchLabels:
      app: stock
  serviceName: corrosion
  podManagementPolicy: Parallel       # after a stop of all pods, they start together; a rollout still replaces one at a time
  template:
    metadata:
      labels:
        app: stock
        corrosion: node
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 45   # more than the 30 s that Spring Boot waits for requests
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001                # makes the volume writable
        fsGroupChangePolicy: OnRootMismatch   # files on a persistent volume keep their modes
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:      # the loss of one machine should not take all copies
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: stock
      containers:
        - name: stock
          image: registry.example.com/stock:1
          env:
            - name: SPRING_APPLICATION_NAME
              value: stock            # the name by which others call the service
            - name: MANAGEMENT_SERVER_PORT
              value: "8090"           # the actuator, on a port that no gateway or Ingress routes
            - name: SPRING_CLOUD_SERVICEREGISTRY_AUTOREGISTRATION_REGISTERMANAGEMENT
              value: "false"          # nor is that port a service
            - name: CORROSION_CLUSTER_BOOTSTRAP   # all pods, and by name those with volumes: no empty cluster begins without them
              value: corrosion,stock-0.corrosion,stock-1.corrosion,stock-2.corrosion
            - name: CORROSION_CLUSTER_ID
              valueFrom:
                configMapKeyRef:
                  name: corrosion
                  key: cluster-id
                  optional: true      # a cluster that runs without an ID must stay without one
            - name: CORROSION_SECURITY_SECRET
              valueFrom:
                secretKeyRef:
                  name: corrosion
                  key: secret
            - name: CORROSION_READINESS_WAITFOR
              value: synced           # no traffic before the pod has the data
            - name: CORROSION_READINESS_READYNODES
              value: corrosion-ready  # the second Service of seeds.yaml
            - name: CORROSION_READINESS_FAILONTIMEOUT
              value: "true"           # a pod that reaches none of the ready ones exits, and says why
          ports:
            - name: http
              containerPort: 8080
            - name: management
              containerPort: 8090
            - name: cluster
              containerPort: 8787
              protocol: UDP
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
            periodSeconds: 1
            failureThreshold: 120     # seconds; more than the first copy takes, if a bean runs SQL or you use corrosion.database.name
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
            periodSeconds: 10
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: management
            periodSeconds: 2
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]  # SQLite needs a block device, not a network file system
        resources:
          requests:
            storage: 1Gi
---
# Nodes of the platform are drained one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: stock
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: stock
