#!/usr/bin/env bash
# Sets up Wine 10 below the user's cache folder, and prints the path of a launcher that runs a Windows program with it.
# WINE_BIN names an installed Wine 10 or newer. Without it, Debian 13's Wine is unpacked; nothing is installed.
set -euo pipefail

cache=${XDG_CACHE_HOME:-$HOME/.cache}/syncer-peers/wine
root=$cache/debian-13

# Unpacks Wine, and the libraries that are too old in Debian 12, from the mirror that apt is configured to use.
unpack_debian_wine() {
  local mirror apt=$cache/apt
  # shellcheck disable=SC2016 # apt expands $(REPO_URI).
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
  if [ -z "$mirror" ]; then
    echo 'apt knows no Debian mirror. Run "apt-get update", or set WINE_BIN to an installed Wine 10.' >&2
    exit 1
  fi
  rm -rf "$apt"
  mkdir -p "$apt/lists/partial" "$apt/root"
  echo "deb [arch=amd64 signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$apt/sources.list"
  local options=(-qq -o "Dir::Etc::SourceList=$apt/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$apt/lists" -o "Dir::Cache=$apt" -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update
  (cd "$apt" && apt-get "${options[@]}" download {wine,wine64,libwine,libc6,libz-mingw-w64,libunwind8,liblzma5,libgcc-s1}/trixie)
  for package in "$apt"/*.deb; do dpkg -x "$package" "$apt/root"; done
  # As libwine's postinst does: Wine loads a library of its own only with this signature.
  local zlib=$apt/root/usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll
  cp "$apt/root/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$zlib"
  printf 'Wine builtin DLL' | dd of="$zlib" bs=32 seek=2 conv=notrunc,sync status=none
  mv "$apt/root" "$root"
  rm -rf "$apt"
}

# Prints the command that starts Wine.
wine_command() {
  if [ -n "${WINE_BIN:-}" ]; then
    printf '%q' "$WINE_BIN"
    return
  fi
  # The unpacked files cover /usr in a private mount namespace, so no other process sees them.
  local unshare=(unshare --mount)
  [ "$(id -u)" = 0 ] || unshare+=(--map-root-user)
  # shellcheck disable=SC2016 # The inner shell expands its arguments.
  printf '%q ' env WINESERVER=/usr/lib/wine/wineserver64 "${unshare[@]}" sh -c \
    'mount -t overlay -o "lowerdir=$0/usr:/usr" overlay /usr && exec /usr/lib/wine/wine64 "$@"' "$root"
}

mkdir -p "$cache"
exec 9>"$cache/lock"
flock 9
[ -n "${WINE_BIN:-}" ] || [ -d "$root" ] || unpack_debian_wine >&2

launcher=$cache/wine${WINE_BIN:+-installed}
cat >"$launcher.new" <<LAUNCHER
#!/usr/bin/env bash
export WINEPREFIX=\${WINEPREFIX:-$(printf '%q' "$launcher-prefix")} WINEDEBUG=\${WINEDEBUG:--all}
# No Mono and Gecko, which Wine would offer to download. Paths in UTF-8.
export WINEDLLOVERRIDES='mscoree,mshtml=' LC_CTYPE=C.UTF-8
exec $(wine_command) "\$@"
LAUNCHER
chmod +x "$launcher.new"
mv "$launcher.new" "$launcher"

version=$("$launcher" --version)
if ! [[ $version =~ ^wine-[1-9][0-9]\. ]]; then
  echo "Node for Windows needs Wine 10 or newer, but this is $version. Unset WINE_BIN to use Debian 13's." >&2
  exit 1
fi
# The first program makes Wine create its drive C:, which takes a while.
"$launcher" cmd /c exit </dev/null >"$cache/first-start.log" 2>&1 9>&- || {
  cat "$cache/first-start.log" >&2
  exit 1
}
echo "$launcher"
