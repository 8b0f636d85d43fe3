# The user of the headless service. Its settings may hold passwords.
if command -v systemd-sysusers >/dev/null; then
  systemd-sysusers syncer.conf
elif ! getent passwd syncer >/dev/null; then
  useradd --system --user-group --home-dir /var/lib/syncer --shell /usr/sbin/nologin syncer
fi
if getent passwd syncer >/dev/null; then
  # Root touches the files only until the folder is handed over. After that, any of them may turn into a link.
  if [ -z "$(find /etc/syncer/ -type d ! -uid "$(stat -Lc %u /etc/syncer/..)" -print -quit)" ]; then
    # The desktop program's policy keeps its owner, because only root's is trusted.
    find /etc/syncer/ -maxdepth 1 -type f -name desktop.yaml -exec chmod a+r {} +
    find /etc/syncer/ -depth ! -type l ! -name desktop.yaml -exec chmod o= {} \; -exec chown -h syncer:syncer {} \;
  else
    chmod o= /etc/syncer
    # dpkg installs this file as root's, if it was missing.
    find /etc/syncer/ -maxdepth 1 -type f -links 1 -name syncer.yaml -exec chown -h syncer:syncer {} +
    setpriv --reuid syncer --regid syncer --clear-groups chmod -R o= /etc/syncer 2>/dev/null || true
  fi
fi

# Each version of the package has its own upgrades from afar, so this one takes the place of the others.
# Until the service has started again and made this link anew, the command names the package's version.
rm -f /var/cache/syncer/version || true
own=$(/usr/bin/syncer --version 2>/dev/null) || true
for link in /var/lib/syncer/programs/*/current; do
  afar=$(readlink "$link" | tr -cd '[:alnum:].-')
  if [ "$link" != "/var/lib/syncer/programs/$own/current" ] && ! printf '%s\n' "$afar" "$own" | tr - '~' | sort -CV; then
    echo "Warning: the service was upgraded to $afar from afar, and now goes back to $own." >&2
  fi
done

# The first installation starts nothing: the service is there to be enabled. One that runs, or ran until its
# package was removed (before-remove.sh), goes on with the new version.
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
  actions=try-restart
  if [ -f /run/syncer.removed ]; then
    actions=$(cat /run/syncer.removed)
    rm /run/syncer.removed
  fi
  for action in $actions; do
    systemctl --quiet "$action" syncer.service ||
      echo 'The syncer has not started again yet. To see why: journalctl -u syncer' >&2
  done
fi
