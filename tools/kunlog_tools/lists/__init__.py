"""tools/check-lists."""
