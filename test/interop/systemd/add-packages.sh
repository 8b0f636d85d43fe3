#!/bin/sh
# add-packages.sh DEPENDS: enlarges the file "disk" in this folder, and installs packages on it with this machine's apt.
# Needs root, and a mount namespace of its own.
set -eu
truncate --size 4G disk
resize2fs -f disk
root=$PWD/root
mkdir "$root" archives
mount -o loop disk "$root"
DEBIAN_FRONTEND=noninteractive apt-get satisfy --yes --no-install-recommends \
  -o "Dir::State::status=$root/var/lib/dpkg/status" -o "Dir::State::extended_states=$root/var/lib/apt/extended_states" \
  -o "Dir::Cache::archives=$PWD/archives" -o Dir::Cache::pkgcache= -o "Dir::Log=$root/var/log/apt" \
  -o "DPkg::Options::=--root=$root" -o DPkg::Options::=--force-unsafe-io "$1"
umount "$root"
