# Three applications in one jar, selected by --spring.profiles.active=gateway, orders or stock
server:
  address: 127.0.0.1 # the page and the console show all data without a login
spring:
  profiles:
    default: gateway
  http:
    clients:
      connect-timeout: 500ms
      read-timeout: 5s # for a process that is suspended: its connections stay open
  webflux:
    problemdetails:
      enabled: true # error responses contain the reason
  cloud:
    gateway:
      server:
        webflux:
          enabled: false # enabled in the profile gateway
    openfeign:
      client:
        config:
          default:
            connect-timeout: 500
            read-timeout: 5000
corrosion:
  console:
    enabled: true # at /corrosion; console.html opens it with the token below
  http:
    base-path: /corrosion # the HTTP API, for programs that have the token below
    durable-subscriptions: false
    tokens:
      - name: page
        token: ${random.uuid} # generated at each start; the page reads it from /api/read-token
        scopes: read # read-only
management:
  endpoints:
    web:
      exposure:
        include: health,corrosion,loadbalancer,metrics
  endpoint:
    health:
      show-details: always
---
spring:
  config:
    activate:
      on-profile: gateway
  application:
    name: gateway
  cloud:
    gateway:
      server:
        webflux:
          enabled: true
          default-filters:
            - PreserveHostHeader # the services check it before they hand out their token
          routes:
            - id: orders
              uri: lb://orders
              predicates: Path=/orders/**
            - id: stock
              uri: lb://stock
              predicates: Path=/stock/**
          discovery:
            locator:
              enabled: true # routes /NAME/** to each registered service
---
spring:
  config:
    activate:
      on-profile: orders
  application:
    name: orders
corrosion:
  database:
    held:
      - name: carts # beside the global database, in which the orders are shared with stock
---
spring:
  config:
    activate:
      on-profile: stock
  application:
    name: stock
