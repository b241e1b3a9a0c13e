#!/usr/bin/env python3
"""Records what a real Eureka server answers to seeded sequences of requests. EurekaRecordingTests replays them.

    record.py server/target/server.jar                                  # replaces the recording of the tests
    record.py server/target/server.jar --seeds 100 --out more.jsonl.gz  # replay with -Deureka.recording=FILE

No answer depends on time: leases are long, and the server's cache is off.
"""
import argparse, gzip, json, pathlib, random, re
from urllib.parse import quote, urlencode
from xml.sax.saxutils import escape

from processes import Processes, send, wait_until

INSTANCES = [("orders", "a:orders:8080"), ("Orders", "orders-2"), ("orders", "b é+1"), ("stock", "stock-1"), ("stock", None)]
STATUSES = ["UP", "UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN"]
KEYS = ["zone", "management.port", "snake_case", "prometheus.io/path", "größe", "1st", "two words"]
VALUES = ["a", "8081", "<b>&amp;\"'</b>", "Zürich 🚀", "]]>", "x y", "a\\b/c"]


def instance(chance, app, key):
    fields = {"app": app, "hostName": chance.choice(["localhost", "127.0.0.2"]) if key else "127.0.0.3", "ipAddr": "127.0.0.2",
              "status": chance.choice(STATUSES), "lastDirtyTimestamp": str(dirty(chance)),
              "port": {"$": chance.choice([8080, "8081"]), "@enabled": chance.choice(["true", "true", "false"])},
              "securePort": {"$": 8443, "@enabled": chance.choice(["false", "false", "true"])},
              "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
              "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": chance.choice([3600, 7200])}}
    optional = {"vipAddress": chance.choice([app.lower(), "orders,shop", "Shop"]), "secureVipAddress": app.lower(),
                "metadata": {name: chance.choice(VALUES) for name in chance.sample(KEYS, chance.randrange(4))},
                "homePageUrl": "http://localhost:8080/", "healthCheckUrl": "http://localhost:8080/health?a=1&b=2"}
    fields.update({name: value for name, value in optional.items() if chance.random() < 0.8})
    if key:
        fields["instanceId"] = key
    if chance.random() < 0.15:
        fields[chance.choice(["overriddenstatus", "overriddenStatus"])] = chance.choice(STATUSES)
    if key and chance.random() < 0.1:
        fields["dataCenterInfo"] = {"@class": "com.netflix.appinfo.AmazonInfo", "name": "Amazon",
                                    "metadata": {"instance-id": "i-1", "availability-zone": "a"}}
    if chance.random() < 0.06:
        fields.pop(chance.choice(["hostName", "ipAddr", "app", "dataCenterInfo", "status", "securePort"]))
    return fields


def dirty(chance):
    return chance.choice([1000, 2000, 2000, 3000, 4000])


def xml(name, value):
    if not isinstance(value, dict):
        return f"<{name}>{escape(str(value))}</{name}>"
    attributes = "".join(f' {key[1:]}="{text}"' for key, text in value.items() if key[0] == "@")
    children = "".join(xml(key.replace("overriddenStatus", "overriddenstatus"), child) for key, child in value.items()
                       if key[0] not in "@$" and not set(key) & set("/ 1"))
    return f"<{name}{attributes}>{value.get('$', '')}{children}</{name}>"


def change(chance):
    app, key = chance.choice(INSTANCES)
    path = f"apps/{app}/{quote(key or '127.0.0.3', safe=chance.choice([':', '']))}"
    kind = chance.randrange(12)
    if kind < 4:
        return "POST", f"apps/{app}", json.dumps({"instance": instance(chance, app, key)})
    if kind == 4:
        return "POST", f"apps/{chance.choice([app, app, 'other'])}", xml("instance", instance(chance, app, key))
    if kind < 7:
        return "PUT", path + chance.choice(["", f"?status={chance.choice(STATUSES)}&lastDirtyTimestamp={dirty(chance)}"]), None
    if kind < 9:
        return "PUT", f"{path}/status?value={chance.choice(STATUSES)}" + chance.choice(["", f"&lastDirtyTimestamp={dirty(chance)}"]), None
    if kind == 9:
        return "DELETE", f"{path}/status" + chance.choice(["", f"?value={chance.choice(STATUSES)}"]), None
    if kind == 10:
        return "PUT", f"{path}/metadata?" + urlencode({chance.choice(KEYS): chance.choice(VALUES)}), None
    return "DELETE", path, None


def lookup(chance):
    app, key = chance.choice(INSTANCES)
    key = quote(key or "127.0.0.3")
    return chance.choice([f"apps/{app}", f"apps/{app}/{key}", f"instances/{key}", "apps/delta",
                          f"{chance.choice(['vips', 'svips'])}/{chance.choice(['orders', 'shop', 'stock'])}"])


def record(port, seed, steps):
    chance = random.Random(seed)

    def step(method, path, body=None):
        headers = {"Accept": chance.choice(["application/json", "application/xml"])}
        if body:
            headers["Content-Type"] = "application/xml" if body[0] == "<" else "application/json"
        status, answer = send(port, method, "/eureka/" + path, body, headers)
        if path == "apps/delta":  # it has the changes of earlier seeds; only its hash code is compared
            answer = re.search(r'apps__hashcode(?:":"|>)(\w*)', answer)[1]
        return {"seed": seed, "method": method, "path": path, "headers": headers, "body": body or "", "status": status,
                "answer": answer if method == "GET" and status == 200 else ""}

    for _ in range(steps):
        yield step(*change(chance))
        yield step("GET", chance.choice(["apps", "apps/"]))
        yield step("GET", lookup(chance))
    for app, key in INSTANCES:
        yield step("DELETE", f"apps/{app}/{quote(key or '127.0.0.3')}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server")
    parser.add_argument("--seeds", type=int, default=6)
    parser.add_argument("--steps", type=int, default=80)
    parser.add_argument("--out", default=pathlib.Path(__file__).parent.parent / "resources/eureka/answers.jsonl.gz")
    options = parser.parse_args()
    with Processes() as processes, gzip.GzipFile(options.out, "wb", mtime=0) as out:
        server = processes.jar("eureka", options.server, "--eureka.server.use-read-only-response-cache=false",
                               "--eureka.server.response-cache-auto-expiration-in-seconds=0")
        wait_until("Eureka answers", lambda: send(server.port, "GET", "/eureka/apps")[0] == 200)
        for seed in range(options.seeds):
            for step in record(server.port, seed, options.steps):
                out.write(json.dumps(step, ensure_ascii=False).encode() + b"\n")


if __name__ == "__main__":
    main()
