"""The code of tools/check-audit."""
