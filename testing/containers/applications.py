"""Starts and stops the applications on their hosts, and calls them as the pages do."""

import concurrent.futures
import contextlib
import itertools
import os
import re
import subprocess
import threading
import time

from images import ENTRYPOINT, ENVIRONMENT, FOLDER, ROOT
from network import PATIENCE_SECONDS, run, wait


class Page:
    def __init__(self, name):
        self.text = (ROOT / f"docs/deploy/{name}.md").read_text("utf-8")

    def block(self, part):
        """Returns the only block of code that contains the text."""
        found = [block for block in re.findall(r"^```\w*\n(.*?)^```", self.text, re.M | re.S) if part in block]
        assert len(found) == 1, f"{len(found)} blocks contain: {part}"
        return found[0]

    def find(self, pattern):
        return re.search(pattern, self.text)[1]

    def secret(self):
        return run("sh", "-c", "printf %s " + self.find(r"(random-key:\$\(.*?\))"))

    def curl(self, path, gateway):
        """Runs the page's call of the path on the gateway's host. Returns its output, and whether that has the text of the comment."""
        command, comment = re.search(rf"^(curl .*:80[89]0{path}) +# (.*)", self.text, re.M).groups()
        command = re.sub(r"\S+:(80[89]0)", r"--max-time 60 localhost:\1", command)
        output = subprocess.run([*gateway.host.enter, "sh", "-c", command], capture_output=True, text=True, env={"PATH": os.environ["PATH"]}).stdout
        return output, comment in output


class Application:
    numbers = itertools.count(1)
    running = []

    def __init__(self, folder, service, host, command, environment, health_check, stop_seconds, directory):
        self.service, self.host, self.health_check, self.stop_seconds = service, host, health_check, stop_seconds
        self.log = folder / f"{next(Application.numbers):02}-{service}.log"
        self.started, self.healthy = time.monotonic(), False
        with self.log.open("w") as log:
            environment = {"PATH": os.environ["PATH"], **environment}
            self.process = subprocess.Popen([*host.enter, *command], cwd=directory, env=environment, stdout=log, stderr=log)
        Application.running.append(self)

    @classmethod
    def container(cls, folder, service, host, environment, health_check, stop_seconds, volume, memory):
        """Runs the entry point of the image, with a directory in place of the volume, and an option in place of the limit of memory."""
        volume = folder / "volumes" / volume
        volume.mkdir(parents=True, exist_ok=True)
        java, *arguments = [argument.replace("=/data", f"={volume}") for argument in ENTRYPOINT]
        environment = {**{name: value.replace("/data", str(volume)) for name, value in ENVIRONMENT.items()}, **environment}
        command = [java, f"-XX:MaxRAM={memory}", *arguments]
        return cls(folder, service, host, command, environment, health_check, stop_seconds, FOLDER / "images" / service)

    def text(self):
        return self.log.read_text(errors="replace")

    def check_health(self):
        assert self.process.poll() is None, f"{self.service} has ended; see {self.log}"
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.healthy = subprocess.run([*self.host.enter, *self.health_check], capture_output=True, timeout=30).returncode == 0
        return self.healthy

    def ended(self):
        """Returns the exit code of an application that ends by itself."""
        code = self.process.wait(PATIENCE_SECONDS)
        Application.running.remove(self)
        return code


def running(service):
    return [application for application in Application.running if application.service == service]


def await_health(applications):
    wait("all applications are healthy", lambda: all([application.healthy or application.check_health() for application in applications]))


def stop(applications):
    """Sends SIGTERM to all at once. Each must end before its platform would kill it."""
    applications, began = list(applications), time.monotonic()
    for application in applications:
        application.process.terminate()
    for application in applications:
        code = application.process.wait(max(0, began + application.stop_seconds - time.monotonic()))
        assert code == 143, f"the exit code is {code}; see {application.log}"
        Application.running.remove(application)


def works(page, what, store=False):
    """Waits until the gateway gives the answers that the page shows, and counts all other nodes. No call may fail afterwards."""
    began, gateway = time.monotonic(), running("gateway")[-1]

    def shows(path, also=""):
        output, expected = page.curl(path, gateway)
        (gateway.log.parent / "last-answer.log").write_text(output)
        return expected and also in output

    wait("the gateway counts all nodes", lambda: shows("/actuator/health/corrosion", f'"alive":{len(Application.running) - 1},'))
    if store:
        wait("the gateway reaches stock", lambda: "in stock" in page.curl("/order", gateway)[0])
        assert shows("/deliveries"), "the delivery was not stored"
    wait("the gateway returns the delivery", lambda: shows("/order"))
    seconds = time.monotonic() - began
    for _ in range(10):
        assert shows("/order"), f"a call has failed; see {gateway.log.parent}"
    for application in Application.running:
        address = application.host.address
        assert re.search(rf"Registered .*{address}\b.* as UP", application.text()), f"{address} is not registered; see {application.log}"
        assert "-management" not in application.text(), f"the port of the actuator is registered; see {application.log}"
        routed = ["curl", "-so", "/dev/null", "-w", "%{http_code}", "--noproxy", "*", "--max-time", "60", "localhost:8080/actuator/health"]
        assert run(*application.host.enter, *routed) == "404", f"{application.service} has its actuator on the port that a gateway routes"
    print(f"{what}: calls work {seconds:.0f} s after the last health check has passed")


@contextlib.contextmanager
def callers(page, gateway):
    """Calls /order again and again. All calls must succeed."""
    done = threading.Event()

    def call():
        for _ in range(5 * PATIENCE_SECONDS):
            output, expected = page.curl("/order", gateway)
            assert expected, f"a call has failed: {output}"
            if done.wait(0.2):
                return

    with concurrent.futures.ThreadPoolExecutor() as threads:
        calls = threads.submit(call)
        try:
            yield
        finally:
            done.set()
        calls.result()
