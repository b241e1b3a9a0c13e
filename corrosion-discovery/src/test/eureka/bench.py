#!/usr/bin/env python3
"""Measures two agents and two Eureka servers, one pair after the other, with the same instances. Needs wrk.

    bench.py 'bin/corrosion agent' server/target/server.jar

Ends with an error if the agents miss a target: a registration in the other one's answer within 50 ms (p99), twice as many
fetches and heartbeats a second as Eureka, and less memory.
"""
import argparse, concurrent.futures, os, re, statistics, subprocess, sys, time

from processes import Processes, free_port, send, url, wait_until

PER_APPLICATION = 10
HEARTBEATS = """
local n = 0
request = function()
  n = (n + 1) %% %d
  return wrk.format("PUT", "/eureka/apps/APP-" .. math.floor(n / %d) .. "/host:app:" .. n .. "?status=UP&lastDirtyTimestamp=1000", nil, "")
end
"""


def register(port, number):
    app, home = f"APP-{number // PER_APPLICATION}", f"http://127.0.{number // 250}.{number % 250 + 1}:8080/"
    host = home.split("/")[2].split(":")[0]
    instance = {"instanceId": f"host:app:{number}", "app": app, "hostName": host, "ipAddr": host, "status": "UP",
                "vipAddress": app.lower(), "secureVipAddress": app.lower(), "port": {"$": 8080, "@enabled": "true"},
                "homePageUrl": home, "statusPageUrl": home + "actuator/info", "healthCheckUrl": home + "actuator/health",
                "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
                "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 3600}, "lastDirtyTimestamp": "1000",
                "metadata": {"management.port": "8080", "zone": "abc"[number % 3]}}
    status, answer = send(port, "POST", f"/eureka/apps/{app}", {"instance": instance})
    assert status == 204, (status, answer)
    return app


def rate(port, *arguments):
    """Returns the median of three runs of 4 s, after one to warm up."""
    def run():
        output = subprocess.check_output(["wrk", "-t1", "-c8", "-d4s", *arguments, f"http://127.0.0.1:{port}/eureka/apps"], text=True)
        assert "Non-2xx" not in output, output
        return float(re.search(r"Requests/sec:\s*(\S+)", output)[1])
    return statistics.median([run() for _ in range(4)][1:])


def resident(process):
    with open(f"/proc/{process.pid}/status") as status:
        return int(re.search(r"VmRSS:\s*(\d+)", status.read())[1]) / 1024


def measure(processes, first, second, instances, samples):
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        began = time.monotonic()
        list(pool.map(lambda number: register(first.port, number), range(instances)))
        figures = {"registrations a second": instances / (time.monotonic() - began)}
    for server in (first, second):
        wait_until("both list all instances", lambda: send(server.port, "GET", "/eureka/apps")[1].count('"instanceId"') == instances)
    delays = []
    for number in range(instances, instances + samples):
        began = time.monotonic()
        path = f"/eureka/apps/APP-{number // PER_APPLICATION}"
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            pool.submit(register, first.port, number)
            while f'"host:app:{number}"' not in send(second.port, "GET", path)[1]:
                assert time.monotonic() - began < 120
                time.sleep(0.002 if samples > 10 else 0.02)
            delays.append((time.monotonic() - began) * 1000)
    figures["registered until in the other's answer, p50 (ms)"] = statistics.median(delays)
    figures["the same, p99 (ms)"] = sorted(delays)[int(len(delays) * 0.99)]
    script = os.path.join(processes.directory.name, "heartbeats.lua")
    with open(script, "w") as out:
        out.write(HEARTBEATS % (instances, PER_APPLICATION))
    json = ["-H", "Accept: application/json"]
    figures["full fetches a second, gzip"] = rate(second.port, *json, "-H", "Accept-Encoding: gzip")
    figures["full fetches a second, plain"] = rate(second.port, *json)
    figures["heartbeats a second"] = rate(first.port, "-s", script)
    figures["resident memory, the larger (MiB)"] = max(resident(first), resident(second))
    return figures


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("agent")
    parser.add_argument("server", nargs="?")
    parser.add_argument("--instances", type=int, default=2000)
    options = parser.parse_args()
    with Processes() as processes:
        here = measure(processes, *processes.agents(options.agent, 2), options.instances, 300)
    there = {}
    if options.server:
        with Processes() as processes:
            ports = [free_port(), free_port()]
            # Eureka takes a URL with its own host name for itself.
            servers = [processes.jar(f"eureka-{port}", options.server, "--eureka.instance.hostname=localhost",
                                     f"--eureka.client.service-url.defaultZone={url(peer)}", port=port, java=["java", "-Xmx256m"])
                       for port, peer in zip(ports, reversed(ports))]
            wait_until("Eureka answers", lambda: all(send(port, "GET", "/eureka/apps/NONE")[0] == 404 for port in ports))
            there = measure(processes, *servers, options.instances, 3)
    print("| figure | agents | Eureka |", "| --- | --- | --- |", sep="\n")
    for name, value in here.items():
        print(f"| {name} | {value:.0f} | {there.get(name, float('nan')):.0f} |")
    missed = [name for name, value in here.items()
              if ("p99" in name and value > 50) or ("memory" in name and value >= there.get(name, float("inf")))
              or (name.startswith(("full", "heartbeats")) and value < 2 * there.get(name, 0))]
    sys.exit(f"Missed: {missed}" if missed else 0)


if __name__ == "__main__":
    main()
