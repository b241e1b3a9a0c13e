# For a namespace that denies traffic by default. Do not apply this file in another one: pods that a policy selects lose all
# traffic that no policy allows, such as that of your Ingress, Prometheus and databases.
# Replication and failure detection between nodes. Add the corrosion.database.port of each named database to both lists.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: corrosion-nodes
spec:
  podSelector:
    matchExpressions:
      - {key: corrosion, operator: In, values: [node, job]}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - {key: corrosion, operator: In, values: [node, job]}
      ports:
        - {protocol: UDP, port: 8787}
  egress:
    - to:
        - podSelector:
            matchExpressions:
              - {key: corrosion, operator: In, values: [node, job]}
      ports:
        - {protocol: UDP, port: 8787}
---
# Calls between applications (8080), sessions with agents (8788), and DNS, for all pods with the label "corrosion".
# The actuators (8090) stay closed, also to a gateway. Probes need no rule, but Prometheus needs one of yours for that port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: corrosion-calls
spec:
  podSelector:
    matchExpressions:
      - {key: corrosion, operator: Exists}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - {key: corrosion, operator: Exists}
      ports:
        - {protocol: TCP, port: 8080}
        - {protocol: TCP, port: 8788}
  egress:
    - to:
        - podSelector:
            matchExpressions:
              - {key: corrosion, operator: Exists}
      ports:
        - {protocol: TCP, port: 8080}
        - {protocol: TCP, port: 8788}
    - to:                             # change this rule if DNS runs elsewhere, as on OpenShift or with a cache on each machine
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
