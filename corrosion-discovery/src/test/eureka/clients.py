#!/usr/bin/env python3
"""Runs unchanged clients of Eureka against three agents, while calls go on. Fails if a call does.

    clients.py 'bin/corrosion agent' application/target/application.jar [MORE.jar]   # one agent is killed
    clients.py ... --python --prometheus PATH    # also py_eureka_client, which must be installed, and Prometheus
    clients.py ... --eureka server/target/server.jar    # follows docs/guides/migrating-from-eureka.md, and goes back
"""
import argparse, collections, json, os, threading, time

from processes import Processes, free_port, send, url, wait_until

TOKEN = "a-token-for-tests-only"
BEARER = {"Authorization": f"Bearer {TOKEN}"}
AGENT = ["--corrosion.http.tokens[0].name=eureka", f"--corrosion.http.tokens[0].token={TOKEN}", "--corrosion.http.tokens[0].scopes=application"]
ODD = {"zone": "north", "note": "<b>&\"", "prometheus.io/path": "/metrics"}


class Traffic:
    """Lets each caller call the service orders, and checks that it finds all the instances that are running."""

    def __init__(self):
        self.callers, self.expected, self.counts, self.failures = [], set(), collections.Counter(), []
        self.lock = threading.Lock()
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        for _ in range(100_000):
            with self.lock:
                for caller in self.callers:
                    try:
                        status, answer = send(caller.port, "GET", "/call/orders")
                        missing = self.expected - found(caller)
                    except OSError as e:
                        status, answer, missing = 0, str(e), set()
                    self.counts["calls"] += 1
                    if status != 200 or missing:
                        self.failures.append(f"{caller.log.parent.name}: {status} {answer[:100]}, lacks {missing}")
            time.sleep(0.05)

    def add(self, instance):
        wait_until("all callers find the new instance", lambda: all(instance.port in found(caller) for caller in self.callers))
        self.expected = self.expected | {instance.port}

    def add_caller(self, caller):
        wait_until("the new caller finds all instances", lambda: self.expected <= found(caller))
        self.callers = self.callers + [caller]

    def stop(self, instance):
        """Takes an instance out as a careful rollout does, since Eureka's clients learn of a stop only by polling."""
        with self.lock:
            self.expected = self.expected - {instance.port}
            self.callers = [caller for caller in self.callers if caller is not instance]
        assert send(instance.port, "POST", "/actuator/serviceregistry", {"status": "OUT_OF_SERVICE"})[0] < 300
        wait_until("no caller has the instance", lambda: all(instance.port not in found(caller) for caller in self.callers))
        self.go_on(3)
        instance.terminate()
        instance.wait(120)

    def go_on(self, seconds):
        calls, end = self.counts["calls"], time.monotonic() + seconds
        wait_until("calls were made", lambda: time.monotonic() > end and self.counts["calls"] > calls)

    def check(self, step):
        print(f"{step}: {self.counts['calls']} calls so far, {len(self.failures)} failed", flush=True)
        assert not self.failures, self.failures[:5]


def instances(application):
    return json.loads(send(application.port, "GET", "/instances/orders")[1])


def found(application):
    return {int(instance["uri"].rsplit(":", 1)[1]) for instance in instances(application).values()}


def start(processes, jar, zone, name="orders", port=None):
    port = port or free_port()
    application = processes.jar(
        f"{name}-{port}", jar, f"--spring.application.name={name}", f"--eureka.client.service-url.defaultZone={zone}",
        *(f"--eureka.instance.metadata-map[{key}]={value}" for key, value in ODD.items()), port=port)
    wait_until(f"{name} has started", lambda: send(port, "GET", "/port")[0] == 200)
    return application


def query(agent, sql):
    lines = map(json.loads, send(agent.port, "POST", "/v1/queries", json.dumps(sql), BEARER)[1].splitlines())
    return [line["row"][1] for line in lines if "row" in line]


def python_client(zone):
    """Registers this process, and returns a function that tells which instances it finds."""
    from py_eureka_client import eureka_client
    client = eureka_client.init(eureka_server=zone, app_name="python", instance_host="127.0.0.1", instance_ip="127.0.0.1",
                                instance_port=free_port(), renewal_interval_in_secs=2, duration_in_secs=20)
    return lambda: {instance.port.port for instance in client.applications.get_application("ORDERS").up_instances}


def prometheus(processes, program, agents):
    port, file = free_port(), os.path.join(processes.directory.name, "prometheus.yml")
    jobs = [{"job_name": str(agent.port), "eureka_sd_configs": [
        {"server": url(agent.port), "refresh_interval": "1s", "basic_auth": {"username": "any", "password": TOKEN}}]} for agent in agents]
    with open(file, "w") as out:
        json.dump({"scrape_configs": jobs}, out)
    processes.start("prometheus", [program, f"--config.file={file}", f"--web.listen-address=127.0.0.1:{port}"], port)

    def targets():
        status, answer = send(port, "GET", "/api/v1/targets")
        active = json.loads(answer)["data"]["activeTargets"] if status == 200 else []
        # The job of an agent that is gone keeps its last targets.
        return {int(target["labels"]["instance"].rsplit(":", 1)[1]) for target in active
                if int(target["labels"]["job"]) in [agent.port for agent in agents]}
    return targets


def kill_an_agent(processes, options):
    agents = processes.agents(options.agent, 3, *AGENT)
    zone = url(*(agent.port for agent in agents), password=TOKEN)
    traffic = Traffic()
    for jar in options.applications:
        application = start(processes, jar, zone)
        traffic.add(application)
        traffic.add_caller(application)
    others = ([python_client(zone)] if options.python else []) + ([prometheus(processes, options.prometheus, agents)] if options.prometheus else [])
    wait_until("the other clients find all instances", lambda: all(traffic.expected <= other() for other in others))
    for instance in instances(traffic.callers[0]).values():
        assert instance["metadata"]["prometheus.io/path"] == "/metrics", instance
    registered = query(agents[0], "SELECT count(*) FROM healthy_instances")
    traffic.check("registered")

    [[owner]] = query(agents[0], "SELECT node_id FROM services WHERE service = 'orders' LIMIT 1")
    [[port]] = query(agents[0], f"SELECT port FROM corrosion_members WHERE id = '{owner}'")
    [killed] = [agent for agent in agents if agent.log.parent.name == f"agent-{port}"]
    killed.kill()
    agents.remove(killed)
    for _ in range(30):  # longer than the leases
        traffic.go_on(1)
        assert all(traffic.expected <= other() for other in others)
        assert all(query(agent, "SELECT count(*) FROM healthy_instances") == registered for agent in agents)
    assert query(agents[0], f"SELECT 1 FROM services WHERE node_id = '{owner}'") == []
    traffic.check("one agent was killed")

    last = traffic.callers[-1]
    with traffic.lock:
        traffic.callers = []
    last.terminate()
    wait_until("the stopped instance is gone", lambda: not query(agents[0], f"SELECT 1 FROM services WHERE port = {last.port}"))
    wait_until("the other clients notice it", lambda: all(last.port not in other() for other in others))


def originals(eureka):
    """Returns the applications with instances that are no copies, which step 6 of the guide looks for."""
    listed = json.loads(send(eureka.port, "GET", "/eureka/apps", None, {"Accept": "application/json"})[1])["applications"]["application"]
    return {app["name"] for app in listed for instance in app["instance"] if "corrosion.copy" not in instance.get("metadata", {})}


def migrate(processes, options):
    eureka = processes.jar("eureka", options.eureka, "--eureka.server.response-cache-update-interval-ms=3000",
                           "--spring.application.name=eureka", "--eureka.client.register-with-eureka=true")
    wait_until("Eureka answers", lambda: send(eureka.port, "GET", "/eureka/apps")[0] == 200)
    old, jars, traffic = url(eureka.port), options.applications, Traffic()
    running = [start(processes, jars[i % len(jars)], old) for i in range(max(2, len(jars)))]
    for application in running:
        traffic.add(application)
    for application in running:
        traffic.add_caller(application)
    view = instances(running[0])

    agents = processes.agents(options.agent, 3, *AGENT)
    new = url(*(agent.port for agent in agents), password=TOKEN)

    def restart_agents(*arguments):
        for i in range(2):
            agents[i].terminate()
            agents[i].wait(120)
            agents[i] = processes.agent(options.agent, *agents[i].identity, *arguments)
            wait_until("the agent is back", lambda: send(agents[i].port, "GET", "/eureka/apps", None, BEARER)[0] == 200)

    def move(number, zone):
        """Restarts an instance with the same port, and so with the same ID."""
        traffic.stop(running[number])
        running[number] = start(processes, jars[number % len(jars)], zone, port=running[number].port)
        traffic.add_caller(running[number])
        traffic.add(running[number])
        wait_until("the instance finds itself", lambda: traffic.expected <= found(running[number]))
        traffic.check(f"instance {number} uses {'Eureka' if zone == old else 'the agents'}")

    restart_agents(f"--corrosion.discovery.eureka.bridge-urls={old}")
    move(0, new)
    assert instances(running[0]) == view, "a real client has another view through the agents"
    move(0, old)
    for number in range(len(running)):
        move(number, new)
    wait_until("Eureka has only copies and itself", lambda: originals(eureka) == {"EUREKA"})
    wait_until("no other copies are left", lambda: not query(
        agents[0], "SELECT 1 FROM checks WHERE definition ->> 'copy' AND definition ->> 'app' <> 'EUREKA'"))
    restart_agents()
    eureka.kill()
    traffic.go_on(25)
    assert all(instances(application) == view for application in running)
    traffic.check("Eureka is gone")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("agent")
    parser.add_argument("applications", nargs="+")
    parser.add_argument("--python", action="store_true")
    parser.add_argument("--prometheus")
    parser.add_argument("--eureka")
    options = parser.parse_args()
    with Processes() as processes:
        (migrate if options.eureka else kill_an_agent)(processes, options)


if __name__ == "__main__":
    main()
