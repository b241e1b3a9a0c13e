"""Builds the application of the README with the changes of the page: once with a node, and once as the client of an agent."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

from sources import PAGE, README, ROOT, blocks

# A new project with "Spring Web".
POM = """<project>
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>{boot}</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>demo</artifactId>
  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId></dependency>
    {dependencies}
  </dependencies>
  <build>
    <finalName>application</finalName>
    <plugins>
      <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
"""


def write(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")


def of_project(element):
    return re.search(f"<{element}>(.*?)<", (ROOT / "pom.xml").read_text("utf-8"))[1]


def write_project(project, starter):
    dependencies = re.findall("<dependency>.*?</dependency>", README.replace("corrosion-discovery", starter) + PAGE, re.S)
    write(project / "pom.xml", POM.format(boot=of_project("spring-boot.version"), dependencies="\n".join(dependencies)))
    write(project / "src/main/resources/application.properties", "spring.application.name=demo\n" + blocks(PAGE, "properties")[0])
    write(project / "src/main/resources/corrosion/schema/tables.sql", "".join(blocks(README, "sql")))
    imports, method = blocks(PAGE, "java")[0].split("\n\n", 1)
    for code in (*blocks(README, "java"), "package com.example.demo;\n" + blocks(PAGE, "java")[1]):
        name = re.search(r"(?:class|record) (\w+)", code)[1]
        if name == "DemoApplication":
            code = re.sub("@Bean.*?}", method, code, count=1, flags=re.S).replace("import ", imports + "\nimport ", 1)
        write(project / f"src/main/java/com/example/demo/{name}.java", code)


def install_modules(repository):
    """Does what "mvn install" would, but leaves the user's repository alone."""
    version = of_project("version")
    for pom in [*ROOT.glob("*/target/.flattened-pom.xml"), *ROOT.glob("*/*/target/.flattened-pom.xml")]:
        module = pom.parents[1].name
        folder = repository / "dev/corrosion" / module / version
        write(folder / f"{module}-{version}.pom", pom.read_text("utf-8"))
        for jar in pom.parent.glob(f"{module}-{version}.jar"):
            shutil.copy(jar, folder)


def build(folder):
    install_modules(folder / "repository")
    repositories = [f"-Dmaven.repo.local={folder}/repository", f"-Dmaven.repo.local.tail={Path.home()}/.m2/repository"]
    for name, starter in (("node", "corrosion-discovery"), ("client", "corrosion-spring-boot-starter-client")):
        write_project(folder / name, starter)
        subprocess.run(["./mvnw", "-B", "-q", "-f", folder / name, "package", *repositories], cwd=ROOT, check=True)
    for manifest in ROOT.glob("deploy/kubernetes/*"):  # two cores carry no more pods
        text = manifest.read_text("utf-8").replace("replicas: 3", "replicas: 2").replace(",stock-2.corrosion", "")
        write(folder / "node" / manifest.relative_to(ROOT), text)


if __name__ == "__main__":
    build(Path(sys.argv[1]))
