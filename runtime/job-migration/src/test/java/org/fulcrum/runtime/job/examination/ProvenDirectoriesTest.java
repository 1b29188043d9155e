package org.fulcrum.runtime.job.examination;

import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProvenDirectoriesTest {
    private final ProvenDirectories proven = new ProvenDirectories();

    @TempDir
    private Path directory;

    private Sharing.Level ask(Path path, boolean answer, boolean isProof) {
        return proven.extend(RUNTIME, Sharing.by(_ -> answer), isProof)
                .of(path.toString(), FileStatus.of(RUNTIME, path.toString()).orElseThrow());
    }

    @Test
    void proofOutlastsASilentWitnessButNotItsDirectory() throws IOException {
        Path shared = Files.createDirectory(directory.resolve("shared"));
        assertEquals(Sharing.Level.LOCKS, ask(shared, true, true));

        assertEquals(Sharing.Level.LOCKS, ask(Files.createFile(shared.resolve("out")), false, true));
        Files.move(shared, directory.resolve("old"));
        assertEquals(Sharing.Level.NONE, ask(Files.createDirectory(shared), false, true));
    }

    @Test
    void completeProofIsNotRepeated() {
        assertEquals(Sharing.Level.LOCKS, ask(directory, true, true));

        Sharing witness = Sharing.by(path -> fail("the witness is asked about " + path));
        assertEquals(Sharing.Level.LOCKS, proven.extend(RUNTIME, witness, true).ofDirectory(directory.toString()));
    }

    @Test
    void guessIsNotRemembered() {
        assertEquals(Sharing.Level.LOCKS, ask(directory, true, false));
        assertEquals(Sharing.Level.NONE, ask(directory, false, true));
    }
}
