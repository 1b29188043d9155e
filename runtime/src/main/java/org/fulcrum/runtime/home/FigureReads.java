package org.fulcrum.runtime.home;

import java.io.IOException;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.home.BorrowedDescriptors.DescriptorCopy;
import org.fulcrum.runtime.linux.Kernel;
import org.fulcrum.runtime.linux.NativeMemory;
import org.fulcrum.runtime.platform.CallLayout;

/**
 * Reads files in /proc that show the deputy instead of the program. The first answer to the host contains only the path
 * of the file ({@link SpecialFiles}). The host then repeats the read, and sends the contents of the body's own file.
 * The file position is stored only in the deputy's descriptor. So the program can continue to read after it has
 * returned home. Not thread-safe.
 */
final class FigureReads {
    private static final int SEEK_SET = 0;
    private static final int SEEK_CUR = 1;

    private final BorrowedDescriptors descriptors;
    private final ResultWriter results;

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
        NativeMemory bodyContents = new NativeMemory(call.length(0));
        bodyContents.copyFrom(0, call.inputAddress(0), call.length(0));
        byte[] whole = OwnFigures.contents(file.procPath(), bodyContents.get(0, call.length(0)));
        boolean movesPosition = call.argument(3) < 0;
        long from = movesPosition ? Kernel.call(Nr.LSEEK, file.fd(), 0, SEEK_CUR) : call.argument(3);
        int start = (int) Math.min(from, whole.length);
        byte[] part = new byte[Math.min(whole.length - start, call.length(1))];
        System.arraycopy(whole, start, part, 0, part.length);
        results.begin(call);
        addOutput(part);
        if (movesPosition) {
            Kernel.call(Nr.LSEEK, file.fd(), from + part.length, SEEK_SET);
        }
        results.send(call.sequence(), part.length, 0);
    }

    private void addOutput(byte[] bytes) {
        NativeMemory memory = new NativeMemory(Math.max(1, bytes.length));
        memory.put(0, bytes, 0, bytes.length);
        results.addOut(memory, bytes.length);
    }
}
