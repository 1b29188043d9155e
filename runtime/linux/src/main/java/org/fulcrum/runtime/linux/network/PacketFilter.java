package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_NETLINK;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_UDP;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_RAW;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.linux.agent.DescriptorPool;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;

/** Tables of nftables that drop packets. Failures throw {@code KernelException}. */
public final class PacketFilter {
    private static final int NETLINK_NETFILTER = 12;
    private static final int BATCH_BEGIN = 16;
    private static final int BATCH_END = 17;
    private static final int TABLES = 10;
    private static final int NEW_TABLE = 0;
    private static final int DELETE_TABLE = 2;
    private static final int NEW_CHAIN = 3;
    private static final int NEW_RULE = 6;
    private static final int OWNED_BY_SOCKET = 2;
    private static final int BEFORE_ROUTING = 0;
    private static final int INPUT = 1;
    private static final int AFTER_ROUTING = 4;

    /** Before the tracking of connections, and so before the rules of the site. */
    private static final int PRIORITY = -310;

    private static final int INPUT_DEVICE = 4;
    private static final int OUTPUT_DEVICE = 5;
    private static final int PROTOCOL = 16;
    private static final int TRANSPORT_HEADER = 2;
    private static final int EQUAL = 0;
    private static final int DIFFERENT = 1;
    private static final int AT_LEAST = 5;
    private static final int DROP = 0;
    private static final int ACCEPT = 1;
    private static final int REGISTER = 1;
    private static final int LOOPBACK = 1;
    private static final int FIRST_USER_PORT = 1_024;
    private static final String CUT = "fulcrum-closed";

    private PacketFilter() {}

    /**
     * Drops the UDP packets for a port of this node that an ordinary user may have sent, here or on another node.
     *
     * @return a descriptor of the runtime. The table exists as long as that socket, and nobody else can remove the
     *     table
     */
    public static int guardPort(String table, int port) {
        int socket = NetworkNamespace.ofNode().socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER);
        int result = commit(
                socket, List.of(table(table, OWNED_BY_SOCKET), chain(table, INPUT), dropping(table, INPUT, tests -> {
                    load(tests, PROTOCOL);
                    compare(tests, EQUAL, new byte[] {IPPROTO_UDP});
                    loadPort(tests, Short.BYTES);
                    compare(tests, EQUAL, portBytes(port));
                    loadPort(tests, 0);
                    compare(tests, AT_LEAST, portBytes(FIRST_USER_PORT));
                })));
        if (result < 0) {
            Descriptors.close(socket);
        }
        Kernel.check(result, "adding a table of nftables");
        return socket;
    }

    /**
     * Drops all packets that enter or leave a namespace, except those of one TCP port. Programs see only loss. The call
     * may be repeated.
     */
    public static void close(NetworkNamespace namespace, int sparedPort) {
        List<NetlinkMessage> changes = new ArrayList<>(List.of(table(CUT, 0)));
        Map.of(BEFORE_ROUTING, INPUT_DEVICE, AFTER_ROUTING, OUTPUT_DEVICE)
                .forEach((hook, device) -> changes.addAll(List.of(
                        chain(CUT, hook),
                        accepting(hook, 0, sparedPort),
                        accepting(hook, Short.BYTES, sparedPort),
                        droppingOutside(hook, device))));
        change(namespace, changes, Errno.EEXIST);
    }

    /** Takes {@link #close} back. The call may be repeated. */
    public static void open(NetworkNamespace namespace) {
        change(namespace, List.of(message(DELETE_TABLE, 0).put(1, CUT)), Errno.ENOENT);
    }

    private static void change(NetworkNamespace namespace, List<NetlinkMessage> changes, int errnoIfDone) {
        try (DescriptorPool pool = new DescriptorPool()) {
            int result = commit(pool.add(namespace.socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER)), changes);
            Kernel.check(result == -errnoIfDone ? 0 : result, "changing a table of nftables");
        }
    }

    private static int commit(int socket, List<NetlinkMessage> changes) {
        ByteBuffer header = ints(TABLES << 24);
        List<NetlinkMessage> batch = new ArrayList<>(changes);
        batch.addFirst(new NetlinkMessage(BATCH_BEGIN, 0, header));
        batch.addLast(new NetlinkMessage(BATCH_END, 0, header));
        return NetlinkMessage.send(socket, batch);
    }

    // The plain numbers below are those of the attributes in linux/netfilter/nf_tables.h.

    private static NetlinkMessage message(int type, int flags) {
        return new NetlinkMessage(TABLES << 8 | type, flags | NetlinkMessage.ACKNOWLEDGE, ints(AF_INET));
    }

    private static NetlinkMessage table(String name, int flags) {
        return message(NEW_TABLE, NetlinkMessage.CREATE | NetlinkMessage.EXCLUSIVE)
                .put(1, name)
                .putBig(2, flags);
    }

    private static NetlinkMessage chain(String table, int hook) {
        return message(NEW_CHAIN, NetlinkMessage.CREATE)
                .put(1, table)
                .put(3, "hook" + hook)
                .nest(4, place -> place.putBig(1, hook).putBig(2, PRIORITY))
                .put(7, "filter");
    }

    private static NetlinkMessage droppingOutside(int hook, int device) {
        return dropping(CUT, hook, tests -> {
            load(tests, device);
            compare(tests, DIFFERENT, ints(LOOPBACK).array());
        });
    }

    private static NetlinkMessage accepting(int hook, int portOffset, int port) {
        return rule(CUT, hook, ACCEPT, tests -> {
            load(tests, PROTOCOL);
            compare(tests, EQUAL, new byte[] {IPPROTO_TCP});
            loadPort(tests, portOffset);
            compare(tests, EQUAL, portBytes(port));
        });
    }

    private static NetlinkMessage dropping(String table, int hook, Consumer<NetlinkMessage> tests) {
        return rule(table, hook, DROP, tests);
    }

    private static NetlinkMessage rule(String table, int hook, int action, Consumer<NetlinkMessage> tests) {
        return message(NEW_RULE, NetlinkMessage.CREATE | NetlinkMessage.APPEND)
                .put(1, table)
                .put(2, "hook" + hook)
                .nest(4, steps -> {
                    tests.accept(steps);
                    step(
                            steps,
                            "immediate",
                            verdict ->
                                    verdict.putBig(1, 0).nest(2, data -> data.nest(2, code -> code.putBig(1, action))));
                });
    }

    private static void step(NetlinkMessage steps, String name, Consumer<NetlinkMessage> data) {
        steps.nest(1, step -> step.put(1, name).nest(2, data));
    }

    private static void load(NetlinkMessage steps, int fact) {
        step(steps, "meta", data -> data.putBig(1, REGISTER).putBig(2, fact));
    }

    private static void loadPort(NetlinkMessage steps, int offset) {
        step(
                steps,
                "payload",
                data -> data.putBig(1, REGISTER)
                        .putBig(2, TRANSPORT_HEADER)
                        .putBig(3, offset)
                        .putBig(4, Short.BYTES));
    }

    private static void compare(NetlinkMessage steps, int relation, byte[] value) {
        step(steps, "cmp", data -> data.putBig(1, REGISTER).putBig(2, relation).nest(3, bytes -> bytes.put(1, value)));
    }

    private static byte[] portBytes(int port) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) port).array();
    }
}
