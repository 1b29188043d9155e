#!/bin/sh
# Sets up the disk of both machines of slurm-site.sh, before their first boot.
set -eu
dpkg --install /package.deb
useradd --uid 2000 --create-home --base-dir /shared --shell /bin/bash ann
mpicc -O -o /shared/ann/ring /site/ring.c
install -d -m 1777 /shared/checkpoints
echo '/shared 10.77.0.0/24(rw,no_subtree_check,fsid=7)' >/etc/exports
printf '127.0.0.1 localhost\n10.77.0.1 n1\n10.77.0.2 n2\n' >/etc/hosts
: >/etc/resolv.conf
echo '/dev/vda / ext4 defaults 0 0' >/etc/fstab
mkdir -p /etc/systemd/system.conf.d /etc/fulcrum
printf '[Manager]\nDefaultTimeoutStartSec=15min\n' >/etc/systemd/system.conf.d/emulation.conf

fulcrum key new --key /etc/fulcrum/cluster.key
cat >/etc/fulcrum/node.properties <<END
bind.address=
seeds=n1,n2
warm.up=no
automation=manual
slurm.movable=all
checkpoint.directory=/shared/checkpoints
reboot.command=systemctl reboot
reboot.check=systemd-run --wait --pipe --quiet test -d /shared/ann
END

printf 'StrictHostKeyChecking no\nLogLevel error\n' >/root/.ssh/config
printf '#!/bin/sh\nrm -rf "/tmp/job.$SLURM_JOB_ID"\n' | install /dev/stdin /etc/slurm/epilog
printf 'CgroupPlugin=cgroup/v2\nConstrainCores=yes\nConstrainRAMSpace=yes\n' >/etc/slurm/cgroup.conf
cat >/etc/slurm/slurm.conf <<END
ClusterName=site
SlurmctldHost=n1
SlurmUser=slurm
StateSaveLocation=/var/lib/slurm/slurmctld
SlurmdSpoolDir=/var/lib/slurm/slurmd
MailProg=/bin/true
MessageTimeout=19
ProctrackType=proctrack/cgroup
TaskPlugin=task/cgroup,task/affinity
JobAcctGatherType=jobacct_gather/cgroup
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
DefMemPerCPU=100
AccountingStorageType=accounting_storage/slurmdbd
AccountingStorageEnforce=limits,qos
PriorityType=priority/multifactor
PriorityWeightAge=1000
PriorityWeightFairshare=10000
ReturnToService=2
Epilog=/etc/slurm/epilog
NodeName=n[1-2] CPUs=2 RealMemory=800
PartitionName=all Nodes=ALL Default=YES
END
install -o slurm -m 600 /dev/stdin /etc/slurm/slurmdbd.conf <<END
DbdHost=n1
SlurmUser=slurm
StorageType=accounting_storage/mysql
StorageUser=slurm
PidFile=/run/slurmdbd/slurmdbd.pid
END
echo "CREATE USER IF NOT EXISTS slurm@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON slurm_acct_db.* TO slurm@localhost;" |
  sed 's/; /;\n/' >/etc/mysql/slurm.sql
printf '[mariadbd]\ninit_file=/etc/mysql/slurm.sql\n' >/etc/mysql/mariadb.conf.d/99-slurm.cnf
for unit in fulcrum slurmdbd slurmctld slurmd; do
  mkdir -p "/etc/systemd/system/$unit.service.d"
  printf '[Unit]\nRequiresMountsFor=/shared\n[Service]\nRestart=on-failure\nRestartSec=10\nTimeoutStartSec=15min\n' \
    >"/etc/systemd/system/$unit.service.d/emulation.conf"
done
systemctl --quiet enable systemd-networkd systemd-networkd-wait-online slurmdbd slurmctld slurmd
