# An agent on each machine, for applications without a node of their own. Change the image, and apply seeds.yaml first.
# If your agents have their data in /var/lib/corrosion, read "Agents on Kubernetes" in docs/operating/upgrading.md before you apply this file.
# Create the secrets once:
#   kubectl create secret generic corrosion --from-literal=secret="random-key:$(openssl rand -base64 32)" \
#     --from-literal=agent-token="$(openssl rand -base64 32)" \
#     --from-literal=operator-token="$(openssl rand -base64 32)"
# Give a new cluster an ID, but not one that is running without:
#   kubectl create configmap corrosion --from-literal=cluster-id=shop-production
# Tables of your own are optional:
#   kubectl create configmap corrosion-schema --from-file=schema/
# Leads to the agent on the same machine.
apiVersion: v1
kind: Service
metadata:
  name: corrosion-agent
spec:
  internalTrafficPolicy: Local
  selector:
    app: corrosion-agent
  ports:
    - name: http
      port: 8788
      targetPort: http
      appProtocol: tcp                # a service mesh must not parse the sessions of clients as HTTP
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: corrosion-agent
spec:
  selector:
    matchLabels:
      app: corrosion-agent
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 0                     # two agents cannot share the directory of their machine
      maxUnavailable: 1               # the next machine follows when this agent is synced
  template:
    metadata:
      labels:
        app: corrosion-agent
        corrosion: node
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
      tolerations:
        - operator: Exists            # applications on tainted machines need an agent, too
      initContainers:
        - name: permissions           # fsGroup does not apply to a directory of the host
          image: registry.example.com/corrosion-agent:1
          command: [chown, "10001:10001", /data]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [CHOWN]
          volumeMounts:
            - name: data
              mountPath: /data
              subPathExpr: $(POD_NAMESPACE)
      containers:
        - name: agent
          image: registry.example.com/corrosion-agent:1
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: CORROSION_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: CORROSION_CLUSTER_BOOTSTRAP
              value: corrosion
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
              value: synced
            - name: CORROSION_READINESS_READYNODES
              value: corrosion-ready  # the second Service of seeds.yaml
            - name: CORROSION_READINESS_FAILONTIMEOUT
              value: "true"           # a pod that reaches none of the ready ones exits, and says why
            - name: CORROSION_HTTP_HOST
              value: 0.0.0.0
            - name: CORROSION_HTTP_TOKENS_0_NAME
              value: applications
            - name: CORROSION_HTTP_TOKENS_0_TOKEN
              valueFrom:
                secretKeyRef:
                  name: corrosion
                  key: agent-token
            - name: CORROSION_HTTP_TOKENS_0_SCOPES
              value: application      # may not change the tables config and traffic_rules
            - name: CORROSION_HTTP_TOKENS_1_NAME
              value: operators
            - name: CORROSION_HTTP_TOKENS_1_TOKEN
              valueFrom:
                secretKeyRef:
                  name: corrosion
                  key: operator-token # for the command line and the console; give it to no application
            - name: CORROSION_HTTP_TOKENS_1_SCOPES
              value: read,write
          ports:
            - name: http
              containerPort: 8788
            - name: cluster
              containerPort: 8787
              protocol: UDP
          startupProbe:
            tcpSocket:
              port: http
            periodSeconds: 1
            failureThreshold: 120
          livenessProbe:
            tcpSocket:
              port: http
            periodSeconds: 10
          readinessProbe:             # fails until the agent is synced; the other probes must not end a long copy
            httpGet:
              path: /v1/ready
              port: http
            periodSeconds: 2
          resources:
            requests:
              cpu: 100m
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
              subPathExpr: $(POD_NAMESPACE)
            - name: schema
              mountPath: /etc/corrosion/schema
              readOnly: true
      volumes:
        - name: data
          hostPath:
            path: /var/lib/corrosion-namespaces   # a directory for each, so that their clusters stay apart
            type: DirectoryOrCreate
        - name: schema
          configMap:
            name: corrosion-schema
            optional: true
