<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.corrosion</groupId>
    <artifactId>corrosion-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>corrosion-spring-boot-starter-test</artifactId>
  <name>Corrosion Spring Boot Starter Test</name>
  <description>Clusters in the memory of a test, with faults, and a private node for each Spring test</description>

  <properties>
    <java.module.name>dev.corrosion.test</java.module.name>
    <test.has-medium>true</test.has-medium>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-core</artifactId>
    </dependency>
    <!--
      The starter, for projects that have it nowhere else. Maven keeps only the shortest path to it, and gives the scope of the
      application to all that lies below that path. A direct dependency could therefore put the node into the jar of an
      application with the client starter. This one adds a step to the path, and no jar of its own.
    -->
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-http</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-codec-http2</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webflux-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webflux</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
