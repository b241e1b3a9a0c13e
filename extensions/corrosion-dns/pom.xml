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
  <artifactId>corrosion-dns</artifactId>
  <name>Corrosion DNS</name>
  <description>The services of the cluster by DNS, with the names of Consul</description>

  <properties>
    <java.module.name>dev.corrosion.dns</java.module.name>
    <test.has-medium>true</test.has-medium>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-discovery</artifactId>
      <exclusions>
        <exclusion>
          <!-- A DNS server calls no services. -->
          <groupId>org.springframework.cloud</groupId>
          <artifactId>spring-cloud-starter-loadbalancer</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Agents of applications without a node. -->
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-http</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Another implementation of DNS, as a client. -->
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver-dns</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
