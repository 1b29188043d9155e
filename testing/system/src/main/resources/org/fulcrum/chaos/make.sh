#!/bin/bash
# Runs a parallel make in a scratch directory, again and again. The times of the files decide what make builds: the
# parts in each run, and the library only once.
build=$(mktemp -d)
echo source >"$build/source"
cat >"$build/Makefile" <<'TEXT'
.RECIPEPREFIX = >
result: a.part b.part c.part library
> cat $^ >$@
%.part: input
> read n <$<; sleep 0.3; echo $* $$n >$@
library: source
> echo library >>$@
TEXT
n=0
until [ -e end ]; do
  n=$((n + 1))
  echo "$n" >"$build/input"
  make --silent --jobs=2 --directory="$build" || exit 1
  mapfile -t result <"$build/result"
  if [ "${result[*]}" != "a $n b $n c $n library" ]; then
    echo "run $n has built: ${result[*]}"
    exit 1
  fi
  echo "$n" >>numbers
  sleep 0.1 # the next input must be newer than the parts, also with coarse times
done
rm -r "$build"
exit 7
