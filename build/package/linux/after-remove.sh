if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

# Settings and state are those of the other package too, the one with a desktop or the one without.
if [ ! -e /usr/lib/systemd/system/syncer.service ]; then
  if [ "$1" = remove ]; then
    echo "The settings in /etc/syncer and the state in /var/lib/syncer stay." \
      "To remove both: apt purge $DPKG_MAINTSCRIPT_PACKAGE"
  elif [ "$1" = purge ]; then
    # A folder on a disk of its own is emptied, and stays.
    rm -rf /run/syncer.removed /var/cache/syncer /var/lib/syncer /etc/syncer || true
  fi
fi
