# The user of the headless service. Its settings may hold passwords.
if command -v systemd-sysusers >/dev/null; then
  systemd-sysusers syncer.conf
elif ! getent passwd syncer >/dev/null; then
  useradd --system --user-group --home-dir /var/lib/syncer --shell /usr/sbin/nologin syncer
fi
if getent passwd syncer >/dev/null; then
  # The desktop program's policy keeps its owner, because only root's is trusted.
  find /etc/syncer/ ! -type l ! -name desktop.yaml -exec chown -h syncer:syncer {} + -exec chmod o= {} +
fi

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
