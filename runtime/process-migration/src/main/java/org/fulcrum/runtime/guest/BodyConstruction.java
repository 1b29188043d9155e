package org.fulcrum.runtime.guest;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.abi.VdsoImage;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.running.GuestMail;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.body.Vessel;
import org.fulcrum.runtime.linux.files.BodyFiles;
import org.fulcrum.runtime.linux.files.UserFiles;
import org.fulcrum.runtime.linux.measure.NodeMemory;
import org.fulcrum.runtime.linux.memory.StagedMemory;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.sys.Clocks;
import org.fulcrum.runtime.linux.sys.HostUsers;
import org.fulcrum.runtime.log.Failures;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.ProcessOutline;
import org.fulcrum.runtime.platform.SiteUser;
import org.fulcrum.runtime.precopy.PrecopyReceiver;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.Wire;
import org.jspecify.annotations.Nullable;

/**
 * Builds the body of a guest that arrives on this node. Creates an empty body while the program still runs elsewhere.
 * Adds the memory and the threads later.
 */
final class BodyConstruction implements PrecopyReceiver.Target {
    /**
     * Timeout for the connection that transfers the memory pages, in milliseconds. The timeout starts when the memory
     * layout of the body is complete.
     */
    private static final long PAGES_TIMEOUT_MILLIS = 18_000;

    private final GuestBodies host;
    private final CommandQueue commands;
    private final String reattachToken;
    private volatile CompletableFuture<FrameStream> pagesStream = new CompletableFuture<>();
    private final AdmittedGuest admitted;
    private final MemoryPromises.Promise promise;
    private final BodyFiles files = new BodyFiles();
    private volatile ProcessKey key;
    private volatile @Nullable GuestGroup group;
    private volatile @Nullable UserFiles userFiles;
    private volatile @Nullable Body body;
    private volatile @Nullable GuestMail mail;
    private volatile @Nullable PrecopyReceiver precopy;
    private volatile OptionalLong rawLeadNanos = OptionalLong.empty();
    private volatile long clocksSetNanos;
    private volatile long epoch;
    private volatile OptionalLong arrivedNanos = OptionalLong.empty();
    private int killAdjustment;

    /**
     * Creates an instance for a guest that has just connected.
     *
     * @param reattachToken token with which a restarted home node can reconnect
     */
    BodyConstruction(
            GuestBodies host,
            AdmittedGuest admitted,
            MemoryPromises.Promise promise,
            CommandQueue commands,
            String reattachToken) {
        this.promise = promise;
        this.host = host;
        this.admitted = admitted;
        key = admitted.key();
        this.commands = commands;
        this.reattachToken = reattachToken;
    }

    /** Returns the process to which the body belongs. */
    ProcessKey key() {
        return key;
    }

    /** Gives the body the key of its new deputy. */
    void changeKey(ProcessKey next) {
        key = next;
        mail().changeKey(next);
    }

    /** Returns the site of the home node. */
    String site() {
        return admitted.site();
    }

    /** Returns the pid of the body in this node's PID namespace, or 0 if the body does not exist yet. */
    int localPid() {
        Body b = body;
        return b == null ? 0 : b.localPid();
    }

    /** Returns whether the home node belongs to another site. */
    boolean isOfOtherSite() {
        return !host.mailboxes().users().isLocal(admitted.site());
    }

    /** Returns whether the caller runs on the tracer thread of the body. */
    boolean isOnTracerThread() {
        Body b = body;
        return b != null && b.tracer().isCurrentThread();
    }

    /** Returns the epoch of the body. */
    long epoch() {
        return epoch;
    }

    /** Returns the files of this node that the program may map. */
    UserFiles userFiles() {
        return Objects.requireNonNull(userFiles, "the body has not been created yet");
    }

    /** Returns the mailbox of the body. */
    GuestMail mail() {
        GuestMail m = mail;
        if (m == null) {
            throw new IllegalStateException("the home node has not sent the process of this body yet");
        }
        return m;
    }

    /** Returns the process of the body on this node. */
    Body body() {
        Body b = body;
        if (b == null) {
            throw new IllegalStateException("the body has not been created yet");
        }
        return b;
    }

    /** Creates an empty body. Answers with the tokens for the home node and the files that this node lacks. */
    void prepare(CommandQueue.HomeCommand command, Wire.Prepare p) throws IOException {
        try {
            createBody(p);
            host.reached(HostFaultPoint.TARGET_CREATED);
        } catch (IOException | RuntimeException | Error e) {
            commands.reportFailure(command, "creating the body: " + Failures.describe(e));
            return;
        }
        List<String> missing = p.files().stream()
                .filter(f -> !files.addIfSame(f, userFiles()))
                .map(FileIdentity::path)
                .toList();
        epoch = p.epoch();
        PrecopyReceiver receiver = new PrecopyReceiver(host.server(), p.source(), this);
        precopy = receiver;
        command.answer(
                Frames.PREPARED,
                Wire.writer()
                        .putString(host.expectPages(p.source(), pagesStream::complete))
                        .putString(reattachToken)
                        .putBytes(Wire.texts(missing))
                        .putLong(System.nanoTime() - clocksSetNanos)
                        .putString(receiver.token())
                        .payload());
    }

    private void createBody(Wire.Prepare p) throws IOException {
        // Must come first: the clocks of the body are behind those at home by the time until this line.
        Clocks.Reading offsets = Clocks.offsetsFor(new Clocks.Reading(p.monotonicNanos(), p.bootNanos()));
        clocksSetNanos = System.nanoTime();
        if (mail != null || !new ProcessKey(p.home(), p.pid()).equals(key()) || p.uid() != admitted.uid()) {
            throw new IOException(
                    "this node has admitted only one body, for process " + key() + " of user " + admitted.uid());
        }
        rawLeadNanos = Clocks.hasRawLead(p.rawLeadNanos()) ? OptionalLong.empty() : OptionalLong.of(p.rawLeadNanos());
        HostUsers users = host.mailboxes().users();
        SiteUser user = new SiteUser(admitted.site(), admitted.uid(), p.gid());
        mail = new GuestMail(host.mailboxes(), key(), user.uid(), users.forMail(user));
        userFiles = new UserFiles(host.hashes(), users.forFiles(user));
        GuestGroup newGroup = host.groups().create(admitted.bytes(), p.nice());
        group = newGroup;
        body = Body.create(
                host.vesselProgram(),
                new Vessel.BodySpec(
                        p.innerPid(),
                        p.uid(),
                        p.gid(),
                        offsets.monotonic(),
                        offsets.boot(),
                        users.forBody(user),
                        newGroup.directories()),
                new VdsoImage(p.vdso()),
                p.processors(),
                files);
        promise.takenBy(localPid());
    }

    /** Builds the parts of the body that need no pause of the program. */
    void anticipate(CommandQueue.HomeCommand command, ProcessOutline outline) throws IOException {
        Objects.requireNonNull(group).limitThreads(outline.tids().size());
        body().anticipate(outline);
        command.answer(Frames.OUTLINED, new byte[0]);
    }

    /** Returns the image with the mailbox that the body has on this node. */
    CapturedProcess localImage(CapturedProcess sent) throws IOException {
        return sent.with(mail().imageForBody(sent.image(), files));
    }

    /** Lays out the memory of the body, receives the pages and creates the threads. */
    Notifications build(CommandQueue.HomeCommand command, CapturedProcess image) throws IOException {
        Body b = body();
        admit(image.bytes());
        // Each thread needs a slot in the deputy, so the program cannot have more threads while it is away.
        Objects.requireNonNull(group).limitThreads(image.image().scratchSlots());
        try (files) {
            b.layOut(
                    image.image(),
                    image.pageRuns(),
                    image.wholeMappings(),
                    Objects.requireNonNull(precopy).adopt(0, image));
        }
        host.reached(HostFaultPoint.TARGET_LAID_OUT);
        command.answer(Frames.LAID_OUT, new byte[0]);
        try (FrameStream source =
                CommandQueue.await(pagesStream, PAGES_TIMEOUT_MILLIS, "the memory pages did not arrive")) {
            b.receive(source.socket());
        }
        pagesStream = new CompletableFuture<>(); // frees the buffers of the stream
        host.reached(HostFaultPoint.TARGET_RECEIVED);
        return b.complete(image.image(), image.usage(), mail().hasMailbox(), rawLeadNanos);
    }

    @Override
    public StagedMemory stage(int id) throws IOException {
        if (id != 0) {
            throw new IOException("a body is only one process");
        }
        return body().stage();
    }

    /** Raises the promise if the program has grown since the home node last knew its size. */
    @Override
    public void admit(long bytes) throws IOException {
        if (!promise.raise(bytes, () -> NodeMemory.availableBytes() - GuestBodies.SPARE_BYTES)) {
            throw new IOException(
                    "the program now has " + ByteSize.of(bytes) + ", and this node has too little free memory");
        }
        Objects.requireNonNull(group).admit(bytes);
    }

    /** Limits the memory of the body. */
    void limitMemory(long bytes) {
        GuestGroup g = Objects.requireNonNull(group);
        g.setMaxBytes(bytes);
        g.update(NodeMemory.availableBytes());
    }

    /** Ends the promise of memory, because the body has its pages and runs. */
    void markArrived() {
        promise.close();
        arrivedNanos = OptionalLong.of(System.nanoTime());
    }

    /**
     * Adapts the memory limit and the kill order of the body. Must always be called on the same thread.
     *
     * @param always whether to check the kill order even if the memory of the group has not changed
     */
    void adaptTo(GuestUpkeep.Memory memory, boolean always) {
        GuestGroup g = group;
        boolean changed = g != null && g.update(memory.freeBytes());
        OptionalLong arrived = arrivedNanos;
        if (arrived.isPresent() && (changed || always || killAdjustment == 0)) {
            KillOrder.Stage stage = System.nanoTime() - arrived.getAsLong() < KillOrder.NEWCOMER_NANOS
                    ? KillOrder.Stage.NEWCOMER
                    : KillOrder.Stage.SETTLED;
            int next = KillOrder.adjustment(stage, ProcFs.privateBytes(localPid()), memory.totalBytes());
            if (next != killAdjustment) {
                KillOrder.set(localPid(), next);
                killAdjustment = next;
            }
        }
    }

    /** Ends the process of the body and removes its control group and its mailbox. */
    void closeBody() {
        promise.close();
        Body b = body;
        if (b != null) {
            b.close();
        }
        files.close();
        GuestGroup g = group;
        if (g != null) {
            g.reportMemoryKill(key());
            g.close();
        }
        GuestMail m = mail;
        if (m != null) {
            m.removeFiles();
        }
    }

    /** Closes the streams of the memory pages, now or when they open. */
    void closePages() {
        PrecopyReceiver receiver = precopy;
        if (receiver != null) {
            receiver.close();
        }
        CompletableFuture<?> unusedClosing = pagesStream.thenAccept(FrameStream::close);
    }
}
