#!/usr/bin/env bash
# Starts MariaDB and slurmdbd on the node of Slurm's controller: slurm-accounting.sh DATABASE-DIRECTORY
#
# At the first boot, all users of the machine get the account "lab". Its QOS "normal" has wide limits. The QOS "single"
# lets each user run one job, and submit three.
set -euo pipefail

readonly database=$1
root=$(command -v mariadbd)
root=${root%/bin/*}
# The nodes share the machine's page cache, so a power failure in the lab loses nothing that was not flushed.
readonly root server=(mariadbd --no-defaults "--basedir=$root/usr" "--datadir=$database" --user=root --skip-grant-tables
  --innodb-log-file-size=8M --innodb-buffer-pool-size=32M --innodb-use-native-aio=0 --innodb-flush-method=nosync
  --innodb-flush-log-at-trx-commit=2 --innodb-file-per-table=0 --innodb-stats-persistent=0 --debug-no-sync
  --loose-innodb-snapshot-isolation=0)

await() { # CMD…
  local deadline=$((SECONDS + 60 * ${FULCRUM_LAB_SLOWDOWN:-1}))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "timed out: $*" && exit 1; }
    sleep 0.1
  done
}

listens() { ss -Hltn "sport = $1" | grep -q .; } # PORT

if [ ! -d "$database" ]; then
  mkdir -p "$database/mysql"
  cat - "$root"/usr/share/*/{mysql,mariadb}_system_tables.sql <<<'use mysql;' 2>/dev/null | "${server[@]}" --bootstrap ||
    [ "${PIPESTATUS[1]}" = 0 ]
fi
setsid "${server[@]}" --socket=/run/fulcrum/mariadb.socket --pid-file=/run/fulcrum/mariadb.pid --bind-address=127.0.0.1 --port=3307 &
await test -S /run/fulcrum/mariadb.socket
slurmdbd
await listens 6819
[ ! -e "$database/filled" ] || exit 0
sacctmgr -i add cluster site
sacctmgr -i modify qos normal set MaxJobsPerUser=500 MaxSubmitJobsPerUser=5000
sacctmgr -i add qos single MaxJobsPerUser=1 MaxSubmitJobsPerUser=3
sacctmgr -i add account lab
users=$(getent passwd | cut -d : -f 1 | grep -vx root)
# Slurm 26.05 reserves the name "nobody", but also finds a user by number.
[[ $(sacctmgr --version) < 'slurm-wlm 25' ]] || users=${users/nobody/$(id -u nobody)}
sacctmgr -i add user "${users//$'\n'/,}" Account=lab QOS=normal,single DefaultQOS=normal
touch "$database/filled"
