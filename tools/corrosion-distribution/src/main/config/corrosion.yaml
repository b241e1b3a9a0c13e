# Configuration of the agent. It is read from the directory in which the agent is started. All properties:
# docs/reference/properties.md, or the metadata in any IDE. Environment variables: CORROSION_CLUSTER_BOOTSTRAP and so on.
corrosion:
  # To form a cluster, set these on every host:
  #cluster:
  #  bootstrap: node-1.example.com, node-2.example.com
  #security:
  #  secret: ${CLUSTER_SECRET}        # echo random-key:$(openssl rand -base64 32)

  # Tables are declared in schema/*.sql. 'corrosion reload' applies changes.

  # To let other users or other hosts use this agent. Under systemd, all clients are other users.
  #http:
  #  host: 0.0.0.0                    # only for other hosts
  #  tokens:
  #    - name: applications
  #      token: ${AGENT_TOKEN}
  #      scopes: application          # may not change the tables config and traffic_rules
  #    - name: operators              # for the command line and the console
  #      token: ${OPERATOR_TOKEN}
  #      scopes: read, write
