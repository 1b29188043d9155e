package org.fulcrum.runtime.job.examination;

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
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharingProofTest {
    @TempDir
    private Path root;

    private final List<String> disturbed = new ArrayList<>();

    /** A client of NFS, which has mounted one directory, and sees no locks on directories. */
    private record Client(Path mounted) implements SharingProof.Peer {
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
        "0x6969, home, other, LOCKS, home",
        "0x6969, home, home, LOCKS, project",
        "0x6969, home/project, other, LOCKS, home job",
        "0x6969, other, other, NONE, ''",
        "0xef53, home, other, LOCKS, job"
    })
    void fileOfTheProofIsAsFarFromTheJobAsPossible(
            long fileSystemType, String mounted, String watched, Sharing.Level level, String directories)
            throws IOException {
        Path job = Files.createDirectories(root.resolve("home/project/job"));
        SharingProof proof = new SharingProof(userOn(fileSystemType), new Client(root.resolve(mounted)));
        proof.avoid(Set.of(root.resolve(watched).toString()));

        assertEquals(level, proof.ofDirectory(job.toString()));
        assertEquals(directories, String.join(" ", disturbed));
    }
}
