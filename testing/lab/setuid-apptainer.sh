#!/usr/bin/env bash
# setuid-apptainer.sh DIRECTORY yes|no: gives a lab node a setuid installation of the Apptainer from apptainer.sh, as
# /home/apptainer. Such an installation must have the prefix of its build, so an overlay covers the node's /home.
# With yes, the kernel mounts the images, as with releases before 1.3.
set -euo pipefail

programs=$1/programs
prefix=$(grep -aoP -m1 '/home/conda/[\w/]*?/_h_env\w*' "$programs/bin/apptainer" | sed -n 1p)
layer=$(mktemp -d)
mkdir "$layer"/{upper,work}
mount -t overlay -o "lowerdir=/home,upperdir=$layer/upper,workdir=$layer/work" apptainer /home
mkdir -p "$prefix"
(cd "$programs" && cp -r --parents bin/apptainer {etc,libexec,var}/apptainer "$prefix")
echo "allow setuid-mount squashfs = $2" >>"$prefix/etc/apptainer/apptainer.conf"
install -m 4755 "$prefix"/libexec/apptainer/bin/starter{,-suid}
ln -s "$programs/bin/squashfuse_ll" "$prefix/libexec/apptainer/bin"
ln -s "$prefix/bin/apptainer" /home/apptainer
