"""device_filter.py PID COMMAND...: keeps a process in a cgroup v2 with a device filter while a command runs."""
import ctypes, os, pathlib, struct, subprocess, sys

BPF, PROG_LOAD, PROG_ATTACH, TYPE_DEVICE, ATTACH_DEVICE = 321, 5, 8, 15, 6
libc = ctypes.CDLL(None, use_errno=True)


def bpf(command, attributes):
    result = libc.syscall(BPF, command, attributes, len(attributes))
    assert result >= 0, os.strerror(ctypes.get_errno())
    return result


pid = sys.argv[1]
mount = subprocess.check_output(['findmnt', '-fnt', 'cgroup2', '-o', 'TARGET'], text=True).strip()
parent = pathlib.Path(mount + pathlib.Path('/proc', pid, 'cgroup').read_text().partition('0::')[2].strip())
group = parent / f'fulcrum-test-{os.getpid()}'
allow_all = ctypes.create_string_buffer(struct.pack('=BBhiBBhi', 0xb7, 0, 0, 1, 0x95, 0, 0, 0))
license = ctypes.create_string_buffer(b'')
program = bpf(PROG_LOAD, struct.pack('=IIQQ', TYPE_DEVICE, 2, ctypes.addressof(allow_all), ctypes.addressof(license)))
group.mkdir()
try:
    bpf(PROG_ATTACH, struct.pack('=III', os.open(group, os.O_RDONLY), program, ATTACH_DEVICE))
    (group / 'cgroup.procs').write_text(pid)
    subprocess.call(sys.argv[2:])
finally:
    while members := (group / 'cgroup.procs').read_text().split():
        try:
            (parent / 'cgroup.procs').write_text(members[0])
        except ProcessLookupError:
            pass
    group.rmdir()
