#!/usr/bin/env bash
# Collects the files of one package from a built checkout: stage.sh PACKAGE DIRECTORY VERSION JAVA-HOME
set -euo pipefail

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
readonly here repository=${here%/*/*} package=$1 usr=$2/usr version=$3 jdk=$4
readonly native=$repository/native-btl/target/native
readonly runtime_modules=java.logging,java.naming,java.security.jgss,java.sql,java.xml,jdk.httpserver,jdk.management,jdk.net,jdk.unsupported
readonly console_modules=$runtime_modules,java.desktop,java.prefs

files() { install -D -m 644 -t "$@"; }    # DIRECTORY FILE…
programs() { install -D -m 755 -t "$@"; } # DIRECTORY FILE…

add_java() { # DIRECTORY MODULES
  "$jdk/bin/jlink" -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 --no-header-files --no-man-pages \
    --add-modules "$2" --output "$1/java"
  files "$usr/share/doc/$package" "$here/third-party.txt" /usr/share/common-licenses/LGPL-2.1
}

add_manuals() { # COMMAND
  env -i "$jdk/bin/java" "@$repository/packaging/jvm/common.options" \
    -cp "$repository/packaging/target/classes:$repository/app/target/fulcrum-console.jar:$repository/app/target/lib/*" \
    org.fulcrum.manual.Manuals "$1" "$usr/share"
}

stage_node() {
  local home=$usr/lib/fulcrum caches
  files "$home" "$repository/runtime/target/fulcrum-runtime.jar" "$repository"/packaging/jvm/{common,cli,node}.options
  programs "$home/bin" "$native"/fulcrum-{run,mpirun,java,job,self,slurm}
  [ ! -d "$native/openmpi" ] || files "$home/bin/openmpi" "$native"/openmpi/*.so
  files "$home/bin" "$native/mpich-finalize.so"
  [ "${FULCRUM_OPENMPI5:-}" = no ] || "$repository/packaging/openmpi5.sh" "$home/bin"
  gcc -O2 -s -std=gnu11 -Wall -Wextra -Werror -o "$home/bin/fulcrum" "$here/fulcrum.c"
  mkdir -p "$usr/bin" "$usr/../etc/fulcrum" # the key is copied there before the first start
  ln -s ../lib/fulcrum/bin/fulcrum{,-run,-mpirun,-self,-slurm} "$usr/bin/"
  mkdir "$usr/lib/fulcrum-slurm"
  ln -s ../fulcrum/bin/fulcrum-slurm "$usr/lib/fulcrum-slurm/bash" # see job_submit.lua
  add_java "$home" "$runtime_modules"
  env -i "$home/java/bin/java" -jar "$home/fulcrum-runtime.jar" --help >"$home/help.txt"
  # The caches stay valid in another directory while the jar keeps its size and time. dpkg and rpm preserve both.
  caches=$("$repository/packaging/train.sh" "$home/java/bin/java" "$home/fulcrum-runtime.jar")
  files "$home" "$caches"/{cli,node}.aot
  rm -r "$caches"
  files "$usr/lib/systemd/system" "$repository"/packaging/service/*
  install -D -m 644 "$here/$package/needrestart.conf" "$usr/../etc/needrestart/conf.d/fulcrum.conf"
  files "$usr/share/fulcrum/monitoring" "$repository"/packaging/monitoring/*
  files "$usr/share/fulcrum/slurm" "$repository"/packaging/slurm/job_submit.lua
  sed -n '/^local fallback = /,/^]=]/{//!p}' "$repository/packaging/slurm/job_submit.lua" |
    sed '/^# FALLBACK/r /dev/stdin' "$repository/packaging/slurm/stand-in.sh" |
    install -m 755 /dev/stdin "$usr/share/fulcrum/slurm/stand-in"
  mkdir -p "$usr/share/doc/$package"
  (cd "$repository" && tar -c docs {CHANGELOG,CONTRIBUTING,SECURITY}.md runtime/*/*.md testing/bench/results/*.md \
    {postal,native-btl/openmpi,testing/lab,testing/bench}/README.md \
    runtime/linux/src/main/resources/org/fulcrum/runtime/abi/syscalls.table) |
    tar -xC "$usr/share/doc/$package" --no-same-owner --no-same-permissions # the manual, and the pages to which it links
  add_manuals fulcrum
}

stage_console() {
  local home=$usr/lib/fulcrum-console class_path
  files "$home" "$repository/packaging/jvm/console.options"
  files "$home/lib" "$repository"/app/target/{fulcrum-console.jar,lib/*.jar}
  add_java "$home" "$console_modules"
  # The cache is valid for only one order of the jars. With a wildcard, the file system would choose the order.
  class_path=$(printf '%s\n' "$home"/lib/*.jar | paste -sd:)
  "$repository/packaging/train-console.sh" "$home/java/bin/java" "$class_path" "$home/console.aot" >/dev/null
  printf '\n-XX:AOTCache=/usr/lib/fulcrum-console/console.aot\n-cp %s\n' "${class_path//"$usr"//usr}" >>"$home/console.options"
  programs "$usr/bin" "$here/$package/$package"
  files "$usr/share/applications" "$here/$package/$package.desktop"
  files "$usr/share/icons/hicolor/scalable/apps" "$here/$package/$package.svg"
  add_manuals fulcrum-console
}

# Headers and libraries are in the compiler's default directories, so the files for pkg-config name no directory.
add_library() { # NAME DESCRIPTION
  local libraries=$usr/lib/x86_64-linux-gnu
  files "$usr/include" "$native/$1.h"
  files "$libraries" "$native/lib$1".{a,so}
  mkdir -p "$libraries/pkgconfig"
  printf 'Name: %s\nDescription: %s\nVersion: %s\nLibs: -l%s\n' "$1" "$2" "$version" "$1" >"$libraries/pkgconfig/$1.pc"
}

stage_dev() {
  add_library fulcrum 'Lets a program ask Fulcrum for moves'
  add_library dicom 'Messages between programs that Fulcrum moves'
  files "$usr/share/man/man3" "$native/dicom.3"
}

"stage_${package#fulcrum-}"
install -D -m 644 "$repository/LICENSE" "$usr/share/doc/$package/copyright"
gzip -9nr "$usr/share/man"
