package org.fulcrum.runtime.move.steps;

import java.util.function.Consumer;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * The sequence of every move. If a step before the commit fails, the program resumes in the source. One instance
 * carries out one move, on one thread of the home node.
 */
public final class Move {
    private final MoveSource source;
    private final MoveTarget target;
    private final MoveCommit commit;
    private final MoveProgress progress;
    private final Consumer<FaultPoint> faults;
    private boolean committed;

    /** Creates a move. {@code faults} is called at each point at which tests can make something fail. */
    public Move(
            MoveSource source,
            MoveTarget target,
            MoveCommit commit,
            MoveProgress progress,
            Consumer<FaultPoint> faults) {
        this.source = source;
        this.target = target;
        this.commit = commit;
        this.progress = progress;
        this.faults = faults;
    }

    /**
     * Moves the program. After any exception except {@link MoveBroken}, the move has been rolled back.
     *
     * @throws MoveBroken if a step after the commit has failed, or the rollback has failed
     */
    public void carryOut() throws MoveFailed {
        try (target;
                source) {
            MoveTarget.Preparation preparation = prepare();
            ProcessImage image;
            try {
                image = copy(preparation);
                commit(image);
            } catch (MoveFailed | RuntimeException | Error e) {
                rollBack(e);
                throw e;
            }
            finish(image);
        } catch (MoveFailed | RuntimeException | Error e) {
            target.abandon(committed);
            if (committed) {
                throw new MoveBroken(e);
            }
            throw e;
        }
    }

    private MoveTarget.Preparation prepare() throws MoveFailed {
        target.connect();
        done(MoveStep.CONNECT);
        MoveTarget.Preparation preparation = target.prepare();
        done(MoveStep.PREPARE);
        return preparation;
    }

    private ProcessImage copy(MoveTarget.Preparation preparation) throws MoveFailed {
        source.connectPages(preparation.pages());
        done(MoveStep.CONNECT_PAGES);

        progress.phase(MovePhase.FREEZE);
        progress.programFrozen();
        source.freeze();
        done(MoveStep.FREEZE);
        CapturedProcess captured = source.capture(preparation.files());
        commit.examine(captured.image());
        done(MoveStep.CAPTURE);

        PageRuns pages = captured.pageRuns();
        progress.bytesTotal(pages.bytes());
        progress.phase(MovePhase.STREAM);
        target.receiveImage(captured);
        done(MoveStep.SEND_IMAGE);
        source.sendPages(pages);
        target.receivePages(captured);
        source.awaitPagesSent(pages);
        progress.bytesDone(pages.bytes());
        done(MoveStep.SEND_PAGES);
        target.complete(captured);
        done(MoveStep.COMPLETE);
        return captured.image();
    }

    private void commit(ProcessImage image) throws MoveFailed {
        progress.phase(MovePhase.COMMIT);
        commit.start(image);
        done(MoveStep.START);
        commit.reserve();
        done(MoveStep.RESERVE);
        commit.record(image);
        committed = true;
    }

    private void finish(ProcessImage image) {
        try {
            done(MoveStep.RECORD);
            commit.park(image);
            done(MoveStep.PARK);
            commit.switchOver(image);
            done(MoveStep.SWITCH_OVER);
        } catch (RuntimeException | Error e) {
            commit.abandon();
            throw e;
        } finally {
            source.release();
        }
    }

    private void rollBack(Throwable failure) {
        if (failure instanceof MoveBroken) {
            return;
        }
        try {
            if (target.undo()) {
                source.thaw();
                return;
            }
        } catch (RuntimeException | Error e) {
            e.addSuppressed(failure);
            throw new MoveBroken(e);
        }
        throw new MoveBroken(failure);
    }

    private void done(MoveStep step) {
        FaultPoint.after(commit.kind(), step).ifPresent(faults);
    }
}
