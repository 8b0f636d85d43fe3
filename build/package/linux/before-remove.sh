#!/bin/sh
# Before the files of the package go. Where another package takes their place ("in-favour"), the service
# stays as it is.
set -e

if [ "$1" = remove ] && [ -z "$2" ] && [ -d /run/systemd/system ]; then
  # apt does not say that another package takes their place: it removes this one first. The next one that is
  # installed does what is noted here.
  {
    systemctl is-enabled --quiet syncer.service && echo enable
    # A service that waits for its address is "activating".
    if state=$(systemctl is-active syncer.service) || [ "$state" = activating ]; then echo start; fi
  } >/run/syncer.removed || true
  systemctl disable --now --quiet syncer.service || true
  # systemd would stop it a moment later, when its script may be gone.
  systemctl stop --quiet syncer-cleanup.service || true
  # Upgrades from afar belong to the program, not to the state.
  rm -rf --one-file-system /var/lib/syncer/programs /var/cache/syncer/version
fi

# dpkg follows a link in place of its configuration file, and would replace or purge what the service's user has chosen.
find /etc/syncer/ -maxdepth 1 -name 'syncer.yaml*' -type l ! -uid 0 -delete 2>/dev/null || true
