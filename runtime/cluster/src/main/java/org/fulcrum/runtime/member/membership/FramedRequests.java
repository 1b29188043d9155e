package org.fulcrum.runtime.member.membership;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.fulcrum.runtime.cluster.codec.WireCodec;
import org.fulcrum.runtime.cluster.message.RequestStream;
import org.fulcrum.runtime.linux.net.FrameStream;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.wire.Frames;
import org.fulcrum.runtime.wire.StreamClient;
import org.fulcrum.runtime.wire.StreamServer;

/** Carries requests and answers between members as frames on the stream port. */
public final class FramedRequests implements RequestStream {
    /** Type of all frames on such a connection. */
    private static final int MESSAGE = 80;

    private final FrameStream stream;

    private FramedRequests(FrameStream stream, int maxReceivedBytes) {
        this.stream = stream;
        stream.limit(maxReceivedBytes);
    }

    /** Returns an opener that connects to other nodes with these credentials. */
    public static RequestStream.Opener opener(Credentials credentials) {
        StreamClient client = new StreamClient(credentials);
        return to -> new FramedRequests(
                client.open(to.host(), to.port(), to.node(), Frames.PURPOSE_REQUESTS), WireCodec.MAX_ANSWER_BYTES);
    }

    /** Passes the connections for requests from a stream port to a server. */
    public static void serve(StreamServer port, Consumer<RequestStream> server) {
        port.serve(Frames.PURPOSE_REQUESTS, stream -> server.accept(new FramedRequests(stream, WireCodec.MAX_BYTES)));
    }

    @Override
    public Optional<Identity> peer() {
        return stream.peer();
    }

    @Override
    public String peerAddress() throws IOException {
        return stream.socket().peerAddress();
    }

    @Override
    public void send(byte[] message) throws IOException {
        stream.send(MESSAGE, 0, message);
    }

    @Override
    public byte[] receive() throws IOException {
        stream.receive();
        if (stream.type() != MESSAGE) {
            throw new IOException("received a frame of type " + stream.type() + " instead of a request or answer");
        }
        return stream.payload();
    }

    @Override
    public void close() {
        stream.close();
    }
}
