<dependencies>
  <!-- @block README.md xml `corrosion-discovery` -->
  <!-- @block docs/deploy/production.md xml `spring-boot-starter-actuator` -->
  <dependency>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-webmvc</artifactId>
  </dependency>
  <dependency>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-test</artifactId>
    <scope>test</scope>
  </dependency>
</dependencies>
