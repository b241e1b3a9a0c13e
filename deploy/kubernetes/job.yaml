# A job with a node and without a volume. It fails if no pod of the cluster is ready. Change the names and the image.
apiVersion: batch/v1
kind: Job
metadata:
  name: import
spec:
  backoffLimit: 0                     # raise it if the job may run twice
  template:
    metadata:
      labels:
        app: import
        corrosion: job                # not "node": a pod without a probe would be listed as ready before it has the data
    spec:
      restartPolicy: Never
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
        - name: import
          image: registry.example.com/orders:1
          args: [--spring.main.web-application-type=none, --spring.profiles.active=import]
          env:
            - name: SPRING_APPLICATION_NAME
              value: import
            - name: CORROSION_CLUSTER_BOOTSTRAP
              value: corrosion-ready
            - name: CORROSION_CLUSTER_ID
              valueFrom:
                configMapKeyRef:
                  name: corrosion
                  key: cluster-id
                  optional: true
            - name: CORROSION_SECURITY_SECRET
              valueFrom:
                secretKeyRef:
                  name: corrosion
                  key: secret
            - name: CORROSION_READINESS_WAITFOR
              value: synced
            - name: CORROSION_READINESS_FAILONTIMEOUT
              value: "true"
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
      volumes:
        - name: data
          emptyDir:
            sizeLimit: 1Gi
