#!/usr/bin/env bash
# A lab node that is a small virtual machine: Debian's kernel, an emulated processor, and the files of this machine.
#
#   vm.sh prepare                     downloads the kernel and installs the required packages, once
#   vm.sh start NODE-DIRECTORY NAME   starts a machine in the caller's network; prints the pids of its two processes
#   vm.sh run DIRECTORY               runs DIRECTORY/script in a machine with cgroup v2 and two NUMA nodes; ends with its status
#   vm.sh debian LAB-DIRECTORY ADDRESS   runs a stock Debian on the bridge of a lab; root logs in with LAB-DIRECTORY/vm/key
#   vm.sh boot DISK TAP QEMU-OPTIONS…    boots a disk with systemd; the console goes to DISK.log
#
# The processor is emulated, because machines for continuous integration often cannot run virtual machines. The emulated
# processor is about ten times slower, and has fewer features than all processors of today.
# The variable FULCRUM_LAB_VM_LACKS removes one more feature.
set -euo pipefail

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
readonly here
readonly boot=${here%/*}/target/vm # kernel and initrd
readonly memory_mib=1536
readonly packages=(qemu-system-x86 busybox-static cpio kmod e2fsprogs)
readonly modules=(virtio_pci virtio_net virtio_blk virtiofs nfsv4 nfsd veth bridge vxlan nf_tables tun unix_diag)
readonly socket_seconds=30
# The machine reads the time stamp counter of this processor. On a busy host it would measure a wrong frequency.
tsc_khz=$(awk '/^bogomips/ { printf "%d", $3 * 500; exit }' /proc/cpuinfo)
readonly kernel_options="console=ttyS0 quiet panic=-1 mitigations=off tsc=reliable tsc_early_khz=$tsc_khz"
# Linux 6.1 hangs on a processor that has fsrm without erms.
readonly emulation=(-accel 'tcg,thread=multi' -cpu "max,-avx2,-bmi2,-mpx,-erms,-fsrm${FULCRUM_LAB_VM_LACKS:+,-$FULCRUM_LAB_VM_LACKS}" -m "$memory_mib" -kernel "$boot/kernel"
  -initrd "$boot/initrd" -display none -no-reboot)

prepare() {
  local version unpacked
  mkdir -p "$boot"
  exec 8>"$boot/lock"
  flock 8
  if [ "$boot/initrd" -nt "$here/vm-boot.sh" ] && [ "$boot/initrd" -nt "$here/vm.sh" ]; then return; fi
  unpacked=$(mktemp -d)
  # shellcheck disable=SC2064
  trap "rm -rf '$unpacked'" EXIT
  chmod 755 "$unpacked" # apt writes there as another user
  apt-get update || true # mirrors delete old kernels; another apt may hold the lock
  dpkg -s "${packages[@]}" >/dev/null 2>&1 ||
    DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y --no-install-recommends "${packages[@]}"
  (cd "$unpacked" && apt-get download "$(apt-cache depends linux-image-cloud-amd64 | sed -n 's/.*Depends: //p' | head -n 1)")
  dpkg -x "$unpacked"/*.deb "$unpacked"
  version=$(ls "$unpacked/lib/modules")
  depmod -b "$unpacked" "$version"
  mkdir -p "$unpacked/initrd"/{bin,modules,proc,root}
  cp "$(command -v busybox)" "$unpacked/initrd/bin/"
  install -m 755 "$here/vm-boot.sh" "$unpacked/initrd/init"
  gather_modules "$unpacked/lib/modules/$version" "$unpacked/initrd/modules"
  cp "$unpacked/boot/vmlinuz-$version" "$boot/kernel"
  (cd "$unpacked/initrd" && find . | cpio --quiet -o -H newc | gzip -1) >"$boot/initrd.new"
  mv "$boot/initrd.new" "$boot/initrd"
}

# Copies kernel modules and the modules that they need. Their new names begin with numbers, which show the order in
# which they must be loaded.
gather_modules() { # FROM TO
  local module file number=10
  for module in "${modules[@]}"; do
    # A line of modules.dep contains a module and then the modules that it needs. They must be loaded in reverse order.
    for file in $(sed -n "s|^\(.*/$module\.ko[.a-z]*\):\(.*\)|\1\2|p" "$1/modules.dep" | tr ' ' '\n' | tac); do
      ls "$2"/*-"${file##*/}" >/dev/null 2>&1 || cp "$1/$file" "$2/$number-${file##*/}"
      number=$((number + 1))
    done
  done
}

# Starts the server for the files of this machine, and sets the options with which qemu reaches it.
serve_files() { # DIRECTORY NUMA-NODES
  local node files=$1/files.sock deadline=$((SECONDS + socket_seconds))
  # The server has its own mounts, because it writes below /run. It serves the files that are mounted now.
  setsid unshare --mount sh -c 'mount -t tmpfs tmpfs /run && exec "$@"' - \
    /usr/lib/qemu/virtiofsd --socket-path="$files" -o source=/ -o sandbox=chroot -o cache=auto \
    >"$1/files.log" 2>&1 </dev/null &
  server=$!
  until [ -S "$files" ]; do
    kill -0 "$server" && [ "$SECONDS" -lt "$deadline" ] || { tail -n 3 "$1/files.log" >&2; exit 1; }
    sleep 0.05
  done
  with_files=(-smp "2,sockets=$2" -m $(($2 * memory_mib)) -chardev "socket,id=files,path=$files"
    -device 'vhost-user-fs-pci,chardev=files,tag=root')
  for ((node = 0; node < $2; node++)); do
    with_files+=(-object "memory-backend-memfd,id=memory$node,size=${memory_mib}M,share=on"
      -numa "node,memdev=memory$node,cpus=$((2 * node / $2))-$((2 * (node + 1) / $2 - 1))")
  done
}

start() { # NODE-DIRECTORY NAME
  serve_files "$1" 1
  setsid qemu-system-x86_64 "${emulation[@]}" "${with_files[@]}" \
    -append "$kernel_options fulcrum.start=$here/vm-node.sh fulcrum.node=$1 fulcrum.name=$2" \
    -netdev "tap,id=net,ifname=to-$2,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=net,mac=52:54:00:00:00:$(printf %02x "${2#n}")" \
    -serial "file:$1/console.log" >"$1/machine.log" 2>&1 </dev/null &
  echo "$! $server"
}

# The machine has no network. DIRECTORY must not be in /tmp, because the machine has its own.
run() { # DIRECTORY
  serve_files "$1" 2
  qemu-system-x86_64 "${emulation[@]}" "${with_files[@]}" -nic none -serial "file:$1/console.log" \
    -append "$kernel_options fulcrum.start=$here/vm-node.sh fulcrum.node=$1" </dev/null
  kill "$server" 2>/dev/null || true
  cat "$1/output"
  exit "$(cat "$1/status")"
}

boot() { # DISK TAP QEMU-OPTIONS…
  exec qemu-system-x86_64 "${emulation[@]}" \
    -append "$kernel_options fulcrum.disk systemd.wants=systemd-networkd.service" \
    -drive "file=$1,format=raw,if=virtio,cache=unsafe" -serial "file:$1.log" \
    -netdev "tap,id=net,ifname=$2,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=net,mac=52:54:00:00:01:$(printf %02x $(($(cksum <<<"$2" | cut -d ' ' -f 1) % 256)))" "${@:3}"
}

# Unlike a lab node, this machine has a disk of its own, and boots into systemd.
debian() { # LAB-DIRECTORY ADDRESS
  local work=$1/vm bridge
  read -r bridge _ <"$1/bridge"
  mkdir -m 700 "$work"
  cp -a "$("$here/debian-root.sh")" "$work/root"
  ssh-keygen -qt ed25519 -N '' -f "$work/key"
  install -Dm 600 "$work/key.pub" "$work/root/root/.ssh/authorized_keys"
  echo vm >"$work/root/etc/hostname"
  printf '127.0.1.1 vm\n' | cat "$1/hosts" - >"$work/root/etc/hosts"
  : >"$work/root/etc/resolv.conf"
  printf '[Match]\nType=ether\n[Network]\nAddress=%s/24\n' "$2" >"$work/root/etc/systemd/network/lab.network"
  mke2fs -q -t ext4 -d "$work/root" "$work/disk" 2G
  rm -rf "$work/root"
  nsenter --target "$bridge" --net sh -c 'ip tuntap add to-vm mode tap && ip link set to-vm master br0 up'
  exec nsenter --target "$bridge" --net "$here/vm.sh" boot "$work/disk" to-vm
}

case ${1:-} in
  prepare) prepare ;;
  start) start "$2" "$3" ;;
  run) run "$2" ;;
  boot) boot "${@:2}" ;;
  debian) debian "$2" "$3" ;;
  *) sed -n '4,8s/^# *//p' "${BASH_SOURCE[0]}" >&2 && exit 2 ;;
esac
