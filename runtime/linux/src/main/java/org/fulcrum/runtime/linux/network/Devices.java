package org.fulcrum.runtime.linux.network;

import static org.fulcrum.runtime.abi.SocketFlags.AF_BRIDGE;
import static org.fulcrum.runtime.abi.SocketFlags.AF_INET;
import static org.fulcrum.runtime.abi.SocketFlags.AF_NETLINK;
import static org.fulcrum.runtime.abi.SocketFlags.IPPROTO_TCP;
import static org.fulcrum.runtime.abi.SocketFlags.SOCK_RAW;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.ints;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.fulcrum.runtime.abi.Errno;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.KernelException;

/**
 * Changes the devices, addresses and routes of a namespace (rtnetlink(7)). Failures throw {@link KernelException}. Used
 * by one thread.
 */
public final class Devices implements AutoCloseable {
    private static final int NEW_LINK = 16;
    private static final int DELETE_LINK = 17;
    private static final int NEW_ADDRESS = 20;
    private static final int DELETE_ADDRESS = 21;
    private static final int NEW_ROUTE = 24;
    private static final int NEW_NEIGHBOUR = 28;
    private static final int NEW_RULE = 32;
    private static final int DELETE_RULE = 33;
    private static final int LINK_ADDRESS = 1;
    private static final int LINK_NAME = 3;
    private static final int LINK_MTU = 4;
    private static final int LINK_INFO = 18;
    private static final int LINK_NAMESPACE = 19;
    private static final int INFO_KIND = 1;
    private static final int INFO_DATA = 2;
    private static final int VETH_PEER = 1;
    private static final int VXLAN_ID = 1;
    private static final int VXLAN_LOCAL = 4;
    private static final int VXLAN_LEARNING = 7;
    private static final int VXLAN_SOURCE_PORTS = 10;
    private static final int VXLAN_PORT = 15;
    private static final int ADDRESS_LOCAL = 2;
    private static final int ADDRESS_BROADCAST = 4;
    private static final int ADDRESS_FLAGS = 8;
    private static final int NO_PREFIX_ROUTE = 0x200;
    private static final int ROUTE_TARGET = 1;
    private static final int ROUTE_DEVICE = 4;
    private static final int ROUTE_GATEWAY = 5;
    private static final int ROUTE_SOURCE = 7;
    private static final int GATEWAY_TABLE = 100;
    private static final int MAIN_TABLE = 254;
    private static final int LOCAL_TABLE = 255;
    private static final int RULE_TARGET = 1;
    private static final int RULE_PRIORITY = 6;
    private static final int RULE_PROTOCOL = 22;
    private static final int RULE_TARGET_PORTS = 24;
    private static final int USE_TABLE = 1;
    private static final int STATIC = 4;
    private static final int LINK_SCOPE = 253;
    private static final int UNICAST = 1;
    private static final int ON_LINK = 4;
    private static final int NEIGHBOUR_TARGET = 1;
    private static final int NEIGHBOUR_ADDRESS = 2;
    private static final int NEIGHBOUR_VNI = 7;
    private static final int PERMANENT = 0x80;
    private static final int OF_DEVICE = 2;
    private static final int UP = 1;
    private static final int SIOCGIFINDEX = 0x8933;
    private static final int NAME_BYTES = 16;
    private static final int IFREQ_BYTES = 40;

    /**
     * Only root can send from the ports below 1,024. Many of them let an adapter spread the connections over its
     * queues.
     */
    private static final short FIRST_SOURCE_PORT = 512;

    private static final short LAST_SOURCE_PORT = 1_023;

    private final int socket;

    /** A new device in a namespace. */
    public record Device(NetworkNamespace namespace, String name, byte[] mac, int mtu) {}

    public Devices(NetworkNamespace namespace) {
        socket = namespace.socket(AF_NETLINK, SOCK_RAW, 0);
    }

    private static ByteBuffer link(int index, int flags) {
        return ints(0, index, flags, flags);
    }

    private static NetlinkMessage request(int type, int flags, ByteBuffer header) {
        return new NetlinkMessage(type, flags | NetlinkMessage.ACKNOWLEDGE, header);
    }

    private static NetlinkMessage replacement(int type, ByteBuffer header) {
        return request(type, NetlinkMessage.CREATE | NetlinkMessage.REPLACE, header);
    }

    private void require(String action, NetlinkMessage message) {
        Kernel.check(NetlinkMessage.send(socket, List.of(message)), action);
    }

    private static NetlinkMessage describe(NetlinkMessage message, Device device) {
        return message.put(LINK_NAME, device.name)
                .put(LINK_ADDRESS, device.mac)
                .put(LINK_MTU, device.mtu)
                .put(LINK_NAMESPACE, device.namespace.caretaker().pid());
    }

    private void create(Device device, String kind, Consumer<NetlinkMessage> settings) {
        require(
                "creating a device of " + kind,
                describe(request(NEW_LINK, NetlinkMessage.CREATE | NetlinkMessage.EXCLUSIVE, link(0, 0)), device)
                        .nest(LINK_INFO, info -> info.put(INFO_KIND, kind).nest(INFO_DATA, settings)));
    }

    /** Creates a device of VXLAN. Its UDP socket stays in this namespace, at {@code host} and {@code port}. */
    public void createTunnel(Device device, int vni, InetAddress host, int port) {
        // Older kernels, such as 6.1, refuse a name that exists in this namespace, even for a device in another one.
        String firstName = "fulcrum" + vni;
        create(
                new Device(device.namespace, firstName, device.mac, device.mtu),
                "vxlan",
                data -> data.put(VXLAN_ID, vni)
                        .put(VXLAN_LOCAL, host.getAddress())
                        .put(VXLAN_LEARNING, new byte[] {0})
                        .put(
                                VXLAN_PORT,
                                ByteBuffer.allocate(Short.BYTES)
                                        .putShort((short) port)
                                        .array())
                        .put(
                                VXLAN_SOURCE_PORTS,
                                ByteBuffer.allocate(Integer.BYTES)
                                        .putShort(FIRST_SOURCE_PORT)
                                        .putShort(LAST_SOURCE_PORT)
                                        .array()));
        try (Devices owner = new Devices(device.namespace)) {
            owner.require(
                    "naming the device " + device.name,
                    request(NEW_LINK, 0, link(owner.index(firstName), 0)).put(LINK_NAME, device.name));
        }
    }

    /** Creates two devices that are connected with each other. */
    public void createPair(Device first, Device second) {
        create(first, "veth", data -> data.nest(VETH_PEER, peer -> describe(peer.putHeader(link(0, 0)), second)));
    }

    /** Returns the number of a device; empty if there is none with this name. */
    public OptionalInt find(String name) {
        ByteBuffer question = struct(IFREQ_BYTES).put(name.getBytes(StandardCharsets.US_ASCII));
        return RUNTIME.call(Nr.IOCTL, socket, SIOCGIFINDEX, question) == 0
                ? OptionalInt.of(question.getInt(NAME_BYTES))
                : OptionalInt.empty();
    }

    private int index(String name) {
        return find(name).orElseThrow(() -> new KernelException("finding the device " + name, Errno.ENODEV));
    }

    public void start(String device) {
        require("starting the device " + device, request(NEW_LINK, 0, link(index(device), UP)));
    }

    public void moveTo(String device, NetworkNamespace other) {
        require(
                "moving the device " + device,
                request(NEW_LINK, 0, link(index(device), 0))
                        .put(LINK_NAMESPACE, other.caretaker().pid()));
    }

    /** Removes a device if it exists. */
    public void remove(String device) {
        int unusedResult = NetlinkMessage.send(
                socket, List.of(request(DELETE_LINK, 0, link(0, 0)).put(LINK_NAME, device)));
    }

    private ByteBuffer address(String device, int prefixBits) {
        return ints(AF_INET | prefixBits << 8, index(device));
    }

    /** Adds an address, but no route to its network. */
    public void addAddress(String device, InetAddress address, int prefixBits) {
        NetlinkMessage message = replacement(NEW_ADDRESS, address(device, prefixBits))
                .put(ADDRESS_LOCAL, address.getAddress())
                .put(ADDRESS_FLAGS, NO_PREFIX_ROUTE);
        if (prefixBits < Integer.SIZE - 1) {
            message.putBig(
                    ADDRESS_BROADCAST, ByteBuffer.wrap(address.getAddress()).getInt() | -1 >>> prefixBits);
        }
        require("adding the address " + address.getHostAddress(), message);
    }

    public void removeAddress(String device, InetAddress address) {
        require(
                "removing the address " + address.getHostAddress(),
                request(DELETE_ADDRESS, 0, address(device, Integer.SIZE)).put(ADDRESS_LOCAL, address.getAddress()));
    }

    private NetlinkMessage route(int table, String device, int prefixBits, int scope, int flags, InetAddress source) {
        return replacement(
                        NEW_ROUTE,
                        ints(AF_INET | prefixBits << 8, table | STATIC << 8 | scope << 16 | UNICAST << 24, flags))
                .put(ROUTE_DEVICE, index(device))
                .put(ROUTE_SOURCE, source.getAddress());
    }

    private void setNeighbour(String device, InetAddress target, byte[] mac) {
        require(
                "adding the neighbour " + target.getHostAddress(),
                replacement(NEW_NEIGHBOUR, ints(AF_INET, index(device), PERMANENT))
                        .put(NEIGHBOUR_TARGET, target.getAddress())
                        .put(NEIGHBOUR_ADDRESS, mac));
    }

    /** Sends the packets for one address to a neighbour on a device. */
    public void setRoute(String device, InetAddress source, InetAddress target, byte[] mac) {
        setNeighbour(device, target, mac);
        require(
                "adding a route to " + target.getHostAddress(),
                route(MAIN_TABLE, device, Integer.SIZE, LINK_SCOPE, 0, source).put(ROUTE_TARGET, target.getAddress()));
    }

    /** Sends all other packets to a neighbour on a device. */
    public void setDefaultRoute(String device, InetAddress source, InetAddress gateway, byte[] mac) {
        setNeighbour(device, gateway, mac);
        for (int table : List.of(MAIN_TABLE, GATEWAY_TABLE)) {
            require(
                    "adding the default route",
                    route(table, device, 0, 0, ON_LINK, source).put(ROUTE_GATEWAY, gateway.getAddress()));
        }
    }

    private static NetlinkMessage rule(int type, int prefixBits, int table, int priority) {
        return request(type, 0, ints(AF_INET | prefixBits << 8, table | USE_TABLE << 24, 0))
                .put(RULE_PRIORITY, priority);
    }

    /** Lets the rules of {@link #sendToGateway} precede the namespace's own addresses. Must be called only once. */
    public void postponeOwnAddresses() {
        require("adding a routing rule", rule(NEW_RULE, 0, LOCAL_TABLE, 2));
        require("removing a routing rule", rule(DELETE_RULE, 0, LOCAL_TABLE, 0));
    }

    /** Sends the packets for a TCP port along the default route, even if their address has a route of its own. */
    public void sendToGateway(InetAddress target, int port) {
        require(
                "adding a routing rule for port " + port,
                rule(NEW_RULE, Integer.SIZE, GATEWAY_TABLE, 1)
                        .put(RULE_TARGET, target.getAddress())
                        .put(RULE_PROTOCOL, new byte[] {IPPROTO_TCP})
                        .put(RULE_TARGET_PORTS, port << Short.SIZE | port));
    }

    /** Lets a device of VXLAN send the frames for a neighbour to a host. */
    public void setTunnelEnd(String device, byte[] mac, InetAddress host, int vni) {
        require(
                "adding a route to " + host.getHostAddress(),
                replacement(NEW_NEIGHBOUR, ints(AF_BRIDGE, index(device), PERMANENT | OF_DEVICE << 16))
                        .put(NEIGHBOUR_ADDRESS, mac)
                        .put(NEIGHBOUR_TARGET, host.getAddress())
                        .put(NEIGHBOUR_VNI, vni));
    }

    @Override
    public void close() {
        Descriptors.close(socket);
    }
}
