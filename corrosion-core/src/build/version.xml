<?xml version="1.0" encoding="UTF-8"?>
<!-- Ant targets that the pom of the core calls. BuildVersionTest tests them. -->
<project xmlns:if="ant:if" xmlns:unless="ant:unless">

  <!-- Writes the version that nodes announce. A snapshot gets its commit, as in 0.1.0-SNAPSHOT+1a2b3c4, if Git knows one. -->
  <target name="write">
    <property name="git.program" value="git"/>
    <exec executable="${git.program}" outputproperty="head" errorproperty="ignored" failifexecutionfails="false">
      <!-- Git would otherwise search upwards, and find another project in which these sources are unpacked. -->
      <arg value="--git-dir=${checkout}/.git"/>
      <arg line="rev-parse --verify HEAD"/>
    </exec>
    <!-- Always seven digits: Git's own abbreviation depends on the size of the clone. -->
    <loadresource property="announced">
      <string value="${plain.version}+${head}"/>
      <filterchain>
        <replaceregex pattern="(-SNAPSHOT\+[0-9a-f]{7})[0-9a-f]+$|\+[^+]*$" replace="\1"/>
      </filterchain>
    </loadresource>

    <property name="version.file" location="${output}/classes/dev/corrosion/feature/build.properties"/>
    <condition property="version.unchanged">
      <resourcesmatch>
        <file file="${version.file}"/>
        <string value="version=${announced}"/>
      </resourcesmatch>
    </condition>
    <echo file="${version.file}" message="version=${announced}" unless:set="version.unchanged"/>
  </target>

  <!-- Maven compiles a module again if a jar on its class path is newer than the start of the build, so each commit would
       compile all modules. A new jar with the same classes as the last one therefore gets the time of that start. -->
  <target name="backdate">
    <uptodate property="classes.unchanged" targetfile="${output}/classes-packaged">
      <srcfiles dir="${output}/classes" includes="**/*.class"/>
    </uptodate>
    <property name="time.pattern" value="yyyy-MM-dd'T'HH:mm:ssX"/>
    <touch datetime="${started}" pattern="${time.pattern}" if:set="classes.unchanged">
      <fileset dir="${output}" includes="${jar.name}">
        <date when="after" datetime="${started}" pattern="${time.pattern}"/>
      </fileset>
    </touch>
    <touch file="${output}/classes-packaged" verbose="false"/>
  </target>
</project>
