package org.fulcrum.runtime.mailbox;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.linux.agent.ProcessId;
import org.fulcrum.runtime.linux.sys.HostUsers;
import org.fulcrum.runtime.log.LogEvent;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries messages between the mailboxes of this node and those of other nodes. Processes create their mailboxes
 * without informing the runtime, so this class watches the directories for new files. Thread-safe.
 */
public final class PostOffice implements Mailboxes.Observer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PostOffice.class);
    private static final long TOKEN_LIFE_MILLIS = 15_000;

    /** Max interval between two searches for new mailboxes, in milliseconds. New files are normally reported sooner. */
    private static final long POLL_INTERVAL_MILLIS = 1_000;

    /** The same interval while this node has no mailbox. */
    private static final long EMPTY_POLL_INTERVAL_MILLIS = 5_000;

    /** Max interval between two searches while an owner is still creating its mailbox, in milliseconds. */
    private static final long INCOMPLETE_POLL_INTERVAL_MILLIS = 2;

    private final String nodeName;
    private final String streamAddress;
    private final Mailboxes mailboxes;
    private final StreamServer server;
    private final MailboxLocator locator;
    private final IncomingMail incoming;
    private final MailboxSurvey survey;
    private final ConnectionServer connectionServer;
    private final Map<Path, OpenMailbox> open = new HashMap<>();
    private final Set<Path> watched = new HashSet<>();
    private final WatchService watch;
    private final Thread thread;

    /**
     * Starts to carry messages.
     *
     * @param nodeName name of this node
     * @param address address of this node's stream port, as other nodes reach it
     * @param server the stream port
     * @param locator finds mailboxes that are not on this node
     */
    public PostOffice(String nodeName, String address, Mailboxes mailboxes, StreamServer server, MailboxLocator locator)
            throws IOException {
        this.nodeName = nodeName;
        this.streamAddress = address;
        this.mailboxes = mailboxes;
        this.server = server;
        this.locator = locator;
        incoming = new IncomingMail();
        survey = new MailboxSurvey(
                this::ask,
                () -> Stream.concat(Stream.of(nodeName), locator.siteNodes().stream())
                        .toList());
        connectionServer = new ConnectionServer(mailboxes);
        watch = mailboxes.directory().getFileSystem().newWatchService();
        watchDirectory(mailboxes.directory());
        mailboxes.setObserver(this);
        thread = Thread.ofPlatform().daemon().name("mailboxes").start(this::watchMailboxes);
    }

    private void watchDirectory(Path directory) throws IOException {
        if (watched.add(directory)) {
            WatchKey unusedKey = directory.register(
                    watch, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);
        }
    }

    private void watchMailboxes() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                WatchKey key = watch.poll(
                        findNew() ? pollIntervalMillis() : INCOMPLETE_POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                if (key != null) {
                    key.pollEvents();
                    key.reset();
                }
            }
        } catch (InterruptedException | ClosedWatchServiceException closing) {
            LOG.debug("stopped the search for mailboxes");
        }
    }

    /** Only a poll finds the mailbox of an owner that has ended. */
    private synchronized long pollIntervalMillis() {
        return open.isEmpty() && !mailboxes.owners().hasOwnerAtHome()
                ? EMPTY_POLL_INTERVAL_MILLIS
                : POLL_INTERVAL_MILLIS;
    }

    /** Opens new mailboxes and closes removed mailboxes. Returns false if a file is not a complete mailbox yet. */
    private boolean findNew() {
        boolean complete = true;
        try {
            for (Path user : mailboxes.userDirectories()) {
                watchDirectory(user);
            }
            mailboxes.removeOfEndedOwners();
            List<Path> files = mailboxes.openMailboxes();
            closeRemoved(files);
            for (Path file : files) {
                complete &= opened(file);
            }
        } catch (IOException e) {
            LOG.warn(LogEvent.MAILBOX_ERROR, "cannot search for mailboxes, retrying: {}", e.getMessage());
        }
        return complete;
    }

    private synchronized void closeRemoved(List<Path> files) {
        Set<Path> gone = new HashSet<>(open.keySet());
        files.forEach(gone::remove);
        gone.forEach(this::closeSending);
    }

    private void closeSending(Path file) {
        OpenMailbox mailbox = open.remove(file);
        if (mailbox != null) {
            mailbox.close();
        }
    }

    @Override
    public synchronized boolean opened(Path file) {
        if (open.containsKey(file)) {
            return true;
        }
        try {
            int uid = Integer.parseInt(file.getName(file.getNameCount() - 2).toString());
            OpenMailbox mailbox = new OpenMailbox(this, file, uid);
            mailboxes.findOwner(file);
            if (mailbox.isSealed()) { // the owner is about to leave this node
                mailbox.close();
            } else {
                open.put(file, mailbox);
            }
            return true;
        } catch (IOException notYet) {
            return !Files.exists(file);
        }
    }

    @Override
    public void sealed(Path file) {
        synchronized (this) {
            closeSending(file);
        }
        Address.parse(String.valueOf(file.getFileName())).ifPresent(incoming::close);
    }

    /** Returns the paths that messages to and from the processes on this node take at the moment. */
    public synchronized List<MailLane> lanes() {
        return open.values().stream()
                .flatMap(mailbox -> mailbox.lanes().stream())
                .toList();
    }

    /** Reads the counters of the wanted processes, as far as they are MPI ranks that run on this node. */
    public List<RankReading> ranks(Predicate<ProcessKey> isWanted) {
        Map<Path, OpenMailbox> files;
        synchronized (this) {
            files = Map.copyOf(open);
        }
        List<RankReading> ranks = new ArrayList<>();
        files.forEach((file, mailbox) -> {
            ProcessKey key =
                    new ProcessKey(mailbox.owner().home(), mailbox.owner().pid());
            if (isWanted.test(key) && !isOfMovedJob(mailbox.owner())) {
                int uid = mailboxes.users().accountOf(mailbox.uid()).uid();
                MailboxFile.readCounters(file).ifPresent(counters -> ranks.add(new RankReading(key, uid, counters)));
            }
        });
        return ranks;
    }

    /** Returns true if the owner's mailbox is open on this node. */
    boolean isHere(Address owner, int uid) {
        return Files.exists(mailboxes.file(owner, uid));
    }

    /** Returns the direct connections that wait for the processes of a user of this node. */
    Connections connections(int uid) {
        return mailboxes.connections(uid);
    }

    /** Returns the question for a receiver's mailbox. {@code uid} owns the sender's mailbox on this node. */
    MailboxQuery query(Address sender, Address receiver, int uid) {
        HostUsers.SiteUid account = mailboxes.users().accountOf(uid);
        return new MailboxQuery(sender, receiver, account.site(), account.uid(), server.self());
    }

    String nodeName() {
        return nodeName;
    }

    MailboxSurvey survey() {
        return survey;
    }

    boolean isOfMovedJob(Address owner) {
        return mailboxes.owners().isOfMovedJob(owner);
    }

    /** Returns the stream port of this node. */
    StreamServer server() {
        return server;
    }

    /** Asks a node where a mailbox is. The node may be this node. */
    private MailboxLocation ask(String node, MailboxQuery query) throws OperatorException {
        return node.equals(nodeName) ? answer(query) : locator.ask(node, query);
    }

    /** Returns what this node knows about the location of a mailbox. */
    public MailboxLocation answer(MailboxQuery query) {
        Optional<Integer> owner = mailboxes.users().findMailUid(new HostUsers.SiteUid(query.site(), query.uid()));
        if (owner.isEmpty()) {
            return MailboxLocation.of(MailboxLocation.Code.UNKNOWN);
        }
        int uid = owner.get();
        Path file = mailboxes.file(query.receiver(), uid);
        if (Files.exists(file)) {
            if (Mailboxes.isSealed(file)) { // a stream would be refused, and its handshake would prolong the pause
                return MailboxLocation.elsewhere(nodeName);
            }
            String token = server.issueToken(Frames.PURPOSE_MAIL, query.senderNode(), TOKEN_LIFE_MILLIS, stream -> {
                SocketBytes bytes = new SocketBytes(stream);
                try {
                    incoming.receive(bytes, query.receiver(), file, connections(uid));
                } finally {
                    bytes.release();
                }
            });
            return MailboxLocation.here(streamAddress, server.port(), token);
        }
        return locateAbsent(query.receiver());
    }

    private MailboxLocation locateAbsent(Address address) {
        Optional<ProcessId> owner = mailboxes.owners().livingOwner(address);
        Optional<String> node = owner.flatMap(process -> locator.nodeOf(process.pid()));
        if (owner.isPresent()
                && isOfMovedJob(address)) { // the address does not lead here, so this node must name itself
            return MailboxLocation.elsewhere(node.orElse(nodeName));
        }
        if (node.isPresent()) {
            return node.get().equals(nodeName)
                    ? MailboxLocation.of(MailboxLocation.Code.UNKNOWN)
                    : MailboxLocation.elsewhere(node.get());
        }
        MailboxLocation last = mailboxes.owners().locateWithoutOwner(address);
        // A process that is not managed may be a stub, or may soon be managed again.
        return owner.isPresent() && last.isDisowned()
                ? MailboxLocation.disowned(MailboxLocation.Code.UNKNOWN, last.node())
                : last;
    }

    @Override
    public void close() {
        thread.interrupt();
        connectionServer.close();
        try {
            watch.close();
        } catch (IOException e) {
            LOG.debug("cannot close the watch of the mailbox directories: {}", e.getMessage());
        }
        synchronized (this) {
            List.copyOf(open.keySet()).forEach(this::closeSending);
        }
    }
}
