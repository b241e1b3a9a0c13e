spring:
  application:
    name: orders
  http:
    clients:
      connect-timeout: 1s
      read-timeout: 10s
