package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.postal.mailbox.MailboxException;
import org.fulcrum.postal.mailbox.MailboxMemory;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.PinnedFile;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.HostUser;
import org.fulcrum.runtime.linux.sys.HostUsers;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the files of the mailboxes on this node. Each user of each site has one directory, which only this user can
 * enter.
 *
 * <p>If the owner of a mailbox runs on this node, the file has the owner's name. While the owner is still arriving or
 * is away, the file is hidden: its name has a prefix, so that no sender finds it.
 *
 * <p>Thread-safe, provided that only one thread at a time handles a given process.
 */
public final class Mailboxes {
    /** Name of the directory for all mailboxes in a node's run directory. {@link Vma#mailbox} uses the same name. */
    public static final String DIRECTORY = "dicom";

    private static final Logger LOG = LoggerFactory.getLogger(Mailboxes.class);
    private static final Set<PosixFilePermission> USER_DIRECTORY_PERMISSIONS =
            PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> ROOT_DIRECTORY_PERMISSIONS =
            PosixFilePermissions.fromString("rwx--x--x");
    private static final String HIDDEN_PREFIX = "+";

    private final Path directory;
    private final HostUsers users;
    private final MailOwners owners;
    private final Map<Integer, Connections> connections = new ConcurrentHashMap<>();
    private volatile Observer observer = new Observer() {
        @Override
        public boolean opened(Path file) {
            return true;
        }

        @Override
        public void sealed(Path file) {}
    };

    /**
     * Called when a mailbox is opened to senders, and when it is sealed. The methods return when the observer has
     * finished its work.
     */
    interface Observer {
        /**
         * Called when a file may have become an open mailbox. Returns false if the file is not a complete mailbox yet.
         */
        boolean opened(Path file);

        /** Called when a mailbox has been sealed. Nobody may use the mailbox after this. */
        void sealed(Path file);
    }

    /**
     * Opens the mailboxes of a node. Removes the files that an earlier runtime left for processes that are no longer
     * here.
     *
     * @param node name of this node
     */
    public Mailboxes(Path runDirectory, String node, String site) throws IOException {
        users = new HostUsers(site);
        directory = runDirectory.resolve(DIRECTORY);
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, ROOT_DIRECTORY_PERMISSIONS);
        owners = new MailOwners(runDirectory, node);
        removeOfEndedOwners(); // comes first, because only its hidden file shows that a copy never ran
        removeLeftovers();
    }

    /** Sets the observer, which replaces the previous observer. */
    void setObserver(Observer next) {
        observer = next;
    }

    /** Returns the direct connections that wait for the processes of a user of this node. */
    public Connections connections(int uid) {
        return connections.computeIfAbsent(uid, user -> new Connections());
    }

    /** Returns the users of this node that stand for the users of guests. */
    public HostUsers users() {
        return users;
    }

    MailOwners owners() {
        return owners;
    }

    /** Returns the directory for the mailboxes of all users. */
    Path directory() {
        return directory;
    }

    /** Returns the mailbox directory of each user. */
    List<Path> userDirectories() {
        return listFiles(directory, "[0-9]*");
    }

    /** Returns the files of all open mailboxes. */
    List<Path> openMailboxes() {
        return userDirectories().stream()
                .flatMap(user -> listFiles(user, "[!+]*").stream())
                .toList();
    }

    /** Returns the path that the owner's mailbox has while it is open on this node. */
    Path file(Address owner, int uid) {
        return directory.resolve(Integer.toString(uid)).resolve(owner.fileName());
    }

    /** Returns the directory for the mailboxes of a user. Creates the directory if it is missing. */
    public Path userDirectory(int uid, int gid) throws IOException {
        Path path = directory.resolve(Integer.toString(uid));
        try {
            Files.createDirectory(path, PosixFilePermissions.asFileAttribute(USER_DIRECTORY_PERMISSIONS));
            Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
        } catch (FileAlreadyExistsException exists) {
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(path + " is not a directory", exists);
            }
        }
        return path;
    }

    /** Returns an object that translates the mailbox paths of a process. */
    public MailPaths mailPaths(Supplier<ProcessKey> key, int homeUid, HostUser owner) {
        return new MailPaths(directory, homeUid, owner, address -> owners.isOwn(key.get(), address));
    }

    boolean isOwn(ProcessKey key, Vma v) {
        return MailOwners.addressOf(v)
                .filter(address -> owners.isOwn(key, address))
                .isPresent();
    }

    /** Stores whose mailbox a file is, if a process of a moved job has created the file. */
    void findOwner(Path file) {
        try {
            Optional<Address> address = Address.parse(visibleName(file));
            if (address.isPresent()) {
                owners.findCreator(address.get(), uidOf(file));
            }
        } catch (IOException e) {
            LOG.warn(LogEvent.MAILBOX_ERROR, "cannot store the owner of the mailbox {}: {}", file, e.getMessage());
        }
    }

    private static int uidOf(Path file) {
        return Integer.parseInt(file.getName(file.getNameCount() - 2).toString());
    }

    /** Stores the address that a guest has chosen for its mailbox. */
    public void assignToGuest(ProcessKey key, Address address) {
        owners.addGuest(key, address);
    }

    /** Stores the address of a guest's mailbox under another key, because the guest has a new home node. */
    public void changeGuestKey(ProcessKey former, ProcessKey next) {
        owners.addressOfGuest(former).ifPresent(address -> owners.addGuest(next, address));
        owners.remove(former);
    }

    /** Stores the address of a process's mailbox. Of all mailboxes, an image has only that of its own process. */
    public void assign(ProcessKey key, int uid, ProcessImage image) throws IOException {
        Optional<Address> address = image.mappings().stream()
                .flatMap(v -> MailOwners.addressOf(v).stream())
                .min(Comparator.comparing(found -> !owners.isOwn(key, found)));
        if (address.isPresent()) {
            owners.add(key, uid, address.get());
        }
    }

    /**
     * Returns the image of a process with the mappings that are transferred in a move. The mailboxes of other processes
     * stay on this node and are replaced by empty memory. From this empty memory, the message library of the process
     * knows that the process has moved.
     */
    public ProcessImage imageForMove(ProcessKey key, ProcessImage image) {
        return image.with(image.mappings().stream()
                .map(v -> v.mailbox() && !isOwn(key, v) ? v.asMemory() : v)
                .toList());
    }

    /**
     * Seals the mailbox of a frozen process before its memory is read. From now on, nobody can write into the mailbox.
     */
    public void seal(ProcessKey key, int uid) {
        visibleFile(key, uid)
                .ifPresent(file -> useMailbox(file, mailbox -> {
                    mailbox.seal();
                    observer.sealed(file);
                }));
    }

    static boolean isSealed(Path file) {
        AtomicBoolean isSealed = new AtomicBoolean();
        useMailbox(file, mailbox -> isSealed.set(mailbox.isSealed()));
        return isSealed.get();
    }

    /** Opens the mailbox again, because the process continues on this node after a cancelled move. */
    public void unseal(ProcessKey key, int uid) {
        unseal(visibleFile(key, uid).stream().toList());
    }

    void unseal(List<Path> files) {
        files.forEach(file -> useMailbox(file, mailbox -> mailbox.unseal(Futex.SHARED)));
        announce(files);
    }

    /**
     * An arriving process.
     *
     * @param image image of the process, in which its mailbox is mapped from a hidden file on this node
     * @param files identities of the mailbox files, which stay the same when the files are renamed
     */
    public record Arrival(ProcessImage image, Set<Object> files) {}

    /**
     * Prepares the mailbox of an arriving guest. The mailbox always gets a new file, because an earlier body of the
     * process on this node may still use the old file.
     */
    public Arrival prepareArrival(ProcessKey key, ProcessImage image, int uid, int gid) throws IOException {
        assign(key, uid, image);
        Optional<Path> leftOver = hiddenFile(key, uid);
        if (leftOver.isPresent() && image.mappings().stream().anyMatch(v -> isOwn(key, v))) {
            Files.deleteIfExists(leftOver.get());
        }
        return prepareHomecoming(key, imageForMove(key, image), uid, gid);
    }

    /**
     * Prepares the mailbox of a process that comes home. An existing file is used again, because the deputy may still
     * have the file mapped.
     */
    public Arrival prepareHomecoming(ProcessKey key, ProcessImage image, int uid, int gid) throws IOException {
        assign(key, uid, image);
        List<Vma> mappings = new ArrayList<>();
        Set<Object> files = new HashSet<>();
        for (Vma v : image.mappings()) {
            if (isOwn(key, v)) {
                Path file = createHidden(MailOwners.addressOf(v).orElseThrow(), v.offset() + v.length(), uid, gid);
                files.add(identity(file));
                mappings.add(v.withPath(file.toString()));
            } else {
                mappings.add(v);
            }
        }
        return new Arrival(image.with(mappings), files);
    }

    private static Object identity(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
        return Objects.requireNonNull(key, "Linux has inodes");
    }

    Path createHidden(Address owner, long bytes, int uid, int gid) throws IOException {
        Path file = userDirectory(uid, gid).resolve(HIDDEN_PREFIX + owner.fileName());
        try (PinnedFile created = MailboxFile.create(file, uid, gid)) {
            if (created.fd() != -Errno.EEXIST) {
                try (FileChannel channel = created.channel(file.toString())) {
                    SparseFile.extend(channel, bytes);
                }
            }
        }
        return file;
    }

    /** Creates an empty hidden mailbox, also if a failed move has left one. */
    Path replaceHidden(Address owner, int uid, int gid) throws IOException {
        Files.deleteIfExists(userDirectory(uid, gid).resolve(HIDDEN_PREFIX + owner.fileName()));
        return createHidden(owner, 1, uid, gid);
    }

    /** Opens the mailbox of a process that has arrived on this node, so that senders find the mailbox. */
    public void showMailbox(ProcessKey key, int uid) {
        show(hiddenFile(key, uid).stream().toList());
    }

    /** Opens hidden mailboxes of one user. */
    void show(List<Path> hidden) {
        for (Path file : hidden) {
            useMailbox(file, mailbox -> {
                mailbox.countOwnerMove();
                mailbox.unseal(Futex.SHARED);
            });
            rename(file, file.resolveSibling(visibleName(file)));
        }
        announce(hidden.stream()
                .map(file -> file.resolveSibling(visibleName(file)))
                .toList());
    }

    private void announce(List<Path> opened) {
        opened.stream().findFirst().ifPresent(Mailboxes::wakeUserProcesses);
        for (Path file : opened) {
            boolean unusedYes = observer.opened(file);
        }
    }

    /** Hides and empties the mailbox of a process that has left its home. The deputy keeps the file. */
    public void hideMailbox(ProcessKey key, int uid) {
        visibleFile(key, uid).ifPresent(file -> {
            rename(file, file.resolveSibling(HIDDEN_PREFIX + file.getFileName()));
            wakeUserProcesses(file);
            try {
                SparseFile.empty(file.resolveSibling(HIDDEN_PREFIX + file.getFileName()));
            } catch (IOException e) {
                LOG.warn(LogEvent.MAILBOX_ERROR, "cannot free the memory of the mailbox {}: {}", file, e.getMessage());
            }
        });
    }

    private static void rename(Path from, Path to) {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn(
                    LogEvent.MAILBOX_ERROR,
                    "cannot rename the mailbox {} to {}: {}",
                    from,
                    to.getFileName(),
                    e.getMessage());
        }
    }

    /** Removes the mailbox of a process that has ended, or whose body has left this node. */
    public void removeMailboxes(ProcessKey key, int uid) {
        visibleFile(key, uid).ifPresent(this::remove);
        hiddenFile(key, uid).ifPresent(this::remove);
        owners.remove(key);
    }

    /** Removes the mailbox of a process of this node that has ended, and tells later senders of that end. */
    public void removeEnded(ProcessId process, int uid) {
        owners.depart(process, "");
        removeMailboxes(owners.keyOf(process.pid()), uid);
    }

    /**
     * The processes of a moved job may end before they are managed. With a hidden mailbox, only a copy has ended that
     * never ran.
     */
    void removeOfEndedOwners() {
        for (MailOwners.Owner owner : owners.ended()) {
            ProcessKey key = owners.keyOf(owner.process().pid());
            if (hiddenFile(key, owner.uid()).isEmpty()) {
                owners.depart(owner.process(), "");
            }
            removeMailboxes(key, owner.uid());
        }
    }

    /** Removes the mailbox files of a guest's body. Files of a later body of the same process are kept. */
    public void removeMailboxes(ProcessKey key, int uid, Set<Object> files) {
        Stream.concat(visibleFile(key, uid).stream(), hiddenFile(key, uid).stream())
                .filter(file -> isOneOf(file, files))
                .forEach(this::remove);
        if (visibleFile(key, uid).or(() -> hiddenFile(key, uid)).isEmpty()) {
            owners.remove(key);
        }
    }

    /** Returns the identity of the file with a process's open mailbox, as {@link Arrival#files} has it. */
    public Optional<Object> visibleIdentity(ProcessKey key, int uid) {
        return visibleFile(key, uid).flatMap(Mailboxes::identityIfPresent);
    }

    private static boolean isOneOf(Path file, Set<Object> files) {
        return identityIfPresent(file).filter(files::contains).isPresent();
    }

    private static Optional<Object> identityIfPresent(Path file) {
        try {
            return Optional.of(identity(file));
        } catch (IOException goneAlready) {
            return Optional.empty();
        }
    }

    /** Seals and deletes a mailbox. Processes that have it mapped notice the seal, and ask where the owner is. */
    private void remove(Path file) {
        try {
            useMailbox(file, MailboxMemory::seal);
            observer.sealed(file);
            Files.deleteIfExists(file);
            wakeUserProcesses(file);
        } catch (IOException e) {
            LOG.warn(LogEvent.MAILBOX_ERROR, "cannot remove the mailbox {}: {}", file, e.getMessage());
        }
    }

    /** Removes the files that an earlier runtime left for processes that are no longer on this node. */
    private void removeLeftovers() throws IOException {
        try (DirectoryStream<Path> users = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (Path user : users) {
                listFiles(user, "[!+]*").forEach(this::findOwner);
                listFiles(user, "*").stream()
                        .filter(file -> Address.parse(visibleName(file))
                                .flatMap(owners::livingOwner)
                                .isEmpty())
                        .forEach(this::remove);
            }
        }
    }

    static boolean isHidden(Vma mapping) {
        return FileCalls.name(mapping.path()).startsWith(HIDDEN_PREFIX);
    }

    private static String visibleName(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.startsWith(HIDDEN_PREFIX) ? name.substring(HIDDEN_PREFIX.length()) : name;
    }

    Optional<Path> visibleFile(ProcessKey key, int uid) {
        return fileOf(key, uid, "");
    }

    Optional<Path> hiddenFile(ProcessKey key, int uid) {
        return fileOf(key, uid, HIDDEN_PREFIX);
    }

    private Optional<Path> fileOf(ProcessKey key, int uid, String prefix) {
        return listFiles(directory.resolve(Integer.toString(uid)), prefix + owners.patternOf(key)).stream()
                .filter(file -> Address.parse(visibleName(file))
                        .filter(address -> owners.isOwn(key, address))
                        .isPresent())
                .findFirst();
    }

    private static List<Path> listFiles(Path user, String glob) {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(user, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(user, glob)) {
                files.forEach(found::add);
            } catch (IOException | DirectoryIteratorException e) {
                LOG.warn(LogEvent.MAILBOX_ERROR, "cannot list the mailboxes in {}: {}", user, e.getMessage());
            }
        }
        return found;
    }

    /**
     * Makes all processes of a user check their whole mailboxes for messages, after a process of this user has arrived
     * or left. Otherwise, a message could stay unnoticed. A sender may have been frozen after it wrote a message, but
     * before it notified the receiver. Or the notification may have gone into the file that the receiver has just left.
     */
    private static void wakeUserProcesses(Path file) {
        listFiles(file.resolveSibling(""), "[!+]*")
                .forEach(each -> useMailbox(each, mailbox -> {
                    mailbox.nextEpoch();
                    mailbox.arrivals().incrementAndWake(Futex.SHARED);
                }));
    }

    private interface MailboxAction {
        void run(MailboxMemory mailbox) throws MailboxException;
    }

    /**
     * Maps a mailbox and runs an action on it. Skips a file that is not a valid mailbox, because only its owner can
     * have damaged the file.
     */
    private static void useMailbox(Path file, MailboxAction use) {
        try (MappedMailbox mapped = new MappedMailbox(file)) {
            use.run(mapped.memory());
        } catch (IOException | MailboxException e) {
            LOG.debug("{} is no mailbox: {}", file, e.getMessage());
        } catch (InternalError unmapped) {
            // Java reports SIGBUS by this error: the owner of the mailbox has truncated the file.
            LOG.warn(
                    LogEvent.MAILBOX_ERROR,
                    "skipping the mailbox {}, which its owner has truncated: {}",
                    file,
                    unmapped.getMessage());
        }
    }
}
