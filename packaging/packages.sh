# shellcheck shell=bash disable=SC2154
# Installs missing packages. ./fulcrum reads this file, and provides the variables and functions that are not defined here.

readonly apt_lock_seconds=600
package_lists=("$repository/packaging/apt-packages.txt")

need_packages_of() { # DIRECTORY…
  local directory
  for directory; do package_lists+=("$repository/$directory/apt-packages.txt"); done
}

wanted_packages() { sed 's/#.*//; /^ *$/d' "${package_lists[@]}"; }

# Prints the packages that no installed package is or provides: libgtk-3-0t64 provides libgtk-3-0, for example. A package
# whose triggers are pending is installed. This happens while apt is running.
missing_packages() {
  comm -23 <(wanted_packages | cut -d' ' -f1 | sort -u) \
    <(dpkg-query -W -f='${db:Status-Status} ${Package} ${Provides}\n' |
      sed -nE 's/^(installed|triggers-awaited|triggers-pending) //p' | tr ' ,' '\n' | sort -u)
}

has_file() { # COMMAND|HEADER|LIBRARY
  case $1 in
    -) ;;
    *.h) [ -e "/usr/include/$1" ] ;;
    *.so) PATH=$PATH:/sbin ldconfig -p | grep -F "$1" >/dev/null ;;
    *) command -v "$1" >/dev/null ;;
  esac
}

# Only warns, because the system may keep a file in another place.
report_missing_files() {
  local package file missing=
  while read -r package file; do
    has_file "$file" || missing+=$'\n'"  $file (in Debian's package $package)"
  done < <(wanted_packages)
  [ -z "$missing" ] || say "this system has no apt; install these with its own package manager:$missing"
}

install_packages() { # PACKAGE…
  [ "$(id -u)" = 0 ] || die 77 "missing packages: $*; install them as root: apt-get install $*"
  say "installing $*"
  export DEBIAN_FRONTEND=noninteractive
  # Another apt may be running, such as unattended-upgrades.
  local -a apt=(apt-get -o "DPkg::Lock::Timeout=$apt_lock_seconds")
  if ! watched "installing $# packages" "$logs/apt.log" "${apt[@]}" install -y --no-install-recommends "$@" 2>/dev/null; then
    watched 'reading the package lists' "$logs/apt.log" "${apt[@]}" update || return 1
    watched "installing $# packages" "$logs/apt.log" "${apt[@]}" install -y --no-install-recommends "$@"
  fi
}

need_packages() {
  local -a missing
  if ! command -v apt-get >/dev/null; then
    report_missing_files
    return
  fi
  mapfile -t missing < <(missing_packages)
  [ ${#missing[@]} -eq 0 ] || install_packages "${missing[@]}" || die 1 "could not install: ${missing[*]}; see $logs/apt.log"
}
