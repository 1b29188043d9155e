# Counts in one container after another. Each reads its numbers from a file of the image, and checks its own /tmp.
touch numbers
until [ -e end ]; do
  for options in "$IMAGES/image.sif" "--containall $IMAGES/image.sif" "$IMAGES/sandbox"; do
    # shellcheck disable=SC2016,SC2086
    apptainer exec --no-home --bind "$PWD:/data" --pwd /data $options bash -c '
      exec 7</opt/numbers
      while read -r _; do read -r _ <&7; done <numbers
      for _ in {1..100}; do
        [ ! -e end ] || break
        read -r number <&7
        echo "$number" >"/tmp/$0"
        sleep 0.1
        cat "/tmp/$0" >>numbers
      done
      exit 3' "${PWD##*/}"
    [ $? = 3 ] || echo "a container has ended with another status"
  done
done
exit 7
