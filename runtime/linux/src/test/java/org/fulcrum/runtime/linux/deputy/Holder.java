package org.fulcrum.runtime.linux.deputy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.linux.deputy.DeputyParking.Deputy;
import org.fulcrum.runtime.linux.memory.Adoption;
import org.fulcrum.runtime.linux.memory.PageRound;
import org.fulcrum.runtime.linux.net.StreamSocket;
import org.fulcrum.runtime.linux.pages.PageScan;
import org.fulcrum.runtime.linux.trace.HomeVdso;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.wire.ImageCodec;

/**
 * A program that controls a process as a runtime does, until a test kills the program. Normally it freezes, captures
 * and resumes the process in a loop.
 */
public final class Holder implements HomeProcess.CrashRecord {
    private static final int WARM_UP_ROUNDS = 10;
    private static final long TIMEOUT_MILLIS = 30_000;
    private static final long AWAY_NANOS = 5_000_000;

    private final Path recordFile;
    private volatile boolean reportsSaves;

    Holder(Path recordFile) {
        this.recordFile = recordFile;
    }

    /**
     * Runs the program.
     *
     * @param args pid of the process, and the file for its crash record. With a third argument, the process is frozen
     *     only once and sends its pages to this port of this machine. With a fourth argument, the process then comes
     *     home and receives its pages from the same port. The program ends this many microseconds after it has saved
     *     the crash record of the homecoming.
     */
    public static void main(String[] args) throws IOException {
        int pid = Integer.parseInt(args[0]);
        Holder holder = new Holder(Path.of(args[1]));
        if (args.length == 3) {
            HomeProcess process = HomeProcess.freeze(pid);
            sendPages(process, process.capture(holder), Integer.parseInt(args[2]));
            return;
        }
        if (args.length > 3) {
            leaveAndComeHome(pid, holder, Integer.parseInt(args[2]), Long.parseLong(args[3]));
            return;
        }
        for (long round = 0; ; round++) {
            HomeProcess process = HomeProcess.freeze(pid);
            process.thaw(process.capture(holder), holder);
            if (round == WARM_UP_ROUNDS) {
                System.out.println("ready");
                holder.reportsSaves = true;
            }
        }
    }

    private static PageRuns sendPages(HomeProcess process, ProcessImage image, int port) throws IOException {
        PageRuns runs = PageScan.changedPages(image.pid(), image.mappings(), Map.of());
        try (StreamSocket socket = StreamSocket.connect(InetAddress.getLoopbackAddress(), port, TIMEOUT_MILLIS)) {
            process.send(socket, new PageRound(runs, true), bytes -> {});
        }
        return runs;
    }

    private static void leaveAndComeHome(int pid, Holder crashRecord, int port, long lifeMicros) throws IOException {
        HomeProcess leaving = HomeProcess.freeze(pid);
        ProcessImage image = leaving.capture(crashRecord);
        PageRuns runs = sendPages(leaving, image, port);
        Deputy deputy = leaving.park(image, _ -> {});
        LockSupport.parkNanos(AWAY_NANOS);
        HomeProcess returning = HomeProcess.unpark(deputy, image);
        returning.layOut(image, runs, Adoption.NONE, HomeVdso.localImage());
        try (StreamSocket socket = StreamSocket.connect(InetAddress.getLoopbackAddress(), port, TIMEOUT_MILLIS)) {
            returning.receive(socket, () -> PageRound.read(socket), bytes -> {});
        }
        returning.finishMemory();
        returning.resume(image, ProcessUsage.NONE, new HomeProcess.CrashRecord() {
            @Override
            public void saveUndo(ProcessImage undo) {
                crashRecord.saveUndo(undo);
                Thread.ofPlatform().start(() -> {
                    LockSupport.parkNanos(lifeMicros * 1_000);
                    Runtime.getRuntime().halt(0);
                });
            }

            @Override
            public void clearUndo() {
                crashRecord.clearUndo();
            }
        });
    }

    static ProcessImage readRecord(Path recordFile) throws IOException {
        return ImageCodec.journalImage(new FrameReader(Files.readAllBytes(recordFile)));
    }

    @Override
    public void saveUndo(ProcessImage undo) {
        try {
            Path newFile = recordFile.resolveSibling(recordFile.getFileName() + ".next");
            Files.write(newFile, ImageCodec.journalImage(undo));
            Files.move(newFile, recordFile, StandardCopyOption.ATOMIC_MOVE);
            if (reportsSaves) {
                System.out.println("saved");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void clearUndo() {
        try {
            Files.delete(recordFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
