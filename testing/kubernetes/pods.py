"""Watches the pods of the cluster, keeps their logs, and sends them calls and writes."""

import itertools
import json
import re
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def sh(script, stdin=""):
    return subprocess.run(["bash", "-euc", script], input=stdin, stdout=subprocess.PIPE, text=True, check=True, timeout=400).stdout


def wait_until(what, condition, seconds=240):
    """Returns the seconds that it has waited."""
    began = time.monotonic()
    while not condition():
        assert time.monotonic() - began < seconds, f"gave up waiting until {what}"
        time.sleep(0.5)
    return time.monotonic() - began


class Pod:
    def __init__(self, content):
        metadata, status = content["metadata"], content["status"]
        container = status.get("containerStatuses", [{}])[0]
        self.name, self.uid, self.app = metadata["name"], metadata["uid"], metadata["labels"].get("app")
        self.address, self.phase = status.get("podIP"), status["phase"]
        self.stopping = "deletionTimestamp" in metadata
        self.ready = container.get("ready", False) and not self.stopping
        self.restarts = container.get("restartCount", 0)
        self.running = "running" in container.get("state", {})

    def request(self, path, form=None):
        """Returns the status and the body, or the first data line of a stream. The status is 0 without an answer."""
        port = 8090 if path.startswith("/actuator") else 8080
        try:
            with HTTP.open(f"http://{self.address}:{port}{path}", form and form.encode(), 40) as answer:
                is_stream = answer.headers.get_content_type() == "text/event-stream"
                data = (line for line in answer if line.startswith(b"data:"))
                return answer.status, (next(data, b"") if is_stream else answer.read()).decode()
        except urllib.error.HTTPError as e:
            return e.code, e.read().decode()
        except OSError as e:
            return 0, str(e)

    def health(self):
        return self.request("/actuator/health/corrosion")[1]


class Pods:
    def __init__(self, folder, namespace="default"):
        self.folder = folder
        self.namespace = namespace
        self.by_uid = {}
        self.have_been_ready = set()
        self.acknowledged = set()
        self.numbers = itertools.count()
        self.watch = subprocess.Popen(["kubectl", "get", "--raw", f"/api/v1/namespaces/{namespace}/pods?watch=1"], stdout=subprocess.PIPE)
        threading.Thread(target=self._follow, daemon=True).start()

    def _follow(self):
        for line in self.watch.stdout:
            event = json.loads(line)
            pod = Pod(event["object"])
            self.by_uid[pod.uid] = pod
            if event["type"] == "DELETED":
                del self.by_uid[pod.uid]
            if pod.ready:
                self.have_been_ready.add(pod.uid)
            file = self.folder / f"{pod.name}-{pod.uid[:4]}-{pod.restarts}.log"
            if pod.running and not file.exists():
                with open(file, "w") as log:
                    subprocess.Popen(["kubectl", "logs", "-n", self.namespace, "-f", pod.name], stdout=log, stderr=log)

    def of(self, *apps):
        return sorted((pod for pod in list(self.by_uid.values()) if pod.app in apps), key=lambda pod: pod.name)

    def ready(self, *apps):
        return [pod for pod in self.of(*apps) if pod.ready]

    @contextmanager
    def traffic(self, app="orders", writes_every=5):
        """Sends five requests a second to the ready pods, as an Ingress would that learns of each stop in time. Yields the failures."""
        failures, sent, done = [], [], threading.Event()

        def send(number):
            ready = self.ready(app)
            if not ready:
                return failures.append("no pod is ready")
            pod, writes = ready[number % len(ready)], number % writes_every == 0
            status, body = pod.request("/greetings", f"text=row-{number}") if writes else pod.request("/order")
            if status == 200 and writes:
                self.acknowledged.add(f"row-{number}")
            elif status != 200 and (status or pod.uid in [each.uid for each in self.ready(app)]):
                failures.append(f"{pod.name}: {status} {body}")

        def keep_sending():
            while not done.wait(0.2):
                sent.append(executor.submit(send, next(self.numbers)))

        with ThreadPoolExecutor(200) as executor:
            sender = executor.submit(keep_sending)
            try:
                yield failures
            finally:
                done.set()
                sender.result()
                for request in sent:
                    request.result()
                print(f"   {len(failures)} of {len(sent)} requests have failed")
        assert sent

    def lost_rows(self, pod):
        status, event = pod.request("/greetings")
        assert status == 200, event
        return self.acknowledged - set(json.loads(event.removeprefix("data:")))


@contextmanager
def dropping(*matches):
    """Drops the packets between pods that match one of these expressions of nftables."""
    rules = "".join(f"{match} drop\n" for match in matches)
    sh("nft -f -", "table ip test {\nchain forward {\ntype filter hook forward priority 0\n" + rules + "}\n}\n")
    try:
        yield
    finally:
        sh("nft delete table ip test")


@contextmanager
def upstream_dns(wildcard):
    """Replaces the DNS outside the cluster by a socket that never answers. With the wildcard, all names below lan.test have its address."""

    def configure(corefile):
        sh("kubectl -n kube-system patch configmap coredns --patch-file /dev/stdin", json.dumps({"data": {"Corefile": corefile}}))
        sh("kubectl -n kube-system delete pod -l k8s-app=kube-dns; kubectl -n kube-system rollout status deployment/coredns")

    before = sh("kubectl -n kube-system get configmap coredns -o jsonpath={.data.Corefile}")
    machine = sh("kubectl get nodes -o jsonpath={.items[0].status.addresses[0].address}")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
        silent.bind((machine, 0))
        plugins = f"forward . {machine}:{silent.getsockname()[1]}\n"
        corefile = re.sub(r"forward \. \S+( \{.*?\})?", "", before, flags=re.S).replace("cache 30", plugins + "cache 30")
        if wildcard:
            corefile += 'lan.test:53 {\ntemplate IN A {\nanswer "{{ .Name }} 30 IN A ' + machine + '"\n}\ntemplate ANY ANY\n}\n'
        configure(corefile)
        try:
            yield
        finally:
            configure(before)
