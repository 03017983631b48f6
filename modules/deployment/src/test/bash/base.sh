#!/usr/bin/env bash
# base.sh DIRECTORY: builds a base image from this machine's binaries and libraries, for tests without a registry.
set -euo pipefail
for program in bash sh env cat chmod install ls mkdir readlink rm tar gzip; do
  file=$(readlink -f "$(command -v "$program")")
  install -D "$file" "$1/usr/bin/$program"
  ldd "$file" | grep -oE '/[^ ]+' | while read -r library; do
    [ -e "$1$library" ] || install -D "$(readlink -f "$library")" "$1$library"
  done
done
# Other libraries that Java links to.
for library in libdl.so.2 libm.so.6 libpthread.so.0 librt.so.1 libresolv.so.2 libnss_files.so.2 libnss_dns.so.2; do
  # Read all output, because ldconfig fails on a closed pipe.
  file=$(ldconfig -p | awk -v name="$library" '$1 == name && !found++ { print $NF }')
  [ -z "$file" ] || [ -e "$1$file" ] || install -D "$(readlink -f "$file")" "$1$file"
done
mkdir -p "$1/etc" "$1/tmp" "$1/proc" "$1/sys" "$1/dev"
chmod 1777 "$1/tmp"
ln -s usr/bin "$1/bin"
printf 'root:x:0:0::/:/bin/sh\n' >"$1/etc/passwd"
printf 'root:x:0:\n' >"$1/etc/group"
printf 'FROM scratch\nCOPY . /\n' >"$1.Containerfile"
