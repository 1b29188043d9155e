package org.fulcrum.runtime.move.steps;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.MoveTiming;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.move.process.MoveFailed;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;

/** Runs the real sequence with a source, a target and a commit that only list their calls. */
final class FakeMove {
    static final int BYTES = 0x3000;

    /** The calls and the fault points so far, in their order. */
    final List<String> events = new ArrayList<>();
    /** The exceptions to throw, by the name of a call or a fault point. */
    final Map<String, Throwable> failures = new HashMap<>();

    final MoveProgress progress =
            new MoveProgress(1, new ProcessKey("n1", 7), "n1", "n2", "", MoveTiming.AT_ONCE.orPause(300), () -> {});
    boolean canUndo = true;
    private final MoveKind kind;

    FakeMove(MoveKind kind) {
        this.kind = kind;
    }

    void carryOut() throws MoveFailed {
        new Move(new Source(), new Target(), new Commit(), progress, point -> call(point.name())).carryOut();
    }

    /** Returns the events that followed an event, separated by spaces. */
    String eventsAfter(String event) {
        assertTrue(events.contains(event), events::toString);
        return String.join(" ", events.subList(events.indexOf(event) + 1, events.size()));
    }

    private void call(String name) {
        events.add(name);
        if (failures.get(name) instanceof RuntimeException e) {
            throw e;
        }
        if (failures.get(name) instanceof Error e) {
            throw e;
        }
    }

    private void attempt(String name) throws MoveFailed {
        call(name);
        if (failures.get(name) instanceof MoveFailed e) {
            throw e;
        }
    }

    private final class Source implements MoveSource {
        @Override
        public void connectPages(PagesAddress target) throws MoveFailed {
            attempt("connectPages");
        }

        @Override
        public void freeze() throws MoveFailed {
            attempt("freeze");
        }

        @Override
        public CapturedProcess capture(TargetFiles files) throws MoveFailed {
            attempt("capture");
            return new CapturedProcess(ProcessImage.EMPTY, PageRuns.of(new PageRun(0, BYTES)), List.of());
        }

        @Override
        public void sendPages(PageRuns pages) throws MoveFailed {
            attempt("sendPages");
        }

        @Override
        public void awaitPagesSent(PageRuns pages) throws MoveFailed {
            attempt("awaitPagesSent");
        }

        @Override
        public void thaw() {
            call("thaw");
        }

        @Override
        public void release() {
            call("release");
        }

        @Override
        public void close() {
            call("closeSource");
        }
    }

    private final class Target implements MoveTarget {
        @Override
        public void connect() throws MoveFailed {
            attempt("connect");
        }

        @Override
        public Preparation prepare() throws MoveFailed {
            attempt("prepare");
            return new Preparation(new PagesAddress("n2", 1, "", ""), TargetFiles.ALL);
        }

        @Override
        public TargetFiles unchanged(TargetFiles files) throws MoveFailed {
            attempt("unchanged");
            return files;
        }

        @Override
        public void receiveImage(CapturedProcess captured) throws MoveFailed {
            attempt("receiveImage");
        }

        @Override
        public void receivePages(CapturedProcess captured) throws MoveFailed {
            attempt("receivePages");
        }

        @Override
        public void complete(CapturedProcess captured) throws MoveFailed {
            attempt("complete");
        }

        @Override
        public boolean undo() {
            call("undo");
            return canUndo;
        }

        @Override
        public void abandon(boolean committed) {
            call(committed ? "keepTarget" : "discardTarget");
        }

        @Override
        public void close() {
            call("closeTarget");
        }
    }

    private final class Commit implements MoveCommit {
        @Override
        public MoveKind kind() {
            return kind;
        }

        @Override
        public void examine(ProcessImage image) throws MoveFailed {
            attempt("examine");
        }

        @Override
        public void start(ProcessImage image) throws MoveFailed {
            attempt("start");
        }

        @Override
        public void reserve() throws MoveFailed {
            attempt("reserve");
        }

        @Override
        public void record(ProcessImage image) throws MoveFailed {
            attempt("record");
        }

        @Override
        public void park(ProcessImage image) {
            call("park");
        }

        @Override
        public void switchOver(ProcessImage image) {
            call("switchOver");
        }

        @Override
        public void abandon() {
            call("abandon");
        }
    }
}
