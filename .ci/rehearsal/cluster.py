"""Does the work of Kubernetes for the manifests: starts, probes, restarts and replaces pods.

The time limits of probes are not enforced, so that a busy machine gets the same verdict.
"""

import http.client
import itertools
import json
import os
import re
import subprocess
import time
from contextlib import closing

from image import JVM_OPTIONS
from network import MACHINE, Network, run
from sources import PAGE, instructions, manifests

# One pod serves while the other is replaced. Each further one would only cost starts of a JVM.
MAX_REPLICAS = 2
PATIENCE_SECONDS = 400


class Pod:
    def __init__(self, cluster, workload, name):
        template = workload["spec"]["template"]
        (self.container,) = template["spec"]["containers"]
        self.cluster, self.workload, self.name = cluster, workload, name
        self.labels = template["metadata"]["labels"]
        self.grace = template["spec"]["terminationGracePeriodSeconds"]
        self.version, self.udp_blocked = cluster.version, cluster.blocks_udp_of_new_pods
        self.started = self.ready = self.was_ready = False
        self.process = None
        self.previous_log = ""
        cluster.network.add(self)
        (self.mount,) = self.container["volumeMounts"]
        claims = [claim["metadata"]["name"] for claim in workload["spec"].get("volumeClaimTemplates", [])]
        self.volume = cluster.volumes / (name if self.mount["name"] in claims else self.namespace)
        self.volume.mkdir(exist_ok=True)
        self.log = cluster.folder / f"{self.namespace}-{name}.log"

    def start(self):
        def mounted(text):
            return text.replace("=" + self.mount["mountPath"], f"={self.volume}")

        memory = self.container["resources"]["limits"]["memory"].removesuffix("i")
        variables = {
            "PATH": os.environ["PATH"],
            "JAVA_TOOL_OPTIONS": f"{JVM_OPTIONS} -XX:MaxRAM={memory} -Djdk.net.hosts.file={self.cluster.network.hosts}",
            "KUBERNETES_SERVICE_HOST": MACHINE,  # by these two, Spring Boot detects the platform
            "KUBERNETES_SERVICE_PORT": "443",
            **dict(mounted(pair).split("=") for line in instructions("ENV") for pair in line.split()),
            **{each["name"]: self.cluster.value(each) for each in self.container["env"]},
        }
        command = ["ip", "netns", "exec", self.namespace, "unshare", "--uts", "sh", "-ec", 'hostname "$0"; exec "$@"', self.name]
        command += map(mounted, json.loads(instructions("ENTRYPOINT")[0]))
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(command, cwd=self.cluster.folder / "image", env=variables, stdout=log, stderr=log)

    def get(self, path, port="http"):
        """Returns the status and the body, or 0 and the error."""
        number = next(each["containerPort"] for each in self.container["ports"] if each["name"] == port)
        try:
            with closing(http.client.HTTPConnection(self.address, number, timeout=60)) as connection:
                connection.request("GET", path)
                response = connection.getresponse()
                return response.status, response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)

    def passes(self, probe):
        return self.get(**self.container[probe]["httpGet"])[0] == 200

    def supervise(self):
        if self.process.poll() is not None:
            assert not self.was_ready, f"{self.name} has ended with {self.process.returncode}"
            print(f"   {self.name} has ended with {self.process.returncode}, and is restarted")
            self.previous_log, self.started = self.log.read_text("utf-8"), False
            self.start()
        self.started = self.started or self.passes("startupProbe")
        self.ready = self.started and self.passes("readinessProbe")
        self.was_ready |= self.ready
        assert not self.was_ready or self.passes("livenessProbe"), f"{self.name} fails its liveness probe"


class Cluster:
    def __init__(self, folder, volumes):
        self.folder, self.volumes = folder, volumes
        self.network = Network(volumes)
        self.pods = self.network.pods
        self.workloads = manifests("StatefulSet", "Deployment")
        self.replicas = {}
        self.version = 1
        self.blocks_udp_of_new_pods = False
        self.before_stop = lambda: None
        self._suffixes = itertools.count(1)
        created = re.findall(r"kubectl create (secret|configmap)(?: generic)? (\S+) --from-literal=([\w-]+)=(.*)", PAGE)
        self._literals = {(kind, name, key): run(f"printf %s {value}") for kind, name, key, value in created}

    def value(self, variable):
        if "value" in variable:
            return variable["value"]
        ((kind, reference),) = variable["valueFrom"].items()
        return self._literals[kind.removesuffix("KeyRef").lower(), reference["name"], reference["key"]]

    def apply(self):
        self.replicas = {each["metadata"]["name"]: min(each["spec"]["replicas"], MAX_REPLICAS) for each in self.workloads}

    def of(self, name):
        return [pod for pod in self.pods if pod.workload["metadata"]["name"] == name]

    def is_rolled_out(self):
        return len(self.pods) == sum(self.replicas.values()) and all(pod.ready and pod.version == self.version for pod in self.pods)

    def run_until(self, what, condition):
        end = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            assert time.monotonic() < end, f"gave up waiting until {what}"
            for pod in [pod for workload in self.workloads for pod in self._reconcile(workload)]:
                pod.start()
            time.sleep(1)
            for pod in self.pods:
                pod.supervise()

    def _reconcile(self, workload):
        """Stops an old pod if the others are ready, and returns the pods to start."""
        name, spec = workload["metadata"]["name"], workload["spec"]
        wanted = self.replicas.get(name, 0)
        is_stateful = workload["kind"] == "StatefulSet"
        limits = {"maxUnavailable": 1} if is_stateful else spec["strategy"]["rollingUpdate"]
        old = [pod for pod in self.of(name) if pod.version != self.version]
        if old and sum(pod.ready for pod in self.of(name)) > wanted - limits["maxUnavailable"]:
            self.stop(old.pop())
        if is_stateful:
            assert spec["podManagementPolicy"] == "Parallel", "only Parallel is implemented"
            names = sorted({f"{name}-{number}" for number in range(wanted)} - {pod.name for pod in self.pods})
        else:
            missing = wanted + min(len(old), limits["maxSurge"]) - len(self.of(name))
            names = [f"{name}-{next(self._suffixes)}" for _ in range(missing)]
        return [Pod(self, workload, each) for each in names]

    def stop(self, *pods):
        for pod in pods:
            pod.ready = False
        self.before_stop()
        for pod in pods:
            pod.process.terminate()
        for pod in pods:
            pod.process.wait(pod.grace)
            self.network.remove(pod)

    def allow_udp(self):
        self.blocks_udp_of_new_pods = False
        for pod in self.pods:
            pod.udp_blocked = False
        self.network.update()
