"""The code of tools/check-lives; docs/lives.md describes it."""
