package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.SocketFlags.MSG_DONTWAIT;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Nr;

/** A request of netlink(7) while it is built. Not thread-safe. */
final class NetlinkMessage {
    static final int REPLACE = 0x100;
    static final int EXCLUSIVE = 0x200;
    static final int CREATE = 0x400;
    static final int APPEND = 0x800;
    static final int ACKNOWLEDGE = 0x4;
    private static final int REQUEST = 0x1;
    private static final int NESTED = 0x8000;
    private static final int MAX_BYTES = 1_024;
    private final ByteBuffer bytes = struct(MAX_BYTES);

    NetlinkMessage(int type, int flags, ByteBuffer header) {
        bytes.putInt(0)
                .putShort((short) type)
                .putShort((short) (REQUEST | flags))
                .putLong(0)
                .put(head(header, header.capacity()));
    }

    NetlinkMessage put(int type, byte[] value) {
        bytes.putShort((short) (Integer.BYTES + value.length))
                .putShort((short) type)
                .put(value);
        bytes.position(Math.ceilDiv(bytes.position(), Integer.BYTES) * Integer.BYTES);
        return this;
    }

    NetlinkMessage put(int type, int value) {
        return put(type, ints(value).array());
    }

    NetlinkMessage put(int type, String value) {
        return put(type, (value + "\0").getBytes(StandardCharsets.US_ASCII));
    }

    /** Adds a number in the byte order of the network. */
    NetlinkMessage putBig(int type, int value) {
        return put(type, Integer.reverseBytes(value));
    }

    /** Adds a struct that begins the content of a nested attribute. */
    NetlinkMessage putHeader(ByteBuffer header) {
        bytes.put(head(header, header.capacity()));
        return this;
    }

    NetlinkMessage nest(int type, Consumer<NetlinkMessage> content) {
        int start = bytes.position();
        bytes.putShort((short) 0).putShort((short) (type | NESTED));
        content.accept(this);
        bytes.putShort(start, (short) (bytes.position() - start));
        return this;
    }

    byte[] toBytes() {
        return head(bytes.putInt(0, bytes.position()), bytes.position());
    }

    /**
     * Sends messages in one packet. Returns 0, or the first negative errno. The kernel answers before the call returns.
     */
    static int send(int socket, List<NetlinkMessage> messages) {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        messages.forEach(message -> packet.writeBytes(message.toBytes()));
        int result = (int) Math.min(0, RUNTIME.call(Nr.WRITE, socket, packet.toByteArray(), packet.size()));
        ByteBuffer answer = struct(2 * MAX_BYTES);
        while (RUNTIME.call(Nr.RECVFROM, socket, answer, answer.capacity(), MSG_DONTWAIT) > 0) {
            result = result == 0 ? answer.getInt(16) : result;
        }
        return result;
    }
}
