package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Layout of one type of message on the wire: a version byte, then the fields in the order in which the writer writes
 * them. New fields are only appended, and each change raises the version. If a message has a later version, the reader
 * reads the fields that it knows and skips the rest. Any other change needs a new message number.
 */
final class MessageLayout<T> extends Serializer<T> {
    private final int minVersion;
    private final int maxVersion;
    private final ToIntFunction<T> versionOf;
    private final BiConsumer<Output, T> writer;
    private final BiFunction<Input, Integer, T> reader;

    /** Creates a layout with one version. */
    MessageLayout(int version, BiConsumer<Output, T> writer, Function<Input, T> reader) {
        this(version, version, message -> version, writer, (in, found) -> reader.apply(in));
    }

    /**
     * Creates a layout with several versions.
     *
     * @param versionOf returns the version in which {@code writer} writes a message
     * @param reader reads a message of the given version
     */
    MessageLayout(
            int minVersion,
            int maxVersion,
            ToIntFunction<T> versionOf,
            BiConsumer<Output, T> writer,
            BiFunction<Input, Integer, T> reader) {
        super(false, true);
        this.minVersion = minVersion;
        this.maxVersion = maxVersion;
        this.versionOf = versionOf;
        this.writer = writer;
        this.reader = reader;
    }

    @Override
    public void write(Kryo kryo, Output out, T message) {
        out.writeByte(versionOf.applyAsInt(message));
        writer.accept(out, message);
    }

    @Override
    public T read(Kryo kryo, Input in, Class<? extends T> type) {
        return readVersioned(in, type.getSimpleName(), minVersion, maxVersion, reader);
    }

    static <T> T readVersioned(
            Input in, String name, int minVersion, int maxVersion, BiFunction<Input, Integer, T> reader) {
        int found = in.readByteUnsigned();
        if (found < minVersion) {
            throw new KryoException(name + " has version " + found + ", but this node knows only "
                    + (minVersion == maxVersion ? "version " : "versions " + minVersion + " to ") + maxVersion);
        }
        T message = reader.apply(in, Math.min(found, maxVersion));
        if (found > maxVersion) {
            in.setPosition(in.limit());
        }
        return message;
    }
}
