package org.fulcrum.runtime.linux.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.FileIdentity.Match;
import org.fulcrum.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how two nodes find out whether they have the same file. Two directories represent the nodes. */
class FileHashesTest {
    private static final FileTime MODIFIED = FileTime.fromMillis(1_700_000_000_123L);
    private static final String HASH_OF_ABC = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    private final Path state;
    private final Path fileA;
    private final Path fileB;
    private FileHashes hashes;

    FileHashesTest(@TempDir Path state, @TempDir Path nodeA, @TempDir Path nodeB) throws IOException {
        this.state = state;
        fileA = Files.writeString(nodeA.resolve("a \\ library"), "abc");
        fileB = Files.writeString(nodeB.resolve("a \\ library"), "abc");
        hashes = new FileHashes(state);
    }

    @AfterEach
    void close() {
        hashes.close();
    }

    private FileIdentity identity(Path file) {
        return hashes.identity(
                        file.toString(),
                        FileStamp.of(file.toString()).orElseThrow().inode())
                .orElseThrow();
    }

    private FileIdentity hashed(Path file) {
        hashes.requestHash(file.toString());
        Await.until("the hash is known", () -> !identity(file).hash().isEmpty());
        return identity(file);
    }

    private Match compare(FileIdentity other) {
        return hashes.compare(other, other.path());
    }

    @Test
    void smallFilesAreEqualIfContentsAreEqual() throws IOException {
        Files.setLastModifiedTime(fileB, MODIFIED);
        assertEquals(HASH_OF_ABC, hashed(fileA).hash());
        assertEquals(Match.SAME, hashed(fileA).match(hashed(fileB)));
        Files.writeString(fileB, "abd");
        assertEquals(Match.DIFFERENT, hashed(fileA).match(hashed(fileB)));
    }

    /** Otherwise, a user could choose the hash of a library, or learn that of a secret file. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void fileNeverGetsTheHashOfAFileThatTakesItsPath(@TempDir Path directory) throws IOException {
        for (int round = 0; round < 30; round++) {
            Path first = Files.writeString(directory.resolve("first" + round), "abc");
            Path second = Files.writeString(directory.resolve("second" + round), "abd");
            Path last = Files.writeString(directory.resolve("last" + round), "last");
            Path link = Files.createSymbolicLink(directory.resolve("link" + round), first);
            hashes.requestHash(link.toString());
            hashes.requestHash(last.toString());
            for (int turn = 0; identity(last).hash().isEmpty(); turn++) {
                Path next = Files.createSymbolicLink(directory.resolve("next"), turn % 2 == 0 ? second : first);
                Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
            }
            assertEquals(HASH_OF_ABC, hashed(first).hash());
            assertNotEquals(HASH_OF_ABC, hashed(second).hash());
        }
    }

    @Test
    void emptyFileHasAHash() throws IOException {
        assertEquals(
                "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
                hashed(Files.writeString(fileA, "")).hash());
    }

    @Test
    void sharedFileNeedsNoHash() {
        assertEquals("", identity(fileA).hash());
        assertEquals(Match.SAME, compare(identity(fileA)));
    }

    @Test
    void comparisonDoesNotWaitForTheHashThatItRequests() {
        FileIdentity remote = new FileIdentity(fileA.toString(), 3, "another disk", HASH_OF_ABC);
        assertEquals(Match.UNDECIDED, compare(remote));
        Await.until("the files are equal", () -> compare(remote) == Match.SAME);
    }

    @Test
    void missingFileAndOtherSizeNeedNoHash() {
        assertEquals(Match.DIFFERENT, compare(new FileIdentity(fileA.toString(), 4, "", "")));
        assertEquals(Match.DIFFERENT, compare(new FileIdentity(fileA + "-missing", 3, "", "")));
        assertEquals(Match.DIFFERENT, compare(new FileIdentity("", 0, "", "")));
    }

    @Test
    void hashesSurviveARestartAndDamagedLines() throws IOException {
        assertEquals(HASH_OF_ABC, hashed(fileA).hash());
        hashes.close();
        Files.writeString(
                state.resolve("file-hashes"), "\0\n" + identity(fileB).stamp() + " ba78", StandardOpenOption.APPEND);
        hashes = new FileHashes(state);
        assertEquals(HASH_OF_ABC, identity(fileA).hash());
        assertEquals("", identity(fileB).hash());
    }

    /** Each file has 1 TiB, so its content is not read. */
    @Test
    void largeFilesAreEqualIfModificationTimesAreEqual() throws IOException {
        for (Path file : new Path[] {fileA, fileB}) {
            try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
                f.setLength(1L << 40);
            }
            Files.setLastModifiedTime(file, MODIFIED);
        }
        assertEquals(Match.SAME, identity(fileA).match(identity(fileB)));
        Files.setLastModifiedTime(fileB, FileTime.fromMillis(MODIFIED.toMillis() + 1));
        assertEquals(Match.DIFFERENT, identity(fileA).match(identity(fileB)));
    }

    @Test
    void nameMayContainAnyBytes() throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "printf abc >$0/$(printf 'gr\\303\\266\\377')", state.toString())
                        .start()
                        .waitFor());
        FileIdentity remote = new FileIdentity(state + "/gr\303\266\377", 3, "", HASH_OF_ABC);
        Await.until("the files are equal", () -> compare(remote) == Match.SAME);
    }
}
