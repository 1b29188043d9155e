package org.fulcrum.runtime.abi;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The vdso, which is an ELF image with functions that the kernel maps into every process (vdso(7), elf(5)). The offsets
 * of the functions differ between kernels, and a program looks them up only once, at its start. Immutable.
 */
public final class VdsoImage {
    /** Name of the function that reads a clock. */
    public static final String CLOCK_GETTIME = "__vdso_clock_gettime";

    private static final int SECTION_TABLE = 40;
    private static final int SECTION_ENTRY_BYTES = 58;
    private static final int SECTION_ENTRIES = 60;
    private static final int SECTION_TYPE = 4;
    private static final int SECTION_OFFSET = 24;
    private static final int SECTION_BYTES = 32;
    private static final int SECTION_LINK = 40;
    private static final int SHT_DYNSYM = 11;
    private static final int SYMBOL_BYTES = 24;
    private static final int SYMBOL_KIND = 4;
    private static final int SYMBOL_VALUE = 8;
    private static final int STT_FUNC = 2;
    private static final int KIND_MASK = 15;

    /** System calls that can replace the functions of the image. They have the same arguments. */
    private static final Map<String, Integer> CALLS = Map.of(
            CLOCK_GETTIME,
            Nr.CLOCK_GETTIME,
            "__vdso_clock_getres",
            Nr.CLOCK_GETRES,
            "__vdso_gettimeofday",
            Nr.GETTIMEOFDAY,
            "__vdso_time",
            Nr.TIME,
            "__vdso_getcpu",
            Nr.GETCPU,
            "__vdso_getrandom",
            Nr.GETRANDOM);

    private final byte[] bytes;
    private final SortedMap<String, Integer> functions;

    /**
     * Parses an image.
     *
     * @param bytes the whole image, as it is mapped
     */
    public VdsoImage(byte[] bytes) {
        this.bytes = bytes.clone();
        functions = functions(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN));
    }

    private static SortedMap<String, Integer> functions(ByteBuffer elf) {
        SortedMap<String, Integer> found = new TreeMap<>();
        int table = (int) elf.getLong(SECTION_TABLE);
        int entry = elf.getShort(SECTION_ENTRY_BYTES);
        for (int i = 0; i < elf.getShort(SECTION_ENTRIES); i++) {
            int section = table + i * entry;
            if (elf.getInt(section + SECTION_TYPE) == SHT_DYNSYM) {
                int names = (int) elf.getLong(table + elf.getInt(section + SECTION_LINK) * entry + SECTION_OFFSET);
                int first = (int) elf.getLong(section + SECTION_OFFSET);
                int end = first + (int) elf.getLong(section + SECTION_BYTES);
                for (int symbol = first; symbol < end; symbol += SYMBOL_BYTES) {
                    if ((elf.get(symbol + SYMBOL_KIND) & KIND_MASK) == STT_FUNC) {
                        found.put(text(elf, names + elf.getInt(symbol)), (int) elf.getLong(symbol + SYMBOL_VALUE));
                    }
                }
            }
        }
        return found;
    }

    private static String text(ByteBuffer elf, int at) {
        int end = at;
        while (elf.get(end) != 0) {
            end++;
        }
        byte[] name = new byte[end - at];
        elf.get(at, name);
        return new String(name, StandardCharsets.US_ASCII);
    }

    /** Returns the bytes of the image. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the offsets of the functions, by name. */
    public SortedMap<String, Integer> functions() {
        return functions;
    }

    /**
     * Returns whether both images have the same size, and the same functions at the same offsets. A program that was
     * started with one image can then use the other image.
     */
    public boolean hasSameFunctions(VdsoImage other) {
        return bytes.length == other.bytes.length && functions.equals(other.functions);
    }

    /**
     * Returns a copy of this image for a process on another kernel. Each function jumps to the function of the same
     * name in that kernel's own image. If that image lacks the function, the copy makes a system call instead. The copy
     * also makes a system call for {@code getrandom}. Only the kernel that created this function's state in the
     * program's memory can use the state.
     *
     * @param host image of the other kernel
     * @param at address at which that image is mapped
     */
    public byte[] redirectTo(VdsoImage host, long at) {
        ByteBuffer copy = ByteBuffer.wrap(bytes.clone()).order(ByteOrder.LITTLE_ENDIAN);
        functions.forEach((name, offset) -> {
            Integer target = host.functions.get(name);
            copy.position(offset);
            if (target != null && !name.endsWith("getrandom")) {
                jump(copy, at + target);
            } else {
                String fullName = name.startsWith("__vdso_") ? name : "__vdso_" + name;
                call(copy, CALLS.getOrDefault(fullName, -1));
            }
        });
        return copy.array();
    }

    /** Writes {@code jmp *0(%rip)} and the target address. */
    private static void jump(ByteBuffer code, long to) {
        code.put((byte) 0xff).put((byte) 0x25).putInt(0).putLong(to);
    }

    /** Writes {@code mov $nr, %eax; syscall; ret}. A call that does not exist fails with ENOSYS. */
    private static void call(ByteBuffer code, int nr) {
        code.put(Opcodes.MOV_EAX).putInt(nr).putShort(Opcodes.SYSCALL).put((byte) 0xc3);
    }
}
