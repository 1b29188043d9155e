package org.fulcrum.runtime.linux.body;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.abi.SeccompFilter;
import org.fulcrum.runtime.linux.proc.WaitStatus;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.trace.Ptrace;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.Tracer;

/**
 * Receives a body's system calls as stops for its tracer, on kernels without SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV.
 * There a signal ends the wait for a notification, and the kernel can drop an answer that it has just accepted. Nobody
 * could then distinguish a repeated call from the next one. A stop lasts until the tracer ends it, so each call runs
 * once.
 *
 * <p>The handler runs on the tracer thread. Answers from other threads are passed to that thread.
 */
final class TracedCalls implements Notifications {
    /** Timeout for the answer to a call of a thread that is being single-stepped, in seconds. */
    private static final long STEP_TIMEOUT_SECONDS = 15;

    private final Tracer tracer;
    private final Ptrace ptrace;
    private final TracedProcess process;

    /** Receives no calls, but shows when the body is gone. */
    private final SeccompListener listener;

    private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();

    /** Threads whose PTRACE_INTERRUPT has not stopped them yet. The kernel forgets it at each stop for a call. */
    private final Set<Integer> interrupted = new HashSet<>();

    /** Numbers of the skipped calls whose threads will stop again when they return, by tid. */
    private final Map<Integer, Long> returning = new HashMap<>();

    private Consumer<Call> handler = call -> {};
    private long lastId;
    private int steppedTid;

    private record Waiting(int tid, Registers registers) {}

    /** The answer to a call. Without a result, the kernel executes the call. */
    private record Answer(Waiting call, OptionalLong result) {}

    TracedCalls(Tracer tracer, TracedProcess process, SeccompListener listener) {
        this.tracer = tracer;
        this.process = process;
        this.listener = listener;
        ptrace = tracer.ptrace();
    }

    @Override
    public void onCall(Consumer<Call> newHandler) {
        handler = newHandler;
    }

    @Override
    public void serve() {
        listener.awaitEnd();
    }

    @Override
    public int fd() {
        return listener.fd();
    }

    @Override
    public boolean takeStop(WaitStatus stop) {
        Long skipped = returning.isEmpty() ? null : returning.remove(stop.tid());
        if (skipped != null && stop.syscallStop()) {
            restoreNumber(stop.tid(), skipped);
            return true;
        }
        if (isCall(stop)) {
            take(stop.tid());
            return true;
        }
        interrupted.remove(stop.tid());
        return false;
    }

    private boolean isCall(WaitStatus stop) {
        return stop.stopped()
                && stop.event() == WaitStatus.EVENT_SECCOMP
                && ptrace.eventMessage(stop.tid()) == SeccompFilter.CALL_FOR_RUNTIME;
    }

    private void take(int tid) {
        Registers registers = ptrace.registers(tid);
        waiting.put(++lastId, new Waiting(tid, registers));
        handler.accept(new Call(lastId, tid, (int) registers.origRax(), registers.arguments()));
    }

    @Override
    public void takeStopInStep(WaitStatus stop) {
        if (!isCall(stop)) {
            return;
        }
        steppedTid = stop.tid();
        try {
            take(stop.tid());
            while (steppedTid != 0) {
                Answer answer = answers.poll(STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (answer == null) {
                    throw new IllegalStateException("the home node has not answered a call of thread " + stop.tid());
                }
                apply(answer);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the home node", e);
        } finally {
            steppedTid = 0;
        }
    }

    @Override
    public void noteInterrupt(int tid) {
        interrupted.add(tid);
    }

    @Override
    public boolean answer(long id, long result) {
        return send(id, OptionalLong.of(result));
    }

    @Override
    public boolean continueCall(long id) {
        return send(id, OptionalLong.empty());
    }

    private boolean send(long id, OptionalLong result) {
        Waiting call = waiting.remove(id);
        if (call == null) {
            return false;
        }
        answers.add(new Answer(call, result));
        if (tracer.isCurrentThread()) {
            applyAnswers();
        } else {
            tracer.post(this::applyAnswers);
        }
        return true;
    }

    private void applyAnswers() {
        for (Answer answer = answers.poll(); answer != null; answer = answers.poll()) {
            try {
                apply(answer);
            } catch (KernelException killed) {
                // The tracer receives the end of the thread next.
            }
        }
    }

    private void apply(Answer answer) {
        int tid = answer.call().tid();
        Registers registers = answer.call().registers();
        long nr = registers.origRax();
        if (answer.result().isPresent()) {
            registers.rax(answer.result().getAsLong());
            registers.origRax(-1); // makes the kernel skip the call
            ptrace.setRegisters(tid, registers);
        }
        if (tid == steppedTid) {
            steppedTid = 0;
        } else if (answer.result().isPresent() && (interrupted.contains(tid) || Errno.isRestart(registers.rax()))) {
            returning.put(tid, nr);
            ptrace.resumeToSyscall(tid);
        } else {
            if (interrupted.contains(tid)) {
                ptrace.interrupt(tid);
            }
            ptrace.resume(tid, 0);
        }
    }

    /**
     * The kernel and the capture need the number of an interrupted call, so that the thread can repeat or complete it.
     */
    private void restoreNumber(int tid, long nr) {
        Registers registers = ptrace.registers(tid);
        registers.origRax(nr);
        ptrace.setRegisters(tid, registers);
        ptrace.interrupt(tid);
        ptrace.resume(tid, 0);
    }

    @Override
    public boolean answerWithDescriptor(long id, int descriptor, int number) {
        long given = addDescriptor(id, descriptor);
        if (Kernel.failed(given)) {
            return false;
        }
        long copy = process.call(process.courier(), Nr.DUP3, given, number, O_CLOEXEC);
        process.call(process.courier(), Nr.CLOSE, given);
        return !Kernel.failed(copy) && answer(id, copy);
    }

    @Override
    public long addDescriptor(long id, int descriptor) {
        try {
            return process.descriptorsBy(process.courier()).give(descriptor);
        } catch (KernelException e) {
            return -e.errno();
        }
    }

    @Override
    public void close() {
        waiting.clear();
        listener.close();
    }
}
