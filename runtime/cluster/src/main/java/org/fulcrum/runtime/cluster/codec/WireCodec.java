package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.Pool;
import java.util.Optional;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.Request;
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
        return encode(Optional.empty(), message, MAX_BYTES);
    }

    /** Encodes an answer of at most {@link #MAX_ANSWER_BYTES}. */
    public byte[] encodeAnswer(ControlMessage.Answer answer) throws WireException {
        return encode(Optional.empty(), answer, MAX_ANSWER_BYTES);
    }

    /** Encodes a request: the caller, then the question. */
    public byte[] encode(Request request) throws WireException {
        return encode(Optional.of(request.caller()), request.question(), MAX_BYTES);
    }

    private byte[] encode(Optional<Caller> caller, ControlMessage message, int maxBytes) throws WireException {
        Kryo kryo = kryos.obtain();
        try (Output out = new Output(FIRST_BUFFER_BYTES, maxBytes)) {
            caller.ifPresent(known -> AccessLayouts.caller(out, known));
            Registration type = kryo.getRegistration(message.getClass());
            out.writeByte(type.getId());
            kryo.writeObject(out, message, type.getSerializer());
            return out.toBytes();
        } catch (KryoException tooLong) {
            throw new WireException(
                    "cannot send " + message.getClass().getSimpleName() + ": " + tooLong.getMessage(), tooLong);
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
    public Request decodeRequest(byte[] bytes) throws WireException {
        try (Input in = new Input(bytes)) {
            Caller caller = AccessLayouts.caller(in);
            if (decode(bytes, in.position(), bytes.length - in.position())
                    instanceof ControlMessage.Question question) {
                return new Request(caller, question);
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
            throw new WireException("unknown message number " + number);
        }
        return read(kryo, in, type);
    }
}
