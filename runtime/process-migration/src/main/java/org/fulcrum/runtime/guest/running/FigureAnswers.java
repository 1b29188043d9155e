package org.fulcrum.runtime.guest.running;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Locale;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.guest.marshal.CountedBuffers;
import org.fulcrum.runtime.guest.marshal.RequestFrame;
import org.fulcrum.runtime.guest.pending.PendingCall;
import org.fulcrum.runtime.guest.pending.PendingCalls;
import org.fulcrum.runtime.linux.body.Body;
import org.fulcrum.runtime.linux.body.Notifications;
import org.fulcrum.runtime.linux.proc.ProcFs;
import org.fulcrum.runtime.linux.state.UsageReader;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.ProcSelfFiles;
import org.fulcrum.runtime.platform.ProcessorClock;
import org.fulcrum.runtime.platform.ResourceUsage;

/**
 * Answers reads of files in /proc/self that would show the deputy instead of the program. This node sends the contents
 * of the body's own file to the home node, which completes the read with them. Only statistics and the command line are
 * handled this way, and {@link OwnMemoryCalls} handles the memory. For any other access to a file that the home node
 * reports as special, the program returns home.
 */
final class FigureAnswers {
    private static final long TICK_MICROS = 10_000;

    /** Indexes of the state and the times among the fields after the name in stat (proc_pid_stat(5)). */
    private static final int STAT_STATE = 0;

    private static final int STAT_USER = 11;
    private static final int STAT_SYSTEM = 12;

    /** Max size of a file that is sent home, in bytes. The same call must have room for as many bytes of its result. */
    private static final int MAX_FILE_BYTES = CountedBuffers.MAX_BYTES / 2;

    private final BodyContext context;
    private final Body body;
    private final Notifications notifications;
    private final PendingCalls pendingCalls;
    private final BodyUsage usage;
    private final SignalDelivery signals;

    FigureAnswers(BodyContext context, BodyUsage usage, SignalDelivery signals) {
        this.context = context;
        body = context.body();
        notifications = context.notifications();
        pendingCalls = context.pendingCalls();
        this.usage = usage;
        this.signals = signals;
    }

    /**
     * Handles a call that the home node has not executed because of its file ({@link CallLayout#SPECIAL_FILE}).
     *
     * @param path path of the file on the home node, or a description of the file
     */
    void answer(PendingCall call, String path) throws IOException {
        boolean reads = isRead(call.nr());
        if (context.residency().isFrozen()) {
            pendingCalls.answerRestart(call.hostTid(), call.notification(), -Errno.ERESTARTNOINTR);
        } else if (OwnMemoryCalls.canExecute(call, path)) {
            OwnMemoryCalls.execute(context, call);
        } else if (reads && call.outs().count() == 1 && ProcSelfFiles.isProvidedByHost(path)) {
            String text = ownContents(path, call.homeTid());
            if (text.isEmpty()) {
                notifications.answer(call.notification(), -Errno.ESRCH); // the thread that the file describes has ended
            } else if (text.length() > MAX_FILE_BYTES) {
                context.returnForCall(call.hostTid(), call.notification(), "read of " + path);
            } else {
                send(call, text.getBytes(StandardCharsets.ISO_8859_1));
            }
        } else {
            context.returnForCall(
                    call.hostTid(),
                    call.notification(),
                    (reads ? "read" : call.rule().name()) + " of " + path);
        }
    }

    private static boolean isRead(int nr) {
        return nr == Nr.READ || nr == Nr.PREAD64 || nr == Nr.READV || nr == Nr.PREADV || nr == Nr.PREADV2;
    }

    private void send(PendingCall call, byte[] contents) throws IOException {
        NativeMemory memory = new NativeMemory(contents.length);
        memory.put(0, contents, 0, contents.length);
        long[] pieces = call.outs().pieces(0);
        long wanted = 0;
        for (int i = 1; i < pieces.length; i += 2) {
            wanted += pieces[i];
        }
        long[] arguments = call.arguments();
        boolean movesPosition = call.nr() == Nr.READ || call.nr() == Nr.READV;
        RequestFrame frame = new RequestFrame(body.localPid());
        frame.begin(new long[] {arguments[0], 0, 0, movesPosition ? -1 : arguments[3], 0, 0});
        frame.addBytes(1, memory, contents.length);
        frame.addScattered(2, pieces, (int) Math.min(wanted, MAX_FILE_BYTES));
        long length = frame.finish(call.homeTid(), CallLayout.READ_PROC_FILE);
        long sequence = pendingCalls.register(call.forNewRequest(frame.outs()));
        context.home().sendCall(sequence, frame.memory(), (int) length);
        signals.cancelIfInterrupted(call.hostTid());
    }

    /**
     * Returns the contents of the body's own file, with the processor time and the memory peaks of all nodes.
     *
     * @param reader tid of the reading thread on the home node. This thread waits for the answer, but at home it would
     *     run.
     */
    private String ownContents(String path, int reader) {
        int homeTid = ProcSelfFiles.tid(path);
        String name = ProcSelfFiles.name(path);
        String file = homeTid == 0 ? name : "task/" + context.threads().hostTidOf(homeTid) + "/" + name;
        String text = ProcFs.text(body.localPid(), file).orElse("");
        if (text.isEmpty()) {
            return text;
        }
        int thread =
                homeTid == 0 ? body.process().leader() : homeTid; // the file of a process describes its first thread
        return switch (name) {
            case "stat" ->
                stat(
                        text,
                        homeTid == 0 ? body.tracer().call(usage::processUsage) : usage.threadUsage(homeTid),
                        thread == reader);
            case "status" -> status(withAffinity(text, thread), usage.peaks(UsageReader.peaks(text)), thread == reader);
            case "schedstat" ->
                usage.threadNanos(ProcessorClock.EXACT, thread) + text.substring(Math.max(0, text.indexOf(' ')));
            default -> text;
        };
    }

    private String withAffinity(String status, int tid) {
        BitSet mask = body.processorMasks().of(tid);
        return withLine(
                withLine(status, "Cpus_allowed:", AffinityCalls.hex(mask)),
                "Cpus_allowed_list:",
                AffinityCalls.list(mask));
    }

    private static String status(String status, MemoryPeaks peaks, boolean running) {
        String withPeaks = withLine(
                withLine(status, MemoryPeaks.VIRTUAL_KEY, kilobytes(peaks.virtualKilobytes())),
                MemoryPeaks.RESIDENT_KEY,
                kilobytes(peaks.residentKilobytes()));
        return running ? withLine(withPeaks, "State:", "R (running)") : withPeaks;
    }

    private static String kilobytes(long value) {
        return String.format(Locale.ROOT, "%8d kB", value);
    }

    private static String withLine(String status, String key, String value) {
        return status.replaceFirst("\n" + key + ".*", "\n" + key + "\t" + value);
    }

    private static String stat(String stat, ResourceUsage used, boolean running) {
        int begin = stat.lastIndexOf(')') + 2;
        String[] words = stat.substring(begin).split(" ");
        words[STAT_STATE] = running ? "R" : words[STAT_STATE];
        words[STAT_USER] = Long.toString(used.userMicros() / TICK_MICROS);
        words[STAT_SYSTEM] = Long.toString(used.systemMicros() / TICK_MICROS);
        return stat.substring(0, begin) + String.join(" ", words);
    }
}
