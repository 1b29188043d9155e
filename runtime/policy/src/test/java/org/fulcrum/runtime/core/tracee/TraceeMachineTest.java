package org.fulcrum.runtime.core.tracee;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.fulcrum.runtime.core.tracee.TraceeMachine.State;
import org.junit.jupiter.api.Test;

/** Tests the actions for one traced thread at each stop. After an order to stop, the thread must always stop. */
class TraceeMachineTest {
    private final TraceeMachine machine = new TraceeMachine(State.RUNNING);

    private List<String> step(TraceeEvent event) {
        return machine.step(event).stream().map(Object::toString).toList();
    }

    @Test
    void interruptWithoutStopOrderOnlyResumesThread() {
        assertEquals(List.of("Resume[]"), step(new TraceeEvent.Interrupted()));
        assertEquals(State.RUNNING, machine.state());
    }

    @Test
    void newThreadGetsTidOfItsMirror() {
        assertEquals(List.of("AskTid[]"), step(new TraceeEvent.Cloning(true)));
        assertEquals(List.of("RewriteClone[tid=77]", "ResumeToReturn[]"), step(new TraceeEvent.TidGranted(77)));
        assertEquals(List.of("ResumeToReturn[]"), step(new TraceeEvent.Cloned()));
        assertEquals(List.of("RestoreArguments[]", "Resume[]"), step(new TraceeEvent.CloneReturned(true)));
    }

    @Test
    void mirrorIsReleasedWhenCloneCreatesNoThread() {
        step(new TraceeEvent.Cloning(true));
        step(new TraceeEvent.TidGranted(77));
        assertEquals(
                List.of("RestoreArguments[]", "UndoClone[]", "Resume[]"), step(new TraceeEvent.CloneReturned(false)));
    }

    @Test
    void mirrorCreatedAfterStopOrderIsDropped() {
        step(new TraceeEvent.Cloning(true));
        assertEquals(List.of("RewindCall[]", "Interrupt[]", "Resume[]"), step(new TraceeEvent.StopOrdered()));
        assertEquals(List.of("DropMirror[tid=77]"), step(new TraceeEvent.TidGranted(77)));
        assertEquals(List.of("Stopped[]"), step(new TraceeEvent.Interrupted()));
    }

    @Test
    void forkWaitsForMoveToHomeNode() {
        assertEquals(List.of("NeedHome[]"), step(new TraceeEvent.Cloning(false)));
        assertEquals(List.of("RewindCall[]", "Interrupt[]", "Resume[]"), step(new TraceeEvent.StopOrdered()));
    }

    @Test
    void signalDuringStopIsStoredAndInterruptIsRepeated() {
        step(new TraceeEvent.StopOrdered());
        assertEquals(List.of("StashSignal[]", "Interrupt[]", "Resume[]"), step(new TraceeEvent.Signalled(10, false)));
        assertEquals(List.of("Stopped[]"), step(new TraceeEvent.Interrupted()));
    }

    @Test
    void stopSignalRequestsMoveToHomeNode() {
        assertEquals(List.of("StashSignal[]", "NeedHome[]"), step(new TraceeEvent.Signalled(20, true)));
        assertEquals(List.of("Interrupt[]", "Resume[]"), step(new TraceeEvent.StopOrdered()));
    }

    @Test
    void cancelledMoveResumesThread() {
        step(new TraceeEvent.StopOrdered());
        step(new TraceeEvent.Interrupted());
        assertEquals(State.STOPPED, machine.state());
        assertEquals(List.of("Resume[]"), step(new TraceeEvent.ResumeOrdered()));
        assertEquals(List.of("Resume[]"), step(new TraceeEvent.Interrupted()));
    }

    /**
     * Simulates a simple kernel in which any other stop cancels a pending interrupt, as with ptrace. After a stop
     * order, the thread must be stopped after at most 64 further stops, whatever it was doing.
     */
    @Property(tries = 2000)
    void threadAlwaysStopsAfterStopOrder(@ForAll long seed) {
        Random random = new Random(seed);
        TraceeMachine thread = new TraceeMachine(State.RUNNING);
        boolean interruptPending = false;
        for (int i = random.nextInt(12); i > 0; i--) {
            interruptPending = interruptPendingAfter(thread, randomEvent(thread, random), interruptPending);
        }
        interruptPending = interruptPendingAfter(thread, new TraceeEvent.StopOrdered(), interruptPending);
        for (int stops = 0; thread.state() != State.STOPPED; stops++) {
            assertTrue(stops < 64, "the thread is still " + thread.state() + ", seed " + seed);
            boolean noOtherStop = stops > 16 || random.nextInt(3) == 0;
            TraceeEvent next = noOtherStop && interruptPending && thread.state() != State.CLONING
                    ? new TraceeEvent.Interrupted()
                    : randomEvent(thread, random);
            assertTrue(interruptPending || thread.state() == State.CLONING, "no interrupt is pending, seed " + seed);
            interruptPending = interruptPendingAfter(thread, next, false);
        }
    }

    private static boolean interruptPendingAfter(TraceeMachine thread, TraceeEvent event, boolean pendingBefore) {
        boolean interruptPending = pendingBefore;
        for (TraceeEffect effect : thread.step(event)) {
            interruptPending |= effect instanceof TraceeEffect.Interrupt;
        }
        return interruptPending || thread.state() == State.CLONING;
    }

    /** Returns a random event that the kernel can report about a thread in this state. */
    private static TraceeEvent randomEvent(TraceeMachine thread, Random random) {
        List<TraceeEvent> possible = new ArrayList<>();
        switch (thread.state()) {
            case RUNNING, GROUP_STOPPED -> {
                possible.add(new TraceeEvent.OtherStop());
                possible.add(new TraceeEvent.Signalled(10, false));
                possible.add(new TraceeEvent.Cloning(random.nextBoolean()));
            }
            case CLONING -> {
                possible.add(new TraceeEvent.Cloned());
                possible.add(new TraceeEvent.CloneReturned(random.nextBoolean()));
            }
            case ASKING -> {
                possible.add(new TraceeEvent.TidGranted(9));
                possible.add(new TraceeEvent.TidRefused());
            }
            case HELD, STOPPED -> possible.add(new TraceeEvent.TidGranted(9));
        }
        return possible.get(random.nextInt(possible.size()));
    }
}
