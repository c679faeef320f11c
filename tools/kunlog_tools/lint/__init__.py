"""Parts of tools/lint."""
