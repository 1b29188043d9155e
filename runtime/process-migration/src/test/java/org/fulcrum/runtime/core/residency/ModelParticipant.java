package org.fulcrum.runtime.core.residency;

import java.util.List;
import org.fulcrum.runtime.move.steps.MoveTarget;
import org.fulcrum.runtime.move.steps.PagesAddress;
import org.fulcrum.runtime.move.steps.TargetFiles;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;

/** The common part of the model's sources and targets. Their steps are actions of {@link #thread}. */
abstract class ModelParticipant {
    /** The model has no registers and pages; {@link ModelMoves#image} identifies the real content. */
    static final CapturedProcess CAPTURED = new CapturedProcess(ProcessImage.EMPTY, PageRuns.NONE, List.of());

    final World world;
    final ModelHome home;
    final ModelThread thread;

    ModelParticipant(World world) {
        this.world = world;
        home = world.home;
        thread = home.moves.thread;
    }

    /** Returns the address of a receiver of pages. The port is its number for {@link World#sendPages}. */
    static MoveTarget.Preparation preparation(int receiver) {
        return new MoveTarget.Preparation(new PagesAddress("", receiver, "", ""), TargetFiles.ALL);
    }

    /** Returns true for 1 of 16 choices. */
    static boolean kernelRefuses(int choice) {
        return (choice & 0xf0) == 0x70;
    }

    /** Changes the state of the original process. Returns false if the process is not in the expected state. */
    boolean changeOriginal(World.Original expected, World.Original next) {
        if (world.original != expected) {
            return false;
        }
        world.original = next;
        return true;
    }

    public void close() {}
}
