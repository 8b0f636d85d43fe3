#!/bin/sh
# shellcheck disable=SC1111
# ServiceCenter Syncer @version@ for Linux servers: this script, and a tar.gz behind it. Run "sh FILE --help".
# The size is checked first, and without an empty line before it, so that the check also runs in a damaged file.
[ "$(wc -c 2>/dev/null <"$0")" = '@fileBytes@' ] || { echo 'This file is incomplete or damaged. Copy it again, in binary mode, and run it as "sh FILE". 此文件不完整或已损坏。请以二进制模式重新复制，并用“sh 文件名”运行。' >&2 && exit 74; } #

set -eu
PATH=$PATH:/usr/sbin:/sbin

version='@version@'
processor='@processor@'
oldest_glibc='@oldestGlibc@'
archive_bytes='@archiveBytes@'
archive_sha256='@archiveSha256@'
unpacked_kb='@unpackedKb@'

place='@place@'
command=/usr/bin/syncer
unit=/usr/lib/systemd/system/syncer.service
# Has the version and the checksum. It is written last, so an interrupted installation is repeated.
receipt=$place/installed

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
  sudo sh FILE --uninstall   removes it, and keeps its settings and state
  sh FILE --extract FOLDER   only unpacks it; the command is then FOLDER/bin/syncer
  sh FILE --version

Example: sudo sh $0 --cluster-name lab-3 --registry-addr 10.3.0.5

Exit codes: 64 wrong usage, 71 unsuitable machine, 74 damaged file or full disk, 77 needs root,
69 the service has not started again; otherwise that of “syncer setup”." \
    "在 $processor 的 Linux 上，将 ServiceCenter Syncer $version 安装或升级为 systemd 服务。

  sudo sh 文件 [选项]…       安装，然后将选项（如有）传给“syncer setup”
  sudo sh 文件 --uninstall   卸载，保留配置和状态
  sh 文件 --extract 目录     仅解压；命令为 目录/bin/syncer
  sh 文件 --version

示例：sudo sh $0 --cluster-name lab-3 --registry-addr 10.3.0.5

退出码：64 用法错误，71 机器不适用，74 文件损坏或磁盘已满，77 需要 root，
69 服务未能重新启动；其他情况为“syncer setup”的退出码。" 2>&1
}

archive() { tail -c "$archive_bytes" <"$0"; }

check_archive() {
  for tool in sha256sum gzip; do
    has $tool || refuse 71 "This machine lacks the command $tool. Install it." "本机缺少命令 ${tool}，请先安装。"
  done
  has tar || has cpio || refuse 71 'This machine has neither tar nor cpio. Install one.' '本机没有 tar 或 cpio，请先安装其一。'
  [ "$(archive | sha256sum)" = "$archive_sha256  -" ] ||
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
      "The Debian package $package is installed, so use apt. To change to this file, first run “apt remove ${package}”; “purge” would delete the settings." \
      "已安装 Debian 软件包 ${package}，请使用 apt。若要改用此文件，请先运行“apt remove ${package}”；“purge”会删除配置。"
  fi
  [ "$(id -u)" = 0 ] || refuse 77 'This needs root. Run it with sudo.' '需要 root 权限，请用 sudo 运行。'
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

# The next two are the scripts of the Debian packages.
after_install() {
  : '@after-install.sh@'
}

before_remove() {
  : '@before-remove.sh@'
}

unpack_beside() {
  rm -rf "$place.new"
  check_space /usr/lib "$unpacked_kb"
  for folder in /etc /var/lib; do check_space "$folder" 10000; done
  trap 'rm -rf "$place.new"' EXIT
  trap 'exit 75' HUP INT TERM
  { mkdir "$place.new" && unpack "$place.new" && sync -f "$place.new"; } ||
    refuse 74 "The program cannot be written to $place.new; the reason is above." "无法将程序写入 $place.new，原因见上。"
  "$place.new/node/node" --version >/dev/null || refuse 71 \
    'The program does not start on this machine; the reason is above. It needs libstdc++ and libgcc.' \
    '程序无法在本机启动，原因见上。它需要 libstdc++ 和 libgcc。'
}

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
  # "excl" keeps existing settings, and follows no link that the service's user has put there.
  if dd if="$place/system/etc/syncer/syncer.yaml" of=/etc/syncer/syncer.yaml conv=excl 2>/dev/null; then
    # The service that ran before an uninstallation has lost its settings, and must not start by itself.
    rm -f /run/syncer.removed
  fi
  # Under SELinux, systemd starts the command only with the label of a "bin" folder, and new files have that of /usr/lib.
  if has restorecon; then
    # shellcheck disable=SC2046
    restorecon -R "$place" "$command" /etc/syncer $(system_files "$place") || true
  fi
  sync -f "$place"
  trap - HUP INT TERM EXIT
}

install_or_upgrade() {
  former=''
  if ! is_installed; then
    check_no_other_syncer
  elif [ -x "$command" ] && [ -f "$receipt" ] && read -r former former_sha256 <"$receipt"; then
    if [ "$former_sha256" = "$archive_sha256" ]; then
      say "ServiceCenter Syncer $version is installed already." "ServiceCenter Syncer $version 已安装。"
      return
    fi
    ! is_older "$version" "$former" || refuse 71 \
      "Version $former is installed, and this file has the older $version. To go back, first run it with --uninstall, which keeps settings and state." \
      "已安装版本 ${former}，而此文件是较旧的 ${version}。若要回退，请先用 --uninstall 运行（保留配置和状态）。"
  fi
  say "Installing ServiceCenter Syncer $version …" "正在安装 ServiceCenter Syncer ${version}……"
  unpack_beside
  if systemctl is-active --quiet syncer.service; then was_running=yes; fi
  replace_files
  after_install >&2
  rm -rf "$place.old"
  echo "$version $archive_sha256" >"$receipt"
  sync -f "$place"
  say "Installed in $place${former:+, in place of $former}." "已安装到 $place${former:+，替换了 $former}。"
  [ -n "$former" ] || name_firewall_command
}

name_firewall_command() {
  firewall-cmd --state >/dev/null 2>&1 || return 0
  line='  sudo firewall-cmd --permanent --add-port=30190-30191/tcp --add-port=30190/udp && sudo firewall-cmd --reload'
  say "firewalld is running. If other sites connect to this machine, open its ports (and 30192/tcp between three syncers):
$line" "firewalld 正在运行。如果其他站点要连接本机，请开放端口（三个同步器之间还需 30192/tcp）：
$line"
}

uninstall() {
  check_right_to_change
  if ! is_installed; then
    say 'Nothing is installed from such a file.' '没有通过此类文件安装的程序。'
    return
  fi
  trap '' HUP INT TERM
  if [ -f "$unit" ]; then before_remove remove ''; fi
  for file in $(system_files "$place.old") $(system_files "$place"); do rm -f "$file"; done
  rm -rf "$place" "$place.old" "$place.new" /var/cache/syncer
  if is_installed; then rm "$command"; fi
  rmdir /usr/lib/syncer 2>/dev/null || true
  systemctl daemon-reload || true
  say 'Removed. The settings in /etc/syncer, the state in /var/lib/syncer and the user “syncer” stay.' \
    '已卸载。/etc/syncer 中的配置、/var/lib/syncer 中的状态和用户“syncer”保留。'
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
  refuse 64 'Use --uninstall alone, and --extract with one folder. See --help.' \
    '--uninstall 须单独使用，--extract 须带一个目录。参见 --help。'
}

install_and_set_up() {
  for word; do
    case $word in
      -h | --help) help && return ;;
      --uninstall | --extract | --extract=* | --version) wrong_usage ;;
    esac
  done
  check_machine
  check_archive
  check_right_to_change
  was_running=no
  install_or_upgrade
  if [ $# -gt 0 ]; then exec "$command" setup "$@" 9>&-; fi
  if [ "$was_running" = yes ]; then
    systemctl is-active --quiet syncer.service || exit 69
  elif ! systemctl is-enabled --quiet syncer.service; then
    say 'Next, run: sudo syncer setup' '下一步请运行：sudo syncer setup'
  fi
}

case $#:${1:-} in
  1:--version) echo "$version" ;;
  1:--uninstall) uninstall ;;
  1:--extract=?*) extract "${1#*=}" ;;
  2:--extract) extract "$2" ;;
  *) install_and_set_up "$@" ;;
esac
exit
