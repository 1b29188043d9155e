package org.fulcrum.runtime.linux.deputy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.proc.RemoteMemory;
import org.fulcrum.runtime.linux.state.OpenFileCopy;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.TraceeEnded;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A real shell executes another program. */
@Timeout(60)
class DeputyGuardTest {
    private static final int STANDARD_ERROR = 2;

    @Test
    void runtimeReachesNeitherMemoryNorDescriptorsOfTheNextProgram() throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "echo; read line; exec cat").start();
        int pid = (int) shell.pid();
        int pidfd = Descriptors.pidfd(pid);
        try (Mirrors mirrors = new Mirrors(pid, 0, 1)) {
            assertEquals("", shell.inputReader().readLine());
            mirrors.guard();
            mirrors.memory().write(pid, stackEnd(pid), new byte[] {7});
            assertEquals(7, new RemoteMemory().read(pid, stackEnd(pid), 1)[0]);
            int copy = mirrors.copyDescriptor(pidfd, 1);
            assertTrue(copy >= 0);
            Descriptors.close(copy);

            shell.outputWriter().append("\ncat runs\n").flush();
            assertEquals("cat runs", shell.inputReader().readLine());
            assertThrows(KernelException.class, () -> mirrors.memory().write(pid, stackEnd(pid), new byte[] {7}));
            assertEquals(-Errno.ESRCH, mirrors.copyDescriptor(pidfd, 1));
        } finally {
            Descriptors.close(pidfd);
            shell.destroyForcibly();
        }
    }

    @Test
    void fileCopyReportsNothingAboutTheNextProgram() throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "echo; read line; exec cat").start();
        int pid = (int) shell.pid();
        try (Mirrors mirrors = new Mirrors(pid, 0, 1)) {
            assertEquals("", shell.inputReader().readLine());
            mirrors.guard();
            assertFalse(hasPollError(mirrors, STANDARD_ERROR));
            shell.getErrorStream().close();
            assertTrue(hasPollError(mirrors, STANDARD_ERROR));

            shell.outputWriter().append("\ncat runs\n").flush();
            assertEquals("cat runs", shell.inputReader().readLine());
            assertFalse(hasPollError(mirrors, STANDARD_ERROR));
        } finally {
            shell.destroyForcibly();
        }
    }

    @Test
    void recoveryKillsAProgramThatIsNoDeputy() throws Exception {
        Process cat = new ProcessBuilder("sh", "-c", "cat <&0; echo $?").start();
        try {
            cat.outputWriter().append("runs\n").flush();
            assertEquals("runs", cat.inputReader().readLine());
            int pid = (int) cat.children().findFirst().orElseThrow().pid();
            ProcessImage image = new ProcessImage(
                    pid, stackEnd(pid), 1, List.of(), List.of(), new byte[0], List.of(), new byte[0], List.of(), "");
            assertThrows(
                    TraceeEnded.class, () -> HomeProcess.recover(image.pid(), image, DeputyRecovery.Stage.PARKING));
            assertEquals("137", cat.inputReader().readLine());
        } finally {
            cat.destroyForcibly();
        }
    }

    private static boolean hasPollError(Mirrors mirrors, int fd) {
        try (OpenFileCopy file = OpenFileCopy.ofDeputy(mirrors, fd)) {
            return file.hasPollError();
        }
    }

    private static long stackEnd(int pid) throws IOException {
        return ProcFs.mappings(pid).stream()
                .filter(Vma::stack)
                .findFirst()
                .orElseThrow()
                .start();
    }
}
