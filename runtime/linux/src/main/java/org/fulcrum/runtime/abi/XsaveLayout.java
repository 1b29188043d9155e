package org.fulcrum.runtime.abi;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;

/**
 * Layout of the floating-point and vector state in a processor's XSAVE area. The parts and their places differ between
 * processor models (Intel's manual, volume 1, "XSAVE area"). Between nodes, the state is sent in a common layout with
 * the places that most processors use. Immutable.
 */
public final class XsaveLayout {
    /**
     * A part of the XSAVE area.
     *
     * @param offset offset in bytes
     * @param bytes size in bytes
     */
    public record Part(int offset, int bytes) {
        private int end() {
            return offset + bytes;
        }
    }

    /**
     * Number of the part with the protection keys. It belongs to the state of every program, even of a program without
     * keys.
     */
    private static final int PKRU = 9;

    private static final Part PKRU_PART = new Part(2688, 8);

    private static final int TILE_DATA = 18;

    /** The configuration and the data of the tiles of AMX. */
    private static final long TILE_PARTS = 1L << 17 | 1L << TILE_DATA;

    private static final int LEGACY_BYTES = 464;

    /**
     * Offset in an XSAVE area of the kernel's mask of existing parts (arch/x86/kernel/fpu/xstate.c,
     * xstate_fx_sw_bytes).
     */
    private static final int PRESENT_PARTS_OFFSET = 464;

    private static final int USED_PARTS_OFFSET = 512;
    private static final int HEADER_END = 576;
    private static final int LEGACY_PARTS = 3;

    private static final Map<Integer, Part> COMMON = Map.of(
            2,
            new Part(576, 256),
            3,
            new Part(960, 64),
            4,
            new Part(1024, 64),
            5,
            new Part(1088, 64),
            6,
            new Part(1152, 512),
            7,
            new Part(1664, 1024),
            PKRU,
            PKRU_PART,
            17,
            new Part(2752, 64),
            18,
            new Part(2816, 8192),
            19,
            new Part(960, 128));

    private static final int COMMON_END = 11_008;

    /**
     * Places of a part in the processor's own layout and in the common layout.
     *
     * @param bit its bit in the masks of the kernel and the processor
     * @param own its place on this processor
     * @param common its place in the common layout
     */
    private record Place(long bit, Part own, Part common) {}

    private final List<Place> places;
    private final int commonBytes;

    /**
     * Creates the layout of a processor.
     *
     * @param parts its parts by number, beginning with 2
     */
    public XsaveLayout(Map<Integer, Part> parts) {
        places = parts.entrySet().stream()
                .map(e -> new Place(1L << e.getKey(), e.getValue(), common(e.getKey(), e.getValue())))
                .toList();
        commonBytes = places.stream().mapToInt(p -> p.common().end()).reduce(HEADER_END, Math::max);
    }

    /**
     * Returns the place of a part in the common layout. Newer parts come after all others, in the processor's own
     * order.
     */
    private static Part common(int number, Part own) {
        return COMMON.getOrDefault(number, new Part(COMMON_END + own.offset(), own.bytes()));
    }

    /** Returns a copy of a state in the common layout, in which no protection key denies an access. */
    public static byte[] withAccessToAllKeys(byte[] state) {
        byte[] copy = state.clone();
        ByteBuffer fields = ByteBuffer.wrap(copy).order(ByteOrder.LITTLE_ENDIAN);
        if ((fields.getLong(PRESENT_PARTS_OFFSET) & 1L << PKRU) != 0 && PKRU_PART.end() <= copy.length) {
            fields.putInt(PKRU_PART.offset(), 0);
            fields.putLong(USED_PARTS_OFFSET, fields.getLong(USED_PARTS_OFFSET) | 1L << PKRU);
        }
        return copy;
    }

    /** Returns whether a thread with this state in the common layout has data in the tiles of AMX. */
    public static boolean usesTiles(byte[] state) {
        return state.length >= HEADER_END && (mask(state, USED_PARTS_OFFSET) & 1L << TILE_DATA) != 0;
    }

    private static long mask(byte[] state, int offset) {
        return ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN).getLong(offset);
    }

    /**
     * Returns whether this processor has registers that the processor of a state lacked. The tiles of AMX do not count,
     * because they are saved only for programs that ask for them.
     *
     * @param area an area of this processor, which shows the parts that the kernel has enabled
     */
    public static boolean hasMoreRegisters(byte[] area, byte[] state) {
        return (mask(area, PRESENT_PARTS_OFFSET) & ~mask(state, PRESENT_PARTS_OFFSET) & ~TILE_PARTS & ~(1L << PKRU))
                != 0;
    }

    /** Returns the size of this processor's area without the tiles of AMX, in bytes. */
    public int bytesWithoutTiles() {
        return places.stream()
                .filter(p -> (p.bit() & TILE_PARTS) == 0)
                .mapToInt(p -> p.own().end())
                .reduce(HEADER_END, Math::max);
    }

    /** Converts an area of this processor to the common layout. */
    public byte[] toCommonLayout(byte[] area) {
        byte[] state = new byte[commonBytes];
        System.arraycopy(area, 0, state, 0, HEADER_END);
        for (Place p : places) {
            if (p.own().end() <= area.length) {
                System.arraycopy(
                        area,
                        p.own().offset(),
                        state,
                        p.common().offset(),
                        p.own().bytes());
            }
        }
        return state;
    }

    /**
     * Converts a state in the common layout to an area for a thread on this processor.
     *
     * @param state the state in the common layout
     * @param current current area of the thread. If the state has no protection keys, those of the thread stay. Its
     *     other parts become unused, because the program has reserved no room to save them.
     */
    public byte[] toProcessorLayout(byte[] state, byte[] current) {
        if (state.length == current.length && state.length != commonBytes) {
            return state; // release 0.0 stored the state in this processor's own layout
        }
        ByteBuffer from = ByteBuffer.wrap(state).order(ByteOrder.LITTLE_ENDIAN);
        byte[] area = current.clone();
        ByteBuffer to = ByteBuffer.wrap(area).order(ByteOrder.LITTLE_ENDIAN);
        System.arraycopy(state, 0, area, 0, LEGACY_BYTES);
        long copied = LEGACY_PARTS;
        for (Place p : places) {
            boolean isPresent = (from.getLong(PRESENT_PARTS_OFFSET) & p.bit()) != 0
                    && p.common().end() <= state.length;
            if (isPresent && p.own().end() <= area.length) {
                System.arraycopy(
                        state,
                        p.common().offset(),
                        area,
                        p.own().offset(),
                        p.own().bytes());
                copied |= p.bit();
            }
        }
        to.putLong(
                USED_PARTS_OFFSET,
                from.getLong(USED_PARTS_OFFSET) & copied | to.getLong(USED_PARTS_OFFSET) & ~copied & 1L << PKRU);
        return area;
    }
}
