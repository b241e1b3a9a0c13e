#!/usr/bin/env python3
"""Follows the first way of docs/guides/migrating-from-eureka.md with a real Eureka server, while calls go on.

    both_clients.py server.jar application.jar corrosion-agent-exec.jar

Two services of two instances go from Eureka to both clients to Corrosion, and back again. Fails if a call does,
if an instance gets all calls, or if one is found against an override at Eureka. No agent runs: its archive only provides the libraries of this checkout.
"""
import collections, json, os, pathlib, re, socket, sys, threading, time, zipfile

from processes import JAVA, Processes, free_port, send, url, wait_until

SERVICES = ["orders", "stock"]
ONLY_FOR_AGENTS = re.compile(r"corrosion-(cli|config|console|dns|http|postgres)-|.*prometheus")
REGISTERED = re.compile(r"CorrosionServiceRegistry *: Registered")
PAGE = pathlib.Path(__file__).resolve().parents[4] / "docs/guides/migrating-from-eureka.md"


def block(text):
    """Returns the lines of the page's only block with this text."""
    (found,) = [code for code in re.findall(r"^```\w+\n(.*?)^```$", PAGE.read_text("utf-8"), re.M | re.S) if text in code]
    return [line.strip() for line in found.splitlines()]


def libraries(archive, folder):
    """Unpacks an application, and returns its libraries by name and major version."""
    with zipfile.ZipFile(archive) as packed:
        packed.extractall(folder)
    return {re.sub(r"(-\d+)\.[\w.]+", r"\1", jar.stem): jar for jar in sorted(folder.glob("BOOT-INF/lib/*.jar"))}


def class_paths(folder, application, agent):
    eureka = {"classes": folder / "application/BOOT-INF/classes", **libraries(application, folder / "application")}
    both = eureka | {name: jar for name, jar in libraries(agent, folder / "agent").items() if not ONLY_FOR_AGENTS.match(name)}
    corrosion = {name: jar for name, jar in both.items() if "eureka" not in name}
    stages = {"Eureka": eureka, "both": both, "Corrosion": corrosion}
    return {stage: os.pathsep.join(map(str, jars.values())) for stage, jars in stages.items()}


def found(caller, service):
    return sorted(int(one["uri"].rsplit(":", 1)[1]) for one in json.loads(send(caller, "GET", f"/instances/{service}")[1]).values())


class Fleet:
    """Instances by their ports. Each calls both services."""

    def __init__(self, processes, paths, zone):
        self.processes, self.paths = processes, paths
        self.settings = [f"eureka.client.service-url.defaultZone={zone}"]
        self.services = {free_port(): service for service in SERVICES * 2}
        self.node_ports = {port: free_port(socket.SOCK_DGRAM) for port in self.services}
        self.running, self.callers, self.failures, self.calls = {}, [], [], 0
        self.lock = threading.Lock()
        threading.Thread(target=self.keep_calling, daemon=True).start()

    def call(self, caller, service):
        try:
            status, answer = send(caller, "GET", f"/call/{service}")
        except OSError as e:
            status, answer = 0, str(e)
        self.calls += 1
        if status != 200:
            self.failures.append(f"{caller} to {service}: {status} {answer[:100]}")
        return answer

    def keep_calling(self):
        for _ in range(20_000):
            with self.lock:
                for caller in self.callers:
                    for service in SERVICES:
                        self.call(caller, service)
            time.sleep(0.2)

    def start(self, port, stage):
        seeds = ",".join(f"127.0.0.1:{seed}" for seed in self.node_ports.values())
        self.running[port] = self.processes.start(f"{self.services[port]}-{port}", [
            *JAVA, "-cp", self.paths[stage], "com.example.Application", f"--server.port={port}",
            f"--spring.application.name={self.services[port]}", *(f"--{setting}" for setting in self.settings),
            "--eureka.instance.hostname=localhost",  # Corrosion has the IP address
            "--eureka.instance.lease-expiration-duration-in-seconds=600",  # an eviction would end an override
            "--corrosion.cluster.host=127.0.0.1", f"--corrosion.cluster.port={self.node_ports[port]}",
            f"--corrosion.cluster.bootstrap={seeds}", "--corrosion.security.secret=a-secret-for-tests-only-0123456789abcdef"], port)

    def await_lookups(self):
        expected = {service: sorted(port for port in self.running if self.services[port] == service) for service in SERVICES}
        wait_until(f"all find exactly {expected}", lambda: all(
            found(caller, service) == expected[service] for caller in self.running for service in SERVICES))

    def shares(self, caller, service):
        return collections.Counter(self.call(caller, service) for _ in range(20))

    def check(self, step):
        self.await_lookups()
        self.callers = list(self.running)
        for caller in self.callers:
            for service in SERVICES:
                wait_until(f"{caller} calls both instances of {service}", lambda c=caller, s=service: len(self.shares(c, s)) == 2)
        print(f"{step}: {self.calls} calls so far, {len(self.failures)} failed", flush=True)
        assert not self.failures, self.failures[:5]

    def move(self, port, stage):
        """Restarts an instance as a deployment script for Eureka does."""
        with self.lock:
            self.callers.remove(port)
        process = self.running.pop(port)
        assert send(port, "POST", "/actuator/serviceregistry", {"status": "OUT_OF_SERVICE"})[0] < 300
        self.await_lookups()
        wait_until("the caches have expired", lambda: all(str(port) not in self.shares(caller, self.services[port]) for caller in self.callers))
        with self.lock:
            process.terminate()
        process.wait(120)
        self.start(port, stage)
        self.check(f"{self.services[port]} at {port} has {stage}")

    def override(self, port, status, eureka):
        """Takes an instance out at Eureka's server. That must hold for its successor after a kill."""
        service = self.services[port]
        listed = json.loads(send(eureka, "GET", f"/eureka/apps/{service}")[1])["application"]["instance"]
        path = next(f"/eureka/apps/{service}/{one['instanceId']}/status" for one in listed if one["port"]["$"] == port)
        with self.lock:
            self.callers.remove(port)
        process = self.running.pop(port)
        assert send(eureka, "PUT", f"{path}?value={status}")[0] == 200
        self.await_lookups()
        wait_until("the caches have expired", lambda: all(str(port) not in self.shares(caller, service) for caller in self.callers))
        process.kill()
        process.wait()
        process.log.unlink()
        self.start(port, "both")
        successor = self.running.pop(port)
        wait_until("the successor has registered", lambda: REGISTERED.search(successor.log.read_text()))
        wait_until("the successor finds the others", lambda: found(port, service) == found(self.callers[0], service))
        self.await_lookups()
        self.running[port] = successor
        assert send(eureka, "DELETE", f"{path}?value=UP")[0] == 200
        self.check(f"{service} at {port} was {status} at Eureka")

    def go_back(self, eureka):
        """Returns from Corrosion to a new Eureka server. The instances of one service keep Corrosion's libraries."""
        pom = pathlib.Path(__file__).with_name("application").joinpath("pom.xml").read_text("utf-8")
        assert "".join(block("netflix-eureka-client")) in re.sub(r"\s", "", pom)
        self.settings = [line.replace("http://eureka-1:8761/eureka/", url(eureka)) for line in block("prefer-ip-address")]
        for port in self.services:
            self.move(port, "both")
        wait_until("Eureka lists all instances", lambda: len(self.services) == sum(
            one["status"] == "UP" and one["hostName"] == "127.0.0.1"
            for service in json.loads(send(eureka, "GET", "/eureka/apps")[1])["applications"]["application"]
            for one in service["instance"] if one["port"]["$"] in self.services))
        self.settings += block("corrosion.discovery.enabled")
        for port, service in self.services.items():
            self.move(port, "both" if service == "stock" else "Eureka")


def start_eureka(processes, server):
    eureka = processes.jar("eureka", server, "--eureka.server.use-read-only-response-cache=false")
    wait_until("Eureka answers", lambda: send(eureka.port, "GET", "/eureka/apps")[0] == 200)
    return eureka


def main(server, application, agent):
    with Processes() as processes:
        eureka = start_eureka(processes, server)
        fleet = Fleet(processes, class_paths(pathlib.Path(processes.directory.name), application, agent), url(eureka.port))
        ports = list(fleet.services)
        for port in ports:
            fleet.start(port, "Eureka")
        fleet.check("all have Eureka")
        for port in ports[:2]:
            fleet.move(port, "both")
        fleet.move(ports[1], "Eureka")
        for port in ports[1:]:
            fleet.move(port, "both")
        fleet.override(ports[0], "DOWN", eureka.port)
        for port in ports:
            fleet.move(port, "Corrosion")
        eureka.kill()
        fleet.check("Eureka is gone")
        fleet.go_back(start_eureka(processes, server).port)


if __name__ == "__main__":
    main(*sys.argv[1:])
