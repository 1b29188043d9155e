package org.fulcrum.runtime.linux.crypto;

import static org.fulcrum.runtime.linux.crypto.GcmContext.NONCE_BYTES;
import static org.fulcrum.runtime.linux.crypto.GcmContext.TAG_BYTES;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.AEADBadTagException;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.NoSuchPaddingException;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * AES-GCM as TLS uses it: a nonce of 12 bytes, a tag of 16 bytes, and one {@code init} per message. Not thread-safe.
 */
final class AesGcm extends CipherSpi {
    private static final int BLOCK_BYTES = 16;

    private final GcmContext context = new GcmContext();
    private final ByteArrayOutputStream earlierInput = new ByteArrayOutputStream();
    private ByteBuffer scratch = ByteBuffer.allocateDirect(256);
    private long scratchAddress = address(scratch);
    private byte[] nonce = new byte[0];
    private @Nullable Key currentKey;
    private boolean encrypting;
    private boolean initialized;

    @Override
    @SuppressWarnings("ReferenceEquality") // an equal key in another object is only loaded again
    protected void engineInit(int mode, Key key, AlgorithmParameterSpec parameters, SecureRandom random)
            throws InvalidKeyException, InvalidAlgorithmParameterException {
        if (!(parameters instanceof GCMParameterSpec gcm)
                || gcm.getTLen() != 8 * TAG_BYTES
                || (mode != Cipher.ENCRYPT_MODE && mode != Cipher.DECRYPT_MODE)) {
            throw new InvalidAlgorithmParameterException("only messages with a tag of 16 bytes are supported");
        }
        nonce = gcm.getIV();
        if (nonce.length != NONCE_BYTES) {
            throw new InvalidAlgorithmParameterException("the nonce must have 12 bytes");
        }
        encrypting = mode == Cipher.ENCRYPT_MODE;
        try {
            if (key != currentKey) {
                loadKey(key);
            }
            context.begin(toScratch(nonce, 0, NONCE_BYTES), encrypting);
            earlierInput.reset();
            initialized = true;
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    protected void engineInit(int mode, Key key, SecureRandom random) throws InvalidKeyException {
        throw new InvalidKeyException("a GCMParameterSpec is required");
    }

    @Override
    protected void engineInit(int mode, Key key, AlgorithmParameters parameters, SecureRandom random)
            throws InvalidAlgorithmParameterException {
        throw new InvalidAlgorithmParameterException("a GCMParameterSpec is required");
    }

    private void loadKey(Key key) throws InvalidKeyException {
        byte[] bytes = key.getEncoded();
        if (bytes == null || (bytes.length != 16 && bytes.length != 32)) {
            throw new InvalidKeyException("the key must have 16 or 32 bytes");
        }
        context.setKey(bytes);
        currentKey = key;
    }

    /** Copies bytes into native memory, with space for a tag after them. Returns their address. */
    private long toScratch(byte[] bytes, int offset, int length) {
        if (scratch.capacity() - TAG_BYTES < length) {
            scratch = ByteBuffer.allocateDirect(2 * length);
            scratchAddress = address(scratch);
        }
        scratch.put(0, bytes, offset, length);
        return scratchAddress;
    }

    private static long address(ByteBuffer direct) {
        return MemorySegment.ofBuffer(direct).address();
    }

    @Override
    protected void engineUpdateAAD(byte[] input, int offset, int length) {
        long data = toScratch(input, offset, length);
        try {
            context.authenticate(data, length);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    protected void engineUpdateAAD(ByteBuffer input) {
        byte[] bytes = new byte[input.remaining()];
        input.get(bytes);
        engineUpdateAAD(bytes, 0, bytes.length);
    }

    @Override
    protected byte[] engineUpdate(byte[] input, int offset, int length) {
        earlierInput.write(input, offset, length);
        return new byte[0];
    }

    @Override
    protected int engineUpdate(byte[] input, int offset, int length, byte[] output, int outputOffset) {
        return engineUpdate(input, offset, length).length;
    }

    @Override
    protected byte[] engineDoFinal(byte @Nullable [] input, int offset, int length) throws AEADBadTagException {
        byte[] output = new byte[engineGetOutputSize(length)];
        if (input != null) {
            earlierInput.write(input, offset, length);
        }
        transform(toScratch(earlierInput.toByteArray(), 0, earlierInput.size()), earlierInput.size());
        scratch.get(0, output);
        return output;
    }

    @Override
    protected int engineDoFinal(byte[] input, int offset, int length, byte[] output, int outputOffset)
            throws ShortBufferException, AEADBadTagException {
        if (output.length - outputOffset < engineGetOutputSize(length)) {
            throw new ShortBufferException();
        }
        byte[] result = engineDoFinal(input, offset, length);
        System.arraycopy(result, 0, output, outputOffset, result.length);
        return result.length;
    }

    /** Needs no copy if input and output are the same native memory, as for the records of a stream. */
    @Override
    protected int engineDoFinal(ByteBuffer input, ByteBuffer output)
            throws ShortBufferException, IllegalBlockSizeException, BadPaddingException {
        int produced = engineGetOutputSize(input.remaining());
        long data = input.isDirect() && output.isDirect() ? address(input) : 0;
        if (data == 0 || data != address(output) || earlierInput.size() > 0 || output.remaining() < produced) {
            return super.engineDoFinal(input, output);
        }
        transform(data, input.remaining());
        input.position(input.limit());
        output.position(output.position() + produced);
        return produced;
    }

    /** Encrypts a message in place and appends the tag, or decrypts a message and checks its tag. */
    private void transform(long data, int length) throws AEADBadTagException {
        if (!initialized) {
            throw new IllegalStateException("each message needs a new nonce");
        }
        initialized = false;
        int textBytes = encrypting ? length : length - TAG_BYTES;
        if (textBytes < 0) {
            throw new AEADBadTagException("the message is shorter than a tag");
        }
        try {
            if (encrypting) {
                context.encrypt(data, data, textBytes);
            } else if (!context.decrypt(data, data, textBytes)) {
                throw new AEADBadTagException("the message was changed, or has another key");
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    protected int engineGetOutputSize(int length) {
        return Math.max(0, earlierInput.size() + length + (encrypting ? TAG_BYTES : -TAG_BYTES));
    }

    @Override
    protected int engineGetBlockSize() {
        return BLOCK_BYTES;
    }

    @Override
    protected byte[] engineGetIV() {
        return nonce.clone();
    }

    @Override
    protected @Nullable AlgorithmParameters engineGetParameters() {
        return null;
    }

    @Override
    protected void engineSetMode(String mode) throws NoSuchAlgorithmException {
        throw new NoSuchAlgorithmException("the mode is always GCM");
    }

    @Override
    protected void engineSetPadding(String padding) throws NoSuchPaddingException {
        throw new NoSuchPaddingException("GCM has no padding");
    }
}
