# JitPack builds the libraries when someone asks for a tag or a commit: docs/start/releases.md.
jdk:
  - openjdk17
install:
  # JitPack serves modules under a group and a version of its own. It rewrites dependencies to them, but not the entries of a BOM.
  - find . -name pom.xml -exec sed -i -e "s|<groupId>dev.corrosion<|<groupId>$GROUP.$ARTIFACT<|" -e "s|<version>0.1.0-SNAPSHOT<|<version>$VERSION<|" {} +
  - ./mvnw -B install -Prelease -pl '!:sample-app,!:corrosion-distribution' -DskipTests -Dmaven.javadoc.skip -Dagent.repackage.skip
