spring:
  application:
    name: gateway
  cloud:
    gateway:
      server:
        webflux:
          httpclient:
            connect-timeout: 1000
            response-timeout: 15s
          routes:
            - id: orders
              uri: lb://orders
              predicates: Path=/order
            - id: stock
              uri: lb://stock
              predicates: Path=/deliveries
management:
  endpoint:
    health:
      show-details: always # reveals addresses, so the deployment gives the actuator a private port
