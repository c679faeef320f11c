"""Stands in for the parts of Kubernetes that need a container engine: kubelets, a provisioner of volumes, and the cluster's DNS.

It knows only the fields that the chart uses, and applies no resource limits.
"""

import base64
import contextlib
import os
import random
import re
import signal
import socket
import ssl
import struct
import threading
import time
import traceback
import urllib.request
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from kunlog_tools.bench.common import Failure

from .containers import GATEWAY, Container, Host, Image, Mount
from .control_plane import NAMESPACE, ControlPlane, Document

ZONE = "topology.kubernetes.io/zone"
DOMAIN = "default.svc.cluster.local"
POLL_SECONDS = 1
# Each pod waits for a random part of this, so that pods start in any order.
START_DELAY_SECONDS = 4


def in_background(work: Callable[[], None]) -> None:
    """An error ends the check, which would otherwise wait for a timeout."""
    def guarded() -> None:
        try:
            work()
        except Exception:
            traceback.print_exc()
            os._exit(1)

    threading.Thread(target=guarded, daemon=True).start()


class Kubelet:
    """Six machines in three zones."""

    def __init__(self, api: ControlPlane, image: Image, folder: Path) -> None:
        self.api, self.image, self.folder = api, image, folder
        # The latest pod of each name.
        self.pods: dict[str, Pod] = {}
        # A Service's name leads straight to its ready pods, because there is no proxy.
        self.addresses: dict[str, list[str]] = {}
        # Containers that a signal has ended, other than one that was sent to stop them.
        self.crashes: list[str] = []
        self._claims: set[str] = set()
        (folder / "logs").mkdir()
        (folder / "resolv.conf").write_text(
            f"nameserver {GATEWAY}\nsearch {DOMAIN} svc.cluster.local cluster.local\noptions ndots:5\n")
        for name in ("a1", "a2", "b1", "b2", "c1", "c2"):
            api.request("POST", "/api/v1/nodes", {
                "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, ZONE: f"zone-{name[0]}"}},
                "status": {"capacity": {"cpu": "8", "memory": "32Gi", "pods": "100"}}})
        in_background(self._follow)
        in_background(self._serve_names)

    def _follow(self) -> None:
        while True:
            self._provision()
            self._read_endpoints()
            for document in self.api.items(f"{NAMESPACE}/pods?fieldSelector=spec.nodeName!%3D"):
                metadata = document["metadata"]
                name = metadata["name"]
                if name not in self.pods or self.pods[name].uid != metadata["uid"]:
                    self.pods[name] = Pod(self, document)
                    in_background(self.pods[name].live)
                if "deletionTimestamp" in metadata:
                    self.pods[name].deleted.set()
            time.sleep(POLL_SECONDS)

    def _provision(self) -> None:
        for claim in self.api.items(f"{NAMESPACE}/persistentvolumeclaims"):
            reference = {key: claim["metadata"][key] for key in ("namespace", "name", "uid")}
            if reference["uid"] not in self._claims:
                self._claims.add(reference["uid"])
                path = self.folder / "volumes" / reference["uid"]
                (path / "lost+found").mkdir(0o700, parents=True)
                self.api.request("POST", "/api/v1/persistentvolumes", {"metadata": {"name": reference["uid"]}, "spec": {
                    "claimRef": reference, "hostPath": {"path": str(path)}, "accessModes": claim["spec"]["accessModes"],
                    "capacity": claim["spec"]["resources"]["requests"]}})

    def _read_endpoints(self) -> None:
        addresses: dict[str, list[str]] = {}
        for part in self.api.items("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"):
            service = f"{part['metadata']['labels']['kubernetes.io/service-name']}.{DOMAIN}"
            for endpoint in part["endpoints"] or []:
                if endpoint["conditions"]["ready"]:
                    addresses.setdefault(service, []).extend(endpoint["addresses"])
                    if "hostname" in endpoint:
                        addresses[f"{endpoint['hostname']}.{service}"] = endpoint["addresses"]
        self.addresses = addresses

    def _serve_names(self) -> None:
        """Answers questions for A records (RFC 1035, section 4.1)."""
        server = socket.socket(type=socket.SOCK_DGRAM)
        server.bind((GATEWAY, 53))
        while True:
            query, sender = server.recvfrom(512)
            labels, at = [], 12
            while length := query[at]:
                labels.append(query[at + 1:at + 1 + length].decode())
                at += 1 + length
            known = self.addresses.get(".".join(labels), [])
            answers = known if query[at + 1:at + 3] == b"\0\1" else []
            header = query[:2] + struct.pack("!5H", 0x8580 if known else 0x8583, 1, len(answers), 0, 0)
            records = [struct.pack("!3HIH", 0xC00C, 1, 1, 5, 4) + socket.inet_aton(address) for address in answers]
            server.sendto(b"".join([header, query[12:at + 5], *records]), sender)


class Pod:
    def __init__(self, kubelet: Kubelet, document: Document) -> None:
        self._kubelet, self._api, self._spec = kubelet, kubelet.api, document["spec"]
        self.name, self.uid, self.labels = (document["metadata"][key] for key in ("name", "uid", "labels"))
        # From version 1.35 on, the API server copies this label.
        self.labels[ZONE] = self._api.request("GET", f"/api/v1/nodes/{self._spec['nodeName']}")["metadata"]["labels"][ZONE]
        self.host, self.log = Host(self.name), kubelet.folder / f"logs/{self.name}.log"
        self.deleted, self.stop_signal = threading.Event(), signal.SIGTERM
        self._folder = kubelet.folder / "pods" / self.uid
        self._container: Container | None = None
        self.phase, self.is_ready = "", False

    @property
    def container(self) -> Container:
        if self._container is None:
            raise Failure(f"{self.name} has not started")
        return self._container

    def live(self) -> None:
        if not self.deleted.wait(random.uniform(0, START_DELAY_SECONDS)):
            volumes = {volume["name"]: self._make_volume(volume) for volume in self._spec["volumes"]}
            name = f"{self.name}.{self._spec['subdomain']}.{DOMAIN}" if "subdomain" in self._spec else ""
            (self._folder / "hosts").write_text(f"127.0.0.1 localhost\n{self.host.address} {name} {self.name}\n")
            steps = [*self._spec.get("initContainers", []), *self._spec["containers"]]
            self._report("Succeeded" if all(self._complete(step, volumes) for step in steps) else "Failed")
        self.host.close()
        self.deleted.wait()
        # The API server itself deletes a pod that has ended.
        with contextlib.suppress(Failure):
            self._api.request(
                "DELETE", f"{NAMESPACE}/pods/{self.name}", {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def _complete(self, step: Document, volumes: dict[str, Path]) -> bool:
        """Runs a container as often as the pod's restart policy says, and returns whether it has succeeded."""
        is_main = step in self._spec["containers"]
        phase = "Running" if is_main else "Pending"
        while not self.deleted.is_set():
            self._container = self._start(step, volumes)
            failures = 0
            while not self.deleted.wait(POLL_SECONDS) and self.container.process.poll() is None:
                failures = 0 if self.probe("readinessProbe") else failures + 1
                tolerated = step.get("readinessProbe", {}).get("failureThreshold", 1) if self.is_ready else 1
                self._report(phase, is_main and failures < tolerated)
            code = self.container.stop(self.stop_signal, self._spec["terminationGracePeriodSeconds"])
            if code < 0 and -code != self.stop_signal or code > 128 and code - 128 != self.stop_signal:
                self._kubelet.crashes.append(f"{self.name} ({code})")
            self._report(phase)
            if self._spec["restartPolicy"] == "Never" or code == 0 and not is_main:
                return code == 0
            self.deleted.wait(START_DELAY_SECONDS)
        return False

    def _make_volume(self, volume: Document) -> Path:
        path, files = self._folder / volume["name"], {}
        if claim := volume.get("persistentVolumeClaim"):
            bound = self._api.request("GET", f"{NAMESPACE}/persistentvolumeclaims/{claim['claimName']}")
            path = self._kubelet.folder / "volumes" / bound["spec"]["volumeName"]
        elif secret := volume.get("secret"):
            files = {key: base64.b64decode(value).decode() for key, value in self._data("secrets", secret["secretName"]).items()}
        elif "configMap" in volume:
            files = self._data("configmaps", volume["configMap"]["name"])
        path.mkdir(parents=True, exist_ok=True)
        os.chown(path, 0, self._spec["securityContext"]["fsGroup"])
        path.chmod(0o2775)
        for name, text in files.items():
            (path / name).write_text(text)
            (path / name).chmod((volume.get("secret") or volume["configMap"])["defaultMode"])
        return path

    def _data(self, kind: str, name: str) -> dict[str, str]:
        return self._api.request("GET", f"{NAMESPACE}/{kind}/{name}")["data"]

    def _start(self, step: Document, volumes: dict[str, Path]) -> Container:
        fields = {"metadata.name": self.name, f"metadata.labels['{ZONE}']": self.labels[ZONE]}
        variables = {one["name"]: one.get("value") or fields[one["valueFrom"]["fieldRef"]["fieldPath"]] for one in step["env"]}
        for source in step.get("envFrom", []):
            variables |= self._data("configmaps", source["configMapRef"]["name"])
        image = replace(self._kubelet.image, user="{runAsUser}:{runAsGroup}".format(**self._spec["securityContext"]))
        words = [*step.get("command", image.entry_point), *step["args"]]
        command = [re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], word) for word in words]
        mounts = [Mount(volumes[one["name"]], one["mountPath"], one.get("readOnly", False)) for one in step["volumeMounts"]]
        mounts += [Mount(self._kubelet.folder / "resolv.conf", "/etc/resolv.conf"), Mount(self._folder / "hosts", "/etc/hosts")]
        with self.log.open("a") as log:
            log.write(f"--- {time.strftime('%T')}: {step['name']} starts at {self.host.address}\n")
        return Container(image, self.host, command, mounts, variables, self.log)

    def probe(self, kind: str) -> bool:
        (step,) = self._spec["containers"]
        if kind not in step:
            return True
        get = step[kind]["httpGet"]
        port = next(port["containerPort"] for port in step["ports"] if port["name"] == get["port"])
        address = f"{get['scheme'].lower()}://{self.host.address}:{port}{get['path']}"
        # Kubelets do not verify certificates in probes either.
        trust = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        trust.check_hostname, trust.verify_mode = False, ssl.CERT_NONE
        try:
            with urllib.request.urlopen(address, timeout=step[kind]["timeoutSeconds"], context=trust):
                return True
        except OSError:
            return False

    def _report(self, phase: str, is_ready: bool = False) -> None:
        if (phase, is_ready) != (self.phase, self.is_ready):
            ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}
            status = {"phase": phase, "podIP": self.host.address, "podIPs": [{"ip": self.host.address}], "conditions": [ready]}
            self._api.request("PATCH", f"{NAMESPACE}/pods/{self.name}/status", {"status": status})
            self.phase, self.is_ready = phase, is_ready
