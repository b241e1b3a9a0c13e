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
  <artifactId>corrosion-parser</artifactId>
  <name>Corrosion Parser</name>
  <description>The generated SQL parser of the core, with its own copy of the ANTLR runtime; not an API</description>

  <properties>
    <java.module.name>dev.corrosion.parser</java.module.name>
    <maven.compiler.proc>none</maven.compiler.proc>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <generated>${project.build.directory}/generated-sources/antlr-${antlr4.version}</generated>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.antlr</groupId>
        <artifactId>antlr4-maven-plugin</artifactId>
        <version>${antlr4.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>antlr4</goal>
            </goals>
            <configuration>
              <outputDirectory>${generated}</outputDirectory>
              <listener>false</listener>
              <visitor>true</visitor>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- A generated parser needs the runtime of the version that generated it, and an application may have another. So the
             runtime moves to a package of ours. Moving its sources, unlike shading a jar, gives IDEs and "test -am" the same
             classes as users get, and leaves the jar alone if nothing has changed. -->
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <dependencies>
          <dependency>
            <groupId>org.antlr</groupId>
            <artifactId>antlr4-runtime</artifactId>
            <version>${antlr4.version}</version>
            <classifier>sources</classifier>
          </dependency>
          <dependency>
            <groupId>org.antlr</groupId>
            <artifactId>antlr4-runtime</artifactId>
            <version>${antlr4.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <restrict id="runtime">
                  <path refid="maven.plugin.classpath"/>
                  <name name="antlr4-runtime-*.jar"/>
                </restrict>
                <unzip dest="${generated}" overwrite="false">
                  <resources refid="runtime"/>
                  <patternset includes="**/*.java"/>
                  <globmapper from="org/antlr/v4/runtime/*" to="dev/corrosion/shaded/antlr/*"/>
                </unzip>
                <replace dir="${generated}" encoding="UTF-8" token="org.antlr.v4.runtime" value="dev.corrosion.shaded.antlr"/>
                <!-- Vulnerability scanners recognise the copy by these files. -->
                <unzip dest="${project.build.outputDirectory}" overwrite="false">
                  <resources refid="runtime"/>
                  <patternset includes="META-INF/maven/**"/>
                </unzip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- None of this code is written here, so lint does not apply. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.self="override">
            <arg>-Xlint:-removal</arg>
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
