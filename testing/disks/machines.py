"""Processes on the loopback interface, and disks for them. An ExitStack cleans up both."""
import contextlib
import fcntl
import http.client
import json
import os
import pathlib
import struct
import subprocess
import time

PROJECT = pathlib.Path(__file__).resolve().parents[2]
EXT4_IOC_SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, 2


def run(*command):
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def wait(what, condition):
    """Prints the time without judging it, since the machine may be busy."""
    start = time.monotonic()
    while not condition():
        assert time.monotonic() - start < 180, f"timed out: {what}"
        time.sleep(0.2)
    print(f"{time.monotonic() - start:6.1f} s  {what}")


class Disk:
    """An ext4 file system in an image file."""

    def __init__(self, cleanup, path):
        self.path, self.image = path, f"{path}.img"
        path.mkdir(parents=True)
        run("mkfs.ext4", "-q", self.image, "256M")
        run("mount", "-o", "loop", self.image, path)
        cleanup.callback(run, "umount", "--lazy", path)

    def mounted(self):
        if not os.path.ismount(self.path):
            raise RuntimeError(f"{self.path} is not mounted, so the fault would hit the disk of this machine")
        return self.path

    @contextlib.contextmanager
    def stalled(self):
        path = self.mounted()
        try:
            run("fsfreeze", "--freeze", path)
            yield
        finally:
            run("fsfreeze", "--unfreeze", path)

    def lose_power(self):
        """Drops all that is not flushed. No process may be using the disk."""
        directory = os.open(self.mounted(), os.O_RDONLY)
        fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
        os.close(directory)
        run("umount", self.path)
        run("mount", "-o", "loop", self.image, self.path)


class Node:
    """A process with a disk. The first three numbers are the seed nodes."""

    def __init__(self, cleanup, root, number, jar, port_property, *arguments):
        self.name, self.port, self.directory = f"n{number}", 8080 + number, root / f"n{number}"
        self.disk = Disk(cleanup, self.directory / "data")
        self.log = PROJECT / "target/disks" / f"{root.name}-{self.name}.log"
        self.process = None
        self.command = [
            "java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", f"-Djava.io.tmpdir={root}",
            "-jar", next(PROJECT.glob(jar)), f"--{port_property}={self.port}", *arguments,
            f"--corrosion.node.name={self.name}", f"--corrosion.node.data-directory={self.disk.path}",
            "--corrosion.cluster.host=127.0.0.1", f"--corrosion.cluster.port={8700 + 10 * number}",
            "--corrosion.cluster.bootstrap=127.0.0.1:8700,127.0.0.1:8710",
            "--corrosion.security.secret=Zq7mW2xKd94LbT0vRn5cHy8sJf3gPa6E",
        ]
        cleanup.callback(self.kill)

    def start(self):
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(self.command, cwd=self.directory, stdout=log, stderr=log)
        return self

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def call(self, path, body=None):
        """Returns the status and the text; status 0 without an answer."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            try:
                connection.request("POST" if body else "GET", path, body and json.dumps(body), {"Content-Type": "application/json"})
                response = connection.getresponse()
                return response.status, response.read().decode()
            except (OSError, http.client.HTTPException) as e:
                return 0, repr(e)

    def status(self, path):
        return self.call(path)[0]
