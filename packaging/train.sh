#!/usr/bin/env bash
# Creates caches of the classes in the runtime's jar (JEP 514). With them, a node and the command line start much
# faster. Run as `train.sh JAVA JAR`. Writes two caches next to the jar, unless there are newer ones, and
# prints their directory. Without root, or if the JVM does not support such caches, writes nothing. Everything also
# works without caches.
set -euo pipefail

readonly java=$1 jar=$2
readonly start_seconds=300
readonly end_seconds=300
readonly flags=("@${BASH_SOURCE[0]%/*}/jvm/common.options")

# A cache can be used by only one JVM. ./fulcrum finds the cache by the same name.
place=$(dirname "$jar")/aot-$(cat "${java%/bin/java}/release" - <<<"$java" | cksum | cut -d' ' -f1)
readonly place
printf '%s\n' "$place"

[ "$(id -u)" = 0 ] || exit 0
mkdir -p "$place"
exec 9>"$place/lock"
flock 9
[ ! "$place/trained" -nt "$jar" ] || exit 0
rm -f "$place"/*.aot

work=$(mktemp -d)
node=
trap '[ -z "$node" ] || kill "$node" 2>/dev/null || true; rm -rf "$work"' EXIT
cat >"$work/node.properties" <<TEXT
node.name=trainee
cluster.name=training
bind.address=127.0.0.1
cluster.key=$work/cluster.key
run.directory=$work/run
state.directory=$work/state
TEXT

"$java" "${flags[@]}" -jar "$jar" key new --key "$work/cluster.key" >/dev/null 9>&- || true

until_done() { # SECONDS CMD…
  local left=$(($1 * 10))
  shift
  until "$@"; do
    [ "$left" -gt 0 ] || return 1
    left=$((left - 1))
    sleep 0.1
  done
}

ended() { ! kill -0 "$node" 2>/dev/null; }
up_or_ended() { [ -S "$work/run/fulcrum.sock" ] || ended; }

# The node has its own network, so that no cluster notices it.
unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$java" "${flags[@]}" -XX:AOTCacheOutput="$work/node.aot" \
  -jar "$jar" node --config "$work/node.properties" >"$work/log" 2>&1 9>&- &
node=$!
until_done "$start_seconds" up_or_ended || true
# The node manages one program, so that the commands have something to print.
export FULCRUM_SOCKET=$work/run/fulcrum.sock
sleep "$start_seconds" >/dev/null 2>&1 9>&- &
program=$!
"$java" "${flags[@]}" -XX:AOTCacheOutput="$work/cli.aot" -cp "$jar" org.fulcrum.runtime.node.TrainingRun \
  --version --help 'ps --help' 'ps --wrong' "adopt $program" "class $program normal" "explain $program" \
  "migrate $program best" {nodes,ps,jobs,sites,policy,decisions,events,'top --once','key status'}{,' --json'} \
  status 'ps --user root --name sleep -o pid --sort cpu' 'drain trainee --plan' 'cordon trainee' 'undrain trainee' >>"$work/log" 2>&1 9>&- || true
kill "$program" 2>/dev/null || true
kill "$node" 2>/dev/null || true
until_done "$end_seconds" ended || kill -9 "$node" 2>/dev/null || true
# A node that ends during its warm-up can leave the control group of its test program.
find /sys/fs/cgroup -type d -name "fulcrum-guest-$(stat -Lc %i /proc/self/ns/pid)-$node-*" -delete 2>/dev/null || true
node=
for cache in node cli; do
  if [ -s "$work/$cache.aot" ]; then
    mv "$work/$cache.aot" "$place/"
  else
    echo "train.sh: no $cache.aot: $(tail -n 1 "$work/log" | cut -c1-200)" >&2
  fi
done
touch "$place/trained"
