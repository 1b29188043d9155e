package org.fulcrum.runtime.move.steps;

import java.util.List;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.MovePhase;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;

/**
 * The sequence of every move of a single program. If a step before the commit fails, the program resumes in the source.
 * One instance carries out one move, on one thread of the home node.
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
        passed(MoveStep.CONNECT);
        MoveTarget.Preparation preparation = target.prepare();
        target.anticipate();
        passed(MoveStep.PREPARE);
        return preparation;
    }

    private ProcessImage copy(MoveTarget.Preparation preparation) throws MoveFailed {
        source.connectPages(preparation.pages());
        passed(MoveStep.CONNECT_PAGES);

        source.copyWhileRunning(preparation.pages());

        TargetFiles files = target.unchanged(preparation.files());
        progress.phase(MovePhase.FREEZE);
        progress.programFrozen();
        source.freeze();
        passed(MoveStep.FREEZE);
        CapturedProcess captured = source.capture(files);
        commit.examine(captured.image());
        passed(MoveStep.CAPTURE);

        PageRuns pages = captured.pageRuns();
        progress.captured(List.of(captured));
        progress.phase(MovePhase.STREAM);
        target.receiveImage(captured);
        passed(MoveStep.SEND_IMAGE);
        source.sendPages(pages);
        target.receivePages(captured);
        source.awaitPagesSent(pages);
        progress.bytesDone(pages.bytes());
        passed(MoveStep.SEND_PAGES);
        target.complete(captured);
        passed(MoveStep.COMPLETE);
        return captured.image();
    }

    private void commit(ProcessImage image) throws MoveFailed {
        progress.beginCommit();
        commit.start(image);
        passed(MoveStep.START);
        commit.reserve();
        passed(MoveStep.RESERVE);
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

    /** Ends a step before the commit. */
    private void passed(MoveStep step) throws MoveFailed {
        done(step);
        progress.failIfCancelled();
    }

    private void done(MoveStep step) {
        FaultPoint.after(commit.kind(), step).ifPresent(faults);
    }
}
