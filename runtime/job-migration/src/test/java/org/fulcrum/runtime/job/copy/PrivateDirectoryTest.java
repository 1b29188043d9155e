package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.JobUser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mounts a job's version of a scratch directory that its user owns, as with job_container/tmpfs. Needs root. */
@Tag("lab")
class PrivateDirectoryTest {
    private static final JobUser USER = new JobUser(61_001, 61_001, List.of());
    private static final String OUTER = "fulcrum-job-move";

    private final Agent.Programs programs =
            Agent.Programs.unpack(Path.of("target", "stored-program").toAbsolutePath());
    private final Agent root = Agent.start(programs);
    private final UserAgent user = new UserAgent(Agent.start(programs), USER, 0);
    private final Path base;

    PrivateDirectoryTest(@TempDir Path base) throws IOException {
        this.base = Files.setAttribute(base, "unix:mode", 0755);
        root.require("unshare", Nr.UNSHARE, CLONE_NEWNS);
        root.require("separating the mounts", Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
    }

    @AfterEach
    void endAgents() {
        root.close();
        user.close();
    }

    private static Path create(Path directory, int uid, int mode) throws IOException {
        Files.setAttribute(Files.createDirectory(directory), "unix:uid", uid);
        return Files.setAttribute(directory, "unix:mode", mode);
    }

    private static String ownerAndMode(SystemCalls calls, Path path) {
        FileStatus status = FileStatus.of(calls, path.toString()).orElseThrow();
        return status.uid() + " " + Integer.toOctalString(status.mode() & 07777);
    }

    private List<String> mountsBelow(Path directory) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + root.localPid() + "/mountinfo")).stream()
                .filter(line -> line.contains(" " + directory))
                .toList();
    }

    @Test
    void jobSeesAnEmptyDirectoryWithoutDevicesAndSetUidPrograms() throws IOException {
        Path scratch = create(base.resolve("tmp"), USER.uid(), 0700);

        NewFamily.mountPrivate(root, scratch.toString(), "move", USER);

        assertEquals("0 1777", ownerAndMode(root, scratch));
        assertEquals("61001 700", ownerAndMode(user, scratch.resolve(OUTER)));
        String mount = mountsBelow(scratch).getLast();
        assertTrue(mount.contains(OUTER + "/files " + scratch + " rw,nosuid,nodev"), mount);
    }

    /** The user replaces the new directory before the first call of root, then before the second, and so on. */
    @ParameterizedTest
    @ValueSource(strings = {"directory of the user", "link", "directory of root"})
    void replacedDirectoryNeverRedirectsRoot(String replacement) throws IOException {
        int refusals = 0;
        boolean isReached = true;
        for (int step = 0; isReached; step++) {
            Path scratch = create(base.resolve("tmp" + step), USER.uid(), 0700);
            Path secret = create(scratch.resolve("secret"), 0, 0700);
            Path content = create(secret.resolve("content"), 0, 0700);
            String secretKey =
                    FileStatus.of(root, secret.toString()).orElseThrow().key();
            Path target = create(base.resolve("target" + step), 0, 0700);
            AtomicInteger callsLeft = new AtomicInteger(step);
            SystemCalls disturbed = (nr, arguments) -> {
                if (callsLeft.getAndDecrement() == 0) {
                    replace(scratch, replacement, target);
                } else if (callsLeft.get() < 0 && replacement.equals("directory of the user")) {
                    String files = scratch + "/" + OUTER + "/files";
                    user.call(Nr.RMDIR, files);
                    user.call(Nr.SYMLINK, target.toString(), files);
                }
                return root.call(nr, arguments);
            };
            try {
                NewFamily.mountPrivate(disturbed, scratch.toString(), "move", USER);
            } catch (KernelException refused) {
                refusals++;
            }
            isReached = callsLeft.get() < 0;
            Path secretNow = Files.exists(content) ? secret : scratch.resolve(OUTER);
            assertEquals(
                    secretKey,
                    FileStatus.of(user, secretNow.toString()).orElseThrow().key());
            assertEquals("0 700", ownerAndMode(user, secretNow), "step " + step);
            assertEquals("0 700", ownerAndMode(user, target), "step " + step);
            try (Stream<Path> entries = Files.list(target)) {
                assertEquals(List.of(), entries.toList(), "step " + step);
            }
        }
        assertTrue(refusals > 0, "the user has never disturbed root");
    }

    private void replace(Path scratch, String replacement, Path target) {
        String outer = scratch + "/" + OUTER;
        if (user.call(Nr.RENAME, outer, scratch + "/aside") == -Errno.ENOENT) {
            return;
        }
        switch (replacement) {
            case "link" -> user.require("symlink", Nr.SYMLINK, target.toString(), outer);
            case "directory of root" -> user.require("rename", Nr.RENAME, scratch + "/secret", outer);
            default -> user.require("mkdir", Nr.MKDIR, outer, 0700);
        }
    }

    /** In a directory of the user, a link of root may have had another name. */
    @ParameterizedTest
    @ValueSource(ints = {0, 61_001})
    void linkInADirectoryOfTheUserIsRefused(int linkOwner) throws IOException {
        Path target = create(base.resolve("etc"), 0, 0755);
        Path link = Files.createSymbolicLink(
                create(base.resolve("tmp"), USER.uid(), 0700).resolve("work"), target);
        Files.setAttribute(link, "unix:uid", linkOwner, LinkOption.NOFOLLOW_LINKS);

        assertThrows(KernelException.class, () -> NewFamily.mountPrivate(root, link.toString(), "move", USER));
        assertFalse(Files.exists(target.resolve(OUTER)));
    }

    @Test
    void linkOfTheUserInAStickyDirectoryIsRefused() throws IOException {
        Path target = create(base.resolve("etc"), 0, 0755);
        String link = create(base.resolve("tmp"), 0, 01777) + "/work";
        user.require("symlink", Nr.SYMLINK, target.toString(), link);

        assertThrows(KernelException.class, () -> NewFamily.mountPrivate(root, link, "move", USER));
        assertFalse(Files.exists(target.resolve(OUTER)));
    }

    @Test
    void linksOfRootAreFollowed() throws IOException {
        Path scratch = create(create(base.resolve("disk"), 0, 0755).resolve("tmp"), 0, 01777);
        Files.createSymbolicLink(base.resolve("local"), base.resolve("disk"));
        Path link = Files.createSymbolicLink(base.resolve("tmp"), Path.of("local/../local/tmp"));

        NewFamily.mountPrivate(root, link.toString(), "move", USER);

        assertEquals(1, mountsBelow(scratch).size());
    }
}
