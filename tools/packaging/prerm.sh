#!/bin/sh
# The data in /var/lib/kunlog stays.
set -e
[ "$1" != remove ] || [ ! -d /run/systemd/system ] || systemctl stop 'kunlog*.timer' 'kunlog*.service'
