#!/bin/bash
# Starts a daemon that forks twice and sets its title, which overwrites its environment. The daemon writes one number
# per signal. If the daemon stays behind in a move, the next signal fails.
perl -MPOSIX=setsid -e '
  fork and exit;
  setsid;
  fork and exit;
  $0 = "counting daemon";
  my ($asked, $written, $stops) = (0, 0, 0);
  $SIG{USR1} = sub { $asked++ };
  $SIG{TERM} = sub { $stops = 1 };
  sub append { open my $file, ">>", $_[0] or die; print $file "$_[1]\n"; close $file }
  append "pid", $$;
  until ($stops) {
    select undef, undef, undef, 0.2;
    append "numbers", ++$written while $written < $asked;
  }
  append "stopped", $written;
' </dev/null >/dev/null 2>&1

until [ -s pid ]; do sleep 0.1; done
read -r daemon <pid
: >>numbers
n=0
until [ -e end ]; do
  n=$((n + 1))
  kill -USR1 "$daemon" || exit 1
  until sleep 0.2 && mapfile -t lines <numbers && [ "${#lines[@]}" -ge "$n" ]; do
    kill -0 "$daemon" || exit 1
  done
done
kill "$daemon" || exit 1
until [ -s stopped ]; do sleep 0.1; done
[ "$(<stopped)" = "$n" ] || echo "the daemon has received $(<stopped) of $n signals"
exit 7
