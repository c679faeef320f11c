"""The archive: the Debian package's files, and the libraries that other distributions have in other versions."""

import re
import shutil
import tempfile
from pathlib import Path

from kunlog_tools.bench.common import run


def build_archive(package: Path) -> Path:
    archive = package.with_name("kunlog.tar.gz")
    with tempfile.TemporaryDirectory() as scratch:
        run(["dpkg-deb", "--extract", str(package), scratch])
        tree = Path(scratch, "usr").rename(Path(scratch, "kunlog"))
        program, libraries, licenses = str(tree / "bin/kunlog"), tree / "lib/kunlog", tree / "share/doc/kunlog/licenses"
        libraries.mkdir(parents=True)
        licenses.mkdir()
        for name, path in re.findall(r"(\S+) => (/\S+)", run(["ldd", program])):
            owner = run(["dpkg-query", "--search", "*" + path.removeprefix("/usr")]).partition(":")[0]
            # glibc must match the system's loader and name services.
            if owner != "libc6":
                shutil.copy(path, libraries / name)
                shutil.copy(f"/usr/share/doc/{owner}/copyright", licenses / owner)
        shutil.copytree("/usr/share/common-licenses", licenses / "common-licenses")
        # Unlike RUNPATH, RPATH also applies to the libraries' own dependencies.
        run(["patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib/kunlog", program])
        run(["tar", "--owner=0", "--group=0", "-I", "gzip --fast", "-cf", str(archive), "-C", scratch, "kunlog"])
    return archive
