"""Builds the applications of deploy/compose, and unpacks and trains them as application.Dockerfile does. The argument is the home of Java."""

import concurrent.futures
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "target/containers"
PROJECT = FOLDER / "deploy/compose"
APPLICATIONS = ("gateway", "orders", "stock")

DOCKERFILE = (ROOT / "deploy/docker/application.Dockerfile").read_text("utf-8")
ENTRYPOINT = json.loads(re.search("^ENTRYPOINT (.*)", DOCKERFILE, re.M)[1])
ENVIRONMENT = dict(pair.split("=") for line in re.findall("^ENV (.*)", DOCKERFILE, re.M) for pair in line.split())

# Short runs on few processors are cheaper without the optimizing compiler.
CHEAP_JAVA = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"


def build():
    sys.path.append(str(ROOT / "testing/kubernetes"))
    from project import install_modules, of_project

    shutil.copytree(ROOT / "deploy", FOLDER / "deploy", ignore=shutil.ignore_patterns("target", ".env"))
    pom = (PROJECT / "pom.xml").read_text("utf-8")
    for element in ("version", "spring-boot.version", "spring-cloud.version"):
        assert f"<version>{of_project(element)}<" in pom, f"deploy/compose/pom.xml lacks the project's {element}"
    install_modules(FOLDER / "repository")
    repositories = [f"-Dmaven.repo.local={FOLDER}/repository", f"-Dmaven.repo.local.tail={Path.home()}/.m2/repository"]
    subprocess.run(["./mvnw", "-B", "-q", "-f", PROJECT, "package", *repositories], cwd=ROOT, check=True)


def train(java, application):
    image = FOLDER / "images" / application
    image.mkdir(parents=True)
    jar = shutil.copy(PROJECT / application / f"target/{application}.jar", FOLDER / f"images/{application}.jar")
    subprocess.run([java, "-Djarmode=tools", "-jar", jar, "extract", "--application-filename", "application.jar", "--destination", image], check=True)
    options = f"--enable-native-access=ALL-UNNAMED -Xlog:cds=off -Xlog:cds+dynamic=off {CHEAP_JAVA}"
    with (image / "training.log").open("w") as log:
        training = [java, *options.split(), "-XX:ArchiveClassesAtExit=application.jsa", "-Dspring.context.exit=onRefresh", "-jar", "application.jar"]
        subprocess.run(training, cwd=image, stdout=log, stderr=log, check=True, timeout=600)
    (image / "java.options").write_text(f"{options} -XX:SharedArchiveFile=application.jsa")


if __name__ == "__main__":
    build()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        list(threads.map(lambda application: train(f"{sys.argv[1]}/bin/java", application), APPLICATIONS))
