#!/usr/bin/env python3
"""Records what a real Consul answers to seeded sequences of requests. ConsulRecordingTests replays them.

    micromamba create -p ./consul -c conda-forge consul=1.7.3
    record.py ./consul/bin/consul                                  # replaces the recording of the tests
    record.py ./consul/bin/consul --seeds 100 --out more.jsonl.gz  # replay with -Dconsul.recording=FILE

Consul listens on loopback only, and does not look for updates. No answer depends on time: all checks have long TTLs.
"""
import argparse, contextlib, gzip, http.client, json, pathlib, random, subprocess, tempfile, time
from urllib.parse import quote

IDS = ["web", "web-1", "db/1 é"]
NAMES = ["web", "web", "db"]
STATES = ["passing", "passing", "warning", "critical"]
TAGS = ["blue", "Blue", "v1", "", "traefik.http.routers.web.rule=" + "Host(`a.example`) || " * 14]
INVALID = [{"Name": ""}, {"Port": "many"}, {"Tags": "blue"}, {"Colour": "red"}, {"Weights": {"Passing": 0, "Warning": 1}},
           {"Weights": {"Passing": 1, "Warning": -1}}, {"Check": {"TTL": "soon"}}, {"Check": {"TTL": "1h", "Status": "fine"}},
           {"Meta": {"consul-fields": "x"}}, {"Meta": {"a": "x" * 513}}, {"Address": "0.0.0.0"}, {"Address": "::"}]
FILTERS = {
    "health/service": ['Service.Port == 80', '"blue" in Service.Tags', 'Service.Meta.rack == "7"', 'Service.Meta.rack != "7"',
                       'Service.Tags is empty', 'Checks.Status == "warning"', 'Checks.Status != "passing"',
                       'not (Checks.Status == "critical")', 'rack in Service.Meta', 'Service.Weights.Warning == 1'],
    "catalog/service": ['ServicePort != 80', 'v1 not in ServiceTags', 'ServiceName matches "^w"', 'Colour == red'],
    "agent/services": ['Service == web and Port == 80', 'Kind == ""', 'EnableTagOverride == true'],
    "agent/checks": ['Status != passing', 'ServiceName == db or Name == alive'],
}


class Requests(random.Random):
    def some(self, chance, **fields):
        return {name: self.choice(values) for name, values in fields.items() if self.random() < chance}

    def check(self):
        if self.random() < 0.15:
            return self.choice([{}, {"HTTP": ""}])
        return {"TTL": self.choice(["1h", "2h30m"]), **self.some(0.7, Status=STATES),
                **self.some(0.2, Name=["alive"], Notes=["see the runbook"], DeregisterCriticalServiceAfter=["3h", "0s"], Timeout=["0s"])}

    def service(self, id):
        body = {"Name": "web"} if id == "web" else {"ID": id, "Name": NAMES[IDS.index(id)]}
        body.update(self.some(0.7, Port=[80, 443], Address=["127.0.0.2", "127.0.0.3", ""], Check=[self.check()]))
        body.update(self.some(0.5, Tags=[self.sample(TAGS, self.randrange(4))]))
        body.update(self.some(0.2, Checks=[[self.check() for _ in range(self.randrange(3))], None],
                              Meta=[{"rack": "7"}, {"rack": "", "zone": "a"}, None], EnableTagOverride=[True, False],
                              Weights=[{"Passing": 3, "Warning": 1}, {"Passing": 2}], Kind=[""], Connect=[{}, None],
                              TaggedAddresses=[{"wan": {"Address": "127.0.0.9", "Port": 8443}}, {}]))
        return {**body, **self.choice(INVALID)} if self.random() < 0.12 else body

    def write(self, checks):
        id = self.choice(IDS)
        check = quote(self.choice(checks + ["service:" + id]))
        switch = "?enable=" + self.choice(["true", "true&reason=new+disk", "false", "false", "0", "false", "maybe", ""])
        added = {"Name": "disk of " + id, "ServiceID": id, "TTL": "1h",
                 **self.some(0.5, ID=["extra:" + id, "service:" + id], Status=STATES), **self.some(0.1, Notes=["full?"])}
        weights, requests = zip(
            (6, ("service/register", self.service(id))),
            (2, ("service/register?replace-existing-checks" + self.choice(["", "=true", "=false"]), self.service(id))),
            (2, ("service/deregister/" + quote(id), None)),
            (3, ("service/maintenance/" + quote(id) + switch, None)),
            (2, ("maintenance" + switch, None)),
            (3, ("check/register", added)),
            (2, ("check/deregister/" + check, None)),
            (5, (f"check/{self.choice(['pass', 'pass', 'warn', 'fail'])}/{check}{self.choice(['', '?note=so+far'])}", None)),
            (2, ("check/update/" + check, {"Status": self.choice(STATES + ["fine"]), **self.some(0.5, Output=["95 %", "x" * 300])})))
        path, body = self.choices(requests, weights)[0]
        return "PUT", "/v1/agent/" + path, body

    def read(self):
        name = self.choice(NAMES + ["WEB", "none"])
        tags = self.choice(["", "", "?tag=blue", "?tag=BLUE&tag=v1"])
        topic = self.choice(sorted(FILTERS))
        filtered = topic + ("" if topic.startswith("agent") else "/" + name) + "?filter=" + quote(self.choice(FILTERS[topic]))
        return "GET", "/v1/" + self.choice([
            "agent/services", "agent/service/" + quote(self.choice(IDS)), "catalog/services", "catalog/node/NODE",
            f"catalog/service/{name}{tags}", f"health/service/{name}{tags}", f"health/service/{name}?passing=false",
            "health/checks/" + name, "health/node/NODE", "health/state/" + self.choice(STATES + ["any"]), filtered, filtered]), None


def call(port, method, path, body=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
        connection.request(method, path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        text = response.read().decode()
    without_indexes = lambda fields: {name: value for name, value in fields.items() if not name.endswith(("Index", "Hash"))}
    return response.status, json.loads(text, object_hook=without_indexes) if response.status == 200 and text else text


@contextlib.contextmanager
def consul(program, port):
    with tempfile.TemporaryDirectory() as directory:
        config = pathlib.Path(directory, "consul.json")
        config.write_text(json.dumps(dict(
            node_name="NODE", node_id="00000000-0000-0000-0000-000000000001", bind_addr="127.0.0.1", client_addr="127.0.0.1",
            disable_update_check=True, connect=dict(enabled=False), check_update_interval="0s",
            ports=dict(http=port, serf_lan=port + 1, server=port + 2, serf_wan=-1, dns=-1, grpc=-1))))
        process = subprocess.Popen([program, "agent", "-dev", f"-config-file={config}"], stdout=subprocess.DEVNULL)
        try:
            for _ in range(600):
                with contextlib.suppress(OSError):
                    status, nodes = call(port, "GET", "/v1/health/service/consul")
                    if status == 200 and nodes and nodes[0]["Node"]["TaggedAddresses"]:
                        break
                time.sleep(0.1)
            else:
                raise SystemExit(f"Consul has not started; are the ports {port} to {port + 2} free?")
            yield
        finally:
            process.kill()
            process.wait()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("consul")
    parser.add_argument("--seeds", type=lambda count: range(1, int(count) + 1), default=[1, 2, 3, 15, 21], help="how many")
    parser.add_argument("--port", type=int, default=22500, help="first of three")
    parser.add_argument("--out", type=pathlib.Path, default=pathlib.Path(__file__).parent / "../resources/consul/answers.jsonl.gz")
    options = parser.parse_args()
    lines = []

    def record(method, path, body=None):
        status, answer = call(options.port, method, path, body)
        lines.append(json.dumps(dict(seed=seed, method=method, path=path, body=body, status=status, answer=answer)) + "\n")
        return answer

    for seed in options.seeds:
        requests, checks = Requests(seed), []
        with consul(options.consul, options.port):
            for _ in range(70):
                record(*requests.write(checks))
                checks = sorted(record("GET", "/v1/agent/checks"))
                record("GET", "/v1/health/service/web?passing")
                record(*requests.read())
    options.out.write_bytes(gzip.compress("".join(lines).encode(), mtime=0))


if __name__ == "__main__":
    main()
