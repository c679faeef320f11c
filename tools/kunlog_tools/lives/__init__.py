"""The code of tools/check-lives; docs/testing/checks.md describes it."""
