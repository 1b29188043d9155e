#!/usr/bin/env bash
# Creates the startup cache of the console (JEP 514), which halves the time to the first map. For that, it shows a sample
# cluster on a display of its own. The console also works without the cache.
#
#   train-console.sh JAVA CLASS-PATH CACHE
set -euo pipefail

readonly java=$1 class_path=$2 cache=$3

rm -f "$cache"
# shellcheck source=packaging/xvfb.sh
source "${BASH_SOURCE[0]%/*}/xvfb.sh"
start_xvfb || { echo 'train-console.sh: Xvfb did not start' >&2 && exit 1; }
timeout 300 "$java" "@${BASH_SOURCE[0]%/*}/jvm/console.options" -XX:AOTCacheOutput="$cache" \
  -cp "$class_path" org.fulcrum.app.gallery.ConsoleProbe 48 200 first-map
chmod 644 "$cache"
