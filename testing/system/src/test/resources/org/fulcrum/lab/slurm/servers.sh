# Runs PostgreSQL and a web server with keep-alive in the working directory. Prints their address, and ends with its input.
set -eu
PATH=$(echo /usr/lib/postgresql/*/bin | tr ' ' :):$PATH
read -r host _ < <(hostname -I)
initdb --no-sync -A trust -U lab base >&2
echo 'host all all samenet trust' >>base/pg_hba.conf
pg_ctl -D base -l base/log -o "-F -h $host -k $PWD" start >&2
echo page >index.html
/usr/bin/python3 -m http.server --protocol HTTP/1.1 --bind "$host" 8080 >&2 &
trap 'kill $!; pg_ctl -D base -m fast stop >&2' EXIT
echo "$host"
cat
