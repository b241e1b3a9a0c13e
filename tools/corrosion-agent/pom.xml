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
  <artifactId>corrosion-agent</artifactId>
  <name>Corrosion Agent</name>
  <description>A node as a program of its own, for all applications of a host</description>

  <properties>
    <java.module.name>dev.corrosion.agent</java.module.name>
    <test.has-medium>true</test.has-medium>
    <test.has-long>true</test.has-long>
    <agent.repackage.skip>false</agent.repackage.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <exclusions>
        <exclusion>
          <!-- No library of the agent uses Log4j. -->
          <groupId>org.apache.logging.log4j</groupId>
          <artifactId>log4j-to-slf4j</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-http</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-discovery</artifactId>
      <exclusions>
        <exclusion>
          <!-- The agent calls no services. -->
          <groupId>org.springframework.cloud</groupId>
          <artifactId>spring-cloud-starter-loadbalancer</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-postgres</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-config</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.corrosion</groupId>
      <artifactId>corrosion-console</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Runs with the libraries in lib beside it, as in the distribution. -->
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>dev.corrosion.agent.AgentApplication</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>repackage</goal>
            </goals>
            <configuration>
              <!-- Contains all libraries. -->
              <classifier>exec</classifier>
              <skip>${agent.repackage.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
