#!/usr/bin/env python3
"""Runs a command with only the programs and Python modules of a fresh machine. Requires root.

usage: listed-programs.py PACKAGE-LIST… -- COMMAND…

A fresh machine has Debian's required packages, the listed packages, and their dependencies. The command gets a mount
namespace, in which copies of their files replace the directories of programs. The machine itself does not change.
"""
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile

CACHE = "/var/cache/fulcrum-lab"  # /tmp may forbid programs
DIRECTORIES = ["/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin", "/usr/lib/python3/dist-packages"]


def output(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, env=dict(os.environ, LC_ALL="C")).stdout


def names_in(relation):
    return re.findall(r"(?:^|[,|])\s*([a-z0-9][a-z0-9.+-]*)", relation)


def fresh_packages(listed):
    """Returns the installed packages that a fresh machine has, too."""
    fields = "${db:Status-Status}\t${binary:Package}\t${Essential} ${Priority}\t${Provides}\t${Pre-Depends}, ${Depends}\n"
    providers, dependencies, wanted = {}, {}, ["apt", *listed]
    for line in output("dpkg-query", "-W", "-f", fields).splitlines():
        status, package, rank, provided, needed = line.split("\t")
        if status not in ("not-installed", "config-files"):
            providers.setdefault(package.split(":")[0], []).insert(0, package)
            for name in names_in(provided):
                providers.setdefault(name, []).append(package)
            dependencies[package] = needed.split(",")
            if {"yes", "required"} & set(rank.split()):
                wanted.append(package)
    found = set()
    for relation in wanted:  # grows in the loop; as in apt, the first of several choices wins
        choices = [package for name in names_in(relation) for package in providers.get(name, [])]
        if choices and found.isdisjoint(choices):
            found.add(choices[0])
            wanted.extend(dependencies[choices[0]])
    return found


def below_usr(path):
    return "/usr" + path if re.match(r"/(s?bin|lib)/", path) else path


def alternative_links(files):
    """Yields links such as awk, each with the best target among the files."""
    # Below another call of this script, update-alternatives would warn of each hidden program.
    for line in output("update-alternatives", "--quiet", "--get-selections").splitlines():
        head, *choices = output("update-alternatives", "--quiet", "--query", line.split()[0]).split("\n\n")
        links = parse_alternative(head, "Link")
        choices.sort(key=lambda choice: -int(re.search(r"^Priority: (.*)", choice, re.M)[1]))
        for targets in (parse_alternative(choice, "Alternative") for choice in choices):
            if targets[""] in files:
                yield from ((links[name], target) for name, target in targets.items())
                break


def parse_alternative(text, key):
    """Returns the paths in a paragraph of update-alternatives by their names. The main path has an empty name."""
    paths = [("", re.search(f"^{key}: (.*)", text, re.M)[1]), *re.findall(r"^ (\S+) (.*)", text, re.M)]
    return {name: below_usr(path) for name, path in paths}


def copy_programs(files, root):
    for directory in DIRECTORIES:
        os.makedirs(root + directory)
    kept = [path for path in files if os.path.dirname(path) in DIRECTORIES and os.path.lexists(path)]
    subprocess.run(["cp", "--archive", "--reflink=auto", "--parents", "--target-directory", root, *kept], check=True)
    for link, target in alternative_links(files):
        if os.path.dirname(link) in DIRECTORIES and not os.path.lexists(root + link):
            os.symlink(target, root + link)


def run_with(root, command):
    mounts = "".join(f'mount --bind "$0{directory}" {directory}; ' for directory in DIRECTORIES if os.path.isdir(directory))
    child = subprocess.Popen(
        ["unshare", "--mount", "--propagation", "slave", "sh", "-ec", mounts + 'PATH=/usr/sbin:/usr/bin; exec "$@"', root, *command],
        env=dict(os.environ, FULCRUM_LISTED_PROGRAMS="yes"),
    )
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the terminal sends it to the command, too
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda received, _: child.send_signal(received))
    status = child.wait()
    return status if status >= 0 else 128 - status


def main(arguments):
    if "--" not in arguments[1:-1]:
        sys.exit(__doc__)
    lists, command = arguments[: arguments.index("--")], arguments[arguments.index("--") + 1 :]
    if not shutil.which("dpkg-query") or not os.path.islink("/bin"):
        print("fulcrum: warning: the package lists are not checked; that requires dpkg and a merged /usr", file=sys.stderr)
        os.execvpe(command[0], command, dict(os.environ, FULCRUM_LISTED_PROGRAMS="no"))
    listed = []
    for path in lists:
        with open(path, encoding="utf-8") as text:
            listed += re.findall(r"^[a-z0-9]\S*", text.read(), re.M)
    files = set(map(below_usr, output("dpkg-query", "--listfiles", *fresh_packages(listed)).splitlines()))
    os.makedirs(CACHE, mode=0o700, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="programs.", dir=CACHE) as root:
        mask = os.umask(0o022)
        copy_programs(files, root)
        os.umask(mask)
        return run_with(root, command)


sys.exit(main(sys.argv[1:]))
