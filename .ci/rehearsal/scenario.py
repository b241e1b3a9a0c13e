"""Follows docs/start/kubernetes.md, and checks what it promises."""

import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import yaml
from cluster import Cluster
from sources import ROOT, section


def follow(heading, pod):
    """Runs the curl commands of a section in a pod, as a forwarded port does. Each must print its comment."""
    commands = re.findall(r"^(curl .*?) +# (.*)", section(heading), re.M)
    assert commands, f"the section '{heading}' has no curl command"
    for command, expected in commands:
        # A stream is read up to its first line, however long that takes.
        command = re.sub(r"-m \d+", "-N -m 120", re.sub(r"localhost:\d+", "localhost:8080", command))
        with subprocess.Popen(["ip", "netns", "exec", pod.namespace, *command.split(), "--noproxy", "*"], stdout=subprocess.PIPE) as curl:
            output = curl.stdout.readline().decode()
            curl.terminate()
        assert expected in output, f"'{command}' in {pod.name} has printed: {output}"


def await_one_cluster(cluster):
    def has_joined(pod):
        health = pod.get("/actuator/health/corrosion")[1]
        return all(text in health for text in ('"state":"CURRENT"', f'"alive":{len(cluster.pods) - 1}', '"suspect":0'))

    cluster.run_until("all pods are ready", cluster.is_rolled_out)
    cluster.run_until("all pods are current, and see each other", lambda: all(map(has_joined, cluster.pods)))
    await_answers(cluster)


def await_answers(cluster):
    cluster.run_until("orders answers", lambda: all(pod.get("/order")[0] == 200 for pod in cluster.of("orders") * 5))


@contextmanager
def calls_that_must_succeed(cluster):
    """Calls the ready pods of orders, as an Ingress would that learns of each stop in time. They find stock by discovery."""
    answers, done, calling = [], threading.Event(), threading.Lock()

    def call():
        while not done.wait(0.1):
            with calling:
                ready = [pod for pod in cluster.of("orders") if pod.ready]
                answers.append(ready[len(answers) % len(ready)].get("/order") if ready else (0, "no pod is ready"))

    def await_running_call():
        with calling:
            pass

    cluster.before_stop = await_running_call
    with ThreadPoolExecutor() as executor:
        caller = executor.submit(call)
        try:
            yield
        finally:
            done.set()
        caller.result()
    failures = [answer for answer in answers if answer[0] != 200]
    print(f"   {len(failures)} of {len(answers)} calls have failed")
    assert answers and not failures, failures[:5]


def first_deployment(cluster):
    cluster.apply()
    await_one_cluster(cluster)
    follow("See that it works", cluster.of("orders")[0])


def metrics_of_the_alerts(cluster):
    metrics = cluster.of("orders")[0].get("/actuator/prometheus")[1]
    assert "http_client_requests" in metrics, "Spring Boot has not configured the RestClient"
    groups = yaml.safe_load((ROOT / "docs/prometheus/alerts.yml").read_text())["groups"]
    rules = {rule["alert"]: rule["expr"] for group in groups for rule in group["rules"]}
    alerts = re.findall(r"^\| `(\w+)`", section("Three alerts to begin with"), re.M)
    assert len(alerts) == 3, alerts
    for meter in re.findall(r"corrosion_\w+", " ".join(rules[alert] for alert in alerts)):
        assert re.search(rf"^{meter}\b", metrics, re.M), f"the pods have no meter {meter}"


def rollout_behind_blocked_udp(cluster):
    """The new pod of the Deployment is empty, and that of the StatefulSet has old data. Neither may become ready."""

    def have_failed():
        new = [pod for pod in cluster.pods if pod.version == cluster.version]
        assert not any(pod.was_ready for pod in new), "a pod that is cut off has become ready"
        return len(new) == len(cluster.workloads) and all(pod.previous_log for pod in new)

    cluster.blocks_udp_of_new_pods = True
    cluster.version += 1
    with calls_that_must_succeed(cluster):
        cluster.run_until("the new pods have failed", have_failed)
    message = re.search(r"^\| `(.*)` \| Allow UDP", section("Roll out a new version"), re.M)[1]
    for pod in cluster.pods:
        if pod.version == cluster.version:
            assert message in pod.previous_log.partition("APPLICATION FAILED TO START")[2], f"{pod.name} does not say why"


def rollout_under_calls(cluster):
    with calls_that_must_succeed(cluster):
        cluster.allow_udp()
        await_one_cluster(cluster)


def kill_with_loss_of_the_volume(cluster):
    killed = cluster.of("stock")[0]
    killed.process.kill()
    cluster.stop(killed)
    shutil.rmtree(killed.volume)
    await_answers(cluster)
    cluster.run_until("the pod is replaced", cluster.is_rolled_out)
    follow("Kill a pod", cluster.of("stock")[-1])


def restart_of_all_pods(cluster):
    """One pod comes back before the others, and must become ready although it reaches nobody."""
    cluster.stop(*cluster.pods)
    cluster.replicas = {"stock": 1}
    cluster.run_until("the first pod is ready", lambda: cluster.is_rolled_out() or any(pod.previous_log for pod in cluster.pods))
    assert cluster.is_rolled_out(), "the only pod has failed"
    cluster.apply()
    await_one_cluster(cluster)
    for pod in cluster.pods:
        follow("Kill a pod", pod)


STEPS = (
    first_deployment,
    metrics_of_the_alerts,
    rollout_behind_blocked_udp,
    rollout_under_calls,
    kill_with_loss_of_the_volume,
    restart_of_all_pods,
)


def rehearse(cluster):
    try:
        for step in STEPS:
            began = time.monotonic()
            print("--", step.__name__.replace("_", " "))
            step(cluster)
            print(f"   passed in {time.monotonic() - began:.0f} s")
    except Exception:
        subprocess.run(["tail", "-v", "-n", "25", *(pod.log for pod in cluster.pods)], stdin=subprocess.DEVNULL)
        raise
    finally:
        for pod in cluster.pods:
            if pod.process:
                pod.process.kill()
                pod.process.wait()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as volumes:
        rehearse(Cluster(Path(sys.argv[1]), Path(volumes)))
