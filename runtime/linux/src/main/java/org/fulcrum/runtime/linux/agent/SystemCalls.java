package org.fulcrum.runtime.linux.agent;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.linux.trace.TracedProcess;

/**
 * Executes system calls in some process. An argument is a number, a {@code String} with one character per byte, a
 * {@code byte[]} that the kernel reads, or a {@link #struct} that the kernel may also write.
 */
public interface SystemCalls {
    /** Executes calls in the runtime itself. Thread-safe. */
    SystemCalls RUNTIME = (nr, arguments) -> {
        NativeMemory memory = new NativeMemory(PackedArguments.bytesOf(arguments));
        PackedArguments packed = new PackedArguments(memory.address(), arguments);
        memory.put(0, packed.data(), 0, packed.data().length);
        long[] a = packed.registers();
        long result = Kernel.call(nr, a[0], a[1], a[2], a[3], a[4], a[5]);
        packed.takeResults(memory.get(0, packed.data().length));
        return result;
    };

    /** Returns the result of a call, or a negative errno. */
    long call(int nr, Object... arguments);

    /** Returns the result of a call that must succeed, or throws {@link KernelException}. */
    default int require(String action, int nr, Object... arguments) {
        return (int) Kernel.check(call(nr, arguments), action);
    }

    /** Returns a struct of zeros. */
    static ByteBuffer struct(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns a struct with these fields. */
    static ByteBuffer ints(int... fields) {
        ByteBuffer struct = struct(fields.length * Integer.BYTES);
        struct.asIntBuffer().put(fields);
        return struct;
    }

    /** Returns a struct with these fields. */
    static ByteBuffer longs(long... fields) {
        ByteBuffer struct = struct(fields.length * Long.BYTES);
        struct.asLongBuffer().put(fields);
        return struct;
    }

    /** Returns the first bytes of a struct. */
    static byte[] head(ByteBuffer struct, int count) {
        byte[] bytes = new byte[count];
        struct.get(0, bytes);
        return bytes;
    }

    /** Returns the C string at an offset of a struct. */
    static String text(ByteBuffer struct, int offset) {
        StringBuilder text = new StringBuilder();
        for (int i = offset; i < struct.capacity() && struct.get(i) != 0; i++) {
            text.append((char) Byte.toUnsignedInt(struct.get(i)));
        }
        return text.toString();
    }

    /** Executes calls in a stopped thread, whose process has a scratch region. Confined to the tracer thread. */
    static SystemCalls in(TracedProcess process, int tid) {
        return (nr, arguments) -> {
            long address = process.injection().scratch() + ParasiteLayout.PAYLOAD_AREA;
            PackedArguments packed = new PackedArguments(address, arguments);
            if (packed.data().length == 0) {
                return process.call(tid, nr, packed.registers());
            }
            process.memory().write(process.pid(), address, packed.data());
            long result = process.call(tid, nr, packed.registers());
            packed.takeResults(process.memory().read(process.pid(), address, packed.data().length));
            return result;
        };
    }
}
