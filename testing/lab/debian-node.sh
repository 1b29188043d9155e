#!/usr/bin/env bash
# Turns a lab node into a Debian system with its own files, and becomes its systemd: debian-node.sh NODE-DIRECTORY NAME
#
# This systemd changes nothing outside of the node. It has no real devices, sees only the control groups below its own,
# cannot write settings of the kernel, and lacks the capabilities for clocks and kernel modules.
set -euo pipefail

readonly state=$1 node=$2
readonly dropped=-sys_module,-sys_time,-sys_rawio,-sys_boot,-sys_tty_config,-syslog,-audit_control,-audit_read,-wake_alarm

cd "$state"
mkdir -m 700 system
mkdir -m 755 system/{changes,work,root}
mount -t overlay -o "volatile,lowerdir=$(cat ../debian-root),upperdir=system/changes,workdir=system/work" overlay system/root
cd system/root
echo "$node" >etc/hostname
cp "$state/../hosts" etc/hosts
ln -s /dev/null etc/systemd/system/console-getty.service
ln -s /dev/null etc/systemd/system/timers.target

install -d -m 1777 "$state/../srv"
mount --bind "$state/../srv" srv # all nodes share this directory
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755,nosuid,nodev,noexec tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev/
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx

pivot_root . mnt
umount --lazy /mnt
mount --make-rshared /
exec env -i container=fulcrum-lab setpriv --bounding-set "$dropped" setsid /lib/systemd/systemd
