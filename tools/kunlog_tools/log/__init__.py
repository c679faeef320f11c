"""The code of tools/check-log."""
