package org.fulcrum.runtime.core.residency;

import org.fulcrum.runtime.core.residency.ModelThread.Outcome;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.move.steps.MoveSource;
import org.fulcrum.runtime.move.steps.PagesAddress;
import org.fulcrum.runtime.move.steps.TargetFiles;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;

/** A body as the source of a move in the model. */
final class ModelHostSource extends ModelParticipant implements MoveSource {
    private final int link;
    private int receiver;

    ModelHostSource(World world) {
        super(world);
        link = home.bodyLink;
    }

    @Override
    public void connectPages(PagesAddress target) {
        receiver = target.port();
    }

    @Override
    public void freeze() throws MoveFailed {
        send(Frame.STOP, 0);
    }

    @Override
    public CapturedProcess capture(TargetFiles files) throws MoveFailed {
        await(Frame.IMAGE);
        home.moves.image = home.answerValue;
        return CAPTURED;
    }

    @Override
    public void sendPages(PageRuns pages) throws MoveFailed {
        send(Frame.SEND_PAGES, receiver);
    }

    @Override
    public void awaitPagesSent(PageRuns pages) throws MoveFailed {
        await(Frame.PAGES_SENT);
    }

    @Override
    public void thaw() {
        try {
            send(Frame.THAW, 0);
            await(Frame.THAWED);
        } catch (MoveFailed unconfirmed) {
            // if the host is gone, the deputy's loop notices it
        }
    }

    @Override
    public void release() {
        thread.perform(() -> home.releaseLink(link));
    }

    private void send(int type, int value) throws MoveFailed {
        thread.attempt(choice -> home.bodyLink >= 0 && home.send(link, type, value));
    }

    private void await(int type) throws MoveFailed {
        thread.require(choice -> home.bodyLink < 0 ? Outcome.FAILED : home.awaitFrame(link, type));
    }
}
