package org.fulcrum.runtime.core.residency;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The model of the protocol: a home node, three hosts and one process. All events happen one step at a time. After each
 * step, the model checks what must always be true.
 *
 * <p>The program makes the calls 1, 2, 3, …, and each call has an effect at home. Each copy of the program knows only
 * from its own memory how many calls are done. If there is a second live copy, a call that is executed twice or a copy
 * with old memory, an effect has the wrong number.
 *
 * <p>A <em>live copy</em> is the original while it runs at home, or a body that runs and whose calls home executes. A
 * body whose calls home does not execute may also run for some time. This happens between RUN and the commit. If home
 * has decided against the move, it also happens until the body is released or its timeout expires. Such a body
 * computes, but nobody can see an effect.
 */
final class World {
    /** An event of the model. The number after it in a schedule selects one of its possibilities. */
    enum Step {
        MOVE_STEP(20),
        LOOP_STEP(10),
        HOST_READS(16),
        HOST_EXECUTES_ORDER(8),
        MIRROR_EXECUTES_CALL(4),
        PROGRAM_CALLS(5),
        MOVE_IS_ORDERED(6),
        PROGRAM_NEEDS_HOME(1),
        PROGRAM_EXITS(1),
        PROCESS_IS_KILLED(1),
        HOME_DIES(3),
        HOME_STARTS(6),
        HOST_DIES(1),
        WIRE_BREAKS(1),
        MOVE_TIMES_OUT(2),
        HOST_ORDER_FAILS(1),
        BODY_TIMES_OUT(1),
        DEPUTY_TIMES_OUT(1),
        HOME_CHECKS_ORIGINAL(1),
        /** From now on, the frames of one wire take longer than those of the others. */
        WIRE_SLOWS_DOWN(2);

        /** Sum of all weights. */
        static final int TOTAL_WEIGHT =
                Arrays.stream(values()).mapToInt(s -> s.weight).sum();

        final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    /** Number of the call that ends the program. */
    static final int EXIT_CALL = 1 << 20;

    /** State of the original process at home. */
    enum Original {
        /** The program runs in the process. */
        RUNS,
        /** The threads are stopped, but nothing has been changed. If the tracer dies, the process continues. */
        HELD,
        /** The threads are stopped or wait in injected code. The process cannot continue without a runtime. */
        CHANGED,
        /** The process is the deputy of its body. */
        DEPUTY,
        /** The process has ended. */
        GONE
    }

    private static final int MAX_SETTLING_TURNS = 2_000;
    private static final int HOST_COUNT = 3;

    final ModelWires wires = new ModelWires();
    final ModelHosts hosts;
    final ModelHome home;
    final EnumSet<Rule> rules;

    Original original = Original.RUNS;
    /** Number of calls that are done, according to the program's memory at home. */
    int callsDone;

    int effects;
    boolean lost;
    private int slowWire;
    private BooleanSupplier schedule = () -> false;
    private int settlingTurns;
    private boolean hasEnded;
    private @Nullable String violation;

    World(EnumSet<Rule> rules) {
        this.rules = rules;
        hosts = new ModelHosts(wires, rules);
        home = new ModelHome(this);
    }

    /** Resets the model for the next schedule. */
    void reset() {
        slowWire = -1;
        hosts.reset();
        wires.reset();
        home.reset();
        original = Original.RUNS;
        callsDone = 0;
        effects = 0;
        lost = false;
        violation = null;
    }

    @Nullable
    String violation() {
        return violation;
    }

    void check(boolean condition, String violationText) {
        if (!condition && violation == null) {
            violation = violationText;
        }
    }

    /** Executes a call at home. */
    void executeCall(int number) {
        if (number == EXIT_CALL) {
            original = Original.GONE;
            return;
        }
        check(number == effects + 1, "a call was executed twice or by a copy with old memory");
        effects = number;
    }

    /** Reports the process as lost. */
    void reportLost(int body) {
        check(mayBeLost(body), "the process was reported as lost, but its host did not die");
        lost = true;
        original = Original.GONE;
    }

    private boolean mayBeLost(int body) {
        return body < 0 || hosts.cutOff[body] || hosts.killed[body];
    }

    /** Sends the pages of an image to their target, which is a body or home. Returns whether they arrived. */
    boolean sendPages(int target, int image) {
        if (target >= ModelHosts.MAX_BODIES) {
            return home.receivePages(target, image);
        }
        if (!hosts.alive[target]) {
            return false;
        }
        hosts.arrivedPages[target] = image;
        return true;
    }

    /** Performs a step. Returns false if the step is impossible now. */
    boolean step(Step step, int choice) {
        boolean happened = switch (step) {
            case MOVE_STEP -> home.step(choice);
            case LOOP_STEP -> home.runLoopStep();
            case HOST_READS -> wires.wireCount() > 0 && readWire(choice % wires.wireCount(), choice >>> 8);
            case HOST_EXECUTES_ORDER ->
                hosts.bodyCount > 0 && hosts.executeOrder(choice % hosts.bodyCount, choice >>> 6, this);
            case MIRROR_EXECUTES_CALL -> home.mirror.executeCall();
            case PROGRAM_CALLS -> makeCall(choice, false);
            case MOVE_IS_ORDERED ->
                !isFull() && (home.idle() || (choice & 0xe00) == 0) && home.orderMove(choice % (HOST_COUNT + 1));
            case PROGRAM_NEEDS_HOME -> hosts.bodyCount > 0 && hosts.requestHome(choice % hosts.bodyCount);
            case PROGRAM_EXITS -> (choice & 0x300) == 0 && makeCall(choice, true);
            case PROCESS_IS_KILLED -> killProcess(choice);
            case HOME_DIES -> killHomeRuntime(choice);
            case HOME_STARTS -> !isFull() && home.startRuntime();
            case HOST_DIES -> crashHost(1 + choice % HOST_COUNT);
            case WIRE_BREAKS -> breakWire(choice);
            case MOVE_TIMES_OUT -> home.timeout();
            case HOST_ORDER_FAILS -> hosts.bodyCount > 0 && hosts.failOrder(choice % hosts.bodyCount);
            case BODY_TIMES_OUT -> hosts.bodyCount > 0 && endBodyWithoutHome(choice % hosts.bodyCount);
            case DEPUTY_TIMES_OUT -> endDeputyWithoutRuntime();
            case HOME_CHECKS_ORIGINAL -> home.checkOriginal();
            case WIRE_SLOWS_DOWN -> slowDownWire(choice);
        };
        if (happened) {
            checkInvariants();
        }
        return happened;
    }

    private boolean readWire(int wire, int delay) {
        return (wire != slowWire || delay == 0) && hosts.readFrame(wire);
    }

    private boolean slowDownWire(int choice) {
        slowWire = wires.wireCount() == 0 || (choice & 0x100) != 0 ? -1 : choice % wires.wireCount();
        return true;
    }

    private boolean isFull() {
        return hosts.bodyCount >= ModelHosts.MAX_BODIES - 1 || wires.wireCount() >= ModelWires.MAX_WIRES - 12;
    }

    private boolean makeCall(int choice, boolean last) {
        if (original == Original.RUNS) {
            executeCall(last ? EXIT_CALL : callsDone + 1);
            callsDone = last ? callsDone : callsDone + 1;
            return true;
        }
        return hosts.bodyCount > 0 && hosts.makeCall(choice % hosts.bodyCount, last);
    }

    /** Kills the original process with SIGKILL, or a body as the kernel of its host does. */
    private boolean killProcess(int choice) {
        if ((choice & 0x300) == 0 && original != Original.GONE) {
            original = Original.GONE;
            return true;
        }
        return (choice & 0x300) == 0x100 && hosts.bodyCount > 0 && hosts.killBody(choice % hosts.bodyCount);
    }

    /**
     * Kills the runtime of the home node. Frames that it has sent may still arrive after the next runtime has started.
     */
    private boolean killHomeRuntime(int choice) {
        int body = home.journalBody();
        slowWire = body >= 0 && (choice & 1) == 0 ? hosts.wireOf(body) : slowWire;
        return home.killRuntime();
    }

    private boolean crashHost(int host) {
        hosts.crashHost(host);
        return true;
    }

    private boolean breakWire(int choice) {
        if (wires.wireCount() == 0) {
            return false;
        }
        int wire = choice % wires.wireCount();
        if (wires.isBroken(wire)) {
            return false;
        }
        wires.breakWire(wire, choice >>> 8 & 3);
        hosts.cutOff[hosts.bodyOf(wire)] = true; // the product treats a broken line as the death of the host
        return true;
    }

    /**
     * Lets the timeout of 300 s for a body without home expire. This requires that home is down or does not need the
     * body. Otherwise, home would notice the broken line after 120 s.
     */
    private boolean endBodyWithoutHome(int body) {
        boolean homeKnows = !wires.isOpen(hosts.wireOf(body), ModelWires.HOME);
        boolean isInJournal = home.journalBody() == body;
        if (homeKnows && (!home.up() || home.recovering() || !isInJournal) && hosts.endIfDisconnected(body)) {
            hosts.cutOff[body] = true;
            return true;
        }
        return false;
    }

    /** Ends the deputy, because the home node had no runtime for 300 s. */
    private boolean endDeputyWithoutRuntime() {
        if (home.up() || original != Original.DEPUTY && original != Original.CHANGED) {
            return false;
        }
        lost = true;
        original = Original.GONE;
        return true;
    }

    /** Checks what must be true after each step. */
    private void checkInvariants() {
        int live = original == Original.RUNS ? 1 : 0;
        for (int b = 0; b < hosts.bodyCount; b++) {
            live += hosts.canCompute(b) && home.executesCallsOf(b) ? 1 : 0;
        }
        check(live <= 1, "two live copies");
        check(
                original != Original.RUNS || !home.isAwayInJournal(),
                "the process runs at home, but the journal says that it is away");
        if (original == Original.DEPUTY) {
            int body = home.journalBody();
            check(body >= 0, "a deputy has no body");
            check(body < 0 || hosts.alive[body] && !hosts.killed[body] || mayBeLost(body), "no live copy");
        }
    }

    /**
     * Performs a schedule. Then performs all pending steps without further faults, and checks the final state.
     *
     * @param nextStep performs the next step of the schedule; returns false at its end
     */
    void run(BooleanSupplier nextStep) {
        schedule = nextStep;
        settlingTurns = 0;
        hasEnded = false;
        while (!hasEnded) {
            if (!home.moves.thread.runTask()) {
                advance();
            }
        }
    }

    /** Lets the next events happen. Returns false if the run has ended. */
    boolean advance() {
        hasEnded = hasEnded || violation != null || !(settlingTurns == 0 && schedule.getAsBoolean() || settle());
        return !hasEnded;
    }

    private boolean settle() {
        check(++settlingTurns < MAX_SETTLING_TURNS, "events never end");
        // After a step of the move, its thread must continue to the next action before other events happen.
        if (home.startRuntime() || step(Step.MOVE_STEP, 1) || performPendingSteps() || expireTimeouts(settlingTurns)) {
            return true;
        }
        checkFinalState();
        return false;
    }

    private boolean performPendingSteps() {
        boolean any = step(Step.LOOP_STEP, 0);
        any |= step(Step.MIRROR_EXECUTES_CALL, 0);
        any |= step(Step.HOME_CHECKS_ORIGINAL, 0);
        for (int w = 0; w < wires.wireCount(); w++) {
            any |= w != slowWire && step(Step.HOST_READS, w);
        }
        for (int b = 0; b < hosts.bodyCount; b++) {
            any |= step(Step.HOST_EXECUTES_ORDER, b);
        }
        return any || slowWire >= 0 && step(Step.HOST_READS, slowWire);
    }

    /** Lets time pass when nothing else can happen, so that the timeouts of 10 s, 20 s and 300 s expire. */
    private boolean expireTimeouts(int turns) {
        for (int b = 0; b < hosts.bodyCount; b++) {
            if (step(Step.HOST_ORDER_FAILS, b)) {
                return true;
            }
        }
        if (step(Step.MOVE_TIMES_OUT, turns)) {
            return true;
        }
        boolean any = false;
        for (int b = 0; b < hosts.bodyCount; b++) {
            any |= step(Step.BODY_TIMES_OUT, b);
        }
        return any;
    }

    private void checkFinalState() {
        int bodies = 0;
        for (int b = 0; b < hosts.bodyCount; b++) {
            bodies += hosts.alive[b] ? 1 : 0;
        }
        check(home.idle(), "a move never ends");
        switch (original) {
            case RUNS -> {
                check(bodies == 0, "a body is left over");
                check(home.knowsProcessIsOn(0), "home does not know that the process is at home");
            }
            case DEPUTY -> {
                int body = home.journalBody();
                check(bodies == 1 && hosts.alive[body], bodies == 0 ? "no live copy" : "a body is left over");
                if (violation == null) {
                    check(hosts.canCompute(body), "the only copy never resumes");
                    check(home.executesCallsOf(body), "home does not execute the calls of the only copy");
                    check(hosts.callSequence[body] == 0, "a call never gets a result");
                    check(!hosts.waitsForHome[body], "the program needs its home node but never moves there");
                    check(hosts.callsDone[body] == effects, "the only copy has old memory");
                    check(home.knowsProcessIsOn(hosts.host[body]), "home does not know where the process is");
                }
            }
            case HELD, CHANGED -> check(false, "the original never resumes");
            case GONE -> {
                check(bodies == 0, "the process has ended, but a body is left over");
                check(home.hasForgotten(), "home does not know that the process has ended");
            }
        }
    }
}
