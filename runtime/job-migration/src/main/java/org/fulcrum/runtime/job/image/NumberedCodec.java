package org.fulcrum.runtime.job.image;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.fulcrum.runtime.platform.Numbered;
import org.fulcrum.runtime.wire.ImageCodec;
import org.jspecify.annotations.Nullable;

/**
 * Converts records with {@link Numbered} fields to bytes. Each field has a tag and a length in front. A field with the
 * value 0, false or empty is left out, and reads as that value. A reader skips an unknown optional field, and refuses
 * any other unknown field, kind or constant. It creates only the declared types. Thread-safe.
 */
public final class NumberedCodec {
    private static final int FIRST_BUFFER_BYTES = 64;
    private static final Map<Class<?>, Object> EMPTY_VALUES = Map.of(
            String.class,
            "",
            List.class,
            List.of(),
            byte[].class,
            new byte[0],
            int.class,
            0,
            long.class,
            0L,
            boolean.class,
            false);

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    /** A field, and its place in the constructor. */
    private record Part(int index, Numbered mark, Type type, Method accessor) {
        boolean isWritten(Object value) {
            return !Objects.deepEquals(value, EMPTY_VALUES.get(accessor.getReturnType()));
        }
    }

    private record Layout(Constructor<?> constructor, Map<Integer, Part> partsByNumber) {
        static Layout of(Class<?> type) {
            RecordComponent[] fields = type.getRecordComponents();
            Map<Integer, Part> parts = new TreeMap<>();
            for (int i = 0; i < fields.length; i++) {
                Numbered mark = Objects.requireNonNull(fields[i].getAnnotation(Numbered.class), fields[i]::toString);
                if (parts.put(mark.value(), new Part(i, mark, fields[i].getGenericType(), fields[i].getAccessor()))
                        != null) {
                    throw new IllegalArgumentException(type + " has the number " + mark.value() + " twice");
                }
            }
            try {
                return new Layout(
                        type.getConstructor(
                                Stream.of(fields).map(RecordComponent::getType).toArray(Class<?>[]::new)),
                        parts);
            } catch (NoSuchMethodException e) {
                throw new IllegalArgumentException(type + " is not public", e);
            }
        }
    }

    private NumberedCodec() {}

    /** Returns the bytes of a record. */
    public static byte[] encode(Record value) {
        try {
            return bytesOf(value.getClass(), value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot encode " + value.getClass().getSimpleName(), e);
        }
    }

    private static byte[] bytesOf(Type type, Object value) throws ReflectiveOperationException {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        Output out = new Output(FIRST_BUFFER_BYTES, ImageCodec.MAX_BYTES);
        switch (value) {
            case Number number -> out.writeVarLong(number.longValue(), false);
            case Boolean flag -> out.writeBoolean(flag);
            case String text -> out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
            case Enum<?> constant -> out.writeBytes(constant.name().getBytes(StandardCharsets.UTF_8));
            case List<?> list -> {
                for (Object element : list) {
                    writeSized(out, bytesOf(elementOf(type), element));
                }
            }
            default -> {
                if (((Class<?>) type).isInterface()) {
                    out.writeVarInt(numberOf(value.getClass()), true);
                }
                writeFields(out, value);
            }
        }
        return out.toBytes();
    }

    private static void writeFields(Output out, Object record) throws ReflectiveOperationException {
        for (Part part : LAYOUTS.get(record.getClass()).partsByNumber.values()) {
            Object value = part.accessor.invoke(record);
            if (part.isWritten(value)) {
                out.writeVarInt(part.mark.value() << 1 | (part.mark.optional() ? 1 : 0), true);
                writeSized(out, bytesOf(part.type, value));
            }
        }
    }

    private static void writeSized(Output out, byte[] bytes) {
        out.writeVarInt(bytes.length, true);
        out.writeBytes(bytes);
    }

    private static Type elementOf(Type list) {
        return ((ParameterizedType) list).getActualTypeArguments()[0];
    }

    private static int numberOf(Class<?> kind) {
        return Objects.requireNonNull(kind.getAnnotation(Numbered.class), kind::toString)
                .value();
    }

    /** Reads a record. Needs memory only in proportion to the bytes. */
    public static <T extends Record> T decode(Class<T> type, byte[] bytes) throws IOException {
        try {
            return type.cast(read(new Input(bytes), type));
        } catch (KryoException | ArithmeticException | ReflectiveOperationException e) {
            throw new IOException("the image has an invalid " + type.getSimpleName(), e);
        }
    }

    private static Object read(Input in, Type type) throws IOException, ReflectiveOperationException {
        if (type instanceof ParameterizedType) {
            List<Object> elements = new ArrayList<>();
            while (in.position() < in.limit()) {
                elements.add(read(nextSized(in), elementOf(type)));
            }
            return List.copyOf(elements);
        }
        Class<?> declared = (Class<?>) type;
        if (declared.isEnum()) {
            String name = new String(rest(in), StandardCharsets.UTF_8);
            return Stream.of(declared.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> unknown("a value", declared));
        }
        if (declared.isInterface()) {
            int number = in.readVarInt(true);
            return readFields(
                    in,
                    Stream.of(declared.getPermittedSubclasses())
                            .filter(kind -> numberOf(kind) == number)
                            .findFirst()
                            .orElseThrow(() -> unknown("kind " + number, declared)));
        }
        return switch (declared.getSimpleName()) {
            case "int", "Integer" -> Math.toIntExact(in.readVarLong(false));
            case "long", "Long" -> in.readVarLong(false);
            case "boolean" -> in.readBoolean();
            case "String" -> new String(rest(in), StandardCharsets.UTF_8);
            case "byte[]" -> rest(in);
            default -> readFields(in, declared);
        };
    }

    private static Object readFields(Input in, Class<?> type) throws IOException, ReflectiveOperationException {
        Layout layout = LAYOUTS.get(type);
        @Nullable Object[] values = new Object[layout.partsByNumber.size()];
        while (in.position() < in.limit()) {
            int tag = in.readVarInt(true);
            Input content = nextSized(in);
            Part part = layout.partsByNumber.get(tag >>> 1);
            if (part != null) {
                values[part.index] = read(content, part.type);
            } else if ((tag & 1) == 0) {
                throw unknown("field " + (tag >>> 1), type);
            }
        }
        for (Part part : layout.partsByNumber.values()) {
            if (values[part.index] == null) {
                values[part.index] = Optional.ofNullable(EMPTY_VALUES.get(part.accessor.getReturnType()))
                        .orElseThrow(() -> new IOException(
                                "the image lacks field " + part.mark.value() + " of " + type.getSimpleName()));
            }
        }
        return layout.constructor.newInstance(values);
    }

    private static IOException unknown(String part, Class<?> type) {
        return new IOException("the image needs " + part + " of " + type.getSimpleName()
                + ", which this release does not know; upgrade this node");
    }

    private static Input nextSized(Input in) {
        int length = in.readVarInt(true);
        if (length < 0 || length > in.limit() - in.position()) {
            throw new KryoException("a length exceeds its record");
        }
        Input part = new Input(in.getBuffer(), in.position(), length);
        in.skip(length);
        return part;
    }

    private static byte[] rest(Input in) {
        return in.readBytes(in.limit() - in.position());
    }

    /**
     * Returns all that a reader must know for any value of a record: its required fields, kinds and constants. The keys
     * are paths of numbers, and the values are names for people.
     */
    public static SequencedMap<String, String> vocabulary(Class<? extends Record> type, boolean withOptional) {
        SequencedMap<String, String> words = new LinkedHashMap<>();
        addWords(type, "", withOptional, words);
        return words;
    }

    private static void addWords(Type type, String path, boolean withOptional, Map<String, String> words) {
        if (!(type instanceof Class<?> declared)) {
            addWords(elementOf(type), path, withOptional, words);
        } else if (declared.isEnum()) {
            Stream.of(declared.getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .forEach(name -> words.put(path + "/" + name, name));
        } else if (declared.isSealed()) {
            for (Class<?> kind : declared.getPermittedSubclasses()) {
                words.put(path + "/" + numberOf(kind), kind.getSimpleName());
                addWords(kind, path + "/" + numberOf(kind), withOptional, words);
            }
        } else if (declared.isRecord()) {
            LAYOUTS.get(declared).partsByNumber.forEach((number, part) -> {
                if (withOptional || !part.mark.optional()) {
                    words.put(path + "/" + number, declared.getSimpleName() + "." + part.accessor.getName());
                    if (part.type instanceof Class<?>
                            || !elementOf(part.type).equals(declared)) { // a label contains labels
                        addWords(part.type, path + "/" + number, withOptional, words);
                    }
                }
            });
        }
    }

    /** Adds the keys of the {@link #vocabulary} that the bytes of a list use, if its field has this path. */
    static void addUsedPaths(List<? extends Record> values, String path, Set<String> paths) {
        try {
            for (Record value : values) {
                addUsedPaths(value.getClass(), value, path, paths);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read the field " + path, e);
        }
    }

    private static void addUsedPaths(Type type, Object value, String path, Set<String> paths)
            throws ReflectiveOperationException {
        paths.add(path);
        if (value instanceof Enum<?> constant) {
            paths.add(path + "/" + constant.name());
        } else if (value instanceof List<?> list) {
            for (Object element : list) {
                addUsedPaths(elementOf(type), element, path, paths);
            }
        } else if (value instanceof Record) {
            String own = ((Class<?>) type).isInterface() ? path + "/" + numberOf(value.getClass()) : path;
            paths.add(own);
            for (Part part : LAYOUTS.get(value.getClass()).partsByNumber.values()) {
                Object field = part.accessor.invoke(value);
                if (part.isWritten(field)) {
                    addUsedPaths(part.type, field, own + "/" + part.mark.value(), paths);
                }
            }
        }
    }
}
