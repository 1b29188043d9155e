package org.fulcrum.lab;

import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** A server in the network of a lab that belongs to no node (testing/lab/server.py). */
public record OutsideServer(Process process, String host, int port) implements AutoCloseable {
    /** Returns when the server listens. */
    public static OutsideServer start(Lab lab) throws IOException {
        Process process = lab.startOutsideNodes(
                lab.stateDirectory().resolve("server.log"),
                "/usr/bin/python3",
                Checkout.own().resolve("testing/lab/server.py").toString());
        List<String> words =
                List.of(Objects.requireNonNull(process.inputReader().readLine(), "the server has not started")
                        .split(" ", -1));
        return new OutsideServer(process, words.getFirst(), Integer.parseInt(words.getLast()));
    }

    /** Returns shell commands that set {@code $HOST} and {@code $PORT}. */
    public String setup() {
        return "export HOST=" + host + " PORT=" + port + "; ";
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
    }
}
