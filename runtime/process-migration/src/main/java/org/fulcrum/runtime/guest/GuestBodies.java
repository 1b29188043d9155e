package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.guest.pending.CallTotals;
import org.fulcrum.runtime.linux.files.FileHashes;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.mailbox.Mailboxes;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamServer;

/** All bodies that this node hosts. Thread-safe. */
public final class GuestBodies implements AutoCloseable {
    /** Memory of this node that guests must leave free, in bytes. */
    public static final long SPARE_BYTES = 64L << 20;

    private static final long PAGES_TOKEN_LIFE_MILLIS = 60_000;

    private final StreamServer server;
    private final FileHashes hashes;
    private final Path vesselProgram;
    private final Mailboxes mailboxes;
    private final Consumer<HostFaultPoint> faults;
    private final Runnable onChange;
    private final GuestGroups groups = new GuestGroups();
    private final Set<GuestBody> guests = ConcurrentHashMap.newKeySet();
    private final MemoryPromises promises = new MemoryPromises(System::nanoTime, ProcFs::privateBytes);
    private final GuestUpkeep upkeep = new GuestUpkeep(guests, promises);
    private volatile boolean isOpen = true;

    /**
     * Creates a host without bodies.
     *
     * @param vesselProgram program that runs as the vessel, the empty process in which a body is built
     * @param faults called at each point at which tests can make something fail
     * @param onChange called when a body starts to run or ends
     */
    public GuestBodies(
            StreamServer server,
            FileHashes hashes,
            Path vesselProgram,
            Mailboxes mailboxes,
            Consumer<HostFaultPoint> faults,
            Runnable onChange) {
        this.faults = faults;
        this.server = server;
        this.hashes = hashes;
        this.vesselProgram = vesselProgram;
        this.mailboxes = mailboxes;
        this.onChange = onChange;
    }

    /**
     * Returns a token with which one process can arrive on this node. Only its home node can use the token. The memory
     * of the process is promised until its move ends or the token expires.
     *
     * @param lifeMillis lifetime of the token in milliseconds
     */
    public String expectGuest(AdmittedGuest admitted, long lifeMillis) {
        Identity home = Identity.node(admitted.site(), admitted.key().home());
        MemoryPromises.Promise promise = promises.offer(admitted.bytes(), lifeMillis);
        return server.issueToken(Frames.PURPOSE_HOST, home, lifeMillis, stream -> admit(admitted, promise, stream));
    }

    private void admit(AdmittedGuest admitted, MemoryPromises.Promise promise, FrameStream stream) {
        GuestBody guest = new GuestBody(this, admitted, promise, stream);
        promise.confirm();
        guests.add(guest);
        // The token may be older than a drain. In this order, the drain either sees the body or prevents it.
        if (!isOpen) {
            guest.close();
            stream.close();
            return;
        }
        try {
            upkeep.start();
        } catch (OutOfMemoryError noThread) {
            guest.close();
            throw noThread;
        }
        guest.serve();
    }

    /** Returns the number of bodies, including those that are being built or expected. */
    public int count() {
        return guests.size() + promises.offerCount();
    }

    /** Sets whether moves to this node may begin. */
    public void setOpen(boolean open) {
        isOpen = open;
    }

    /** Returns the number of bodies that are being built. */
    public int arrivingCount() {
        return (int) guests.stream().filter(guest -> !guest.isComplete()).count();
    }

    /** Returns the memory that is promised to arriving programs. */
    public MemoryPromises promises() {
        return promises;
    }

    void reached(HostFaultPoint point) {
        faults.accept(point);
    }

    /**
     * A body that runs on this node.
     *
     * @param key process to which the body belongs
     * @param localPid pid of the body in this node's PID namespace
     * @param calls totals of the body's forwarded calls on this node
     */
    public record RunningBody(ProcessKey key, int localPid, CallTotals calls) {}

    /** Returns the bodies that are complete on this node. */
    public List<RunningBody> guests() {
        return guests.stream()
                .filter(GuestBody::isComplete)
                .map(g -> new RunningBody(g.key(), g.localPid(), g.meter().totals()))
                .toList();
    }

    /**
     * Asks the home nodes of all running guests to take their processes back.
     *
     * @param cause reason that the home nodes receive
     */
    public void sendAllHome(HomecomingCause cause) {
        guests.stream().filter(GuestBody::isRunning).forEach(g -> g.requestReturn(cause));
    }

    /** Restrains a guest, if it runs on this node. */
    public void restrain(ProcessKey key, GuestRestraint restraint) {
        guests.stream()
                .filter(guest -> guest.isRunning() && guest.key().equals(key))
                .forEach(guest -> guest.restrain(restraint));
    }

    /** Returns whether this node has no body, not even one that is being built. */
    public boolean isEmpty() {
        return guests.isEmpty();
    }

    /** Returns whether a body is arriving or leaving. */
    public boolean isAnyMoving() {
        return !guests.stream().allMatch(GuestBody::isRunning);
    }

    Mailboxes mailboxes() {
        return mailboxes;
    }

    GuestGroups groups() {
        return groups;
    }

    Path vesselProgram() {
        return vesselProgram;
    }

    FileHashes hashes() {
        return hashes;
    }

    String expectPages(Identity source, Consumer<FrameStream> acceptor) {
        return server.issueToken(Frames.PURPOSE_PAGES, source, PAGES_TOKEN_LIFE_MILLIS, acceptor::accept);
    }

    StreamServer server() {
        return server;
    }

    FrameStream openPages(String host, int port, String token) throws IOException {
        return server.client().open(host, port, token, Frames.PURPOSE_PAGES);
    }

    void reportChange() {
        onChange.run();
    }

    void removeGuest(GuestBody guest) {
        guests.remove(guest);
        onChange.run();
    }

    @Override
    public void close() {
        upkeep.close();
        guests.forEach(GuestBody::close);
    }
}
