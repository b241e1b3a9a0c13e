"""Runs the commands of docs/deploy/kubernetes.md, and checks what the page promises. .ci/kubernetes calls it beside its cluster."""

import os
import re
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

import yaml
from pods import Pods, dropping, sh, upstream_dns, wait_until
from sources import ROOT, blocks, section

SERVICES = ("orders", "stock")
MANIFESTS = Path("deploy/kubernetes")
RESTART = "kubectl rollout restart statefulset/stock deployment/orders"


def follow(text):
    """Runs the commands of a section. Each curl goes through the section's forwarded port, and must print its comment."""
    for block in blocks(text, "sh"):
        if not block.startswith("curl"):
            sh(block)
            continue
        forwarding = re.search("`(kubectl port-forward.*?)`", text)[1].split()
        with subprocess.Popen(forwarding, stdout=subprocess.PIPE, text=True) as forward:
            try:
                last_port = forwarding[-1].split(":")[0]
                assert any(f":{last_port} " in line for line in forward.stdout), "kubectl has not forwarded the ports"
                for line in block.splitlines():
                    command, expected = re.split(" +# ", line)
                    output = subprocess.run(command, shell=True, capture_output=True, text=True).stdout
                    assert expected in output, f"'{command}' has printed: {output}"
            finally:
                forward.terminate()


def await_one_cluster(pods, size):
    def has_joined(pod):
        health = pod.health()
        return all(text in health for text in ('"state":"CURRENT"', f'"alive":{size - 1}', '"suspect":0'))

    sh("kubectl rollout status statefulset/stock; kubectl rollout status deployment/orders")
    wait_until("all pods are ready", lambda: len(pods.of(*SERVICES)) == len(pods.ready(*SERVICES)) == size)
    wait_until("all pods are current, and see each other", lambda: all(map(has_joined, pods.of(*SERVICES))), 60)
    wait_until("orders answers", lambda: all(pod.request("/order")[0] == 200 for pod in pods.of("orders") * 5))


def scale(pods, replicas):
    sh(f"kubectl scale statefulset/stock deployment/orders --replicas={replicas}")
    await_one_cluster(pods, 2 * replicas)


def require_all_rows(pods, *apps):
    assert pods.ready(*apps)
    wait_until("all pods have each acknowledged row", lambda: not any(map(pods.lost_rows, pods.ready(*apps))), 20)


def restart_without_a_crash(pods, command, *apps):
    old = {pod.uid for pod in pods.of(*apps)}

    def are_replaced():
        new = [pod for pod in pods.of(*apps) if pod.uid not in old]
        assert not any(pod.restarts for pod in new), "a pod has crashed"
        return sum(pod.ready for pod in new) == len(old)

    sh(command + " --wait=false")
    print(f"   ready after {wait_until('the pods are replaced', are_replaced):.0f} s")


def first_deployment(pods):
    follow(section("Deploy"))
    await_one_cluster(pods, 4)
    follow(section("See that it works"))
    pods.acknowledged.add("hello")


def metrics_of_the_alerts(pods):
    metrics = pods.of("orders")[0].request("/actuator/prometheus")[1]
    assert "http_client_requests" in metrics, "Spring Boot has not configured the RestClient"
    groups = yaml.safe_load((ROOT / "docs/prometheus/alerts.yml").read_text())["groups"]
    rules = {rule["alert"]: rule["expr"] for group in groups for rule in group["rules"]}
    alerts = re.findall(r"`(Corrosion\w+)`", section("Three alerts to begin with", "docs/deploy/production.md"))
    assert len(alerts) == 3, alerts
    for meter in re.findall(r"corrosion_\w+", " ".join(rules[alert] for alert in alerts)):
        assert re.search(rf"^{meter}\b", metrics, re.M), f"the pods have no meter {meter}"


def kill_with_loss_of_the_volume(pods):
    follow(section("Kill a pod"))
    await_one_cluster(pods, 4)


def silent_instance(pods):
    """Its node still answers, so only the callers can take the instance out. They try it again less and less often."""
    with dropping(f"ip daddr {pods.of('stock')[0].address} tcp dport 8080"), pods.traffic() as failures:
        began = len(pods.acknowledged)
        wait_until("the instance is ejected", lambda: len(pods.acknowledged) >= began + 15)
        until_ejection = len(failures)
        wait_until("30 more rows are written", lambda: len(pods.acknowledged) >= began + 45)
    assert until_ejection and len(failures) - until_ejection <= 8, f"{until_ejection} failures until the ejection"


def set_secret(base64):
    sh(f"""kubectl patch secret corrosion -p '{{"data": {{"secret": "{base64}"}}}}'""")


def stopped_rollout(pods):
    """First the secret is replaced in one step, and then UDP is blocked. The two new pods always reach each other."""
    old = {pod.uid for pod in pods.of(*SERVICES)}
    addresses = "{" + ", ".join(pod.address for pod in pods.of(*SERVICES)) + "}"
    secret = sh("kubectl get secret corrosion -o jsonpath={.data.secret}")

    def new_pods():
        new = [pod for pod in pods.of(*SERVICES) if pod.uid not in old]
        assert not any(pod.uid in pods.have_been_ready for pod in new), "a pod that is cut off has become ready"
        return new

    def await_failures(count, remedy):
        wait_until("the new pods have failed", lambda: sum(pod.restarts >= count for pod in new_pods()) == 2)
        message = re.search(rf"^\| `(.*)` \| {remedy}", section("Roll out a new version"), re.M)[1]
        for pod in new_pods():
            report = sh(f"kubectl logs --previous {pod.name}").partition("APPLICATION FAILED TO START")[2]
            assert message in report, f"{pod.name} does not say '{message}': {report}"

    with pods.traffic() as failures:
        set_secret(sh('printf "random-key:$(openssl rand -base64 32)" | base64 -w0'))
        sh(RESTART)
        wait_until("the new pods run", lambda: sum(pod.running for pod in new_pods()) == 2)
        wait_until("they are refused", lambda: all("refuses it" in pod.health() for pod in new_pods()))
        set_secret(secret)  # for their next start
        with dropping(*(f"udp dport 8787 ip {one} {addresses} ip {other} != {addresses}" for one, other in (("saddr", "daddr"), ("daddr", "saddr")))):
            await_failures(1, "Restore")
            await_failures(2, "Allow UDP")
        await_one_cluster(pods, 4)
    assert not failures, failures[:5]
    require_all_rows(pods, *SERVICES)


def run_job(pods, change=lambda template: None):
    """Returns the final phase of the pod of job.yaml, and its log."""
    job = yaml.safe_load((MANIFESTS / "job.yaml").read_text())
    change(job["spec"]["template"])
    sh("kubectl apply -f -", yaml.safe_dump(job))
    wait_until("the job has ended", lambda: any(pod.phase in ("Succeeded", "Failed") for pod in pods.of("import")))
    result = pods.of("import")[0].phase, sh("kubectl logs job/import")
    sh("kubectl delete job import")
    wait_until("the job is deleted", lambda: not pods.of("import"))
    return result


def job(pods):
    phase, log = run_job(pods)
    assert phase == "Succeeded" and "Failed to hand over" not in log, log
    pods.acknowledged.add("imported")
    require_all_rows(pods, *SERVICES)


def jobs_without_a_cluster(pods):
    def list_it_and_do_not_wait(template):
        template["metadata"]["labels"]["corrosion"] = "node"
        container = template["spec"]["containers"][0]
        container["env"] = [variable for variable in container["env"] if "READINESS" not in variable["name"]]

    scale(pods, 0)
    phase, log = run_job(pods)
    assert phase == "Failed" and "has not received the data" in log, log
    phase, log = run_job(pods, list_it_and_do_not_wait)
    assert phase == "Failed" and "Failed to hand over" in log, log


def fewer_pods_after_a_stop_of_all(pods):
    scale(pods, 0)
    scale(pods, 1)
    wait_until("no pod is taken for crashed", lambda: all('"down":0' in pod.health() for pod in pods.of(*SERVICES)), 60)
    require_all_rows(pods, *SERVICES)


def pods_without_volumes_return_first(pods):
    scale(pods, 0)
    sh("kubectl scale deployment/orders --replicas=1")
    wait_until("the pod waits", lambda: any(pod.running for pod in pods.of("orders")) and "Waiting for the cluster" in sh("kubectl logs deployment/orders"))
    wait_until("it names the missing pod", lambda: all("stock-0.corrosion" in pod.health() for pod in pods.of("orders")))
    assert not any(pod.uid in pods.have_been_ready for pod in pods.of("orders")), "a pod is ready without the data"
    scale(pods, 1)
    require_all_rows(pods, *SERVICES)


def restart_of_all_pods_after_a_rollout(pods):
    scale(pods, 1)
    sh(RESTART)
    await_one_cluster(pods, 2)
    restart_without_a_crash(pods, re.search("`(kubectl delete pod -l.*?)`", section("Kill a pod"))[1], *SERVICES)
    await_one_cluster(pods, 2)
    require_all_rows(pods, *SERVICES)


def only_pod_beside_a_missing_image(pods):
    billing = (MANIFESTS / "application.yaml").read_text().replace("orders", "billing")
    sh("kubectl apply -f -", billing.replace(":1\n", ":1\n          imagePullPolicy: Never\n"))
    sh("kubectl scale deployment/orders --replicas=0; kubectl scale statefulset/stock --replicas=1")
    wait_until("billing is listed", lambda: any(pod.address for pod in pods.of("billing")) and len(pods.of(*SERVICES)) == 1)
    restart_without_a_crash(pods, "kubectl delete pod stock-0", "stock")
    require_all_rows(pods, "stock")
    sh("kubectl delete deployment billing")


def restart_of_the_only_agent(pods):
    scale(pods, 0)
    pods.acknowledged.clear()
    sh("kubectl delete secret corrosion; kubectl create configmap corrosion-schema --from-file=src/main/resources/corrosion/schema")
    sh(f"cd {MANIFESTS}\n" + blocks(section("Agents on Kubernetes", "docs/deploy/containers.md"), "sh")[0])
    sh("kubectl rollout status deployment/invoices")
    wait_until("the client has its own name", lambda: re.search("Registered.*invoices", sh("kubectl logs deployment/invoices")), 20)
    with pods.traffic("invoices", writes_every=1) as failures:
        restart_without_a_crash(pods, "kubectl delete pod -l app=corrosion-agent", "corrosion-agent")
    assert len(failures) <= len(pods.of("invoices")), failures[:5]  # a write that is on its way has an unknown outcome
    require_all_rows(pods, "invoices")


@contextmanager
def first_pods(folder, namespace, wildcard, ready_name="corrosion-ready"):
    """Deploys orders into a new namespace, as on a machine with search domains. Yields its pods when both are ready."""
    without_volumes = re.sub(r",stock-\d\.corrosion", "", (MANIFESTS / "application.yaml").read_text())
    manifests = list(yaml.safe_load_all(without_volumes.replace("corrosion-ready", ready_name)))
    manifests[0]["spec"]["template"]["spec"]["dnsConfig"] = {"searches": ["office.test", "site.test", "lan.test"]}

    def are_ready():
        assert not any(pod.restarts for pod in pods.of("orders")), "a first pod has exited"
        return len(pods.ready("orders")) == 2

    with upstream_dns(wildcard):
        sh(f"kubectl create namespace {namespace}")
        pods = Pods(folder, namespace)
        try:
            sh(blocks(section("Deploy"), "sh")[0].replace("kubectl", f"kubectl -n {namespace}"))
            sh(f"kubectl -n {namespace} apply -f {MANIFESTS}/seeds.yaml -f -", yaml.safe_dump_all(manifests))
            print(f"   ready after {wait_until('the first pods are ready', are_ready):.0f} s")
            yield pods.of("orders")
        finally:
            sh(f"kubectl delete namespace {namespace}")
            pods.watch.terminate()


def require_a_healthy_pair(pair):
    wait_until("they see each other", lambda: all('"alive":1' in pod.health() for pod in pair), 60)
    assert all('"warnings":[]' in pod.health() for pod in pair), [pod.health() for pod in pair]


def first_pods_without_upstream_dns(pods):
    with first_pods(pods.folder, "air-gapped", wildcard=False) as pair:
        require_a_healthy_pair(pair)


def first_pods_with_a_wildcard_domain(pods):
    with first_pods(pods.folder, "wildcard", wildcard=True) as pair:
        require_a_healthy_pair(pair)


def misspelled_ready_name(pods):
    with first_pods(pods.folder, "misspelled", wildcard=True, ready_name="corrosion-raedy") as pair:
        wait_until("health names the fault", lambda: all("corrosion-raedy has never listed" in pod.health() for pod in pair))


STEPS = (
    metrics_of_the_alerts,
    kill_with_loss_of_the_volume,
    silent_instance,
    job,
    stopped_rollout,
    jobs_without_a_cluster,
    fewer_pods_after_a_stop_of_all,
    pods_without_volumes_return_first,
    restart_of_all_pods_after_a_rollout,
    only_pod_beside_a_missing_image,
    restart_of_the_only_agent,
    first_pods_without_upstream_dns,
    first_pods_with_a_wildcard_domain,
    misspelled_ready_name,
)


def main(folder, *names):
    if "OWN_CLUSTER" not in os.environ:
        sys.exit("These steps delete pods and change the firewall. Run .ci/kubernetes, which makes a cluster for them.")
    steps = {step.__name__: step for step in STEPS}
    if not steps.keys() >= set(names):
        sys.exit("The steps are: " + " ".join(steps))
    os.chdir(Path(folder, "node"))
    pods = Pods(Path(folder))
    try:
        for step in (first_deployment, *map(steps.get, names or steps)):
            began = time.monotonic()
            print("--", step.__name__.replace("_", " "))
            step(pods)
            print(f"   passed in {time.monotonic() - began:.0f} s")
    except Exception:
        print(sh("kubectl get pods -o wide"), *(pod.health() for pod in pods.ready(*SERVICES)), f"The logs are in {folder}.", sep="\n")
        raise
    finally:
        pods.watch.terminate()


if __name__ == "__main__":
    main(*sys.argv[1:])
