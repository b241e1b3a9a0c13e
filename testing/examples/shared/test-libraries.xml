<!-- A profile, because the page's block is the whole element "dependencies". -->
<profiles>
  <profile>
    <id>tests</id>
    <activation>
      <activeByDefault>true</activeByDefault>
    </activation>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-test</artifactId>
        <scope>test</scope>
      </dependency>
    </dependencies>
  </profile>
</profiles>
