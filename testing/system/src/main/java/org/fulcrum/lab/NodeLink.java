package org.fulcrum.lab;

import java.util.Collection;

/** The network link of a lab node. */
public record NodeLink(Lab lab, String node) {
    /** A hardware address that no node has. */
    private static final String NOBODY = "02:00:00:00:00:00";

    /** Disconnects the node from the network. */
    public void cut() {
        run("ip link set eth0 down");
    }

    /** Connects the node again after {@link #cut}. */
    public void restore() {
        run("ip link set eth0 up");
    }

    /** Drops all packets from this node to the given nodes. The packets of the other direction still arrive. */
    public void dropPacketsTo(Collection<String> others) {
        others.forEach(other -> run("ip neigh replace " + addressOf(other) + " lladdr " + NOBODY + " dev eth0"));
    }

    /** Delivers packets again after {@link #dropPacketsTo}. */
    public void deliverPackets() {
        run("ip neigh flush dev eth0 nud permanent");
    }

    private String addressOf(String other) {
        String line =
                lab.exec(other, "ip", "-4", "-brief", "address", "show", "eth0").requireSuccess();
        return line.split("\\s+")[2].split("/")[0];
    }

    private void run(String command) {
        lab.exec(node, command.split(" ")).requireSuccess();
    }
}
