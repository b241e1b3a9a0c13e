"""Copies projects of this folder, and fills in the blocks that they take from the manual. .ci/examples calls it.

python3 expand.py TARGET VERSION [PROJECT...]
"""

import re
import shutil
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
VERSION_IN_PAGES = "0.1.0-SNAPSHOT"

BLOCK = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
PLACEHOLDER = re.compile(r"^.*@(block|imports|code) (\S+\.md) (\w+) `(.*)`.*$", re.MULTILINE)
SHARED = re.compile(r"^.*@shared (\S+).*$", re.MULTILINE)


def block(page, language, text):
    blocks = BLOCK.findall((ROOT / page).read_text("utf-8"))
    found = [code for kind, code in blocks if kind == language and text in code]
    if len(found) != 1:
        sys.exit(f"{page} must have one {language} block with `{text}`, but has {len(found)}")
    return found[0]


def fill(placeholder):
    part, page, language, text = placeholder.groups()
    lines = block(page, language, text).splitlines()
    return "\n".join(line for line in lines if part == "block" or line.startswith("import ") == (part == "imports"))


def version_of(library):
    return re.search(f"<{library}.version>(.*)</{library}.version>", (ROOT / "pom.xml").read_text("utf-8"))[1]


def expand(project, target, version):
    shutil.copytree(HERE / project, target / project)
    for file in filter(Path.is_file, (target / project).rglob("*")):
        text = SHARED.sub(lambda line: (HERE / "shared" / line[1]).read_text("utf-8"), file.read_text("utf-8"))
        file.write_text(PLACEHOLDER.sub(fill, text), "utf-8")
    pom = (HERE / "pom.template").read_text("utf-8")
    for name, value in {
        "name": project,
        "spring-boot": version_of("spring-boot"),
        "repository": (target / "corrosion-repository").as_uri(),
        "dependencies": (target / project / "dependencies.xml").read_text("utf-8").replace(VERSION_IN_PAGES, version),
    }.items():
        pom = pom.replace(f"@{name}@", value)
    (target / project / "pom.xml").write_text(pom, "utf-8")


def main(target, version, *projects):
    target = Path(target).resolve()
    projects = projects or sorted(file.parent.name for file in HERE.glob("*/dependencies.xml"))
    for project in projects:
        expand(project, target, version)
    modules = "".join(f"<module>{project}</module>" for project in projects)
    (target / "pom.xml").write_text(
        "<project><modelVersion>4.0.0</modelVersion><groupId>com.example</groupId><artifactId>examples</artifactId>"
        f"<version>1.0</version><packaging>pom</packaging><modules>{modules}</modules></project>",
        "utf-8",
    )


if __name__ == "__main__":
    main(*sys.argv[1:])
