"""The network of the pods: a namespace for each, a firewall that denies what no NetworkPolicy allows, and the names of Services."""

import itertools
import os
import subprocess

from sources import manifests

# The address from which probes come. Kubernetes admits those whatever the policies say.
MACHINE = "10.244.0.1"


def run(script, **options):
    return subprocess.check_output(["sh", "-ec", script], text=True, **options)


def selects(selector, pod):
    expressions = selector.get("matchExpressions", [])
    assert all(each["operator"] == "Exists" for each in expressions), f"only Exists is implemented: {expressions}"
    return selector.get("matchLabels", {}).items() <= pod.labels.items() and all(each["key"] in pod.labels for each in expressions)


class Network:
    def __init__(self, folder):
        assert os.getpid() == 1, "run this through .ci/kubernetes, which gives it namespaces of its own"
        self.hosts = folder / "hosts"
        self.pods = []
        self._numbers = itertools.count(2)
        self._services = manifests("Service")
        self._policies = manifests("NetworkPolicy")
        run(f"""mount -t tmpfs none /run
                ip link add name pods address 02:00:00:00:00:01 type bridge
                ip address add {MACHINE}/24 dev pods
                ip link set dev pods up""")

    def add(self, pod):
        number = next(self._numbers)
        pod.address, pod.namespace = f"10.244.0.{number}", f"pod{number}"
        run(f"""ip netns add {pod.namespace}
                ip link add name {pod.namespace} type veth peer name eth0 netns {pod.namespace}
                ip link set dev {pod.namespace} master pods up
                ip -n {pod.namespace} address add {pod.address}/24 dev eth0
                ip -n {pod.namespace} link set dev lo up
                ip -n {pod.namespace} link set dev eth0 up
                ip -n {pod.namespace} route add default via {MACHINE}""")
        self.pods.append(pod)
        self.update()

    def remove(self, pod):
        self.pods.remove(pod)
        run(f"ip netns delete {pod.namespace}")
        self.update()

    def update(self):
        for pod in self.pods:
            run(f"ip netns exec {pod.namespace} nft -f -", input=self._firewall(pod))
        lines = ["127.0.0.1 localhost", *(f"{pod.address} {pod.name}" for pod in self.pods)]
        for service in self._services:
            name, spec = service["metadata"]["name"], service["spec"]
            assert spec["clusterIP"] == "None" and spec["publishNotReadyAddresses"], f"{name} must list pods that are starting"
            lines += [f"{pod.address} {name}" for pod in self.pods if selects({"matchLabels": spec["selector"]}, pod)]
        draft = self.hosts.with_suffix(".new")
        draft.write_text("\n".join(lines) + "\n")
        draft.replace(self.hosts)

    def _firewall(self, pod):
        return f"""flush ruleset
            table ip pod {{
                chain incoming {{
                    type filter hook input priority 0; policy drop
                    iif lo accept; ct state established,related accept; ip saddr {MACHINE} accept
                    {"; ".join(self._allowed(pod, "ingress", "from", "saddr"))}
                }}
                chain outgoing {{
                    type filter hook output priority 0; policy drop
                    oif lo accept; ct state established,related accept
                    {"; ".join(self._allowed(pod, "egress", "to", "daddr"))}
                }}
            }}
            """

    def _allowed(self, pod, direction, peers, field):
        policies = (each["spec"] for each in self._policies if selects(each["spec"]["podSelector"], pod))
        for rule in (rule for policy in policies for rule in policy[direction]):
            for peer, port, other in itertools.product(rule[peers], rule["ports"], self.pods):
                blocked = pod.udp_blocked and port["protocol"] == "UDP"
                if not blocked and "podSelector" in peer and selects(peer["podSelector"], other):
                    yield f"ip {field} {other.address} {port['protocol'].lower()} dport {port['port']} accept"
