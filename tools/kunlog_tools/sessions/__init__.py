"""Random transactions through real sessions, and the check of what the sessions were told (tools/check-sessions)."""
