package org.fulcrum.lab.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Provokes a refusal, follows its advice, and migrates (docs/reference/reasons.md). */
@ExtendWith(SharedLab.class)
@SecondTier
@Tag("lab")
@Tag("runtime.job")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemediesTest {
    private static final String PROGRAM = """
        exec /usr/bin/python3 -u - <<'END'
        import ctypes, mmap, os, signal, socket, sqlite3, struct, subprocess, tempfile, threading, time
        libc = ctypes.CDLL(None)
        def step(done, next):
            with open(done + '.new', 'w') as file: file.write(str(os.getpid()))
            os.rename(done + '.new', done)
            while not os.path.exists(next) and not os.path.exists('go'): time.sleep(0.05)
        def data(mode): open('data', 'w').write('bytes'); return open('data', mode)
        def timer(clock):
            id = ctypes.c_int(); assert libc.syscall(222, clock, None, ctypes.byref(id)) == 0; return id
        def trace():
            pid = os.fork() or time.sleep(999)
            assert libc.ptrace(0x4206, pid, None, None) == 0; return pid
        def confine():
            allow = ctypes.create_string_buffer(struct.pack('HBBI', 6, 0, 0, 0x7fff0000))
            def install(): libc.prctl(38, 1, 0, 0, 0); assert libc.prctl(22, 2, struct.pack('HP', 1, ctypes.addressof(allow))) == 0
            return subprocess.Popen(['sleep', '999'], preexec_fn=install).pid
        OBSTACLE
        step('ready', 'advised')
        REMEDY
        step('followed', 'go')
        print('right')
        END
        """;

    private final Lab lab;

    RemediesTest(Lab lab) {
        this.lab = lab;
    }

    private Lab.CommandResult migrate(ScriptJob job, String subject) {
        return subject.equals("job") ? job.migrate("n2") : lab.fulcrum("n1", "migrate", job.text("ready"), "n2");
    }

    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        process | f = data('r+'); m = mmap.mmap(f.fileno(), 0) | read and write the file instead | m.close(); f.read() | process
        process | m = mmap.mmap(-1, 1); os.fork() or os._exit(step('child', 'go') or 0) | migrate --job | pass | job
        process | m = libc.shmget(0, 1, 0o600); libc.shmat(m, None, 0); libc.shmctl(m, 0, None) | migrate --job | pass | job
        process | f = data('r'); w = open('data', 'a'); m = mmap.mmap(f.fileno(), 0, prot=1) | after the file is closed | w.close() | process
        process | t = timer(2) | real time | libc.syscall(226, t); timer(1) | process
        job | t = timer(2) | real time | libc.syscall(226, t); timer(1) | job
        job | p = confine() | without the filter | os.kill(p, 9); os.wait() | job
        job | assert libc.unshare(0x14000000) == 0 | one by one | pass | process
        job | threading.Thread(target=lambda: (libc.unshare(0x200), time.sleep(999)), daemon=True).start(); time.sleep(1) | one by one | pass | process
        job | t = trace() | end the tracing | os.kill(t, 9); os.wait() | job
        job | p = subprocess.Popen(['sleep', '999']); p.send_signal(signal.SIGSTOP) | kill -CONT | p.send_signal(signal.SIGCONT); __import__('atexit').register(p.kill) | job
        job | d = sqlite3.connect(tempfile.mkdtemp() + '/db'); d.execute('create table t(n)') | WAL | d.execute('pragma journal_mode=WAL').fetchall(); d.execute('select * from t') | job
        job | s = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW); s.bind((0, 1)) | until the job has closed it | s.close() | job
        job | c = ctypes.c_long(); libc.syscall(206, 1, ctypes.byref(c)) | until the job has removed it | libc.syscall(207, c) | job
        """)
    void adviceOfARefusalHelps(String refused, String obstacle, String advice, String remedy, String migrated)
            throws IOException {
        try (ScriptJob job =
                new ScriptJob(lab, PROGRAM.replace("OBSTACLE", obstacle).replace("REMEDY", remedy))) {
            Lab.CommandResult refusal = migrate(job, refused);
            assertNotEquals(0, refusal.status());
            assertTrue(refusal.errors().contains(advice), refusal.errors());

            Files.createFile(job.file("advised"));
            job.await("followed");

            migrate(job, migrated).requireSuccess();
            assertEquals(0, job.finish().status(), () -> job.text("out"));
            assertEquals("right", job.text("out"));
        }
    }
}
