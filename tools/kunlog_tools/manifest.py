"""Reads Package.swift."""

import json
import os
import subprocess
import sys
from typing import Any

from kunlog_tools import ROOT


def declared_package() -> Any:
    """SwiftPM's description of the package, with the dependencies that each target names itself."""
    # In a folder of its own, because a running build locks .build.
    command = ["swift", "package", "--scratch-path", ".build/manifest", "dump-package"]
    environment = {**os.environ, "KUNLOG_DECLARED_DEPENDENCIES": "1"}
    dump = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, env=environment, check=False)
    if dump.returncode:
        sys.exit("Package.swift does not load:\n" + dump.stderr)
    return json.loads(dump.stdout)
