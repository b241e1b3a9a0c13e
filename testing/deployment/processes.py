"""Starts the application of .ci/deployment as the buildpacks of Paketo do, and peers for it."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import socket
import subprocess
import time
import zipfile

FOLDER = pathlib.Path(os.environ.get("DEPLOYMENT", "target/deployment")).resolve()
SECRET = "a secret for nodes on the loopback interface"
MIB = 1 << 20
PATIENCE_SECONDS = 300

# The modules of a JDK that the JRE of an image lacks.
TOOLS = re.compile(r"jdk\.(compiler|javadoc|jshell|hotspot\.agent|jdeps|jlink|jpackage|jconsole|jdi|jcmd|jartool|internal\.(le|vm\.compiler))$")


def wait(what, condition):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"waited in vain until {what}"
        time.sleep(0.2)


def free_port(kind=socket.SOCK_STREAM):
    with socket.socket(type=kind) as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def unpacked(web):
    target = FOLDER / web
    if not target.exists():
        zipfile.ZipFile(FOLDER / f"{web}.jar").extractall(target)
    return target


def buildpack_options(java, web):
    """Returns what the memory calculator gives a container of 1 GiB. It expects that 35 % of all classes are loaded."""
    classes, module = 0, ""
    for line in subprocess.check_output([f"{java}/bin/jimage", "list", f"{java}/lib/modules"], text=True).splitlines():
        module = line.removeprefix("Module: ") if line.startswith("Module: ") else module
        classes += line.endswith(".class") and not TOOLS.match(module)
    classes += len(list(unpacked(web).rglob("*.class")))
    classes += sum(name.endswith(".class") for jar in unpacked(web).rglob("*.jar") for name in zipfile.ZipFile(jar).namelist())
    metaspace = 14_000_000 + 5800 * int(classes * 0.35)
    heap = (1024 - 10 - 240 - 250) * MIB - metaspace  # less direct memory, code cache and 250 stacks
    return ["-XX:MaxDirectMemorySize=10M", f"-Xmx{heap // 1024}K", f"-XX:MaxMetaspaceSize={metaspace // 1024}K",
            "-XX:ReservedCodeCacheSize=240M", "-Xss1M", "-XX:+ExitOnOutOfMemoryError", "-XX:MaxRAM=1g"]


class Process:
    def __init__(self, cleanup, name, java, web, options, arguments, launcher=()):
        self.directory = FOLDER / "runs" / name
        self.directory.mkdir(parents=True)
        self.log = self.directory / "log"
        command = [*launcher, f"{java}/bin/java", *options, "-XX:TieredStopAtLevel=1", f"-Djava.io.tmpdir={self.directory}", "-cp", unpacked(web),
                   "org.springframework.boot.loader.launch.JarLauncher", *arguments]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, cwd=self.directory, stdin=subprocess.PIPE, stdout=log, stderr=log, text=True)
        cleanup.callback(self.kill)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def text(self):
        assert self.process.poll() is None, f"the process has ended; see {self.log}"
        return self.log.read_text(errors="replace")


class Application(Process):
    def __init__(self, cleanup, name, java, web, options, seed=None, launcher=()):
        self.port, self.api, self.address = free_port(), free_port(), f"127.0.0.1:{free_port(socket.SOCK_DGRAM)}"
        settings = {"server.address": "127.0.0.1", "server.port": self.port, "corrosion.http.port": self.api,
                    "corrosion.cluster.host": "127.0.0.1", "corrosion.cluster.port": self.address.split(":")[1],
                    "corrosion.cluster.bootstrap": (seed or self).address, "corrosion.security.secret": SECRET,
                    "corrosion.config.first-sync-timeout": "5m" if seed else "1s"}
        super().__init__(cleanup, name, java, web, options, [f"--{key}={value}" for key, value in settings.items()], launcher)

    def ready(self):
        wait("the application is registered", lambda: "Registered" in self.text())
        return self

    def healthy(self):
        """A first node registers at once, but its catalogue is DOWN until the node has stopped waiting for its seed nodes."""
        def is_up():
            with self.connect() as connection:
                return request(connection, "GET", "/actuator/health")[0] == 200

        self.ready()
        wait("the application is healthy", is_up)
        return self

    def connect(self, port=None):
        return contextlib.closing(http.client.HTTPConnection("127.0.0.1", port or self.port, timeout=PATIENCE_SECONDS))

    def call(self, method, path, body=None, port=None):
        with self.connect(port) as connection:
            status, text = request(connection, method, path, body)
        assert status == 200, f"{method} {path}: {status} {text[:1000]}"
        return text


def request(connection, method, path, body=None):
    connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
    response = connection.getresponse()
    return response.status, response.read().decode()


class Peers(Process):
    def __init__(self, cleanup, name, java, count, seed):
        options = ["-Xmx3g", "-XX:+UseSerialGC"]
        super().__init__(cleanup, name, java, "webmvc", options, ["peers", str(count), seed.address, SECRET])

    def run(self, sql):
        """Runs a statement on each peer, and returns the set of their results."""
        def answers():
            return re.findall(r"^results (.*)\n", self.text(), re.MULTILINE)

        before = len(answers())
        print(sql, file=self.process.stdin, flush=True)
        wait("the peers have answered", lambda: len(answers()) > before)
        return set(json.loads(answers()[-1]))
