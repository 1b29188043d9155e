package org.fulcrum.runtime.home;

import static org.fulcrum.runtime.abi.FileControl.SEEK_CUR;
import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.home.BorrowedDescriptors.DescriptorCopy;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Reads files in /proc that show the deputy instead of the program. The first answer to the host contains only the path
 * of the file ({@link SpecialFiles}). The host then repeats the read, and sends the contents of the body's own file.
 * The file position is stored only in the deputy's descriptor. So the program can continue to read after it has
 * returned home.
 *
 * <p>The kernel creates the text of such a file once, and continues it in the following reads. This class does the
 * same. Otherwise, a figure that gains a digit between two reads would repeat a byte of the file. Not thread-safe.
 */
final class FigureReads {

    /** Number of descriptors whose texts are stored. The descriptors that were read last stay. */
    private static final int MAX_TEXTS = 64;

    private final SequencedMap<Integer, ReadText> texts = new LinkedHashMap<>();
    private final BorrowedDescriptors descriptors;
    private final ResultWriter results;

    /** The text of a file, and the offset at which its last read has ended. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and private
    private record ReadText(String path, byte[] bytes, long offset) {
        boolean isContinuedBy(String readPath, long readOffset) {
            return readOffset > 0 && readOffset == offset && readPath.equals(path);
        }
    }

    FigureReads(BorrowedDescriptors descriptors, ResultWriter results) {
        this.descriptors = descriptors;
        this.results = results;
    }

    /** Completes a read with the file contents that the host has sent ({@link CallLayout#READ_PROC_FILE}). */
    void completeRead(CallRequest call) throws IOException {
        DescriptorCopy file = descriptors.get((int) call.argument(0));
        if (file == null
                || file.procPath().isEmpty()
                || call.bufferCount() != 2
                || !call.isInput(0)
                || call.length(0) == 0) {
            results.send(call, -Errno.EBADF);
            return;
        }
        boolean movesPosition = call.argument(3) < 0;
        long from = movesPosition ? Kernel.call(Nr.LSEEK, file.fd(), 0, SEEK_CUR) : call.argument(3);
        int programFd = (int) call.argument(0);
        ReadText previous = texts.remove(programFd);
        byte[] whole;
        try {
            whole = previous != null && previous.isContinuedBy(file.procPath(), from)
                    ? previous.bytes()
                    : currentText(file, call);
        } catch (KernelException e) {
            results.send(call, -e.errno());
            return;
        }
        int start = (int) Math.min(from, whole.length);
        byte[] part = new byte[Math.min(whole.length - start, call.length(1))];
        System.arraycopy(whole, start, part, 0, part.length);
        texts.put(programFd, new ReadText(file.procPath(), whole, from + part.length));
        if (texts.size() > MAX_TEXTS) {
            texts.pollFirstEntry();
        }
        results.begin(call);
        addOutput(part);
        if (movesPosition) {
            Kernel.call(Nr.LSEEK, file.fd(), from + part.length, SEEK_SET);
        }
        results.send(call.sequence(), part.length, 0);
    }

    private static byte[] currentText(DescriptorCopy file, CallRequest call) {
        NativeMemory bodyContents = new NativeMemory(call.length(0));
        bodyContents.copyFrom(0, call.inputAddress(0), call.length(0));
        return OwnFigures.contents(file.procPath(), file.fd(), bodyContents.get(0, call.length(0)));
    }

    private void addOutput(byte[] bytes) {
        NativeMemory memory = new NativeMemory(Math.max(1, bytes.length));
        memory.put(0, bytes, 0, bytes.length);
        results.addOut(memory, bytes.length);
    }
}
