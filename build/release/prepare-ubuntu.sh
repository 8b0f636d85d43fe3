#!/usr/bin/env bash
# Installs what Electron and the desktop tests need on Ubuntu 24.04. For disposable machines, such as those of CI.
set -euo pipefail

sudo apt-get update -qq
sudo DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
  xvfb xauth dbus dbus-daemon gnome-keyring desktop-file-utils fonts-dejavu-core fonts-noto-cjk \
  libasound2t64 libgbm1 libglib2.0-bin libgtk-3-0t64 libnotify4 libnss3 libsecret-1-0 libx11-xcb1 libxss1 libxtst6

# Ubuntu only lets programs with an AppArmor profile use Chromium's sandbox. The Debian package installs one, but an
# unpacked Electron has none.
if [ "${1:-}" != --keep-apparmor ]; then
  sudo sysctl -q kernel.apparmor_restrict_unprivileged_userns=0
fi
