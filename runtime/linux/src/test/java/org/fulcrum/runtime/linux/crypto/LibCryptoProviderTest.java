package org.fulcrum.runtime.linux.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Random;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the algorithms of libcrypto with those of the JDK. */
class LibCryptoProviderTest {
    private static final String GCM = "AES/GCM/NoPadding";

    @BeforeAll
    static void install() {
        LibCryptoProvider.install();
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static Cipher init(Cipher cipher, int mode, int keyBytes) throws GeneralSecurityException {
        cipher.init(mode, new SecretKeySpec(bytes(keyBytes), "AES"), new GCMParameterSpec(128, bytes(12)));
        cipher.updateAAD(bytes(5));
        return cipher;
    }

    @ParameterizedTest
    @CsvSource({"16,0", "16,1", "32,232", "32,233", "16,16385"})
    void encryptsAsTheJdkAndDetectsChanges(int keyBytes, int length) throws GeneralSecurityException {
        byte[] text = bytes(length);
        byte[] sealed = init(Cipher.getInstance(GCM, "SunJCE"), Cipher.ENCRYPT_MODE, keyBytes)
                .doFinal(text);
        Cipher cipher = Cipher.getInstance(GCM);
        assertArrayEquals(sealed, init(cipher, Cipher.ENCRYPT_MODE, keyBytes).doFinal(text));
        assertEquals(LibCryptoProvider.NAME, cipher.getProvider().getName());
        assertThrows(IllegalStateException.class, () -> cipher.doFinal(text));

        ByteBuffer inPlace = ByteBuffer.allocateDirect(sealed.length).put(0, text);
        init(cipher, Cipher.ENCRYPT_MODE, keyBytes).doFinal(inPlace.slice(0, length), inPlace);
        assertEquals(ByteBuffer.wrap(sealed), inPlace.flip());

        init(cipher, Cipher.DECRYPT_MODE, keyBytes).update(sealed);
        assertArrayEquals(text, cipher.doFinal());
        sealed[0] ^= 1;
        init(cipher, Cipher.DECRYPT_MODE, keyBytes);
        assertThrows(AEADBadTagException.class, () -> cipher.doFinal(sealed));
        init(cipher, Cipher.DECRYPT_MODE, keyBytes);
        assertThrows(AEADBadTagException.class, () -> cipher.doFinal(bytes(15)));
    }

    @Test
    void leavesOtherKeySizesToTheJdk() throws GeneralSecurityException {
        assertEquals(
                "SunJCE",
                init(Cipher.getInstance(GCM), Cipher.ENCRYPT_MODE, 24)
                        .getProvider()
                        .getName());
    }

    @ParameterizedTest
    @CsvSource({"libcrypto,SunEC", "SunEC,libcrypto"})
    void signatureIsValidOnlyForItsMessageAndKey(String signing, String verifying) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        Signature signer = Signature.getInstance("SHA256withECDSA", signing);
        signer.initSign(keys.getPrivate());
        signer.update(bytes(100));
        byte[] signature = signer.sign();

        Signature verifier = Signature.getInstance("SHA256withECDSA", verifying);
        verifier.initVerify(keys.getPublic());
        verifier.update(bytes(100));
        assertTrue(verifier.verify(signature));
        verifier.update(bytes(101));
        assertFalse(verifier.verify(signature));
        verifier.initVerify(generator.generateKeyPair().getPublic());
        verifier.update(bytes(100));
        assertFalse(verifier.verify(signature));
    }
}
