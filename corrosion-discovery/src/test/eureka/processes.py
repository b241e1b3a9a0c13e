"""Starts Eureka servers, agents and applications on loopback, for the scripts beside this one."""
import contextlib, http.client, json, pathlib, shlex, socket, subprocess, tempfile, time

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]


def free_port(kind=socket.SOCK_STREAM):
    with socket.socket(socket.AF_INET, kind) as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def send(port, method, path, body=None, headers=None):
    """Returns the status and the text of the answer. A body that is no text is sent as JSON."""
    if body is not None and not isinstance(body, str):
        body = json.dumps(body)
    headers = {"Accept": "application/json", **({"Content-Type": "application/json"} if body else {}), **(headers or {})}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request(method, path, body and body.encode(), headers)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def wait_until(what, condition, seconds=120):
    deadline = time.monotonic() + seconds
    while True:
        with contextlib.suppress(OSError, http.client.HTTPException):
            result = condition()
            if result:
                return result
        if time.monotonic() > deadline:
            raise TimeoutError(f"Waited {seconds} s until {what}")
        time.sleep(0.1)


def url(*ports, password=None):
    user = f"any:{password}@" if password else ""
    return ",".join(f"http://{user}127.0.0.1:{port}/eureka/" for port in ports)


class Processes(contextlib.AbstractContextManager):
    """Owns processes and their directories. Prints the end of their logs after a failure."""

    def __init__(self):
        self.directory = tempfile.TemporaryDirectory()
        self.started = []

    def start(self, name, command, port):
        folder = pathlib.Path(self.directory.name, name)
        folder.mkdir(exist_ok=True)
        with open(folder / "log", "a") as log:
            process = subprocess.Popen(command, cwd=folder, stdout=log, stderr=log, stdin=subprocess.DEVNULL)
        process.port, process.log = port, folder / "log"
        self.started.append(process)
        return process

    def jar(self, name, jar, *arguments, port=None, java=JAVA):
        port = port or free_port()
        return self.start(name, [*java, "-jar", str(pathlib.Path(jar).resolve()), f"--server.port={port}", *arguments], port)

    def agents(self, command, count, *arguments):
        """Starts a cluster. The command is one that starts an agent, such as 'bin/corrosion agent'."""
        ports = [free_port(socket.SOCK_DGRAM) for _ in range(count)]
        seeds = ",".join(f"127.0.0.1:{port}" for port in ports)
        agents = [self.agent(command, f"agent-{port}", free_port(), f"--corrosion.cluster.port={port}", "--corrosion.cluster.host=127.0.0.1",
                             f"--corrosion.cluster.bootstrap={seeds}", *arguments) for port in ports]
        for agent in agents:
            wait_until("the agents are ready", lambda: send(agent.port, "GET", "/v1/ready")[0] == 200)
        return agents

    def agent(self, command, name, port, *arguments):
        agent = self.start(name, [*shlex.split(command), f"--corrosion.http.port={port}", *arguments], port)
        agent.identity = (name, port, *(argument for argument in arguments if "bridge-urls" not in argument))
        return agent

    def __exit__(self, failure, *_):
        for process in self.started:
            process.kill()
            process.wait()
        for log in sorted({process.log for process in self.started}) if failure else []:
            lines = [line[:300] for line in log.read_text(errors="replace").splitlines() if not line.startswith("\t")]
            print(f"== {log.parent.name}", *lines[-12:], sep="\n")
        self.directory.cleanup()
