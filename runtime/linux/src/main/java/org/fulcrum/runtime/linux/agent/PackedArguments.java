package org.fulcrum.runtime.linux.agent;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The arguments of {@link SystemCalls#call} as six registers, and the data to which the registers point. */
final class PackedArguments {
    private final long address;
    private final Object[] arguments;
    private final long[] registers = new long[6];
    private final byte[] data;

    /** Packs the arguments. The data must be copied to {@code address}. */
    PackedArguments(long address, Object[] arguments) {
        this.address = address;
        this.arguments = arguments;
        data = new byte[bytesOf(arguments)];
        int offset = 0;
        for (int i = 0; i < arguments.length; i++) {
            registers[i] = address + offset;
            switch (arguments[i]) {
                case String text ->
                    System.arraycopy(text.getBytes(StandardCharsets.ISO_8859_1), 0, data, offset, text.length());
                case byte[] bytes -> System.arraycopy(bytes, 0, data, offset, bytes.length);
                case ByteBuffer struct -> struct.get(0, data, offset, struct.capacity());
                default -> registers[i] = ((Number) arguments[i]).longValue();
            }
            offset += alignedBytes(arguments[i]);
        }
    }

    static int bytesOf(Object[] arguments) {
        int sum = 0;
        for (Object argument : arguments) {
            sum += alignedBytes(argument);
        }
        return sum;
    }

    private static int alignedBytes(Object argument) {
        int bytes = switch (argument) {
            case String text -> text.length() + 1;
            case byte[] array -> array.length;
            case ByteBuffer struct -> struct.capacity();
            default -> 0;
        };
        return Math.ceilDiv(bytes, Long.BYTES) * Long.BYTES;
    }

    long[] registers() {
        return registers;
    }

    byte[] data() {
        return data;
    }

    /** Copies the data after the call into the structs among the arguments. */
    void takeResults(byte[] after) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof ByteBuffer struct) {
                struct.put(0, after, (int) (registers[i] - address), struct.capacity());
            }
        }
    }
}
