package org.fulcrum.runtime.job.store;

import static org.fulcrum.runtime.abi.FileControl.F_SETLEASE;
import static org.fulcrum.runtime.abi.FileControl.F_WRLCK;
import static org.fulcrum.runtime.abi.OpenFlags.O_RDWR;
import static org.fulcrum.runtime.abi.Rlimit.RLIMIT_NOFILE;
import static org.fulcrum.runtime.linux.agent.SystemCalls.longs;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.linux.agent.Agent;
import org.fulcrum.runtime.linux.agent.UserAgent;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.CheckpointRules;
import org.fulcrum.runtime.platform.JobUser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs root, because an agent accesses the files. */
@Tag("lab")
class StoreFilesTest {
    private final UserAgent agent = agentOf(0);
    private final Path directory;
    private final JobStore store;

    StoreFilesTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        store = new JobStore(directory, () -> LabelsTest.KEYS, CheckpointRules.DEFAULT, directory);
    }

    private static UserAgent agentOf(int uid) throws IOException {
        return new UserAgent(
                Agent.start(
                        Agent.Programs.unpack(Path.of("target", "store-files").toAbsolutePath())),
                new JobUser(uid, uid, List.of()),
                0);
    }

    @AfterEach
    void close() {
        agent.close();
    }

    private Path storeJob() throws IOException {
        Path entry = Files.createDirectory(directory.resolve(LabelsTest.NAME));
        Files.setAttribute(entry, "unix:uid", 5);
        Files.createFile(entry.resolve("lease.stored"));
        return Files.write(entry.resolve("label"), LabelsTest.version1());
    }

    @Test
    void storeOfRelease03OpensAndGetsItsMarker() throws IOException {
        storeJob();

        assertTrue(store.list("j-a").getFirst().label().isPresent());
        assertTrue(Files.exists(directory.resolve(StoreMarker.NAME)));
    }

    /** While a file has a lease of fcntl(2), an open without waiting fails. */
    @Test
    void errorInOneEntryIsReportedAndHidesNoOtherEntry() throws IOException {
        storeJob();
        Path label = Files.createFile(
                Files.createDirectory(directory.resolve("j-b-00000001")).resolve("label"));
        agent.require("taking a lease", Nr.FCNTL, agent.call(Nr.OPEN, label.toString(), O_RDWR), F_SETLEASE, F_WRLCK);

        List<StoreEntry> entries = store.list("");

        assertEquals(
                Map.of("j-a", false, "j-b", true),
                entries.stream().collect(Collectors.toMap(StoreEntry::jobId, StoreEntry::isUnreadable)));
        assertThrows(OperatorException.class, () -> StoreEntry.requireReadable(entries));
    }

    @Test
    void leaseIsAbsentOnlyBesideTheMarkerAndLogsNeverAre() throws IOException {
        ImageDirectory missing = store.open(agent, LabelsTest.NAME);
        assertThrows(IllegalStateException.class, missing::lease);

        Files.createFile(directory.resolve(StoreMarker.NAME));

        assertEquals(Optional.empty(), missing.lease());
        assertThrows(KernelException.class, missing.checkpointFiles()::logs);
    }

    @Test
    void directoryThatCannotBeOpenedIsNotEmpty() {
        agent.require("limiting descriptors", Nr.PRLIMIT64, 0, RLIMIT_NOFILE, longs(0, 0), 0);

        assertThrows(KernelException.class, () -> agent.list(directory.toString()));
    }

    @Test
    void onlyTheSealedDirectoryOfARollbackIsRemoved() throws IOException {
        Path path = directory.resolve("rolled-back-j-a-1");
        Path foreign = Files.createDirectories(directory.resolve("foreign/data"));
        Files.createSymbolicLink(
                Files.createDirectories(path.resolve("inner")).resolve("link"), directory.resolve("foreign"));
        RolledBackFiles files = new RolledBackFiles(agent, path.toString());
        files.removeIfSealed(LabelsTest.KEYS);
        files.seal(LabelsTest.KEYS.current());
        Path sealed = Files.move(path, directory.resolve("aside"));
        Files.move(directory.resolve("foreign"), path);
        Files.copy(sealed.resolve(".fulcrum-rolled-back"), path.resolve(".fulcrum-rolled-back"));

        files.removeIfSealed(LabelsTest.KEYS);
        Files.move(path, directory.resolve("foreign"));
        Files.move(sealed, path);
        files.removeIfSealed(LabelsTest.KEYS);

        assertEquals(List.of(false, true), List.of(Files.exists(path), Files.exists(foreign)));
    }

    @Test
    void directoryOfAnotherUserGetsNoSeal() throws IOException {
        Path foreign = Files.createDirectory(directory.resolve("rolled-back-j-a-1"));
        for (Path path : List.of(directory, foreign)) {
            Files.setAttribute(path, "unix:mode", 0777);
        }
        try (UserAgent user = agentOf(5)) {
            new RolledBackFiles(user, foreign.toString()).seal(LabelsTest.KEYS.current());
        }

        new RolledBackFiles(agent, foreign.toString()).removeIfSealed(LabelsTest.KEYS);

        assertTrue(Files.exists(foreign));
    }
}
