#!/usr/bin/env bash
# Creates the .deb and .rpm packages of a built checkout: build.sh JAVA-HOME OUTPUT-DIRECTORY
# Both formats get the same files (stage.sh) and the same scripts (PACKAGE/postinst and so on). Requires root.
set -euo pipefail
umask 022
unset SOURCE_DATE_EPOCH # it would change the time of the jar, and the JVM would ignore the startup caches

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
readonly here repository=${here%/*/*} jdk=$1 output=$2
readonly about='Fulcrum moves running, unmodified Linux processes between machines.'
readonly zstd_level=6

version=$(sed -n 's/^version=//p' "$repository/runtime/target/release/org/fulcrum/runtime/api/release.properties")
# The startup caches record this directory, so it is outside of the checkout.
work=$(mktemp -d /var/tmp/fulcrum-package.XXXXXX)
readonly version work
trap 'rm -rf "$work"' EXIT

# Sets the summary and the dependencies of a package, except for glibc. The rpm names libraries instead of packages,
# because distributions have different names for the packages.
describe() {
  case $package in
    fulcrum-node)
      summary='node and command line of Fulcrum'
      deb_depends='libssl3' deb_suggests='openmpi-bin, passt, bash-completion'
      rpm_requires='libssl.so.3()(64bit), libcrypto.so.3()(64bit), coreutils, diffutils, findutils, util-linux' rpm_suggests='openmpi, passt, bash-completion'
      ;;
    fulcrum-console)
      summary='graphical console of Fulcrum'
      deb_depends='libssl3, libgtk-3-0, libxtst6, libxxf86vm1, libgl1, fonts-dejavu-core' deb_suggests='openssh-client'
      rpm_requires='libcrypto.so.3()(64bit), libgtk-3.so.0()(64bit), libXtst.so.6()(64bit)'
      rpm_requires+=', libXxf86vm.so.1()(64bit), libGL.so.1()(64bit), font(:lang=en)' rpm_suggests='openssh-clients'
      ;;
    fulcrum-dev)
      summary='C libraries for programs that ask for moves or send messages'
      deb_depends='' deb_suggests='pkgconf'
      rpm_requires='' rpm_suggests='pkgconf'
      ;;
  esac
}

# Prints the newest glibc version that a file of the package needs. The jars contain the files in target/native.
glibc_version() {
  { find "$tree" "$repository/native-btl/target/native" -type f \( -perm -100 -o -name '*.so' \) \
    -exec objdump -p {} + 2>/dev/null || true; } | sed -n 's/.* GLIBC_\([0-9.]*\)$/\1/p' | sort -V | tail -n 1
}

build_deb() {
  local script
  mkdir "$tree/DEBIAN"
  cat >"$tree/DEBIAN/control" <<TEXT
Package: $package
Version: $version
Architecture: amd64
Maintainer: ${DEBFULLNAME:-Fulcrum} <${DEBEMAIL:-root@localhost}>
Installed-Size: $(du -sk "$tree/usr" | cut -f1)
Depends: libc6 (>= $glibc)${deb_depends:+, $deb_depends}
Suggests: $deb_suggests
Section: admin
Priority: optional
Description: $summary
 $about
TEXT
  for script in postinst prerm postrm; do
    [ ! -e "$here/$package/$script" ] || install -m 755 "$here/$package/$script" "$tree/DEBIAN/"
  done
  (cd "$tree" && find usr -type f -exec md5sum {} + >DEBIAN/md5sums)
  dpkg-deb --root-owner-group -Zzstd -z"$zstd_level" --build "$tree" "$work"
  rm -r "$tree/DEBIAN"
}

rpm_script() { # SECTION FILE
  [ ! -e "$here/$package/$2" ] || printf '%%%s\n%s\n' "$1" "$(sed 's/%/%%/g' "$here/$package/$2")"
}

build_rpm() {
  local provides=
  if [ -d "$tree/usr/lib/x86_64-linux-gnu" ]; then
    mv "$tree/usr/lib/x86_64-linux-gnu" "$tree/usr/lib64"
    provides=$(find "$tree/usr/lib64" -name '*.so' -printf 'Provides: %f()(64bit)\n')
  fi
  # The package owns the directories with its name, and single files in the directories of the system.
  cat >"$work/spec" <<TEXT
%global _rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm
%global _binary_payload w$zstd_level.zstdio
%global _build_id_links none
Name: $package
Version: $version
Release: 1
Summary: ${summary^}
License: Apache-2.0
AutoReqProv: no
Requires: glibc >= $glibc${rpm_requires:+, $rpm_requires}
Suggests: $rpm_suggests
$provides
%description
$about
$(rpm_script post postinst)
$(rpm_script preun prerm)
$(rpm_script postun postrm)
%files
%defattr(-,root,root,-)
$(find "$tree" -mindepth 1 \( -name 'fulcrum*' -o ! -type d \) -prune -printf '/%P\n')
TEXT
  rpmbuild --quiet -bb --target x86_64 --buildroot "$tree" --dbpath "$work/rpmdb" --define "_topdir $work/rpmbuild" \
    --define "_rpmdir $work" "$work/spec"
}

for package in fulcrum-{node,console,dev}; do
  echo "collecting the files of $package"
  tree=$work/$package
  "$here/stage.sh" "$package" "$tree" "$version" "$jdk"
  describe
  glibc=$(glibc_version)
  build_deb
  build_rpm
done
mkdir -p "$output"
rm -f "$output"/fulcrum-*.{deb,rpm}
mv "$work"/*.{deb,rpm} "$output/"
