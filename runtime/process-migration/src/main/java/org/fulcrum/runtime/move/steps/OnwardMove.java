package org.fulcrum.runtime.move.steps;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.fulcrum.runtime.home.DeputyLoop;
import org.fulcrum.runtime.linux.deputy.DeputyRecovery.Stage;
import org.fulcrum.runtime.linux.proc.DescriptorTable;
import org.fulcrum.runtime.move.process.HostLink;
import org.fulcrum.runtime.move.process.Journal;
import org.fulcrum.runtime.move.process.ManagedProcess;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.ProcessImage;
import org.jspecify.annotations.Nullable;

/** The commit of a move from one host to the next. The deputy stays, and serves the new body. */
final class OnwardMove implements MoveCommit {
    private final ManagedProcess process;
    private final ManagedProcess.Away former;
    private final NewBody body;
    private final MoveContext context;
    private @Nullable CompletableFuture<DescriptorTable> descriptors;

    OnwardMove(ManagedProcess process, ManagedProcess.Away former, NewBody body, MoveContext context) {
        this.process = process;
        this.former = former;
        this.body = body;
        this.context = context;
    }

    @Override
    public MoveKind kind() {
        return MoveKind.ONWARD;
    }

    /** Reads the deputy's descriptors while the pages travel. */
    @Override
    public void examine(ProcessImage image) {
        descriptors = DescriptorTable.readInBackground(process.pid());
    }

    @Override
    public void start(ProcessImage image) throws MoveFailed {
        body.run(Objects.requireNonNull(descriptors).join().signalfdMask());
    }

    @Override
    public void record(ProcessImage image) throws MoveFailed {
        body.recordAsLiveCopy(image, Stage.PARKED);
    }

    @Override
    public void switchOver(ProcessImage image) {
        HostLink link = body.link();
        Journal.AwayLocation location = body.location(Stage.PARKED);
        link.readByLoop(true);
        process.commit(new ManagedProcess.Away(former.deputy(), former.loop(), link, image, location));
        switchLoop(link, image, location);
    }

    /**
     * Switches the deputy's loop to the new stream. If the old stream broke, its loop has ended, and a new loop starts.
     */
    private void switchLoop(HostLink link, ProcessImage image, Journal.AwayLocation location) {
        if (former.loop().switchTo(link.stream(), link, image.tids())) {
            former.loop().resumeSignals();
            return;
        }
        former.loop().stop();
        DeputyLoop loop = DeputyLoops.create(process, former.deputy(), link, context, false);
        process.setAway(new ManagedProcess.Away(former.deputy(), loop, link, image, location));
        loop.start();
    }
}
