"""A bridge without a way out, hosts on it, and their DNS server. The calling process must have network and mount namespaces of its own."""

import itertools
import os
import random
import socket
import struct
import subprocess
import threading
import time

PREFIX = "10.87.0."
ROUTER = PREFIX + "1"
PATIENCE_SECONDS = 240


def run(*command, **options):
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE, **options).stdout


def wait(what, condition):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"waited in vain until {what}"
        time.sleep(0.5)


def create_network(folder):
    assert os.getpid() == 1 and [name for _, name in socket.if_nameindex() if name != "lo" and is_up(name)] == [], "run .ci/containers"
    run("ip", "-batch", "-", input=f"link set lo up\nlink add name shop type bridge\naddress add {ROUTER}/24 dev shop\nlink set shop up\n")
    for name, text in (("resolv.conf", f"nameserver {ROUTER}\noptions ndots:0\n"), ("nsswitch.conf", "hosts: files dns\n"), ("hosts", "127.0.0.1 localhost\n")):
        (folder / name).write_text(text)
        run("mount", "--bind", folder / name, f"/etc/{name}")


def is_up(interface):
    return bool(run("ip", "link", "show", "dev", interface, "up"))


class Host:
    """A container, task or machine: a network namespace with a name and an address on the bridge."""

    numbers = itertools.count()
    by_name = {}

    def __init__(self, name, address, link_local=False):
        """A task of Fargate has a further interface with a link-local address, which comes first, and which no other task can reach."""
        self.name, self.address, self.link = name, address, f"veth{next(Host.numbers)}"
        self.holder = subprocess.Popen(["unshare", "--net", "--uts", "sh", "-c", f"hostname {name} && echo && exec sleep infinity"], stdout=subprocess.PIPE)
        assert self.holder.stdout.readline(), "could not create a namespace"
        self.enter = ["nsenter", "--target", str(self.holder.pid), "--net", "--uts"]
        if link_local:
            self.ip("link add name eth0 type veth peer name unused", "address add 169.254.9.2/24 dev eth0", "link set eth0 up", "link set unused up")
        # The hardware address follows the IP address, so that the others need not forget it when an address is reused.
        hardware = f"02:00:00:00:00:{int(address.removeprefix(PREFIX)):02x}"
        run("ip", "link", "add", "name", self.link, "type", "veth", "peer", "name", "eth1", "address", hardware, "netns", str(self.holder.pid))
        run("ip", "link", "set", self.link, "master", "shop", "up")
        self.ip("link set lo up", f"address add {address}/24 dev eth1", "link set eth1 up", f"route add default via {ROUTER}")
        Host.by_name[name] = address

    def ip(self, *commands):
        run(*self.enter, "ip", "-batch", "-", input="\n".join(commands) + "\n")

    def remove(self):
        del Host.by_name[self.name]
        run("ip", "link", "delete", self.link)
        self.holder.kill()
        self.holder.wait()


def serve_dns(lookup, ttl):
    """Answers with the addresses that lookup returns for a name in lower case, in random order. A host's own name always resolves."""
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((ROUTER, 53))

    def answer(query):
        labels, end = [], 12
        while query[end]:
            labels.append(query[end + 1:end + 1 + query[end]].decode().lower())
            end += 1 + query[end]
        name = ".".join(labels)
        found = [Host.by_name[name]] if name in Host.by_name else lookup(name)
        addresses = random.sample(found, len(found)) if query[end + 1:end + 3] == b"\0\1" else []  # only A records
        header = struct.pack("!5H", 0x8180 if found else 0x8183, 1, len(addresses), 0, 0)
        records = [struct.pack("!3HIH", 0xC00C, 1, 1, ttl, 4) + socket.inet_aton(address) for address in addresses]
        return query[:2] + header + query[12:end + 5] + b"".join(records)

    def serve():
        while True:
            query, client = server.recvfrom(512)
            server.sendto(answer(query), client)

    threading.Thread(target=serve, daemon=True).start()


def cached(lookup, ttl, negative_ttl):
    """Returns the lookup as it is seen through a resolver that keeps each answer for as long as it may."""
    answers = {}

    def through_cache(name):
        if name not in answers or answers[name][0] < time.monotonic():
            found = lookup(name)
            answers[name] = time.monotonic() + (ttl if found else negative_ttl), found
        return answers[name][1]

    return through_cache
