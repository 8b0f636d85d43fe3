# Every user's desktop program looks for the administrator's policy here. The other files stay closed.
chmod o+x /etc/syncer

# Whoever installs the package may manage the service without sudo, from the next login on. An upgrade adds nobody.
if [ -z "$2" ]; then
  for uid in "$SUDO_UID" "$PKEXEC_UID" "$PACKAGEKIT_CALLER_UID"; do
    if [ -n "$uid" ] && [ "$uid" != 0 ]; then
      usermod --append --groups syncer -- "$(id -nu "$uid")" ||
        echo 'To manage the service without sudo, run: syncer system-service allow' >&2
      break
    fi
  done
fi
