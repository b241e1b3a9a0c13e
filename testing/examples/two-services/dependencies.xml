<dependencies>
  <!-- @block docs/start/two-services.md xml `corrosion-discovery` -->
  <dependency>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-webmvc</artifactId>
  </dependency>
  <!-- @block docs/guides/testing.md xml `starter-webmvc-test` -->
  <!-- @block docs/guides/testing.md xml `reactor-test` -->
</dependencies>
