<dependencies>
  <!-- @block docs/start/two-services.md xml `corrosion-discovery` -->
  <!-- @block docs/deploy/production.md xml `spring-boot-starter-actuator` -->
  <!-- @block docs/deploy/production.md xml `spring-boot-starter-restclient` -->
  <!-- @block docs/deploy/production.md xml `micrometer-registry-prometheus` -->
  <!-- @block docs/operating/operations.md xml `corrosion-http` -->
  <dependency>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-webmvc</artifactId>
  </dependency>
  <dependency>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-security</artifactId>
  </dependency>
  <dependency>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-test</artifactId>
    <scope>test</scope>
  </dependency>
</dependencies>
