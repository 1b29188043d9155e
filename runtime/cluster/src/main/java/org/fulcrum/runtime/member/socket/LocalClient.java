package org.fulcrum.runtime.member.socket;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** The client side of a node's local socket. Not thread-safe. */
public final class LocalClient implements AutoCloseable {
    private final SocketChannel channel;
    private final BufferedReader reader;

    private LocalClient(SocketChannel channel) {
        this.channel = channel;
        this.reader = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
    }

    /**
     * Connects to a node.
     *
     * @throws NoNodeException if no node listens on this socket
     */
    public static LocalClient connect(Path socket) throws NoNodeException {
        try {
            SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                channel.connect(UnixDomainSocketAddress.of(socket));
                return new LocalClient(channel);
            } catch (IOException | RuntimeException refused) {
                channel.close();
                throw refused;
            }
        } catch (IOException | RuntimeException unreachable) {
            throw new NoNodeException(socket, unreachable);
        }
    }

    /**
     * Sends a request and waits for the answer.
     *
     * @param progress receives the lines that the node sends before the answer
     * @throws IOException if the node closed the connection or sent an invalid answer
     */
    public JsonObject ask(JsonObject request, Consumer<JsonObject> progress) throws IOException {
        Optional<IOException> notSent = send(request);
        while (true) {
            JsonObject answer;
            try {
                answer = readLine();
            } catch (IOException noAnswer) {
                throw notSent.orElse(noAnswer);
            }
            if (answer.has("ok")) {
                return answer;
            }
            progress.accept(answer);
        }
    }

    /**
     * Sends a request. Returns the error if the node has closed the connection. There can still be an answer, because a
     * busy node refuses a caller without reading the request.
     */
    private Optional<IOException> send(JsonObject request) {
        ByteBuffer line = ByteBuffer.wrap((request + "\n").getBytes(StandardCharsets.UTF_8));
        try {
            while (line.hasRemaining()) {
                channel.write(line);
            }
            return Optional.empty();
        } catch (IOException closed) {
            return Optional.of(closed);
        }
    }

    private JsonObject readLine() throws IOException {
        try {
            String line = reader.readLine();
            if (line == null) {
                throw new IOException("the node closed the connection");
            }
            return JsonParser.parseString(line).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException | UncheckedIOException nonsense) {
            throw new IOException("cannot read the answer of the node: " + nonsense.getMessage(), nonsense);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException alreadyGone) {
            // the channel is closed already
        }
    }
}
