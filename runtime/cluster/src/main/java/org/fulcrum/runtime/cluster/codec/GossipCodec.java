package org.fulcrum.runtime.cluster.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameHeader;
import org.fulcrum.runtime.abi.CpuFeatures;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.cluster.message.AddressedEntry;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.core.gossip.GossipEntry;
import org.fulcrum.runtime.core.gossip.MemberTable;
import org.fulcrum.runtime.platform.NodeReading;
import org.jgroups.util.UUID;

/**
 * Encodes and decodes gossip windows. A window has up to 32 entries of the sender's member table. On the wire, a window
 * is one little-endian frame with the entries one after another. The fields of an entry are listed in
 * runtime/cluster/protocols.md; a test checks that the list matches this class. The decoder checks each length against
 * the remaining bytes before it reads further.
 */
public final class GossipCodec {
    /** Frame type of a gossip window. */
    static final int WINDOW = 1;

    /** Size of the fixed part of an entry, which comes before the name, in bytes. */
    static final int FIXED_BYTES = 145;

    /** Max length of a text in an entry, in bytes. */
    static final int MAX_TEXT_BYTES = 255;

    /** Max number of words with processor features in an entry. Each word has 64 features. */
    static final int MAX_CPU_WORDS = 8;

    /** Max payload size, in bytes: the number of entries in one byte, then entries of max length. */
    static final int MAX_PAYLOAD_BYTES =
            1 + MemberTable.WINDOW_ENTRIES * (FIXED_BYTES + 3 * MAX_TEXT_BYTES + MAX_CPU_WORDS * Long.BYTES);

    private static final int FAREWELL = 1;
    private static final int OBSERVER = 2;
    private static final int STATE_SHIFT = 2;
    private static final List<NodeAvailability.State> STATES = List.of(NodeAvailability.State.values());
    private static final int ALL_FLAGS = FAREWELL | OBSERVER | 3 << STATE_SHIFT;
    private static final long MAX_UNSIGNED_INT = 0xffff_ffffL;

    private GossipCodec() {}

    /**
     * Returns whether a message is a gossip frame. The first byte of such a frame is never used as a message number in
     * {@link WireTable}.
     */
    public static boolean isGossip(byte[] bytes, int offset, int length) {
        return length >= 2 && bytes[offset] == (byte) FrameHeader.MAGIC && bytes[offset + 1] == FrameHeader.MAGIC >> 8;
    }

    /**
     * Encodes a window.
     *
     * @param number sequence number of the window, counted by the sender
     * @throws WireException if the window has too many entries, a text is too long, or an entry has too many processor
     *     features
     */
    public static byte[] encode(long number, List<AddressedEntry> window) throws WireException {
        if (window.size() > MemberTable.WINDOW_ENTRIES) {
            throw new WireException(
                    "the gossip window has " + window.size() + " entries, max is " + MemberTable.WINDOW_ENTRIES);
        }
        ByteBuffer out = ByteBuffer.allocate(FrameHeader.BYTES + MAX_PAYLOAD_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .position(FrameHeader.BYTES)
                .put((byte) window.size());
        for (AddressedEntry entry : window) {
            write(out, entry);
        }
        int end = out.position();
        new FrameHeader(WINDOW, end - FrameHeader.BYTES, number).encode(out.position(0));
        byte[] bytes = new byte[end];
        out.get(0, bytes);
        return bytes;
    }

    private static void write(ByteBuffer out, AddressedEntry entry) throws WireException {
        GossipEntry<NodeReport> gossipEntry = entry.gossipEntry();
        byte[] name = text(gossipEntry.name());
        byte[] address = text(gossipEntry.report().map(NodeReport::address).orElse(""));
        byte[] site = text(gossipEntry.report().map(NodeReport::site).orElse(""));
        List<Long> cpu = gossipEntry.report().map(r -> r.cpu().bits()).orElse(List.of());
        if (cpu.size() > MAX_CPU_WORDS) {
            throw new WireException(
                    "a gossip entry has " + cpu.size() + " words of CPU features, max is " + MAX_CPU_WORDS);
        }
        out.putLong(gossipEntry.incarnation());
        out.putLong(gossipEntry.sequence());
        out.putInt((int) Math.clamp(gossipEntry.changes(), 0, MAX_UNSIGNED_INT));
        out.putInt((int) gossipEntry.ageMillis());
        out.putInt(gossipEntry
                .report()
                .map(r -> r.withoutLists().unlistedProcesses())
                .orElse(0));
        out.put((byte) flags(gossipEntry));
        out.put((byte) name.length);
        out.put((byte) address.length);
        out.put((byte) cpu.size());
        out.putLong(entry.address().getMostSignificantBits());
        out.putLong(entry.address().getLeastSignificantBits());
        reading(out, gossipEntry.report().map(NodeReport::reading).orElse(NodeReading.NONE));
        out.putDouble(gossipEntry.report().map(NodeReport::foreignDemand).orElse(0.0));
        out.put((byte) site.length);
        out.put(name).put(address).put(site);
        cpu.forEach(out::putLong);
    }

    private static int flags(GossipEntry<NodeReport> gossipEntry) {
        return gossipEntry
                .report()
                .map(r -> (r.observer() ? OBSERVER : 0)
                        | STATES.indexOf(r.availability().state()) << STATE_SHIFT)
                .orElse(FAREWELL);
    }

    private static void reading(ByteBuffer out, NodeReading r) {
        out.putDouble(r.cpuCount());
        out.putDouble(r.cpuMegahertz());
        out.putDouble(r.speed());
        out.putDouble(r.load());
        out.putDouble(r.demand());
        out.putLong(r.memoryTotalBytes());
        out.putLong(r.memoryAvailableBytes());
        out.putDouble(r.cpuPressurePercent());
        out.putDouble(r.memoryPressurePercent());
        out.putDouble(r.ioPressurePercent());
        out.putDouble(r.memoryStall());
    }

    private static byte[] text(String text) throws WireException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_TEXT_BYTES) {
            throw new WireException(
                    "a text in a gossip entry has " + bytes.length + " bytes, max is " + MAX_TEXT_BYTES);
        }
        return bytes;
    }

    /**
     * Decodes the window in {@code length} bytes from {@code offset}.
     *
     * @throws WireException if these bytes are not exactly one valid window
     */
    public static List<AddressedEntry> decode(byte[] bytes, int offset, int length) throws WireException {
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length).slice().order(ByteOrder.LITTLE_ENDIAN);
        FrameHeader header = header(in);
        if (header.type() != WINDOW || header.length() != in.remaining() || !in.hasRemaining()) {
            throw new WireException("gossip frame of type " + header.type() + " states " + header.length()
                    + " bytes, but has " + in.remaining());
        }
        int count = Byte.toUnsignedInt(in.get());
        if (count > MemberTable.WINDOW_ENTRIES || count * FIXED_BYTES > in.remaining()) {
            throw new WireException(
                    "the gossip window states " + count + " entries, but has only " + in.remaining() + " bytes");
        }
        List<AddressedEntry> window = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            window.add(read(in));
        }
        return window; // a later release may have appended fields after the entries
    }

    private static FrameHeader header(ByteBuffer in) throws WireException {
        try {
            return FrameHeader.decode(in, MAX_PAYLOAD_BYTES);
        } catch (FrameException malformed) {
            throw new WireException("malformed gossip: " + malformed.getMessage(), malformed);
        }
    }

    private static AddressedEntry read(ByteBuffer in) throws WireException {
        requireBytes(in, FIXED_BYTES);
        long incarnation = in.getLong();
        long sequence = in.getLong();
        long changes = Integer.toUnsignedLong(in.getInt());
        long ageMillis = Integer.toUnsignedLong(in.getInt());
        int unlistedProcesses = in.getInt();
        int flags = in.get();
        int nameBytes = Byte.toUnsignedInt(in.get());
        int addressBytes = Byte.toUnsignedInt(in.get());
        int cpuWords = Byte.toUnsignedInt(in.get());
        UUID member = new UUID(in.getLong(), in.getLong());
        NodeReading reading = reading(in);
        double foreignDemand = in.getDouble();
        int siteBytes = Byte.toUnsignedInt(in.get());
        if ((flags & ~ALL_FLAGS) != 0 || unlistedProcesses < 0 || cpuWords > MAX_CPU_WORDS) {
            throw new WireException("invalid gossip entry: flags " + flags + ", " + unlistedProcesses
                    + " unlisted processes, " + cpuWords + " words of CPU features");
        }
        requireBytes(in, nameBytes + addressBytes + siteBytes + cpuWords * Long.BYTES);
        String name = text(in, nameBytes);
        String address = text(in, addressBytes);
        String site = text(in, siteBytes);
        CpuFeatures cpu = cpu(in, cpuWords);
        boolean observer = (flags & OBSERVER) != 0;
        Optional<NodeReport> report = (flags & FAREWELL) != 0
                ? Optional.empty()
                : Optional.of(new NodeReport(
                        name,
                        incarnation,
                        sequence,
                        observer,
                        address,
                        reading,
                        List.of(),
                        List.of(),
                        List.of(),
                        unlistedProcesses,
                        cpu,
                        changes,
                        NodeAvailability.of(STATES.get(flags >> STATE_SHIFT)),
                        List.of(),
                        site,
                        List.of(),
                        foreignDemand));
        return new AddressedEntry(new GossipEntry<>(name, incarnation, sequence, changes, ageMillis, report), member);
    }

    private static void requireBytes(ByteBuffer in, int bytes) throws WireException {
        if (bytes > in.remaining()) {
            throw new WireException(
                    "a gossip entry needs " + bytes + " bytes, but only " + in.remaining() + " are left");
        }
    }

    private static NodeReading reading(ByteBuffer in) {
        return new NodeReading(
                in.getDouble(),
                in.getDouble(),
                in.getDouble(),
                in.getDouble(),
                in.getDouble(),
                in.getLong(),
                in.getLong(),
                in.getDouble(),
                in.getDouble(),
                in.getDouble(),
                in.getDouble());
    }

    private static String text(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static CpuFeatures cpu(ByteBuffer in, int words) {
        List<Long> bits = new ArrayList<>(words);
        for (int i = 0; i < words; i++) {
            bits.add(in.getLong());
        }
        return CpuFeatures.ofBits(bits);
    }
}
