"""Kubernetes' own API server, controllers and scheduler, on the loopback interface of the check's namespace.

They end with that namespace.
"""

import json
import os
import secrets
import shutil
import ssl
import subprocess
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from kunlog_tools.bench.common import Failure, progress, run, wait_until

from .containers import GATEWAY
from .image import CACHE

Document = dict[str, Any]

PROGRAMS = CACHE / "kubernetes/bin"
PACKAGES = ("kubernetes-server=1.34", "kubernetes-client=1.34", "kubernetes-helm=4", "etcd")
SERVER = "https://127.0.0.1:6443"
NAMESPACE = "/api/v1/namespaces/default"
CONTROLLERS = (
    "statefulset,deployment,replicaset,job,disruption,endpointslice,garbagecollector,serviceaccount,"
    "persistentvolume-binder,pvc-protection")


def install_programs() -> None:
    if (PROGRAMS / "kube-apiserver").exists():
        return
    if not shutil.which("micromamba"):
        raise Failure("install micromamba, which fetches Kubernetes and Helm from conda-forge")
    progress("Installing Kubernetes and Helm …")
    run(["micromamba", "create", "--yes", "--prefix", str(PROGRAMS.parent), "--override-channels", "-c", "conda-forge", *PACKAGES])


class ControlPlane:
    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        self._folder, self._token = folder, secrets.token_hex()
        self.certificate, self.key = folder / "server.pem", folder / "server.key"
        # Nothing of the user's own Kubernetes or Helm settings applies.
        self._environment = {"PATH": f"{PROGRAMS}:{os.defpath}", "HOME": str(folder), "KUBECONFIG": str(folder / "config")}
        run([
            "openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-subj", "/CN=check",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", str(self.key), "-out", str(self.certificate)])
        self._trust = ssl.create_default_context(cafile=self.certificate)
        (folder / "tokens").write_text(f"{self._token},admin,admin,system:masters\n")
        (folder / "config").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "check",
            "clusters": [{"name": "check", "cluster": {"server": SERVER, "certificate-authority": "server.pem"}}],
            "users": [{"name": "admin", "user": {"token": self._token}}],
            "contexts": [{"name": "check", "context": {"cluster": "check", "user": "admin"}}]}))
        self._start("etcd")
        self._start(
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1", f"--advertise-address={GATEWAY}",
            "--tls-cert-file=server.pem", "--tls-private-key-file=server.key", "--token-auth-file=tokens",
            "--service-account-key-file=server.key", "--service-account-signing-key-file=server.key",
            f"--service-account-issuer={SERVER}", "--service-cluster-ip-range=10.1.0.0/24",
            "--disable-admission-plugins=TaintNodesByCondition")
        wait_until("the API server answers", lambda: self.request("GET", NAMESPACE), 180)
        common = ["--kubeconfig=config", "--leader-elect=false", "--secure-port=0"]
        self._start("kube-controller-manager", *common, f"--controllers={CONTROLLERS}", "--pvclaimbinder-sync-period=1s")
        self._start("kube-scheduler", *common)
        wait_until("the controllers run", lambda: self.items(f"{NAMESPACE}/serviceaccounts"), 180)

    def _start(self, *command: str) -> None:
        with (self._folder / f"{command[0]}.log").open("w") as log:
            subprocess.Popen(command, cwd=self._folder, env=self._environment, stdout=log, stderr=log)

    def helm(self, *words: str) -> str:
        return run(["helm", *words], env=self._environment)

    def kubectl(self, *words: str) -> str:
        return run(["kubectl", *words], env=self._environment)

    def request(self, method: str, path: str, body: Document | None = None) -> Document:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": kind}
        request = urllib.request.Request(SERVER + path, json.dumps(body).encode() if body else None, headers, method=method)
        try:
            with urllib.request.urlopen(request, context=self._trust) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise Failure(f"{method} {path}: {error.read().decode()}") from None
        except OSError as error:
            raise Failure(f"{method} {path}: {error}") from None

    def items(self, path: str) -> list[Document]:
        return self.request("GET", path)["items"]
