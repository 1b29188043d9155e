"""Random changes to a scratch directory, by a job and by a second job. Each write has a token that occurs only once.

scratch_steps.py SEED DIRECTORY job|other   waits for the file ROLE.PHASE before each phase, and answers ROLE.PHASE.done
scratch_steps.py SEED DIRECTORY older       the changes before both jobs start
scratch_steps.py SEED DIRECTORY compare     repeats all phases in a new directory, and prints the differences
"""
import mmap, os, random, re, shutil, stat, sys, tempfile, time

PHASES = 3
seed, directory, role = int(sys.argv[1]), sys.argv[2], sys.argv[3]
home = os.getcwd()
# With an odd seed, the second job also appends to the files of the first one.
contested = seed % 2 == 1


def append(path, token, _):
    with open(path, 'ab') as file:
        file.write(token)


def overwrite(path, token, _):
    with open(path, 'wb') as file:
        file.write(token)


def replace(path, token, _):
    overwrite(path + '.new', token, _)
    os.rename(path + '.new', path)


def change_silently(path, token, _):
    """Keeps the size and the time, as a write through a mapping may do."""
    if contested:  # the second job's lines would change which bytes this step replaces
        path = path.split('/')[0] + '/mapped'
        if not os.path.exists(path):
            overwrite(path, token, _)
    append(path, b'', _)
    before = os.stat(path)
    if before.st_size >= len(token):
        with open(path, 'r+b') as file, mmap.mmap(file.fileno(), 0) as memory:
            memory[:len(token)] = token
        os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def add_hole(path, token, _):
    append(path, b'', _)
    os.truncate(path, os.path.getsize(path) + len(token) * 4096)
    append(path, token, _)


def remove(path, *_):
    os.unlink(path)


def rename(path, token, second):
    append(path, b'', token)
    os.rename(path, second)


def link(path, token, second):
    append(path, b'', token)
    os.link(path, second + '.new')
    os.rename(second + '.new', second)


def change_rights(path, token, _):
    append(path, b'', _)
    os.chmod(path, 0o600 | sum(token) % 0o100)
    os.setxattr(path, 'user.mark', token)


def remove_directory(path, *_):
    shutil.rmtree(os.path.dirname(path))


def change_type(path, token, _):
    """One name is a file, a directory, a symbolic link or a pipe in turn."""
    name = path.split('/')[0] + '/changing'
    if os.path.isdir(name):
        os.chmod(name, 0o700)
        shutil.rmtree(name)
    elif os.path.lexists(name):
        os.unlink(name)
    kind = sum(token) % 4
    if kind == 0:
        os.mkdir(name)
        overwrite(name + '/inner', token, _)
        os.chmod(name, 0o500)
    elif kind == 1:
        os.symlink(token, name)
    elif kind == 2:
        os.mkfifo(name)
    else:
        overwrite(name, token, _)


STEPS = [append, append, overwrite, replace, change_silently, add_hole, remove, rename, link, link, change_rights,
         remove_directory, change_type, change_type]


def run(actor, phase):
    choices = random.Random(f'{seed} {actor} {phase}')
    for number in range(choices.randrange(4, 14)):
        step = choices.choice(STEPS)
        area = {'job': 'a', 'other': 'b', 'older': choices.choice('ab')}[actor]
        if actor == 'other' and contested and choices.random() < 0.5:
            step, area = append, 'a'
        path, second = (f'{area}/{choices.choice("xy")}/{choices.choice("pqr")}' for _ in range(2))
        for name in path, second:
            os.makedirs(os.path.dirname(name), exist_ok=True)
        try:
            step(path, f'<{actor:5} {phase} {number:4}>\n'.encode(), second)
        except (FileNotFoundError, FileExistsError):
            pass


def describe(root):
    entries, first_names = {}, {}
    paths = sorted(os.path.join(parent, name) for parent, directories, files in os.walk(root) for name in directories + files)
    for path in paths:
        status, name = os.lstat(path), os.path.relpath(path, root)
        content, marks = b'', []
        if stat.S_ISREG(status.st_mode):
            with open(path, 'rb') as file:
                content = re.sub(b'\0+', lambda zeros: b'%d zeros' % len(zeros[0]), file.read())
            marks = [os.getxattr(path, mark) for mark in os.listxattr(path)]
        elif stat.S_ISLNK(status.st_mode):
            content = os.readlink(path).encode()
        entries[name] = content, oct(status.st_mode), marks, first_names.setdefault(status.st_ino, name)
    return entries


def tokens(entries):
    return {token for content, *_ in entries.values() for token in re.findall(rb'<.{12}>', content)}


def compare():
    unmoved = tempfile.mkdtemp()
    os.chdir(unmoved)
    run('older', 0)
    for phase in range(PHASES):
        run('job', phase)
        run('other', phase)
    wanted, found = describe(unmoved), describe(directory)
    for token in sorted(tokens(wanted) - tokens(found)):
        print('lost', token)
    for name in sorted(wanted.keys() | found.keys()):
        if not contested and wanted.get(name) != found.get(name):
            print(name, 'is', found.get(name), 'instead of', wanted.get(name))
    print('compared' if tokens(wanted) else 'nothing to compare')
    os.system(f'chmod -R u+w {unmoved} {directory}; rm -r {unmoved} {directory}')


if role == 'compare':
    compare()
elif role == 'older':
    os.mkdir(directory)
    os.chdir(directory)
    run(role, 0)
else:
    os.chdir(directory)
    open(home + '/ready', 'w').close()
    for phase in range(PHASES):
        while not os.path.exists(f'{home}/{role}.{phase}'):
            if os.path.exists(home + '/go'):
                sys.exit(1)
            time.sleep(0.02)
        run(role, phase)
        open(f'{home}/{role}.{phase}.done', 'w').close()
    while not os.path.exists(home + '/go'):
        time.sleep(0.02)
