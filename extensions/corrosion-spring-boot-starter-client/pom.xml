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
  <artifactId>corrosion-spring-boot-starter-client</artifactId>
  <name>Corrosion Spring Boot Starter Client</name>
  <description>The starter, discovery and configuration for an application that uses an agent: without a node and without native libraries</description>

  <properties>
    <java.module.name>dev.corrosion.spring.client</java.module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-spring-boot-starter</artifactId>
      <exclusions>
        <exclusion>
          <groupId>dev.corrosion</groupId>
          <artifactId>corrosion-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-discovery</artifactId>
      <exclusions>
        <exclusion>
          <groupId>dev.corrosion</groupId>
          <artifactId>corrosion-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-config</artifactId>
      <exclusions>
        <exclusion>
          <groupId>dev.corrosion</groupId>
          <artifactId>corrosion-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- The module has no code, and Maven warns of an empty jar. -->
      <resource>
        <directory>${project.basedir}/../..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
  </build>
</project>
