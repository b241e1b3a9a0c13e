"""The cases of .ci/containers. The argument names one, which runs as the first process of its own namespaces."""

import atexit
import itertools
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from applications import Application, Page, await_health, callers, running, stop, works
from images import APPLICATIONS, CHEAP_JAVA, FOLDER, PROJECT, ROOT
from network import PREFIX, Host, cached, create_network, run, serve_dns, wait

NUMBERS = itertools.count(1)
ADDRESSES = (f"{PREFIX}{number}" for number in range(2, 255))
FIREWALL = "table ip task {\n chain input {\n type filter hook input priority 0\n udp dport 8787 drop\n udp sport 8787 drop\n }\n}\n"


def remove(containers):
    containers = list(containers)
    stop(containers)
    for container in containers:
        container.host.remove()


def variables(text):
    return dict(line.split("=", 1) for line in text.splitlines() if "=" in line and not line.startswith("#"))


def compose(folder):
    """Docker's DNS lists each container under its service and its aliases from its start to its end, whatever its health."""
    page = Page("compose")
    assert page.block("x-node") == (PROJECT / "compose.yaml").read_text("utf-8").split("\n", 1)[1], "the page differs from compose.yaml"
    (PROJECT / ".env").unlink(missing_ok=True)
    refusal = subprocess.run(["docker-compose", "config"], cwd=PROJECT, capture_output=True, text=True)
    assert refusal.returncode != 0 and "CLUSTER_SECRET" in refusal.stderr, "the file is accepted without a secret"
    run("sh", "-c", page.find(r"(echo .*\.env)\n"), cwd=FOLDER)
    services = json.loads(run("docker-compose", "config", "--format", "json", cwd=PROJECT))["services"]
    for service in services.values():
        assert (PROJECT / service["build"]["context"] / service["build"]["dockerfile"]).is_file()
    scaled, count = page.find(r"--scale (\w+=\d+)").split("=")
    assert not {"ports", "volumes", "container_name"} & {*services["orders"], *services["stock"]}, "a service cannot be scaled"

    def lookup(name):
        return [container.host.address for container in list(Application.running)
                if name in (container.service, *services[container.service]["networks"]["default"]["aliases"])]

    def start(name, address, anonymous_volume, named_volume_suffix="", **changes):
        service = services[name]
        kind, *health_check = service["healthcheck"]["test"]
        assert kind == "CMD"
        volume = {volume["target"]: volume["source"] + named_volume_suffix for volume in service.get("volumes", [])}.get("/data", anonymous_volume)
        return Application.container(folder, name, Host(f"container-{next(NUMBERS)}", address), service["environment"] | changes,
                                     health_check, int(service["stop_grace_period"].removesuffix("s")), volume, service["mem_limit"])

    serve_dns(lookup, ttl=600)
    await_health([start(name, next(ADDRESSES), f"{name}-1") for name in services])
    works(page, "all start at once", store=True)

    added = [(scaled, f"{scaled}-{number}") for number in range(2, int(count) + 1)]
    with callers(page, running("gateway")[0]):
        await_health([start(name, next(ADDRESSES), volume) for name, volume in added])
        works(page, f"{scaled} is scaled up")
        remove(running(scaled)[:1])  # so the calls can only succeed through a new container

    remove(Application.running)
    await_health([start(name, next(ADDRESSES), volume) for name, volume in [(name, f"{name}-1") for name in services] + added])
    works(page, "all are replaced, with their volumes and new addresses")

    addresses = [container.host.address for container in Application.running]
    remove(Application.running)
    moved = dict(zip(services, addresses[1:]))
    early = [start(name, address, f"{name}-new", CORROSION_READINESS_TIMEOUT="10m")  # no restart policy would start them again
             for name, address in moved.items() if name != "gateway"]
    wait("the others miss the gateway", lambda: all("gateway cannot be resolved" in container.text() for container in early))
    assert not any(container.check_health() for container in early), "a container is healthy without the data"
    await_health([*early, start("gateway", moved["gateway"], "gateway-new")])
    works(page, "all are replaced, with only the named volume and each other's addresses")

    remove(running("gateway"))
    await_health([start("gateway", next(ADDRESSES), "gateway-empty", named_volume_suffix="-empty")])
    works(page, "the gateway has lost its volume")


def ecs(folder):
    """Cloud Map lists up to eight healthy tasks of a service, or unhealthy ones if none is healthy. The resolver keeps each answer."""
    page = Page("ecs")
    namespace, secret = page.find(r"create-private-dns-namespace --name (\S+)"), page.secret()
    ttl, negative_ttl = int(page.find(r"Type=A,TTL=(\d+)")), int(page.find(r"SOA=\{TTL=(\d+)"))
    patient = {"name": "CORROSION_READINESS_FAILONTIMEOUT", "value": "false"}
    registration_seconds = 10

    def lookup(name):
        tasks = [task for task in list(Application.running)
                 if name == f"{task.service}.{namespace}" and time.monotonic() - task.started > registration_seconds]
        listed = [task for task in tasks if task.healthy] or tasks
        return [task.host.address for task in random.sample(listed, min(8, len(listed)))]

    def start(name, *changes, firewall=False):
        definition = json.loads(page.block("containerDefinitions").replace('"orders"', f'"{name}"'))
        (container,) = definition["containerDefinitions"]
        environment = {variable["name"]: variable["value"] for variable in (*container["environment"], *changes)}
        environment.update({variable["name"]: secret for variable in container["secrets"]})
        kind, *health_check = container["healthCheck"]["command"]
        assert kind == "CMD" and definition["networkMode"] == "awsvpc"
        host = Host(f"task-{next(NUMBERS)}", next(ADDRESSES), link_local=True)
        if firewall:
            run(*host.enter, "nft", "-f", "-", input=FIREWALL)
        return Application.container(folder, name, host, environment, health_check, container["stopTimeout"], host.name, f"{container['memory']}m")

    serve_dns(cached(lookup, ttl, negative_ttl), ttl)
    await_health([start(name) for name in APPLICATIONS])
    works(page, "all start at once", store=True)

    cut_off, waiting = start("orders", firewall=True), start("stock", patient, firewall=True)
    Application.running.remove(cut_off)  # these are never listed, since their services have healthy tasks
    Application.running.remove(waiting)
    with callers(page, running("gateway")[0]):
        await_health([start("stock")])
        works(page, "stock is scaled up")
        old = list(Application.running)
        await_health([start(task.service) for task in old])
        remove(task for task in old if task.service != "gateway")
    with callers(page, running("gateway")[-1]):
        remove(running("gateway")[:1])
        works(page, "all are replaced in a deployment")

    Application.running.append(cut_off)
    assert cut_off.ended() == 1 and page.find(r"`(has not received the data[^`]*)`") in cut_off.text(), f"see {cut_off.log}"
    print("a task whose UDP port is blocked exits")
    Application.running.append(waiting)
    assert "stays unready" in waiting.text() and page.find(r"`(waits for the seed node)`") in waiting.text(), f"see {waiting.log}"
    assert not waiting.healthy, f"see {waiting.log}"
    print("without fail-on-timeout, such a task with tables stays unhealthy")

    remove(Application.running)
    await_health([start(name) for name in APPLICATIONS])
    works(page, "all stop, and start at once while DNS still lists the former tasks", store=True)


def vms(folder):
    """Does what systemd would do with the page's unit. Its directories are below the folder of this case."""
    page = Page("vms")
    unit = page.block("[Service]")
    if shutil.which("systemd-analyze"):
        (folder / "shop@.service").write_text(unit.replace("/usr/bin/java", shutil.which("java")))
        findings = run("systemd-analyze", "verify", folder / "shop@.service", stderr=subprocess.STDOUT)
        assert "shop@" not in findings, findings
    shared = page.block("CORROSION_CLUSTER_BOOTSTRAP=").replace("random-key:REPLACE", page.secret())
    names = re.search("BOOTSTRAP=(.*)", shared)[1].split(",")
    machines = {name: Host(name.split(".")[0], next(ADDRESSES)) for name in names}
    serve_dns(lambda name: [machines[name].address] if name in machines else [], ttl=300)

    def start(name, machine, settings=""):
        text = unit.replace("%i", name).replace("/var/lib/", f"{folder}/volumes/{machine.name}/")
        text = text.replace(f"/opt/shop/{name}.jar", f"{FOLDER}/images/{name}/application.jar").replace("/usr/bin/java", "java")
        service = variables(text)
        state = folder / "volumes" / machine.name / service["StateDirectory"]
        state.mkdir(parents=True, exist_ok=True)
        environment = {**variables("\n".join(re.findall("^Environment=(.*)", text, re.M))), **variables(shared + settings)}
        environment["JAVA_TOOL_OPTIONS"] = f"{CHEAP_JAVA} -Djava.io.tmpdir={state} -XX:SharedArchiveFile={FOLDER}/images/{name}/application.jsa"
        health_check = ["curl", "-fs", f"localhost:{environment['MANAGEMENT_SERVER_PORT']}/actuator/health/readiness"]
        return Application(folder, name, machine, shlex.split(service["ExecStart"]), environment, health_check, int(service["TimeoutStopSec"]), state)

    places = [(name, machines[page.find(rf"enable --now shop@{name} +# on (\S+)")]) for name in APPLICATIONS]
    first = start(*places[0])
    wait("the first node has outlasted its timeout", lambda: "stays unready" in first.text())
    await_health([first, *(start(*place) for place in places[1:])])
    works(page, "one starts long before the others", store=True)

    with callers(page, running("gateway")[0]):
        await_health([start("stock", places[1][1], page.block("CORROSION_CLUSTER_PORT="))])
        works(page, "a machine gets a second application")
        stop(running("stock")[:1])
        await_health([start(*places[2])])
        works(page, "an application restarts")

    stop(Application.running)
    await_health([start(*place) for place in places])
    works(page, "all restart")


def agent(folder):
    """Follows the page's setup for systemd, with the unit's command. The agent and its clients are different users."""
    page = Page("agent")
    archive = next(ROOT.glob("tools/corrosion-distribution/target/corrosion-*.tar.gz"))
    machine = Path(tempfile.mkdtemp())  # other users may not get into the checkout
    atexit.register(shutil.rmtree, machine, ignore_errors=True)
    machine.chmod(0o755)

    def here(text):
        return re.sub(r"(/(?:opt|etc|var/lib)/corrosion\b(?![.]))", rf"{machine}\1", text).replace("sudo ", "")

    def user(number):
        return ["setpriv", f"--reuid={number}", f"--regid={number}", "--clear-groups"]

    secret = Page("vms").secret()
    run("bash", "-ec", here(page.block("/dev/stdin")), cwd=archive.parent, env={**os.environ, "CLUSTER_SECRET": secret})
    configuration = machine / "etc/corrosion/corrosion.yaml"
    configuration.write_text(page.block("bootstrap:") + page.block("http:\n    tokens:").removeprefix("corrosion:\n"))
    configuration.chmod(0o644)
    unit = here((machine / "opt/corrosion/systemd/corrosion.service").read_text())
    service, secrets = variables(unit), variables((machine / "etc/corrosion/environment").read_text())
    run("install", "-d", "-o", "61234", "-g", "61234", "-m", "700", machine / "var/lib/corrosion")
    # Class archives would take longer to create than they save.
    common = {"PATH": os.environ["PATH"], "XDG_CACHE_HOME": "/dev/null"}
    host = Host("host-1", next(ADDRESSES))
    serve_dns(lambda name: [host.address] if name == "host-1.example.com" else [], ttl=300)
    environment = {**common, **secrets, "CORROSION_CLUSTER_BOOTSTRAP": ""}  # the second seed node does not exist
    await_health([Application(folder, "agent", host, [*user(61234), *shlex.split(service["ExecStart"])], environment,
                              ["curl", "-fs", "localhost:8788/v1/ready"], int(service["TimeoutStopSec"]), service["WorkingDirectory"])])

    def command_line(token, *arguments):
        command = [*host.enter, *user(61235), machine / "opt/corrosion/bin/corrosion", *arguments]
        environment = {**common, **({"CORROSION_AGENT_TOKEN": token} if token else {})}
        return subprocess.run(command, cwd=machine, env=environment, capture_output=True, text=True)

    operator = run("bash", "-ec", here(page.find(r"(export CORROSION_AGENT_TOKEN=.*)")) + '; printf %s "$CORROSION_AGENT_TOKEN"')
    stored = command_line(operator, "config", "set", "greeting", "hello")
    assert stored.returncode == 0, stored.stderr
    assert "hello" in command_line(secrets["AGENT_TOKEN"], "config", "get", "greeting").stdout, "the token of applications cannot read"
    assert command_line(secrets["AGENT_TOKEN"], "config", "set", "greeting", "bye").returncode != 0, "an application has changed config"
    assert command_line(None, "config", "get", "greeting").returncode != 0, "another user needs no token"
    assert subprocess.run([*user(61235), "test", "-r", machine / "etc/corrosion/environment"]).returncode != 0, "the tokens are readable"
    stop(Application.running)


def main(name):
    folder = FOLDER / "runs" / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    create_network(folder)
    {"compose": compose, "ecs": ecs, "vms": vms, "agent": agent}[name](folder)
    print(f"passed in {time.monotonic() - BEGAN:.0f} s")


BEGAN = time.monotonic()
main(sys.argv[1])
