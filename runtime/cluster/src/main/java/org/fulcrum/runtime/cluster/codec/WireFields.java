package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Reads and writes the basic fields of messages. Numbers are little-endian and have a fixed size. Texts and lists begin
 * with a two-byte length. The reader checks this length against the remaining bytes before it allocates memory.
 */
final class WireFields {
    private WireFields() {}

    static void text(Output out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 0xffff) {
            throw new KryoException("a text has " + bytes.length + " bytes, max is " + 0xffff);
        }
        out.writeShort(bytes.length);
        out.writeBytes(bytes);
    }

    static String text(Input in) {
        return new String(in.readBytes(length(in, 1)), StandardCharsets.UTF_8);
    }

    /** Writes a text with a four-byte length. */
    static void longText(Output out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.writeBytes(bytes);
    }

    static String longText(Input in) {
        int length = in.readInt();
        int left = in.limit() - in.position();
        if (length < 0 || length > left) {
            throw new KryoException("length " + length + ", but only " + left + " bytes are left");
        }
        return new String(in.readBytes(length), StandardCharsets.UTF_8);
    }

    static <T> void list(Output out, List<T> list, BiConsumer<Output, T> writer) {
        if (list.size() > 0xffff) {
            throw new KryoException("a list has " + list.size() + " items, max is " + 0xffff);
        }
        out.writeShort(list.size());
        list.forEach(item -> writer.accept(out, item));
    }

    /** Reads a list whose items take at least {@code minItemBytes} each. */
    static <T> List<T> list(Input in, int minItemBytes, Function<Input, T> reader) {
        int size = length(in, minItemBytes);
        List<T> list = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            list.add(reader.apply(in));
        }
        return list;
    }

    static <T> void optional(Output out, Optional<T> value, BiConsumer<Output, T> writer) {
        out.writeBoolean(value.isPresent());
        value.ifPresent(v -> writer.accept(out, v));
    }

    static <T> Optional<T> optional(Input in, Function<Input, T> reader) {
        return in.readBoolean() ? Optional.of(reader.apply(in)) : Optional.empty();
    }

    /**
     * Writes a value of a fixed list as one byte: its index in the list. New values may only be added at the end of the
     * list.
     */
    static <E> void constant(Output out, List<E> values, E value) {
        out.writeByte(values.indexOf(value));
    }

    static <E> E constant(Input in, List<E> values) {
        int index = in.readByteUnsigned();
        if (index >= values.size()) {
            throw new KryoException("unknown value: " + index);
        }
        return values.get(index);
    }

    private static int length(Input in, int minItemBytes) {
        int length = in.readShortUnsigned();
        int left = in.limit() - in.position();
        if ((long) length * minItemBytes > left) {
            throw new KryoException("length " + length + ", but only " + left + " bytes are left");
        }
        return length;
    }
}
