# A gateway and two services, of which each container is a node. docs/deploy/compose.md has the commands.
name: shop

x-node: &node                                   # what all services share
  environment:
    # The seed nodes: the service with the named volume, without which no cluster begins, and all containers with the alias below.
    CORROSION_CLUSTER_BOOTSTRAP: gateway,corrosion
    CORROSION_CLUSTER_ID: shop
    CORROSION_SECURITY_SECRET: ${CLUSTER_SECRET:?put it into the file .env}
    CORROSION_READINESS_WAITFOR: synced         # no calls before the node has the data
    CORROSION_READINESS_FAILONTIMEOUT: "true"   # exit if the node cannot get the data
    MANAGEMENT_SERVER_PORT: 8090                # the actuator, on a port that no gateway routes
    SPRING_CLOUD_SERVICEREGISTRY_AUTOREGISTRATION_REGISTERMANAGEMENT: "false"   # nor is that port a service
  networks:
    default:
      aliases: [corrosion]
  healthcheck:                                  # with bash, because the image has no curl
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/8090 && printf 'GET /actuator/health/readiness HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP/1.. 200' <&3
    interval: 5s
    start_period: 120s
  stop_grace_period: 45s                        # more than the 30 s that Spring Boot waits for requests
  restart: unless-stopped
  mem_limit: 768m                               # the heap takes half of it
  read_only: true                               # the image writes only to its volume /data

services:
  gateway:
    <<: *node
    build: {context: gateway, dockerfile: ../../docker/application.Dockerfile}
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:8090:8090"]
    volumes: ["gateway-data:/data"]             # keeps the tables of all services
  orders:
    <<: *node
    build: {context: orders, dockerfile: ../../docker/application.Dockerfile}
    depends_on: [gateway]                       # stops first, and hands its last writes to the gateway
  stock:
    <<: *node
    build: {context: stock, dockerfile: ../../docker/application.Dockerfile}
    depends_on: [gateway]

volumes:
  gateway-data:
