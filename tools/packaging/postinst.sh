#!/bin/sh
# Nothing is restarted here: 'kunlog cluster upgrade --binary' does that, one node at a time.
set -e
[ "$1" = configure ] || exit 0
getent passwd kunlog > /dev/null || useradd --system --user-group --home-dir /var/lib/kunlog --shell /usr/sbin/nologin kunlog
install -d -o kunlog -g kunlog -m 700 /var/lib/kunlog
[ ! -d /run/systemd/system ] || systemctl daemon-reload
