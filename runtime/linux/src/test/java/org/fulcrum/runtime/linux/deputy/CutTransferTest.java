package org.fulcrum.runtime.linux.deputy;

import static org.fulcrum.runtime.abi.SignalNumbers.SIGCHLD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.deputy.HomeProcessTest.InMemoryCrashRecord;
import org.fulcrum.runtime.linux.proc.Signals;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.platform.ProcessImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Freezes a process in the middle of a blocked write. The write must complete, however the move fails. */
@Timeout(60)
class CutTransferTest {
    private static final int BYTES = 1_000_000;

    /** More bytes than a pipe holds. */
    private static final int PART_BYTES = 100_000;

    /** Writes into a pipe that a child empties only after the input has ended. Prints the result of the write. */
    private static final String WRITER = """
            import os, resource, sys
            reading, writing = os.pipe()
            if os.fork() == 0:
                os.close(writing)
                sys.stdin.read()
                while os.read(reading, 65536):
                    pass
                os._exit(0)
            data = bytes(int(sys.argv[1]))
            exec(sys.argv[2])
            print(os.getpid(), flush=True)
            print(os.write(writing, data))
            """;

    private final InMemoryCrashRecord record = new InMemoryCrashRecord();

    @Test
    void writeCompletesIfRuntimeDiesAfterItsFirstRecord() throws Exception {
        Writer writer = Writer.start("");
        List<ProcessImage> saved = new ArrayList<>();
        HomeProcess frozen = HomeProcess.freeze(writer.pid());
        frozen.capture(new HomeProcess.CrashRecord() {
            @Override
            public void saveUndo(ProcessImage undo) {
                saved.add(undo);
            }

            @Override
            public void clearUndo() {}
        });
        frozen.close();
        record.saveUndo(saved.getFirst());
        HomeProcess.restore(saved.getFirst().pid(), saved.getFirst(), record);
        assertNull(record.undo.get(), "the crash record is not cleared");
        assertEquals(BYTES, writer.finish());
    }

    /** The earlier runtime has resumed the process, but has died before it cleared its record. */
    @Test
    void writeCompletesIfRecoveryInterruptsIt() throws Exception {
        Writer writer = Writer.start("");
        HomeProcess frozen = HomeProcess.freeze(writer.pid());
        ProcessImage image = frozen.capture(record);
        ProcessImage undo = Objects.requireNonNull(record.undo.get());
        frozen.thaw(image, record);
        writer.makeRoomInPipe();
        HomeProcess.restore(undo.pid(), undo, record);
        assertEquals(BYTES, writer.finish());
    }

    @Test
    void writeCompletesIfProcessHasNoRoomForMove() throws Exception {
        Writer writer = Writer.start("resource.setrlimit(resource.RLIMIT_AS, (64 << 20, 64 << 20))");
        HomeProcess frozen = HomeProcess.freeze(writer.pid());
        assertThrows(KernelException.class, () -> frozen.capture(record));
        frozen.detach(record);
        assertEquals(BYTES, writer.finish());
    }

    @Test
    void ignoredSignalDuringFreezeDoesNotEndWrite() throws Exception {
        Writer writer = Writer.start("");
        HomeProcess frozen = HomeProcess.freeze(writer.pid());
        Signals.send(writer.pid(), SIGCHLD);
        frozen.thaw(frozen.capture(record), record);
        assertEquals(BYTES, writer.finish());
    }

    private record Writer(Process shell, BufferedReader output, int pid) {
        /** Starts the program and waits until its write is blocked. */
        static Writer start(String preparation) throws IOException {
            // The program must not be a child of this JVM: see DeputyParkingTest.
            Process shell = new ProcessBuilder(
                            "sh",
                            "-c",
                            "exec 3<&0; /usr/bin/python3 -c \"$0\" \"$@\" <&3 3<&- & wait $!",
                            WRITER,
                            Integer.toString(BYTES),
                            preparation)
                    .start();
            BufferedReader output = shell.inputReader();
            int pid = Integer.parseInt(output.readLine());
            HomeProcessTest.awaitCall(pid, Nr.WRITE);
            return new Writer(shell, output, pid);
        }

        /** Lets the write transfer another part, and waits until it is blocked again. */
        void makeRoomInPipe() throws IOException {
            try (InputStream pipe = Files.newInputStream(Path.of("/proc/" + pid + "/fd/3"))) {
                assertEquals(PART_BYTES, pipe.readNBytes(PART_BYTES).length);
            }
            HomeProcessTest.awaitCall(pid, Nr.WRITE);
        }

        /** Lets the child read, and returns the result of the write. */
        int finish() throws IOException, InterruptedException {
            shell.outputWriter().close();
            int written = Integer.parseInt(output.readLine());
            assertEquals(0, shell.waitFor());
            return written;
        }
    }
}
