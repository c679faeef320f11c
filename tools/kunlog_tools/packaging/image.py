"""The OCI image, built without a container engine or a registry."""

import hashlib
import os
import re
import shutil
import tempfile
import time
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, progress, run

CONTAINERFILE = ROOT / "tools/packaging/Containerfile"
CACHE = Path(os.environ.get("KUNLOG_PACKAGE_CACHE", ROOT / ".build/packaging")).resolve()
SUITE = "bookworm"
# An older base is made again, so that images get Debian's security updates.
BASE_LIFETIME_SECONDS = 86_400
# What the base would otherwise tell about the machine that has made it.
HOST_FILES = ("etc/apt/sources.list", "etc/resolv.conf", "etc/hostname")


def mirrors() -> dict[str, str]:
    """This machine's sources of Debian 12 and its updates, by suite."""
    listed = run(["apt-get", "indextargets", "--format", "$(CODENAME) $(REPO_URI)", "Origin: Debian", "Component: main"])
    found = {suite: address for suite, address in map(str.split, listed.splitlines()) if suite.startswith(SUITE)}
    if SUITE not in found:
        raise Failure("apt knows no mirror of Debian 12. On a Debian 12 system, run apt-get update first.")
    return found


def base_system(package: Path) -> Path:
    """A tar file with everything that the Containerfile installs beside Kunlog."""
    needed = [entry.split()[0] for entry in run(["dpkg-deb", "--field", str(package), "Depends"]).split(",")]
    names = ",".join(needed + re.findall(r"kunlog\.deb (.*) \\", CONTAINERFILE.read_text())[0].split())
    base = CACHE / f"base-{hashlib.sha256(names.encode()).hexdigest()[:12]}.tar"
    if not base.exists() or time.time() - base.stat().st_mtime > BASE_LIFETIME_SECONDS:
        progress("Making the image's Debian system …")
        CACHE.mkdir(parents=True, exist_ok=True)
        partial = base.with_suffix(".partial.tar")
        cleanup = f'cd "$1" && truncate --size 0 {" ".join(HOST_FILES)} && rm -r usr/share/locale/* var/lib/apt/lists/*_*'
        run([
            "mmdebstrap", "--variant=apt", f"--include={names}", f"--customize-hook={cleanup}", SUITE, str(partial),
            *(f"deb {address} {suite} main" for suite, address in mirrors().items())])
        partial.rename(base)
    return base


def build_image(package: Path) -> Path:
    base, image = base_system(package), package.with_name("kunlog.oci.tar")
    with tempfile.TemporaryDirectory() as scratch:
        def buildah(*words: str) -> str:
            storage = ["--root", f"{scratch}/storage", "--runroot", f"{scratch}/run", "--storage-driver", "vfs"]
            return run(["buildah", *storage, *words]).strip()

        context = Path(scratch, "context")
        (context / "package").mkdir(parents=True)
        shutil.copy(package, context / "package")
        container = buildah("from", "scratch")
        buildah("add", container, str(base), "/")
        buildah("commit", "--rm", container, "localhost/kunlog-base")
        image.unlink(missing_ok=True)
        buildah(
            "build", "--isolation", "chroot", "--pull-never", "--file", str(CONTAINERFILE),
            "--build-arg", "BASE=localhost/kunlog-base", "--build-context", f"build={context}",
            "--tag", f"oci-archive:{image}:kunlog:latest", str(context))
    return image
