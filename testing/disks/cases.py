"""The cases of .ci/disks, which runs this script in namespaces of its own."""
import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import signal
import sys
import tempfile

from machines import Node, run, wait

SAMPLE = "sample-app/target/sample-app.jar"
AGENT = "tools/corrosion-agent/target/*-exec.jar"


def rollout(cleanup, root):
    """The disk of orders stalls while stock is replaced, and recovers. Then it stalls again, and orders is stopped at once."""

    def start(number, service):
        return Node(cleanup, root, number, SAMPLE, "server.port", f"--spring.profiles.active={service}").start()

    def lists(caller, node):
        return f':{node.port}"' in caller.call("/api/services")[1]

    def calls(caller, service, node):
        return f'"name":"{node.name}"' in caller.call(f"/api/call/{service}")[1]

    orders, old = start(0, "orders"), start(1, "stock")
    wait("the services call each other", lambda: calls(orders, "stock", old) and calls(old, "orders", orders))
    with orders.disk.stalled():
        new = start(2, "stock")
        wait("the new instance is registered", lambda: lists(old, new))
        wait("orders finds it", lambda: lists(orders, new))
        old.process.terminate()
        wait("the old instance has stopped", lambda: old.process.poll() is not None)
        wait("the health of orders is DOWN", lambda: orders.status("/actuator/health") == 503)
        for path in ("health/readiness", "health/liveness", "corrosion", "metrics/corrosion.problems"):
            assert orders.status(f"/actuator/{path}") == 200, path
        for _ in range(10):
            assert calls(orders, "stock", new) and calls(new, "orders", orders), "a call has failed"
    wait("orders has recovered", lambda: orders.status("/actuator/health") == 200)

    with orders.disk.stalled():
        orders.process.terminate()
        wait("stock drops orders", lambda: lists(new, new) and not lists(new, orders))
        wait("orders has closed its port", lambda: orders.status("/api/whoami") == 0)
        wait("its nodes have stopped", lambda: orders.log.read_text().count("stops without waiting for its files") >= 2)
    wait("its process has ended", lambda: orders.process.poll() is not None)


def power(cleanup, root):
    """Agents lose power while they write. Transactions stay whole, and none is lost that another node has shown."""
    agents = [Node(cleanup, root, number, AGENT, "corrosion.http.port") for number in range(3)]
    numbers, shown = itertools.count(), set()
    for agent in agents:
        (agent.directory / "schema").mkdir()
        (agent.directory / "schema/t.sql").write_text("CREATE TABLE t (id TEXT PRIMARY KEY NOT NULL, tx INTEGER, node TEXT);")

    def start(some):
        for agent in some:
            agent.start()
        wait("the agents are ready", lambda: all(agent.status("/v1/ready") == 200 for agent in agents))

    def transactions(agent, except_of=""):
        status, text = agent.call("/v1/queries", ["SELECT tx, count(*) FROM t WHERE node <> ? GROUP BY tx", [except_of]])
        events = map(json.loads, text.splitlines() if status == 200 else [])
        return dict(event["row"][1] for event in events if "row" in event)

    def write(agent):
        while agent.process.poll() is None:
            tx = next(numbers)
            agent.call("/v1/transactions", [["INSERT INTO t VALUES (?, ?, ?)", [f"{tx}-{k}", tx, agent.name]] for k in range(3)])

    def have_shown(count):
        for agent in agents:
            shown.update(transactions(agent, except_of=agent.name))
        return len(shown) >= count

    start(agents)
    for hit in (agents, agents[:1], agents):
        with concurrent.futures.ThreadPoolExecutor(len(hit)) as threads:
            writers, wanted = threads.map(write, hit), len(shown) + 500
            try:
                wait("transactions have reached other nodes", lambda: have_shown(wanted))
            finally:
                for agent in hit:
                    agent.kill()
            list(writers)
        for agent in hit:
            agent.disk.lose_power()
        start(hit)
        wait("none of them is lost", lambda: all(shown <= transactions(agent).keys() for agent in agents))
        wait("the agents are equal", lambda: transactions(agents[0]) == transactions(agents[1]) == transactions(agents[2]))
        assert set(transactions(agents[0]).values()) == {3}, "a transaction is torn"


CASES = {"rollout": rollout, "power": power}

signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
run("ip", "link", "set", "lo", "up")
for name in sys.argv[1:] or CASES:
    print(f"== {name}")
    with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:
        CASES[name](stack, pathlib.Path(directory, name))
