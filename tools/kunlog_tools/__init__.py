"""The Python code of the commands in tools/: a subpackage for each command."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
