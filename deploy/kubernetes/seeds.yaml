# All applications and agents of a namespace share this Service. Delete it only with the last of them.
# Seed nodes: the name resolves to all pods with a node, also to those that are still starting.
apiVersion: v1
kind: Service
metadata:
  name: corrosion
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    corrosion: node
  ports:
    - name: cluster
      port: 8787
      protocol: UDP
