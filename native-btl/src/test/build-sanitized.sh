#!/usr/bin/env bash
# Builds the programs that tests run with AddressSanitizer and UBSan. The file gcc-options lets tests build their own
# programs in the same way. Programs that receive the memory of other processes cannot have sanitizers.
set -euo pipefail

module=$(cd "$(dirname "$0")/../.." && pwd)
readonly out=$module/target/sanitized/native/x86_64
# Only the static libraries write to one report. They can collide with the address of a position-independent program.
readonly options="-O1 -g -fsanitize=address,undefined -fno-sanitize-recover=all -static-libasan -static-libubsan -no-pie \
-Wno-format-truncation -Wno-format-overflow $out/sanitizers.o"

mkdir -p "$out"
gcc -c -o "$out/sanitizers.o" "$module/src/test/c/sanitizers.c"
echo "$options" >"$out/gcc-options"
make -j"$(nproc)" -C "$module/launcher" OUT="$out" CFLAGS="$options" "$out"/fulcrum-{keeper,mpirun,run,slurm}
make -C "$module/self" OUT="$out" CFLAGS="$options" "$out/fulcrum-self"
