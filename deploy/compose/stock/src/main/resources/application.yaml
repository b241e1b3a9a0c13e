spring:
  application:
    name: stock
