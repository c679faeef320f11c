"""tools/check-applications."""
