"""The code of tools/check-lives; docs/testing/lives.md describes it."""
