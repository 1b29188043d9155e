package org.fulcrum.lab.program;

import org.fulcrum.lab.Lab;
import org.fulcrum.lab.SelfMovingScript;
import org.fulcrum.lab.SharedLab;
import org.fulcrum.testing.SecondTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that reading ahead saves calls, and that neither the program nor another process notices it. */
@ExtendWith(SharedLab.class)
@Tag("lab")
@Tag("runtime.guest")
@Tag("runtime.home")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReadAheadTest {
    /** Each block of the file contains its number. A partner is a child that runs a function for each message. */
    private static final String HELPERS = """
            import socket
            BLOCK, BLOCKS = 64, 4000
            file = tempfile.NamedTemporaryFile(buffering=0)
            file.write(b"".join(b"%64d" % i for i in range(BLOCKS)))
            def open_file():
                return os.open(file.name, os.O_RDONLY)
            def read(fd, count=BLOCKS):
                blocks = []
                while len(blocks) < count and (block := os.read(fd, BLOCK)):
                    blocks.append(int(block))
                return blocks
            def reads_ahead(fd):
                os.lseek(fd, 0, os.SEEK_SET)
                before = forwarded_calls()
                assert read(fd) == list(range(BLOCKS))
                return forwarded_calls() - before < BLOCKS / 4
            def partner(work):
                near, far = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
                if os.fork() == 0:
                    near.close()
                    while (message := socket.recv_fds(far, 99, 1))[0]:
                        far.send(repr(work(int(message[0]), *message[1])).encode())
                    os._exit(0)
                return near
            def answer(partner):
                return eval(partner.recv(1 << 16))
            """;

    private final Lab lab;

    ReadAheadTest(Lab lab) {
        this.lab = lab;
    }

    @Test
    void programSeesWritersAndSharesOffsetsAsAtHome() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                shared = open_file()
                second_reader = partner(lambda count, fd=shared: read(fd, count))
                def overwrite(block):
                    fd = os.open(file.name, os.O_WRONLY | os.O_NONBLOCK)  # a lease would make this fail
                    return os.pwrite(fd, b"%64d" % -block, block * BLOCK)
                writer = partner(overwrite)
                private = open_file()
                move("n2")
                until(lambda: reads_ahead(private))
                assert not reads_ahead(shared)

                os.lseek(shared, 0, os.SEEK_SET)
                first = read(shared, 100)
                second_reader.send(b"2000")
                assert sorted(first + read(shared) + answer(second_reader)) == list(range(BLOCKS))

                fd = open_file()
                assert reads_ahead(fd)
                os.lseek(fd, 0, os.SEEK_SET)
                assert read(fd, 100)[-1] == 99
                writer.send(b"101")
                assert answer(writer) == BLOCK
                assert read(fd, 100)[:3] == [100, -101, 102]

                socket.send_fds(second_reader, [b"1"], [fd])
                assert answer(second_reader) == [200]
                before = forwarded_calls()
                assert read(fd) == list(range(201, BLOCKS))
                assert forwarded_calls() - before > BLOCKS - 201
                move("n1")
                """);
    }

    @Test
    @SecondTier
    void offsetAndBytesBecomeCurrentWithoutAnyForwardedCall() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                def overwrite_when_offset_is_shown(fd):
                    until(lambda: int(open(f"/proc/{os.getppid()}/fdinfo/{fd}").read().split()[1]) == 100 * BLOCK)
                    mmap.mmap(file.fileno(), 0)[100 * BLOCK:101 * BLOCK] = b"%64d" % -1
                    os.kill(os.getppid(), signal.SIGUSR1)
                writer = partner(overwrite_when_offset_is_shown)
                signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
                move("n2")
                fd = open_file()
                writer.send(b"%d" % fd)
                read(fd, 100)
                assert signal.sigtimedwait([signal.SIGUSR1], 40)
                assert read(fd, 2) == [-1, 101]
                answer(writer)
                move("n1")
                """);
    }

    @Test
    @SecondTier
    void duplicateAndChildContinueAfterTheLastRead() throws Exception {
        SelfMovingScript.run(lab, HELPERS + """
                move("n2")
                fd = open_file()
                duplicate = os.dup(fd)
                read(fd, 100)
                assert read(duplicate, 1) == [100]
                read(fd, 100)
                assert libc.read(fd, None, BLOCK) == -1
                assert read(fd, 40)[0] == 201
                assert fork_and_wait(lambda: read(fd, 1)[0]) == 241
                """);
    }
}
