if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

# Settings and state are those of the other package too, the one with a desktop or the one without.
if [ ! -e /usr/lib/systemd/system/syncer.service ]; then
  if [ "$1" = remove ]; then
    # apt begins a purge with this step too, and does not say so.
    echo "Only a purge deletes the settings in /etc/syncer and the state in /var/lib/syncer" \
      "(apt purge $DPKG_MAINTSCRIPT_PACKAGE)."
    # Nor does apt say whether another package follows, so no script may withdraw the copies.
    echo 'Copies stay in the registry, unless "syncer withdraw" has removed them.'
  elif [ "$1" = purge ]; then
    echo 'Deleting the settings in /etc/syncer and the state in /var/lib/syncer.'
    # A folder on a disk of its own is emptied, and stays.
    rm -rf /run/syncer.removed /var/cache/syncer /var/lib/syncer /etc/syncer /etc/syncer-upgrade-keys /etc/default/syncer || true
  fi
fi
