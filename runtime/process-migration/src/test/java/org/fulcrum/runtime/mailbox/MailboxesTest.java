package org.fulcrum.runtime.mailbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the mailbox files of processes that arrive, leave and end. */
class MailboxesTest {
    private static final int USER = 65_534;
    private static final Address OWNER = new Address("n2", 4711, 99);
    private static final ProcessKey KEY = new ProcessKey("n2", 4711);

    private final Path run;
    private final Mailboxes mailboxes;
    private final Path userDirectory;

    MailboxesTest(@TempDir Path run) throws IOException {
        this.run = run;
        mailboxes = new Mailboxes(run, "n1", "a");
        userDirectory = mailboxes.userDirectory(USER, USER);
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> all = Files.list(userDirectory)) {
            return all.map(f -> String.valueOf(f.getFileName())).sorted().toList();
        }
    }

    private Vma mapping(Path file, long bytes) {
        return new Vma(0x7000_0000, 0x7000_0000 + bytes, 3, true, 0, "00:01", 7, file.toString());
    }

    private static ProcessImage image(Vma... mappings) {
        return new ProcessImage(
                4711, 0, 0, List.of(), List.of(mappings), new byte[0], List.of(), new byte[0], List.of(), "rank");
    }

    @Test
    void onlyUserCanEnterItsMailboxDirectory() throws IOException {
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(userDirectory)));
        assertEquals(USER, Files.getAttribute(userDirectory, "unix:uid"));
        assertEquals(userDirectory, mailboxes.userDirectory(USER, USER), "the directory exists already");
    }

    @Test
    void onlyOwnMailboxMovesWithProcess() {
        Vma own = mapping(userDirectory.resolve(OWNER.fileName()), 1 << 20);
        Vma other = mapping(userDirectory.resolve("n1:7:8"), 1 << 20);
        Vma plain = mapping(Path.of("/usr/lib/libc.so.6"), 1 << 20);
        ProcessImage moved = mailboxes.imageForMove(KEY, image(own, other, plain));
        assertEquals(List.of(own, other.asMemory(), plain), moved.mappings());
        assertFalse(moved.mappings().get(1).shared());
    }

    @Test
    void arrivingMailboxIsHiddenUntilItsOwnerRuns() throws Exception {
        MailFixture.createFile(userDirectory.resolve("n1:7:8"), new Address("n1", 7, 8));
        long bytes = MailboxMemory.sizeBytes(MailFixture.RING_BYTES);
        Vma elsewhere = mapping(Path.of("/elsewhere/dicom/65534/n2:4711:99 (deleted)"), bytes);
        ProcessImage image =
                mailboxes.prepareArrival(KEY, image(elsewhere), USER, USER).image();
        Path hidden = Path.of(image.mappings().getFirst().path());
        assertEquals("+n2:4711:99", String.valueOf(hidden.getFileName()));
        assertEquals(USER, Files.getAttribute(hidden, "unix:uid"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(hidden)));
        MailFixture.createInFile(hidden, OWNER);
        MailFixture.with(hidden, MailboxMemory::seal); // a mailbox is sealed before it is captured
        int before = MailFixture.read(userDirectory.resolve("n1:7:8"), MailboxMemory::epoch);
        mailboxes.showMailbox(KEY, USER);
        assertEquals(List.of("n1:7:8", "n2:4711:99"), fileNames());
        assertFalse(MailFixture.read(userDirectory.resolve("n2:4711:99"), MailboxMemory::isSealed));
        assertEquals(
                before + 1,
                MailFixture.read(userDirectory.resolve("n1:7:8"), MailboxMemory::epoch),
                "the other process must check its slots again");
    }

    @Test
    void mailboxOfProcessThatLeftHomeIsHiddenAndEmpty() throws Exception {
        Path file = userDirectory.resolve(OWNER.fileName());
        MailFixture.createFile(file, OWNER);
        mailboxes.seal(KEY, USER);
        assertTrue(MailFixture.read(file, MailboxMemory::isSealed));
        mailboxes.unseal(KEY, USER);
        assertFalse(MailFixture.read(file, MailboxMemory::isSealed));
        mailboxes.hideMailbox(KEY, USER);
        assertEquals(List.of("+n2:4711:99"), fileNames());
        assertEquals(0L, MailFixture.countAllocatedBlocks(userDirectory.resolve("+n2:4711:99")));
        mailboxes.removeMailboxes(KEY, USER);
        assertEquals(List.of(), fileNames());
    }

    /** Without fs.protected_hardlinks, a user can link any file of the run directory's file system. */
    @Test
    void hardLinkToAFileOfAnotherUserIsNoMailbox() throws Exception {
        Path foreign = run.resolve("foreign");
        MailFixture.createFile(foreign, OWNER);
        Path link = Files.createLink(userDirectory.resolve(OWNER.fileName()), foreign);

        assertEquals(-Errno.EACCES, new MailboxFile(link, true, USER, USER).open(2));
        mailboxes.seal(KEY, USER);
        assertFalse(MailFixture.read(foreign, MailboxMemory::isSealed));
        mailboxes.hideMailbox(KEY, USER);
        assertEquals(OWNER, MailFixture.read(foreign, MailboxMemory::owner));
    }

    /** A process may return to a node before its earlier body there has ended. */
    @Test
    void endingBodyRemovesOnlyItsOwnMailbox() throws Exception {
        long bytes = MailboxMemory.sizeBytes(MailFixture.RING_BYTES);
        ProcessImage sent = image(mapping(Path.of("/run/dicom/65534/n2:4711:99"), bytes));
        Mailboxes.Arrival first = mailboxes.prepareArrival(KEY, sent, USER, USER);
        mailboxes.showMailbox(KEY, USER);
        Mailboxes.Arrival second = mailboxes.prepareArrival(KEY, sent, USER, USER);
        mailboxes.removeMailboxes(KEY, USER, first.files());
        assertEquals(List.of("+n2:4711:99"), fileNames(), "the second body is not complete yet");
        mailboxes.showMailbox(KEY, USER);
        mailboxes.removeMailboxes(KEY, USER, first.files());
        assertEquals(List.of("n2:4711:99"), fileNames());
        mailboxes.removeMailboxes(KEY, USER, second.files());
        assertEquals(List.of(), fileNames());
    }

    @Test
    void mailboxesOfOtherProcessesStayUnchanged() throws Exception {
        MailFixture.createFile(userDirectory.resolve("n2:47110:99"), new Address("n2", 47110, 99));
        MailFixture.createFile(userDirectory.resolve("n22:4711:99"), new Address("n22", 4711, 99));
        mailboxes.seal(KEY, USER);
        mailboxes.hideMailbox(KEY, USER);
        mailboxes.removeMailboxes(KEY, USER);
        assertEquals(List.of("n22:4711:99", "n2:47110:99"), fileNames());
    }

    @Test
    void startingRuntimeKeepsOnlyMailboxesOfLiveLocalProcesses() throws Exception {
        int self = (int) ProcessHandle.current().pid();
        Address here = new Address("n1", self, ProcFs.startTime(self).orElseThrow());
        MailFixture.createFile(userDirectory.resolve(here.fileName()), here);
        MailFixture.createFile(userDirectory.resolve("n1:" + self + ":1"), new Address("n1", self, 1));
        MailFixture.createFile(userDirectory.resolve(OWNER.fileName()), OWNER);
        MailFixture.createFile(userDirectory.resolve("+n3:5:6"), new Address("n3", 5, 6));
        assertEquals(userDirectory, new Mailboxes(run, "n1", "a").userDirectory(USER, USER));
        assertEquals(List.of(here.fileName()), fileNames());
    }

    @Test
    void bodyCanOpenOnlyMailboxesOfItsUser() throws Exception {
        Path file = userDirectory.resolve(OWNER.fileName());
        MailFixture.createFile(file, OWNER);
        MailPaths paths = mailboxes.mailPaths(() -> KEY, USER, new HostUser(USER, USER));
        MailboxFile found = paths.file("/run/fulcrum/dicom/65534/n2:4711:99").orElseThrow();
        assertEquals(file, found.path());
        long fd = found.open(2);
        assertTrue(fd >= 0, () -> "open: " + fd);
        Kernel.call(Nr.CLOSE, fd);
        assertEquals(-Errno.EEXIST, found.open(2 | 0x40 | 0x80), "the mailbox exists already");
        for (String invalidPath : List.of(
                "/run/fulcrum/dicom/0/n2:4711:99",
                "/run/fulcrum/dicom/65534/+n2:4711:99",
                "/run/fulcrum/dicom/65534/../0/n2:4711:99",
                "/run/fulcrum/dicom/65534/",
                "dicom/65534/n2:4711:99",
                "/etc/passwd",
                "")) {
            assertEquals(Optional.empty(), paths.file(invalidPath), invalidPath);
        }
        MailboxFile otherMailbox = paths.file("/run/fulcrum/dicom/65534/n1:7:8").orElseThrow();
        assertEquals(-Errno.EACCES, otherMailbox.open(2 | 0x40 | 0x80), "a body can create only its own mailbox");
        assertEquals(-Errno.EACCES, otherMailbox.unlink());
        assertEquals(-Errno.EACCES, found.open(2 | 0x200), "a body cannot truncate a mailbox");
        assertEquals(0, found.unlink());
    }

    @Test
    void bodyCanNameOnlyItsOwnConnections() {
        MailPaths paths = mailboxes.mailPaths(() -> KEY, USER, new HostUser(USER, USER));
        for (String name : List.of("n2:4711:99.i0", "n2:4711:99.o383", "n2:4711:99.epoll")) {
            assertEquals(Optional.of(name), paths.connection("/run/fulcrum/dicom/65534/" + name));
        }
        for (String invalidName :
                List.of("n1:7:8.i0", "n2:4711:99", "n2:4711:99.x1", "n2:4711:99.i", ".i0", "n2:4711:99.i00000")) {
            assertEquals(Optional.empty(), paths.connection("/run/fulcrum/dicom/65534/" + invalidName), invalidName);
        }
        assertEquals(
                Optional.empty(), paths.connection("/run/fulcrum/dicom/0/n2:4711:99.i0"), "connection of another user");
    }
}
