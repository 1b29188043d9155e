package org.fulcrum.runtime.wire;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;

/**
 * Converts public records to bytes, field by field. Each record has its length in front, so a reader skips fields that
 * a later release has appended. In older records, an appended text, list or array is empty, a number is 0, and a truth
 * value is false. Enums, and the kinds of a sealed interface, are written by name. The reader creates only the declared
 * types. Thread-safe.
 */
public final class RecordCodec {
    private static final int MAX_BYTES = ImageCodec.MAX_BYTES;
    private static final Map<Class<?>, Object> ABSENT_VALUES = Map.ofEntries(
            Map.entry(String.class, ""),
            Map.entry(List.class, List.of()),
            Map.entry(byte[].class, new byte[0]),
            Map.entry(int.class, 0),
            Map.entry(long.class, 0L),
            Map.entry(boolean.class, false));
    private static final ClassValue<List<RecordComponent>> FIELDS = new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
            return List.of(type.getRecordComponents());
        }
    };

    private static final ClassValue<Class<?>[]> KINDS = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            return kindsOf(type).toArray(Class<?>[]::new);
        }
    };

    private RecordCodec() {}

    /** Returns the bytes of a value. */
    public static <T> byte[] encode(Class<T> type, T value) {
        FrameWriter out = new FrameWriter(MAX_BYTES);
        try {
            write(out, type, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot encode " + type.getSimpleName(), e);
        }
        return out.payload();
    }

    /** Reads a value. */
    public static <T> T decode(Class<T> type, FrameReader in) throws IOException {
        try {
            return type.cast(read(in, type));
        } catch (ReflectiveOperationException e) {
            throw new IOException("invalid " + type.getSimpleName() + ": " + e.getCause(), e);
        }
    }

    /** Returns the kind of an encoded value of a sealed interface, without decoding the value. */
    public static String kindOf(FrameReader in) throws IOException {
        return in.string(Wire.MAX_TEXT_BYTES);
    }

    private static void write(FrameWriter out, Type type, Object value) throws ReflectiveOperationException {
        switch (value) {
            case Integer number -> out.putInt(number);
            case Long number -> out.putLong(number);
            case Boolean flag -> out.putBoolean(flag);
            case String text -> out.putString(text);
            case byte[] bytes -> out.putBytes(bytes);
            case Enum<?> constant -> out.putString(constant.name());
            case List<?> list -> {
                out.putInt(list.size());
                for (Object element : list) {
                    write(out, ((ParameterizedType) type).getActualTypeArguments()[0], element);
                }
            }
            default -> {
                if (((Class<?>) type).isInterface()) {
                    out.putString(value.getClass().getSimpleName());
                }
                FrameWriter fields = new FrameWriter(MAX_BYTES);
                for (RecordComponent field : FIELDS.get(value.getClass())) {
                    write(fields, field.getGenericType(), field.getAccessor().invoke(value));
                }
                out.putBytes(fields.payload());
            }
        }
    }

    private static Object read(FrameReader in, Type type) throws IOException, ReflectiveOperationException {
        if (type instanceof ParameterizedType list) {
            List<Object> elements = new ArrayList<>();
            for (int left = Wire.count(in, 1); left > 0; left--) {
                elements.add(read(in, list.getActualTypeArguments()[0]));
            }
            return List.copyOf(elements);
        }
        Class<?> declared = (Class<?>) type;
        if (declared.isEnum()) {
            return named(in, declared.getEnumConstants(), constant -> ((Enum<?>) constant).name());
        }
        if (declared.isInterface()) {
            return readRecord(in, named(in, KINDS.get(declared), Class::getSimpleName));
        }
        return switch (declared.getSimpleName()) {
            case "int", "Integer" -> in.int32();
            case "long", "Long" -> in.int64();
            case "boolean" -> in.bool();
            case "String" -> in.string(MAX_BYTES);
            case "byte[]" -> in.bytes(MAX_BYTES);
            default -> readRecord(in, declared);
        };
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isInterface()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(RecordCodec::kindsOf)
                : Stream.of(type);
    }

    private static <T> T named(FrameReader in, T[] choices, Function<T, String> nameOf) throws IOException {
        String name = in.string(Wire.MAX_TEXT_BYTES);
        return Arrays.stream(choices)
                .filter(choice -> nameOf.apply(choice).equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("this release does not know " + name));
    }

    private static Object readRecord(FrameReader in, Class<?> type) throws IOException, ReflectiveOperationException {
        FrameReader content = new FrameReader(in.slice(MAX_BYTES));
        List<RecordComponent> fields = FIELDS.get(type);
        Object[] values = new Object[fields.size()];
        Class<?>[] types = new Class<?>[fields.size()];
        for (int i = 0; i < values.length; i++) {
            types[i] = fields.get(i).getType();
            Object absent = i > 0 && content.remaining() == 0 ? ABSENT_VALUES.get(types[i]) : null;
            values[i] = absent != null ? absent : read(content, fields.get(i).getGenericType());
        }
        return type.getConstructor(types).newInstance(values);
    }
}
