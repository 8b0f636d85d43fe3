#!/bin/sh
# shellcheck disable=SC1111
[ "$(wc -c 2>/dev/null <"$0")" = '@fileBytes@' ] || { echo 'This file is incomplete or damaged. Copy it again, in binary mode, and run it as "sh FILE". 此文件不完整或已损坏。请以二进制模式重新复制，并用“sh 文件名”运行。' >&2 && exit 74; } #
sha256='@sha256@'
# ServiceCenter Syncer @version@ for Linux servers: this script, and a tar.gz behind it. Run "sh FILE --help".
# The size is checked first, so that the check also runs in a damaged file. The checksum is that of all lines below it.

set -eu
PATH=$PATH:/usr/sbin:/sbin

version='@version@'
processor='@processor@'
oldest_glibc='@oldestGlibc@'
archive_bytes='@archiveBytes@'
unpacked_kb='@unpackedKb@'

place='@place@'
command=/usr/bin/syncer
unit=/usr/lib/systemd/system/syncer.service
settings=/etc/syncer/syncer.yaml
# Has the version, and the checksum once the installation is complete.
receipt=$place/installed
# This script without its archive, which "syncer system-service uninstall" runs.
uninstaller=installer.sh

# say ENGLISH CHINESE. Standard output is left to "syncer setup --json".
say() {
  case ${SYNCER_LANG:-${LC_ALL:-${LC_MESSAGES:-${LANG:-}}}} in
    zh*) printf '%s\n' "$2" >&2 ;;
    *) printf '%s\n' "$1" >&2 ;;
  esac
}

# refuse EXIT_CODE ENGLISH CHINESE
refuse() {
  say "$2 Nothing was changed." "$3未做任何更改。"
  exit "$1"
}

has() { command -v "$1" >/dev/null; }

# is_older VERSION OTHER. With "~" in place of "-", a prerelease sorts before its release.
is_older() { ! printf '%s\n' "$2" "$1" | tr - '~' | sort -CV; }

help() {
  say "Installs or upgrades ServiceCenter Syncer $version as a systemd service, on Linux for $processor.

  sudo sh FILE [FLAG]…       installs it, then passes any flags to “syncer setup”
  sudo sh FILE --uninstall   withdraws the copies if the service runs, and removes it
      --keep-copies          leaves the copies, for another package or an older version
      --purge                also deletes the settings and the state
  sh FILE --extract FOLDER   only unpacks it; the command is then FOLDER/bin/syncer
  sh FILE --version

Example: sudo sh $0 --cluster-name lab-3 --registry-addr 10.3.0.5
Without this file, “sudo syncer system-service uninstall” removes it.

Exit codes: 64 wrong usage, 71 unsuitable machine, 74 damaged file or full disk, 77 needs root,
69 the service has failed; otherwise that of “syncer setup”." \
    "在 $processor 的 Linux 上，将 ServiceCenter Syncer $version 安装或升级为 systemd 服务。

  sudo sh 文件 [选项]…       安装，然后将选项（如有）传给“syncer setup”
  sudo sh 文件 --uninstall   若服务正在运行则撤回同步实例，然后卸载
      --keep-copies          保留同步实例，用于更换软件包或回退版本
      --purge                同时删除配置和状态
  sh 文件 --extract 目录     仅解压；命令为 目录/bin/syncer
  sh 文件 --version

示例：sudo sh $0 --cluster-name lab-3 --registry-addr 10.3.0.5
没有此文件时，可用“sudo syncer system-service uninstall”卸载。

退出码：64 用法错误，71 机器不适用，74 文件损坏或磁盘已满，77 需要 root，
69 服务启动失败；其他情况为“syncer setup”的退出码。" 2>&1
}

archive() { tail -c "$archive_bytes" <"$0"; }

need() {
  for tool; do
    has "$tool" || refuse 71 "This machine lacks the command $tool. Install it." "本机缺少命令 ${tool}，请先安装。"
  done
}

check_archive() {
  need sha256sum gzip
  has tar || has cpio || refuse 71 'This machine has neither tar nor cpio. Install one.' '本机没有 tar 或 cpio，请先安装其一。'
  [ "$(tail -n +5 <"$0" | sha256sum)" = "$sha256  -" ] ||
    refuse 74 'This file is damaged: its checksum is wrong. Copy it again.' '此文件已损坏：校验和不符。请重新复制。'
}

check_machine() {
  found=$(uname -sm)
  case $found in
    'Linux x86_64') found=x64 ;;
    'Linux aarch64') found=arm64 ;;
  esac
  [ "$found" = "$processor" ] || refuse 71 \
    "This file is for Linux on $processor, but this machine is $found. There is a file for x64, and one for arm64." \
    "此文件适用于 $processor 的 Linux，但本机是 ${found}。x64 和 arm64 各有一个文件。"
  need getconf
  found=$(getconf GNU_LIBC_VERSION 2>/dev/null) || refuse 71 \
    "The syncer needs glibc $oldest_glibc or newer, and this machine has no glibc. Use the container image or the npm package." \
    "同步器需要 glibc $oldest_glibc 或更高版本，但本机没有 glibc。请改用容器镜像或 npm 包。"
  ! is_older "${found#glibc }" "$oldest_glibc" || refuse 71 \
    "The syncer needs glibc $oldest_glibc or newer, and this machine has $found. Use the container image, or a system such as RHEL 8 or Debian 10." \
    "同步器需要 glibc $oldest_glibc 或更高版本，但本机是 ${found}。请改用容器镜像，或 RHEL 8、Debian 10 等系统。"
  [ -d /run/systemd/system ] || refuse 71 \
    'systemd does not run on this machine. Unpack this file with “--extract FOLDER”, and start “FOLDER/bin/syncer daemon” yourself.' \
    '本机未运行 systemd。请用“--extract 目录”解压此文件，再自行启动“目录/bin/syncer daemon”。'
}

# check_space FOLDER KB
check_space() {
  free_kb=$(df -Pk "$1" | { read -r _ && read -r _ _ _ available _ && echo "$available"; })
  [ "$free_kb" -ge "$2" ] || refuse 74 \
    "$1 needs $(($2 / 1024 + 1)) MB of free space, and has $((free_kb / 1024)) MB." \
    "$1 需要 $(($2 / 1024 + 1)) MB 可用空间，但只有 $((free_kb / 1024)) MB。"
}

is_installed() { [ -d "$place/system" ] || [ "$(readlink "$command")" = "$place/bin/syncer" ]; }

# Also waits for another run of this script.
check_right_to_change() {
  if package=$(dpkg-query --search "$unit" 2>/dev/null); then
    package=${package%%:*}
    refuse 71 \
      "The Debian package $package is installed, so use apt. To change to this file, first run “apt remove ${package}”. A purge before the change would delete the settings." \
      "已安装 Debian 软件包 ${package}，请使用 apt。若要改用此文件，请先运行“apt remove ${package}”。在切换之前 purge 会删除配置。"
  fi
  [ "$(id -u)" = 0 ] || refuse 77 'This needs root. Run it with sudo.' '需要 root 权限，请用 sudo 运行。'
  need find flock
  umask 077
  exec 9>/run/syncer.installing
  umask 022
  flock 9
}

check_no_other_syncer() {
  for file in "$command" "$unit" /etc/systemd/system/syncer.service "$place"; do
    [ ! -e "$file" ] || refuse 71 \
      "$file belongs to another installation, such as the npm package or the Go syncer. Uninstall that, or move the file away." \
      "$file 属于另一个安装（如 npm 包或 Go syncer）。请先卸载它，或移走该文件。"
  done
}

# unpack FOLDER. A minimal RHEL or openEuler has no tar, but it has cpio.
unpack() {
  archive | gzip -d | (
    CDPATH='' cd -- "$1" || exit
    if has tar; then tar -xmf -; else cpio -idu --quiet -H ustar; fi
  )
}

# system_files FOLDER: prints what the program in FOLDER installs elsewhere, as absolute paths.
system_files() { [ ! -d "$1/system" ] || find "$1/system/usr" -type f -printf '/usr/%P\n'; }

# The next three are the scripts of the Debian packages.
after_install() {
  : '@after-install.sh@'
}

before_remove() {
  : '@before-remove.sh@'
}

after_remove() {
  : '@after-remove.sh@'
}

# fapolicyd lets a service run only the files that it trusts. Makes it trust those of the program that exist now.
update_trust() {
  [ -d /etc/fapolicyd/trust.d ] && has fapolicyd-cli || return 0
  rm -f /etc/fapolicyd/trust.d/servicecenter-syncer
  for folder in "$place" "$place.new"; do
    [ ! -d "$folder" ] || fapolicyd-cli --file add "$folder" --trust-file servicecenter-syncer >/dev/null || true
  done
  ! has_fapolicyd || fapolicyd-cli --update >/dev/null || true
}

has_fapolicyd() { systemctl is-active --quiet fapolicyd.service; }

# starts_as_service FOLDER. SELinux and fapolicyd let root's shell run what a service may not, so systemd runs it like the unit.
starts_as_service() {
  user=syncer tries=1
  getent passwd $user >/dev/null || user=nobody
  # fapolicyd loads its new list in the background.
  if has_fapolicyd; then tries=30; fi
  until systemd-run --quiet --collect --unit syncer-check -p Type=oneshot -p TimeoutStartSec=120 -p User=$user \
    -p NoNewPrivileges=yes -p StandardOutput=null -p StandardError=journal /usr/bin/env "$1/bin/syncer" --help; do
    if [ $((tries -= 1)) = 0 ]; then
      { journalctl --sync && journalctl --quiet --no-pager --output cat --lines 8 --unit syncer-check; } >&2 || true
      return 1
    fi
    sleep 2
  done
}

# The folders of the syncer may have disks of their own.
check_folders() {
  check_space /usr/lib "$unpacked_kb"
  if [ -d /var/lib/syncer ]; then check_space /var/lib/syncer 10000; else check_space /var/lib 10000; fi
  for folder in /etc /etc/syncer; do
    [ -d $folder ] || continue
    [ -w $folder ] || refuse 74 "$folder is read-only." "$folder 是只读的。"
    check_space $folder 100
  done
  case $(stat -Lc %U /etc/syncer 2>/dev/null) in
    '' | root | syncer) ;;
    *) refuse 71 '/etc/syncer belongs to another user. If it has the settings of this site, run “chown -R root: /etc/syncer”.' \
      '/etc/syncer 属于其他用户。如果其中是本站点的配置，请运行“chown -R root: /etc/syncer”。' ;;
  esac
}

unpack_beside() {
  rm -rf "$place.new"
  check_folders
  trap 'rm -rf "$place.new"; update_trust' EXIT
  trap 'exit 75' HUP INT TERM
  {
    mkdir "$place.new" && unpack "$place.new" && echo "$version" >"$place.new/installed" &&
      head -c "-$archive_bytes" <"$0" | sed 3d >"$place.new/$uninstaller" && sync -f "$place.new"
  } ||
    refuse 74 "The program cannot be written to $place.new; the reason is above." "无法将程序写入 $place.new，原因见上。"
  update_trust
  starts_as_service "$place.new" || refuse 71 \
    "The program does not start on this machine as a service; the reason is above. It needs libstdc++ and libgcc. SELinux must allow executable memory, and fapolicyd the files in $place and $place.new." \
    "程序无法在本机作为服务启动，原因见上。它需要 libstdc++ 和 libgcc；SELinux 须允许可执行内存，fapolicyd 须允许 $place 和 $place.new 中的文件。"
}

divert_settings() { dpkg-divert --quiet --local --no-rename --divert $settings.debian "$1" $settings; }

replace_files() {
  # A dropped SSH connection must not leave half of each version.
  trap '' HUP INT TERM
  rm -rf "$place.old"
  if [ -d "$place" ]; then mv -T "$place" "$place.old"; fi
  mv -T "$place.new" "$place"
  ln -sfT "$place/bin/syncer" "$command"
  for file in $(system_files "$place"); do install -D -m 644 "$place/system$file" "$file"; done
  for file in $(system_files "$place.old"); do [ -e "$place/system$file" ] || rm -f "$file"; done
  mkdir -p /etc/syncer
  if [ ! -e $settings ] && [ ! -L $settings ]; then
    # "excl" follows no link that the service's user has put there meanwhile.
    dd if="$place/system$settings" of=$settings conv=excl status=none
    # The service that ran before an uninstallation has lost its settings, and must not start by itself.
    rm -f /run/syncer.removed
  fi
  # The purge of a removed Debian package deletes its configuration file, unless that is diverted.
  if dpkg-query --search $settings >/dev/null 2>&1; then divert_settings --add; fi
  # Under SELinux, new files have the label of their folder, which is not always the policy's.
  if has restorecon; then
    # shellcheck disable=SC2046
    restorecon -R "$place" "$command" /etc/syncer $(system_files "$place") || true
  fi
  update_trust
  sync -f "$place"
  trap - HUP INT TERM EXIT
}

is_complete() {
  for file in "$command" $settings "$place/$uninstaller" $(system_files "$place"); do [ -e "$file" ] || return 1; done
}

install_or_upgrade() {
  former='' former_sha256=''
  is_installed || check_no_other_syncer
  if [ -x "$command" ] && [ -f "$receipt" ]; then read -r former former_sha256 <"$receipt" || true; fi
  if [ "$former_sha256" = "$sha256" ] && is_complete; then
    say "ServiceCenter Syncer $version is installed already." "ServiceCenter Syncer $version 已安装。"
    return
  fi
  if [ "$version" != "$former" ]; then
    # This file would take the place of an upgrade from afar.
    afar=$(readlink "/var/lib/syncer/programs/$former/current" | tr -cd '[:alnum:].-')
    if is_older "$former" "$afar"; then former=$afar; fi
  fi
  ! is_older "$version" "$former" || refuse 71 \
    "Version $former is installed, and this file has the older $version. To go back, first run it with “--uninstall --keep-copies”, which keeps settings and state." \
    "已安装版本 ${former}，而此文件是较旧的 ${version}。若要回退，请先用“--uninstall --keep-copies”运行（保留配置和状态）。"
  say "Installing ServiceCenter Syncer $version …" "正在安装 ServiceCenter Syncer ${version}……"
  unpack_beside
  replace_files
  if has_fapolicyd && ! starts_as_service "$place"; then
    say "fapolicyd does not trust $place yet. Run this file again." "fapolicyd 尚未信任 ${place}。请再次运行此文件。"
    exit 69
  fi
  after_install >&2
  rm -rf "$place.old"
  echo "$version $sha256" >"$receipt"
  sync -f "$place"
  replaced=${former#"$version"}
  say "Installed in $place${replaced:+, in place of $former}." "已安装到 $place${replaced:+，替换了 $former}。"
  [ -n "$former" ] || name_firewall_command
}

warn_of_other_installations() {
  for other in /usr/local/bin/syncer "$(command -v syncer)"; do
    if [ ! -e "$other" ] || [ "$(realpath "$other")" = "$(realpath "$command")" ]; then continue; fi
    say "Warning: the command “syncer” may run $other, of another installation such as the npm package. Stop and uninstall that." \
      "警告：命令“syncer”可能会运行另一个安装（如 npm 包）的 ${other}。请停止并卸载它。"
    break
  done
}

# A service that somebody has stopped is "inactive".
report_service() {
  case $(systemctl is-active syncer.service) in
    failed | activating)
      say 'The service does not run. To see why: journalctl -u syncer' '服务未运行。查看原因：journalctl -u syncer'
      exit 69
      ;;
  esac
  systemctl is-enabled --quiet syncer.service || say 'Next, run: sudo syncer setup' '下一步请运行：sudo syncer setup'
}

name_firewall_command() {
  firewall-cmd --state >/dev/null 2>&1 || return 0
  line='  sudo firewall-cmd --permanent --add-port=30190-30191/tcp --add-port=30190/udp && sudo firewall-cmd --reload'
  say "firewalld is running. If other sites connect to this machine, open its ports (and 30192/tcp between three syncers):
$line" "firewalld 正在运行。如果其他站点要连接本机，请开放端口（三个同步器之间还需 30192/tcp）：
$line"
}

remove_program() {
  trap '' HUP INT TERM
  if [ -f "$unit" ]; then before_remove remove ''; fi
  for file in $(system_files "$place.old") $(system_files "$place"); do rm -f "$file"; done
  rm -rf "$place" "$place.old" /var/cache/syncer
  if is_installed; then rm "$command"; fi
  rmdir /usr/lib/syncer 2>/dev/null || true
  if has dpkg-divert; then divert_settings --remove || true; fi
  update_trust
  systemctl daemon-reload || true
}

uninstall() {
  purges='' keeps_copies=''
  for word; do
    case $word in
      --uninstall) ;;
      --purge) purges=--purge ;;
      --keep-copies) keeps_copies=yes ;;
      *) wrong_usage ;;
    esac
  done
  check_right_to_change
  # A stopped service cannot withdraw. Without a purge, that can still be done after another installation.
  if [ -z "$keeps_copies" ] && is_installed && { [ -n "$purges" ] || systemctl is-active --quiet syncer.service; }; then
    # The program of 0.5.0 lacks the command.
    [ -f "$place/$uninstaller" ] || { check_archive && install_or_upgrade; }
    # The command comes back with --keep-copies.
    exec "$place/bin/syncer" system-service uninstall ${purges:+"$purges"} --yes 9>&-
  fi
  rm -rf "$place.new"
  if is_installed; then
    remove_program
    say 'Removed the program.' '已卸载程序。'
    [ -n "$keeps_copies" ] || say \
      'Its copies stay in the registry, unless “syncer withdraw” has removed them. In Consul, ZooKeeper and Kubernetes they never expire.' \
      '除非已用“syncer withdraw”撤回，否则同步实例仍留在注册中心。在 Consul、ZooKeeper 和 Kubernetes 中，它们永不过期。'
  else
    say 'Nothing is installed from such a file.' '没有通过此类文件安装的程序。'
    [ -n "$purges" ] || return 0
    check_no_other_syncer
  fi
  if [ -n "$purges" ]; then
    after_remove purge >/dev/null
    say 'Deleted the settings, the state and the keys. The user “syncer” stays.' '已删除配置、状态和密钥。用户“syncer”保留。'
  else
    say 'The settings in /etc/syncer, the state in /var/lib/syncer and the user “syncer” stay.' \
      '/etc/syncer 中的配置、/var/lib/syncer 中的状态和用户“syncer”保留。'
  fi
}

extract() {
  check_archive
  [ -z "$(ls -A -- "$1" 2>/dev/null)" ] ||
    refuse 64 "$1 is not an empty folder. Name a new one." "$1 不是空目录，请指定一个新目录。"
  mkdir -p -- "$1" || exit 74
  check_space "$(realpath -- "$1")" "$unpacked_kb"
  unpack "$1" || exit 74
  say "Unpacked. The command is $1/bin/syncer." "已解压。命令是 $1/bin/syncer。"
}

wrong_usage() {
  refuse 64 'Pass --uninstall with its flags, --extract with one folder, or flags of “syncer setup”. See --help.' \
    '请使用 --uninstall 及其选项，或 --extract 加一个目录，或“syncer setup”的选项。参见 --help。'
}

install_and_set_up() {
  for word; do
    case $word in
      -h | --help) help && return ;;
      --un* | --purge | --keep-copies | --extr* | --version) wrong_usage ;;
    esac
  done
  case ${1:---} in --*) ;; *) wrong_usage ;; esac
  check_machine
  check_archive
  check_right_to_change
  install_or_upgrade
  warn_of_other_installations
  if [ $# -gt 0 ]; then exec "$command" setup "$@" 9>&-; fi
  report_service
}

case $#:${1:-} in
  1:--version) echo "$version" ;;
  [123]:--uninstall) uninstall "$@" ;;
  1:--extract=?*) extract "${1#*=}" ;;
  2:--extract) extract "$2" ;;
  *) install_and_set_up "$@" ;;
esac
exit
