package org.fulcrum.runtime.member.service;

import org.fulcrum.runtime.linux.net.LocalDatagram;

/** Reports the state of the node to systemd (sd_notify(3)). Does nothing if the node is no service. */
public final class ServiceState {
    /** systemd kills a stopping node this long after its last report, in microseconds. */
    private static final long STOP_EXTENSION_MICROS = 60_000_000;

    private ServiceState() {}

    /** Reports that the node answers commands. */
    public static void ready(String status) {
        send("READY=1\nSTATUS=" + status);
    }

    /** Reports that the node needs more time to stop. */
    public static void stopping(String status) {
        send("EXTEND_TIMEOUT_USEC=" + STOP_EXTENSION_MICROS + "\nSTATUS=" + status);
    }

    private static void send(String state) {
        String socket = System.getenv("NOTIFY_SOCKET");
        if (socket != null) {
            LocalDatagram.send(socket, state);
        }
    }
}
