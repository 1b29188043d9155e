#!/bin/busybox sh
# shellcheck shell=dash
# The first process of a lab's virtual machine. Mounts a disk or the files of the surrounding machine.
for module in /modules/*; do /bin/busybox insmod "$module"; done
/bin/busybox mount -t proc proc /proc
for word in $(/bin/busybox cat /proc/cmdline); do
  case $word in
    fulcrum.start=*) start=${word#*=} ;;
    fulcrum.node=*) node=${word#*=} ;;
    fulcrum.name=*) name=${word#*=} ;;
    fulcrum.disk) disk=yes ;;
  esac
done
/bin/busybox umount /proc
if [ -n "$disk" ]; then
  /bin/busybox mount -t devtmpfs devtmpfs /dev
  /bin/busybox mount -t ext4 /dev/vda /root
  exec /bin/busybox switch_root /root /sbin/init
fi
/bin/busybox mount -t virtiofs root /root
exec /bin/busybox switch_root /root "$start" "$node" "$name"
