"""The Python code of the commands in tools/: a subpackage for each command."""
