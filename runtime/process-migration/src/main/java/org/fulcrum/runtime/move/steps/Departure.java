package org.fulcrum.runtime.move.steps;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyMemory;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.files.FileLeases;
import org.fulcrum.runtime.linux.files.ReadLeases;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.rules.Preflight;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.Vma;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commit of a move from home to a host. The process at home becomes the deputy. */
final class Departure implements MoveCommit {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);

    private final ManagedProcess process;
    private final HomeSource source;
    private final NewBody body;
    private final MoveContext context;
    private final List<Vma> unfreed = new ArrayList<>();
    private @Nullable Deputy deputy;

    /** The exclusive leases on this node, which are read while the image and the pages travel. */
    private CompletableFuture<FileLeases> leases = new CompletableFuture<>();

    Departure(ManagedProcess process, HomeSource source, NewBody body, MoveContext context) {
        this.process = process;
        this.source = source;
        this.body = body;
        this.context = context;
    }

    @Override
    public MoveKind kind() {
        return MoveKind.DEPARTURE;
    }

    /**
     * Checks the frozen process again. The program ran after the examination, so it may have mapped something that
     * cannot move, or shared memory with a child.
     */
    @Override
    public void examine(ProcessImage image) throws MoveFailed {
        leases = CompletableFuture.supplyAsync(
                () -> ReadLeases.leasesOn(image.mappings()),
                task -> Thread.ofVirtual().start(task));
        Optional<Reason> blocker = Preflight.firstMappingBlocker(process.pid(), image.mappings());
        if (blocker.isPresent()) {
            throw new MoveFailed(blocker.get().code(), blocker.get().text());
        }
    }

    @Override
    public void start(ProcessImage image) throws MoveFailed {
        preventWrites(image);
        DescriptorTable descriptors = source.frozen().descriptors();
        checkDescriptors(descriptors);
        process.settingsWatch().expectDeparted(image); // must precede run(), which reads the limits for the host
        body.run(descriptors.signalfdMask());
    }

    private void preventWrites(ProcessImage image) throws MoveFailed {
        try {
            process.preventWrites(ReadLeases.acquire(process.pid(), image.mappings(), leases.join()));
        } catch (ReadLeases.FileOpenForWriting e) {
            Reason written = Preflight.writtenFileBlocker(e);
            throw new MoveFailed(written.code(), written.text());
        }
    }

    /**
     * Checks the descriptors of the frozen process. The program ran after the examination, so it may have opened a
     * descriptor that forbids the move.
     */
    private static void checkDescriptors(DescriptorTable descriptors) throws MoveFailed {
        for (Reason blocker : Preflight.descriptorBlockers(descriptors)) {
            throw new MoveFailed(blocker.code(), blocker.text());
        }
    }

    @Override
    public void reserve() {
        source.frozen().reserveDeputy();
    }

    @Override
    public void record(ProcessImage image) throws MoveFailed {
        body.recordAsLiveCopy(image, Stage.PARKING);
    }

    @Override
    public void park(ProcessImage image) {
        deputy = source.frozen().park(image, unfreed::add);
        context.mailboxes().hideMailbox(process.key(), process.uid());
        body.link().readByLoop(true);
        context.journal().recordAway(process, process.epoch() + 1, image, body.location(Stage.PARKED));
    }

    @Override
    public void switchOver(ProcessImage image) {
        Deputy parked = Objects.requireNonNull(deputy);
        DeputyLoop loop = DeputyLoops.create(process, parked, body.link(), context, true);
        process.commit(new ManagedProcess.Away(parked, loop, body.link(), image, body.location(Stage.PARKED)));
        loop.start();
        source.afterCommit(() -> freeMemory(parked));
    }

    private void freeMemory(Deputy parked) {
        try {
            DeputyMemory.freeLater(parked, unfreed);
        } catch (KernelException e) {
            if (e.errno() == Errno.ETIMEDOUT) {
                throw e; // a homecoming needs empty memory, and the repair frees it
            }
            LOG.debug("deputy {} has ended before its memory was free", process.key(), e);
        }
    }

    @Override
    public void abandon() {
        if (deputy != null) {
            deputy.close();
        }
    }
}
