#!/usr/bin/env bash
# One job of `./fulcrum bench sweep`: sweep-job.sh KIND ROUNDS. The output depends only on the two arguments. The
# interpreters load another library after half of their rounds.
set -eu
export LC_ALL=C OMP_NUM_THREADS=1 OPENBLAS_NUM_THREADS=1 PATH=/usr/bin:/bin ROUNDS=$2

case $1 in
  r)
    exec Rscript -e 'set.seed(1); n <- as.integer(Sys.getenv("ROUNDS")); total <- 0
      for (i in 1:n) {
        x <- rnorm(50000); y <- 2 * x + rnorm(50000)
        total <- total + median(y) + cor(rank(x), rank(y))
        if (i == n %/% 2) total <- total + sum(splines::bs(1:10, df = 5))
      }
      cat(sprintf("%.6f\n", total))'
    ;;
  numpy)
    exec python3 -c 'import os, numpy
rounds, random, total = int(os.environ["ROUNDS"]), numpy.random.default_rng(1), 0
for i in range(rounds):
    a = random.random((400, 400))
    total += numpy.sort(abs(numpy.fft.fft2(a)), axis=None)[80000]
    if i == rounds // 2:
        import decimal
        total += float(decimal.Decimal(2).sqrt())
print(f"{total:.6f}")'
    ;;
  octave)
    exec octave-cli --norc --no-history --eval 'rand("state", 1); n = str2num(getenv("ROUNDS")); total = 0;
      for i = 1:n
        total += max(svd(rand(100))) + sort(rand(1, 150000))(1000);
        if i == floor(n / 2) total += rows(convhulln(rand(20, 3))); end
      end
      printf("%.6f\n", total)'
    ;;
  shell)
    for ((i = 0; i < ROUNDS; i++)); do seq "$i" $((i + 40000)) | sort -r | gzip | cksum; done | cksum
    ;;
  make)
    directory=$(mktemp -d -p .)
    trap 'rm -r "$directory"' EXIT
    for ((i = 1; i <= ROUNDS; i++)); do
      printf '#include <stdio.h>\nint f(int x) { for (int k = 0; k < %d; k++) x += printf("%%d", x); return x; }\n' \
        "$i" >"$directory/$i.c"
    done
    seq -f %.0f.o "$ROUNDS" | xargs make -s -C "$directory" -j2 CFLAGS=-O2
    cat "$directory"/*.o | cksum
    ;;
  compute)
    exec perl -e '$x = 1; $x = $x * 48271 % 2147483647 for 1 .. $ENV{ROUNDS} * 500000; print "$x\n"'
    ;;
  awk)
    exec awk 'BEGIN { for (i = 0; i < ENVIRON["ROUNDS"] * 400000; i++) count[i * 7919 % 50021]++; print count[7] }'
    ;;
  json)
    exec python3 -c 'import json, os, re
text = json.dumps([{"id": i, "name": f"sample-{i * i}"} for i in range(20000)])
print(sum(len(re.findall(str(i), json.dumps(json.loads(text)))) for i in range(int(os.environ["ROUNDS"]))))'
    ;;
  xz)
    seq $((ROUNDS * 20000)) | xz -2 | cksum
    ;;
  files)
    directory=$(mktemp -d -p .)
    trap 'rm -r "$directory"' EXIT
    for ((i = 0; i < ROUNDS; i++)); do
      seq "$i" $((i + 30000)) >"$directory/table"
      sed -i 's/1/one/g' "$directory/table"
      grep -c e2 "$directory/table"
    done | cksum
    ;;
  *)
    echo "sweep-job.sh: unknown kind '$1'" >&2
    exit 2
    ;;
esac
