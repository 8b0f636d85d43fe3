# shellcheck shell=bash
# What the stages of `run` need. Each function installs what is missing, and returns at once if nothing is.

servers=test/interop/servers

# without PROGRAM TEXT: allows the tests that need PROGRAM to be skipped, and has TEXT printed at the end of the run.
without() {
  if lacks "$1"; then return; fi
  TEST_MAY_LACK+=" $1"
  not_run+=("$2")
}

lacks() { [[ " ${TEST_MAY_LACK//,/ } " == *" $1 "* ]]; }

# debian PACKAGE…
debian() {
  local package missing=()
  for package; do
    dpkg-query --show --showformat='${Status}' "$package" 2>/dev/null | grep -q ' installed' || missing+=("$package")
  done
  [ "${#missing[@]}" -gt 0 ] || return 0
  (
    export DEBIAN_FRONTEND=noninteractive
    # The tests start their own servers. This policy keeps Debian from starting those of the packages.
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
      trap 'rm -f "$policy"' EXIT
      printf '#!/bin/sh\nexit 101\n' >"$policy"
      chmod +x "$policy"
    fi
    apt-get update -qq && apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
  )
}

need_linters() {
  debian shellcheck
  local conda=${XDG_CACHE_HOME:-$HOME/.cache}/syncer-peers/actionlint
  PATH+=":$conda/bin"
  if command -v actionlint >/dev/null; then return; fi
  if command -v micromamba >/dev/null; then
    micromamba create --quiet --yes --prefix "$conda" --override-channels --channel conda-forge actionlint
  else
    without actionlint 'actionlint: it needs micromamba'
  fi
}

need_system() {
  debian etcd-server iproute2 iptables faketime openssl curl procps cpio
  [ -n "${SERVICECENTER_BIN:-}" ] ||
    without servicecenter 'a real ServiceCenter: it needs SERVICECENTER_BIN (the lab ran instead)'
}

need_browser() {
  debian chromium fonts-noto-cjk fonts-dejavu-core
  # The headless shell takes half the work for the same pages, but not every Debian has it.
  debian chromium-headless-shell || true
}

need_peers() {
  need_system
  debian serf prometheus squid zookeeper
  command -v java >/dev/null || debian openjdk-17-jdk-headless
  command -v mvn >/dev/null || debian maven
  "$servers/eureka.sh" --install >/dev/null
  "$servers/nacos.sh" --install >/dev/null
  NACOS_VERSION=2.2.4 "$servers/nacos.sh" --install >/dev/null
  if [ -n "${CONSUL_BIN:-}" ] || command -v go >/dev/null; then
    CONSUL_BIN=$("$servers/consul.sh" --install 2>"$scratch/consul.log") || { tail "$scratch/consul.log" && exit 1; }
    export CONSUL_BIN
  else
    without consul 'Consul: it needs Go or CONSUL_BIN'
  fi
  [ -n "${GO_SYNCER_BIN:-}" ] && [ -n "${GO_SYNCER_13_BIN:-}" ] ||
    without go-syncer 'the Go syncer: it needs GO_SYNCER_BIN and GO_SYNCER_13_BIN'
  command -v go >/dev/null || without go 'go-chassis and the packaged desktop program: they need Go'
  if [ -n "${KUBE_APISERVER_BIN:-}" ] || command -v micromamba >/dev/null; then
    "$servers/kubernetes.sh" --install >/dev/null
  else
    without micromamba 'Kubernetes: it needs micromamba or KUBE_APISERVER_BIN'
  fi
}

need_desktop() {
  # Chromium brings most libraries of Electron.
  need_browser
  debian xvfb xdotool dbus-daemon gnome-keyring desktop-file-utils libnotify4 libsecret-1-0
  # For the machines on which the packages are installed.
  debian systemd-container debootstrap e2fsprogs openssh-client iproute2 iptables
  command -v go >/dev/null || without go 'the packaged desktop program: its etcd needs Go'
  if [ -n "${ELECTRON_OVERRIDE_DIST_PATH:-}${no_electron:-}" ]; then return; fi
  if timeout 300 npx install-electron 2>"$scratch/electron.log"; then return; fi
  local script=${ELECTRON_RUNTIME_SCRIPT:-../shared/tools/electron-runtime.sh}
  if [ -f "$script" ] && ELECTRON_OVERRIDE_DIST_PATH=$(bash "$script"); then
    export ELECTRON_OVERRIDE_DIST_PATH
    not_run+=("the official Electron, whose download is unreachable: $ELECTRON_OVERRIDE_DIST_PATH ran instead")
  elif lacks electron; then
    no_electron=1
    not_run+=('the desktop tests: Electron could not be downloaded, and TEST_MAY_LACK allows that')
  else
    cat "$scratch/electron.log" >&2
    echo 'Electron could not be downloaded. Set ELECTRON_OVERRIDE_DIST_PATH, or TEST_MAY_LACK=electron to run without it.' >&2
    exit 1
  fi
}

need_suites() {
  need_peers
  need_desktop
  debian nsis mariadb-server qemu-system-x86
  [ -n "${SERVICECENTER_2_BIN:-}" ] || without servicecenter-2 'ServiceCenter 2.2.0: it needs SERVICECENTER_2_BIN'
  [ -n "${NACOS_RELEASES:-}" ] || without nacos-releases 'Nacos 1.4, 2.0, 2.1 and 2.5: they need NACOS_RELEASES'
  [ -n "${JAVA_CHASSIS_3_REGISTRY_JAR:-}" ] || without java-chassis-3 'java-chassis 3: it needs JAVA_CHASSIS_3_REGISTRY_JAR'
}
