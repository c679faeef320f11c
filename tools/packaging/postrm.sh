#!/bin/sh
# Units that were enabled. The data in /var/lib/kunlog stays, with its user.
set -e
[ "$1" != purge ] || rm -f /etc/systemd/system/*.wants/kunlog*
[ ! -d /run/systemd/system ] || systemctl daemon-reload
