# All applications and agents of a namespace share these Services. Delete them only with the last of them.
# Seed nodes: the name resolves to all pods with a node, also to those that are still starting.
# Each pod of a StatefulSet also gets a name of its own below it, such as stock-0.corrosion.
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
---
# Ready nodes: a starting pod waits until it has caught up with one of these, or until there is none.
apiVersion: v1
kind: Service
metadata:
  name: corrosion-ready
spec:
  clusterIP: None
  selector:
    corrosion: node
  ports:
    - name: cluster
      port: 8787
      protocol: UDP
