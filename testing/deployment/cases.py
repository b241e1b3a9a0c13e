"""The cases of .ci/deployment. The arguments are the homes of Java 17 and 25, and optionally the names of some cases."""
import collections
import concurrent.futures
import contextlib
import json
import os
import re
import shutil
import signal
import sys
import threading
import time
import traceback

from processes import FOLDER, MIB, Application, Peers, buildpack_options, request, wait

JAVA_17, JAVA_25 = sys.argv[1:3]


@contextlib.contextmanager
def visitors(application):
    """Requests the page and the health again and again. All requests must succeed."""
    done = threading.Event()

    def visit(path, pause):
        while not done.wait(pause):
            application.call("GET", path)

    with concurrent.futures.ThreadPoolExecutor() as threads:
        visits = [threads.submit(visit, "/page", 0), threads.submit(visit, "/actuator/health", 0.5)]
        try:
            yield
        finally:
            done.set()
        for one in visits:
            one.result()


def memory(cleanup, name, java, web):
    """An application with the options of the buildpacks moves much data while it serves pages."""
    options = buildpack_options(java, web)
    print(" ", *options)
    first = Application(cleanup, f"{name}-first", java, web, options).healthy()
    peaks = {}

    def measure(what, application=first):
        assert not re.search("OutOfMemoryError|Cannot reserve|[Rr]eopen", application.text()), f"see {application.log}"
        peaks[what] = int(application.call("POST", "/peak")) / MIB
        print(f"  {peaks[what]:4.1f} MiB  {what}")

    def replicated():
        wait("both nodes have all rows", lambda: second.call("GET", "/files") == first.call("GET", "/files"))

    for _ in range(30):
        first.call("POST", "/files?rows=100&bytes=20000")
    with visitors(first):
        second = Application(cleanup, f"{name}-second", java, web, options, first).ready()
        replicated()
        assert "Snapshot for peers created" in first.text(), "the new node has taken no snapshot"
        measure("sending a snapshot of 60 MB")
        measure("receiving it", second)
        for _ in range(3):
            first.call("POST", "/backup")
        measure("backups")
        first.call("POST", "/files?rows=16&bytes=1048576")
        replicated()
        measure("sending a transaction of 16 MiB")
        measure("receiving that transaction", second)
        first.call("POST", "/durable?count=10")
        for _ in range(5):
            first.call("POST", "/files?rows=4&bytes=200000")
        wait("the subscribers have all rows", lambda: first.call("GET", "/durable") == "200")
        measure("durable subscriptions")
        insert = [["INSERT INTO notes VALUES (?, ?)", [f"large-{row}", "x" * 1_000_000]] for row in range(7)]
        first.call("POST", "/v1/transactions", insert, first.api)
        assert len(first.call("POST", "/v1/queries", "SELECT group_concat(text) FROM notes", first.api)) > 7_000_000
        measure("a request and a response of 7 MB on the port of the HTTP API")
    second.kill()
    first.kill()

    first = Application(cleanup, f"{name}-among-peers", java, web, options).healthy()
    peers = Peers(cleanup, f"{name}-peers", JAVA_17, 30, first)

    def converged(rows):
        wait("all nodes have all rows", lambda: peers.run("SELECT count(*) FROM files") == {rows} == {int(first.call("GET", "/files"))})

    first.call("POST", "/files?rows=1&bytes=1")
    converged(1)
    with visitors(first):
        peers.process.send_signal(signal.SIGSTOP)  # what the node sends has to wait
        for _ in range(30):
            first.call("POST", "/files?rows=1&bytes=50000")
        peers.process.send_signal(signal.SIGCONT)
        first.call("POST", "/files?rows=4&bytes=500000")
        peers.run("INSERT INTO files VALUES (hex(randomblob(16)), randomblob(200000))")
        converged(65)
    measure("30 peers", first)
    assert min(peaks.values()) > 0, "the application does not see its direct memory"
    assert web == "webflux" or max(peaks.values()) <= 5, "the process takes more than half of its direct memory"


def limits(_, name):
    """Health has a status while the application has used up a resource. A full heap or metaspace ends the process instead."""
    # Root has no limit of threads, and another user has one for all of its processes.
    launcher = ["prlimit", "--nofile=600"]
    resources = ["direct-memory", "files"]
    if os.geteuid() == 0:
        launcher += ["--nproc=300", "setpriv", "--reuid=61234", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]
        resources.append("threads")
    else:
        print("  NOT TESTED: the limit of threads, which needs root")
    # Tomcat has one thread, since a new one could not read a request at these limits.
    options = [*buildpack_options(JAVA_17, "webmvc"), "-Dserver.tomcat.threads.max=1", "-Dserver.tomcat.threads.min-spare=1"]
    for resource in resources:
        with contextlib.ExitStack() as own:
            application = Application(own, f"{name}-{resource}", JAVA_17, "webmvc", options, launcher=launcher).healthy()
            with application.connect() as connection:  # a new one needs a file
                request(connection, "GET", "/actuator/health")
                statuses = collections.Counter()
                for _ in range(8):
                    failure = request(connection, "POST", f"/limit/{resource}")[1]
                    assert re.search("OutOfMemoryError|Too many open files", failure), failure
                    code, text = request(connection, "GET", "/actuator/health")
                    assert code in (200, 503), f"{resource}: {code} {text}"
                    statuses[json.loads(text)["status"]] += 1
                    if code == 503:  # Tomcat closes the connection after this status
                        break
                    time.sleep(1)  # lets idle threads end, whose share the application then takes too
                print(f"  {resource}: {dict(statuses)}")


def tracing(cleanup, name):
    """OpenTelemetry's agent records each statement of the application once, in its request, and none of Corrosion's."""
    options = [f"-javaagent:{FOLDER}/opentelemetry-javaagent.jar", "-Dotel.traces.exporter=logging-otlp", "-Dotel.metrics.exporter=none",
               "-Dotel.logs.exporter=none", "-Dotel.bsp.schedule.delay=100", "-Dotel.bsp.max.queue.size=100000"]
    application = Application(cleanup, f"{name}-named", JAVA_17, "webmvc", [*options, "-Dcorrosion.database.name=orders"]).ready()
    seen, faults = set(), []

    def new_traces():
        """Returns the names of the spans of each new trace, by the name of its root. A request marks the end of the export."""
        def spans():
            return [span for line in re.findall(r'(\{"resource".*)\n', application.text())
                    for scope in json.loads(line)["scopeSpans"] for span in scope["spans"] if span["spanId"] not in seen]

        application.call("GET", "/actuator")
        wait("the agent has exported its spans", lambda: any(span["name"] == "GET /actuator" for span in spans()))
        new = spans()
        seen.update(span["spanId"] for span in new)
        return [(root["name"], sorted(span["name"] for span in new if span["traceId"] == root["traceId"] and span is not root))
                for root in new if not root.get("parentSpanId") and root["name"] not in ("GET /actuator", "GET /heard")]

    def expect(what, wanted):
        traces = [(root, [span.split()[0] for span in spans]) for root, spans in new_traces()]
        print(f"  {what}: {len(traces)} traces, {sum(len(spans) for _, spans in traces)} further spans")
        if traces != wanted:
            faults.append(f"{what}: {str(traces)[:300]}")

    expect("start with a named database", [])
    application.kill()
    application = Application(cleanup, name, JAVA_17, "webmvc", options).ready()
    expect("start", [])
    time.sleep(30)
    expect("30 idle seconds", [])
    application.call("POST", "/sql/live")
    expect("new live queries", [("POST /sql/live", [])])
    peer = Peers(cleanup, f"{name}-peer", JAVA_17, 1, application)
    peer.run("INSERT INTO sessions VALUES ('expired', '2020-01-01')")
    for number in range(50):
        peer.run(f"INSERT INTO notes VALUES ('{number}', 'text')")
    wait("the listener has all rows", lambda: application.call("GET", "/heard") == "50")
    wait("the row has expired", lambda: peer.run("SELECT count(*) FROM sessions") == {0})
    expect("a new peer and its 50 writes", [])
    application.call("GET", "/actuator/health")
    expect("health", [("GET /actuator/health", [])])
    for way, inserts, selects in (("template", 1, 1), ("node", 1, 1), ("jdbc", 1, 1), ("transaction", 2, 2), ("suspended", 3, 1)):
        for _ in range(2):  # the second call finds its statements prepared
            application.call("POST", f"/sql/{way}")
        expect(way, 2 * [(f"POST /sql/{way}", inserts * ["INSERT"] + selects * ["SELECT"])])
    assert not faults, "\n".join(faults)


CASES = {
    "tracing": tracing,
    "limits": limits,
    "webmvc-17": lambda *case: memory(*case, JAVA_17, "webmvc"),
    "webmvc-25": lambda *case: memory(*case, JAVA_25, "webmvc"),
    "webflux-17": lambda *case: memory(*case, JAVA_17, "webflux"),
    "webflux-25": lambda *case: memory(*case, JAVA_25, "webflux"),
}


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    shutil.rmtree(FOLDER / "runs", ignore_errors=True)
    failed = []
    for name in sys.argv[3:] or CASES:
        if name.endswith("-25") and not JAVA_25:
            print(f"NOT TESTED: {name}, since this machine has no JDK 25")
            continue
        print(f"== {name}")
        try:
            with contextlib.ExitStack() as cleanup:
                CASES[name](cleanup, name)
        except (AssertionError, OSError):
            traceback.print_exc()
            failed.append(name)
    sys.exit(f"failed: {' '.join(failed)}; the logs are in {FOLDER}/runs" if failed else 0)


main()
