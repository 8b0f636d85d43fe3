#!/bin/sh
# make-image.sh FOLDER: makes a minimal Debian with systemd. FOLDER gets its disk, its kernel, and the SSH key of the
# user "admin". Release and mirror are those of this machine's apt. Needs root.
set -eu
umask 022
mkdir "$1"
cd "$1"

# shellcheck disable=SC1091
release=$(. /etc/os-release && echo "$VERSION_CODENAME")
# shellcheck disable=SC2016
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' "Codename: $release" | head -n 1)
debootstrap --variant=minbase --include=systemd-sysv,udev,dbus,kmod,sudo,dropbear,procps,curl \
  "$release" root "${mirror:?apt knows no mirror of Debian: run apt-get update}"

# The cloud kernel boots from NVMe without an initrd, so it only has to be unpacked.
apt-get download "$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2 }')"
dpkg-deb --fsys-tarfile linux-image-*.deb | tar -x --keep-directory-symlink -C root
mv root/boot/vmlinuz-* kernel
chroot root depmod "$(ls root/lib/modules)"

ssh-keygen -q -t ed25519 -N '' -C admin -f key
chroot root useradd --create-home admin
install -D -m 644 key.pub root/home/admin/.ssh/authorized_keys
echo 'admin ALL=(ALL) NOPASSWD: ALL' >root/etc/sudoers.d/admin

echo machine >root/etc/hostname
echo '127.0.0.1 localhost machine' >root/etc/hosts
printf '[Match]\nType=ether\n[Network]\nDHCP=ipv4\n' >root/etc/systemd/network/wired.network
chroot root systemctl enable systemd-networkd.service
# As on a default Debian, the boot does not wait for the network.
chroot root systemctl mask systemd-networkd-wait-online.service timers.target getty.target e2scrub_reap.service
rm -rf root/etc/resolv.conf root/etc/apt/sources.list root/var/lib/apt/lists/*_* root/var/cache/apt/archives/*.deb

mke2fs -q -t ext4 -d root disk 2G
rm -rf --one-file-system root linux-image-*.deb
