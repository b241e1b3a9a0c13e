# An application that uses the agents of agent.yaml. Its image needs no native libraries.
# The probes need the dependency spring-boot-starter-actuator in the application.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: invoices
spec:
  replicas: 3
  selector:
    matchLabels:
      app: invoices
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: invoices
        corrosion: client             # for network-policy.yaml
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: invoices
          image: registry.example.com/invoices:1
          env:
            - name: SPRING_APPLICATION_NAME
              value: invoices         # the name by which others call the service
            - name: MANAGEMENT_SERVER_PORT
              value: "8090"           # the actuator, on a port that no gateway or Ingress routes
            - name: SPRING_CLOUD_SERVICEREGISTRY_AUTOREGISTRATION_REGISTERMANAGEMENT
              value: "false"          # nor is that port a service
            - name: CORROSION_AGENT
              value: http://corrosion-agent:8788
            - name: CORROSION_AGENTTOKEN
              valueFrom:
                secretKeyRef:
                  name: corrosion
                  key: agent-token
          ports:
            - name: http
              containerPort: 8080
            - name: management
              containerPort: 8090
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
            periodSeconds: 1
            failureThreshold: 120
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
              memory: 384Mi
            limits:
              memory: 384Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          emptyDir: {}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: invoices
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: invoices
