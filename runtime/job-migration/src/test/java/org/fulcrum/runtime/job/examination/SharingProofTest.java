package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.abi.ProcessFlags.CLONE_NEWNS;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_BIND;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_REC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_SLAVE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharingProofTest {
    @TempDir
    private Path root;

    private final List<String> disturbed = new ArrayList<>();

    /** A client of NFS, which has mounted one directory, and sees no locks on directories. */
    private record Client(Path mounted, boolean reportsMounts) implements SharingProof.Peer {
        @Override
        public boolean findsLock(String path, long offset) {
            return findsFile(path)
                    && Files.isRegularFile(Path.of(path))
                    && SharingProof.findsLock(RUNTIME, path, offset);
        }

        @Override
        public boolean findsFile(String path) {
            return Path.of(path).startsWith(mounted) && Files.exists(Path.of(path));
        }

        @Override
        public long mountOf(String directory) {
            return reportsMounts && findsFile(directory) ? FileStatus.mountOf(RUNTIME, directory) : 0;
        }
    }

    /** Returns the calls of a user who may write only below {@code home}. Notes the directories that get a file. */
    private SystemCalls userOn(long fileSystemType) {
        return (nr, arguments) -> {
            String path = arguments[0].toString();
            if (nr == Nr.STATFS) {
                ((ByteBuffer) arguments[1]).putLong(0, fileSystemType);
                return 0;
            }
            if (nr == Nr.OPEN && SharingProof.isProbe(path)) {
                disturbed.add(FileCalls.name(FileCalls.parent(path)));
            }
            return nr == Nr.ACCESS && !FileCalls.isIn(path, root + "/home")
                    ? -Errno.EACCES
                    : RUNTIME.call(nr, arguments);
        };
    }

    @ParameterizedTest
    @CsvSource({
        "0x6969, home, true, other, LOCKS, home",
        "0x6969, home, true, home, LOCKS, project",
        "0x6969, home/project, true, other, LOCKS, project",
        "0x6969, home/project/job, true, other, LOCKS, job",
        "0x6969, home, false, other, LOCKS, job",
        "0x6969, other, true, other, NONE, ''",
        "0xef53, home, true, other, LOCKS, job"
    })
    void fileOfTheProofIsAsFarFromTheJobAsPossible(
            long fileSystemType,
            String mounted,
            boolean reportsMounts,
            String watched,
            Sharing.Level level,
            String directories)
            throws IOException {
        Path job = Files.createDirectories(root.resolve("home/project/job"));
        SharingProof proof = new SharingProof(userOn(fileSystemType), new Client(root.resolve(mounted), reportsMounts));
        proof.avoid(Set.of(root.resolve(watched).toString()));

        assertEquals(level, proof.ofDirectory(job.toString()));
        assertEquals(directories, String.join(" ", disturbed));
    }

    /** A client of NFS with its own mounts. */
    private record Node(Agent agent) implements SharingProof.Peer {
        @Override
        public boolean findsLock(String path, long offset) {
            return SharingProof.isProbe(path) && SharingProof.findsLock(agent, path, offset);
        }

        @Override
        public boolean findsFile(String path) {
            return FileStatus.of(agent, path).isPresent();
        }

        @Override
        public long mountOf(String directory) {
            return FileStatus.mountOf(agent, directory);
        }
    }

    /** The other node has mounted a directory on the job's. All are on one device. Needs root. */
    @Tag("lab")
    @ParameterizedTest
    @CsvSource({"home/other, NONE", "home/job, LOCKS"})
    void proofOfAParentDoesNotCoverAMountOfTheOtherNode(String source, Sharing.Level level) throws IOException {
        String job = Files.createDirectories(root.resolve("home/job")).toString();
        Files.createDirectory(root.resolve("home/other"));
        try (Agent other = Agent.start(
                Agent.Programs.unpack(Path.of("target", "stored-program").toAbsolutePath()))) {
            other.require("unshare", Nr.UNSHARE, CLONE_NEWNS);
            other.require("separating the mounts", Nr.MOUNT, 0, "/", 0, MS_REC | MS_SLAVE);
            other.require("mount", Nr.MOUNT, root + "/" + source, job, 0, MS_BIND);

            assertEquals(level, new SharingProof(userOn(0x6969), new Node(other)).ofDirectory(job));
        }
    }
}
