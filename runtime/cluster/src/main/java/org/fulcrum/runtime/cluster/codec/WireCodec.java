package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.Pool;
import java.util.function.Consumer;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.json.RequestJson;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Envelope;
import org.fulcrum.runtime.security.Caller;
import org.jspecify.annotations.Nullable;

/** Encodes control messages to bytes and decodes them. Thread-safe: the Kryo instances are pooled. */
public final class WireCodec {
    /** Max size of a sent or received message other than an answer, in bytes. */
    public static final int MAX_BYTES = 64 * 1024;

    /** Max size of an answer, in bytes. Some answers list all programs of a node. */
    public static final int MAX_ANSWER_BYTES = 4 << 20;

    static {
        // Kryo's Unsafe buffers are not used here. This setting stops Kryo from checking for them, because the check
        // makes new JVMs print warnings.
        System.setProperty("kryo.unsafe", "false");
    }

    private static final int FIRST_BUFFER_BYTES = 512;
    private static final int MAX_POOLED = 4;

    private final Pool<Kryo> kryos = new Pool<>(true, false, MAX_POOLED) {
        @Override
        protected Kryo create() {
            return newKryo();
        }
    };

    private static Kryo newKryo() {
        Kryo kryo = new Kryo();
        kryo.setRegistrationRequired(true);
        kryo.setReferences(false);
        kryo.setMaxDepth(4);
        return WireTable.register(kryo);
    }

    /**
     * Encodes a message.
     *
     * @throws WireException if the message is longer than {@link #MAX_BYTES}
     */
    public byte[] encode(ControlMessage message) throws WireException {
        return encode(message, MAX_BYTES, out -> write(out, message));
    }

    /** Encodes an answer of at most {@link #MAX_ANSWER_BYTES}, in the layout that belongs to its question. */
    public byte[] encodeAnswer(ControlMessage.Question question, ControlMessage.Answer answer) throws WireException {
        if (!(question instanceof ControlMessage.RequestQuestion asked
                && answer instanceof ControlMessage.ResultAnswer(long id, Object value))) {
            return encode(answer, MAX_ANSWER_BYTES, out -> write(out, answer));
        }
        return encode(
                answer,
                MAX_ANSWER_BYTES,
                out -> Release04Layouts.ofResult(asked.request())
                        .filter(_ -> asked.isOfRelease04())
                        .ifPresentOrElse(
                                layout -> layout.write(out, id, value),
                                () -> write(out, new ControlMessage.JsonAnswer(id, RequestJson.writeResult(value)))));
    }

    /** Returns whether a node of release 0.4 can read a request. */
    public static boolean isKnownToRelease04(NodeRequest<?> request) {
        return Release04Layouts.ofRequest(request).isPresent();
    }

    /** Encodes a request: the caller, then the question. */
    public byte[] encode(Envelope request) throws WireException {
        return encode(request.question(), MAX_BYTES, out -> {
            AccessLayouts.caller(out, request.caller());
            write(out, request.question());
        });
    }

    private static byte[] encode(ControlMessage message, int maxBytes, Consumer<Output> writer) throws WireException {
        try (Output out = new Output(FIRST_BUFFER_BYTES, maxBytes)) {
            writer.accept(out);
            return out.toBytes();
        } catch (KryoException tooLong) {
            throw new WireException(
                    "cannot send " + message.getClass().getSimpleName() + ": " + tooLong.getMessage(), tooLong);
        }
    }

    private void write(Output out, ControlMessage message) {
        if (message instanceof ControlMessage.RequestQuestion q && q.isOfRelease04()) {
            Release04Layouts.ofRequest(q.request()).orElseThrow().write(out, q.id(), q.request());
            return;
        }
        Kryo kryo = kryos.obtain();
        try {
            Registration type = kryo.getRegistration(message.getClass());
            out.writeByte(type.getId());
            kryo.writeObject(out, message, type.getSerializer());
        } finally {
            kryos.free(kryo);
        }
    }

    /**
     * Decodes the message in {@code length} bytes from {@code offset}.
     *
     * @throws WireException if these bytes are not exactly one valid message
     */
    public ControlMessage decode(byte[] bytes, int offset, int length) throws WireException {
        if (length > MAX_BYTES) {
            throw new WireException("the message has " + length + " bytes, max is " + MAX_BYTES);
        }
        return decodeAnySize(bytes, offset, length);
    }

    /** Decodes an answer. The stream has already limited its size. */
    public ControlMessage.Answer decodeAnswer(byte[] bytes) throws WireException {
        if (decodeAnySize(bytes, 0, bytes.length) instanceof ControlMessage.Answer answer) {
            return answer;
        }
        throw new WireException("the node sent a message that is no answer");
    }

    private ControlMessage decodeAnySize(byte[] bytes, int offset, int length) throws WireException {
        Kryo kryo = kryos.obtain();
        try (Input in = new Input(bytes, offset, length)) {
            ControlMessage message = read(kryo, in);
            if (in.position() != in.limit()) {
                throw new WireException((in.limit() - in.position()) + " unexpected bytes after the message");
            }
            return message;
        } catch (RuntimeException malformed) {
            throw new WireException("malformed message: " + malformed.getMessage(), malformed);
        } finally {
            kryos.free(kryo);
        }
    }

    /** Decodes a request. */
    public Envelope decodeRequest(byte[] bytes) throws WireException {
        try (Input in = new Input(bytes)) {
            Caller caller = AccessLayouts.caller(in);
            if (decode(bytes, in.position(), bytes.length - in.position())
                    instanceof ControlMessage.Question question) {
                return new Envelope(caller, question);
            }
            throw new WireException("the request contains no question");
        } catch (KryoException malformed) {
            throw new WireException("malformed caller: " + malformed.getMessage(), malformed);
        }
    }

    @SuppressWarnings("unchecked") // the table registers only control messages, each with its own layout
    private static ControlMessage read(Kryo kryo, Input in, Registration type) {
        MessageLayout<ControlMessage> layout = (MessageLayout<ControlMessage>) type.getSerializer();
        return layout.read(kryo, in, type.getType());
    }

    /**
     * Reads a message by its number. Does not use Kryo's readClassAndObject, because that method also accepts class
     * names of any length.
     */
    private static ControlMessage read(Kryo kryo, Input in) throws WireException {
        int number = in.readByteUnsigned();
        @Nullable Registration type = kryo.getRegistration(number);
        if (type == null || !ControlMessage.class.isAssignableFrom(type.getType())) {
            return Release04Layouts.readMessage(number, in)
                    .orElseThrow(() -> new WireException("unknown message number " + number));
        }
        return read(kryo, in, type);
    }
}
