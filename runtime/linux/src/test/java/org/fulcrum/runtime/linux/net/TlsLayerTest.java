package org.fulcrum.runtime.linux.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.linux.crypto.GcmContext;
import org.fulcrum.runtime.linux.crypto.LibCryptoProvider;
import org.fulcrum.runtime.linux.memory.PageRelay;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.sys.Epoll;
import org.fulcrum.runtime.linux.sys.Kernel;
import org.fulcrum.runtime.linux.sys.NativeMemory;
import org.fulcrum.runtime.security.ClusterKey;
import org.fulcrum.runtime.security.Credentials;
import org.fulcrum.runtime.security.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests frames and pages over TLS, with a peer that offers a {@link RecordLayer} and with one that does not. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ParameterizedClass(name = "records: {0}")
@ValueSource(booleans = {true, false})
class TlsLayerTest {
    private static final Credentials NODE = Credentials.of(ClusterKey.create(), Identity.node("site", "n1"));
    private static final int TIMEOUT_MILLIS = 30_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SSLEngine clientEngine = NODE.newEngine(true);
    private final FrameStream client;
    private final FrameStream server;

    TlsLayerTest(boolean offersRecords) throws Exception {
        LibCryptoProvider.install();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (StreamSocket listener = StreamSocket.listen(loopback, 0)) {
            client = new FrameStream(StreamSocket.connect(loopback, listener.port(), TIMEOUT_MILLIS));
            server = new FrameStream(listener.accept());
        }
        client.socket().timeout(TIMEOUT_MILLIS);
        server.socket().timeout(TIMEOUT_MILLIS);
        Future<Identity> accepted = threads.submit(() -> server.startTls(NODE, false));
        SSLParameters parameters = clientEngine.getSSLParameters();
        parameters.setApplicationProtocols(offersRecords ? new String[] {RecordLayer.PROTOCOL} : new String[0]);
        clientEngine.setSSLParameters(parameters);
        client.socket().startTls(clientEngine);
        accepted.get();
        assertEquals(offersRecords, server.socket().tls().orElseThrow() instanceof RecordLayer);
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
        threads.close();
    }

    private static byte[] payload(int number) {
        Random random = new Random(number);
        byte[] bytes = new byte[random.nextInt(1 << (number % 22))];
        random.nextBytes(bytes);
        return bytes;
    }

    private static int send(FrameStream stream, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            stream.send(1, i, payload(i));
        }
        return count;
    }

    private static int receive(FrameStream stream, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            stream.receive();
            assertArrayEquals(payload(i), stream.payload());
        }
        return count;
    }

    @Test
    void framesOfAllSizesTravelInBothDirectionsAtOnce() throws Exception {
        List<Callable<Integer>> tasks = List.of(
                () -> send(client, 200),
                () -> send(server, 200),
                () -> receive(client, 200),
                () -> receive(server, 200));
        for (Future<Integer> task : threads.invokeAll(tasks)) {
            task.get();
        }
    }

    @Test
    void everyFrameIsEitherBufferedOrReportedByTheDescriptor() throws IOException {
        for (int i = 0; i < 20; i++) {
            client.send(1, i, new byte[2000]);
        }
        try (Epoll epoll = new Epoll()) {
            epoll.add(server.socket().fd());
            for (int i = 0; i < 20; i++) {
                if (!server.hasBufferedFrame()) {
                    assertEquals(1, epoll.await(TIMEOUT_MILLIS));
                }
                server.receive();
                assertEquals(i, server.sequence());
            }
        }
        assertFalse(server.receiveNow());
    }

    @Test
    void framesContinueAfterKeyUpdates() throws IOException {
        for (int i = 0; i < 6; i++) {
            clientEngine.beginHandshake(); // in TLS 1.3, this requests new keys for both directions
            receive(server, send(client, 3));
            if (i % 2 == 1) {
                receive(client, send(server, 3));
            }
        }
    }

    @Test
    void frameContainsBytesFromAPipe(@TempDir Path directory) throws Exception {
        byte[] content = new byte[200_001];
        new Random(1).nextBytes(content);
        NativeMemory path = NativeMemory.ofString(
                Files.write(directory.resolve("file"), content).toString());
        int file = (int) Kernel.check(Kernel.call(Nr.OPEN, path.address(), 0), "open");
        Future<byte[]> received = threads.submit(() -> {
            server.receive();
            return server.payload();
        });
        try (FilePipe pipe = new FilePipe()) {
            client.send(1, 0, new NativeMemory(16), 0, pipe, (int) pipe.fill(file, content.length));
        } finally {
            Descriptors.close(file);
        }
        assertArrayEquals(Arrays.copyOf(content, 200_008), received.get());
    }

    @Test
    void relayWakesTheProcessWhenPagesAreMissing() throws IOException {
        NativeMemory pages = new NativeMemory(8192);
        client.socket().write(pages.address(), 4096);
        client.cut();
        IOException failure = assertThrows(
                IOException.class,
                () -> PageRelay.run(server.socket(), false, 8192, end -> end.readFully(pages.address(), 8192)));
        assertEquals("the stream ended after 4096 of 8192 bytes", failure.getMessage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void relayEndsTheStreamWhenTheProcessFails(boolean sending) {
        IOException failure = assertThrows(
                IOException.class,
                () -> PageRelay.run(server.socket(), sending, 8192, end -> {
                    throw new IOException("killed");
                }));
        assertEquals("killed", failure.getMessage());
        assertThrows(EOFException.class, client::receive);
    }

    @Test
    void repeatedRecordEndsTheStream() throws IOException {
        send(client, 1);
        NativeMemory record = new NativeMemory(1024);
        int length = server.socket().readRaw(record.address(), 1024, true);
        client.socket().writeRaw(record.address(), length, false);
        receive(server, 1);
        client.socket().writeRaw(record.address(), length, false);
        assertThrows(SSLException.class, server::receive);
    }

    @ParameterizedTest
    @ValueSource(strings = {"changed", "reflected"})
    void forgedRecordEndsTheStream(String forgery) throws IOException {
        client.send(1, 0, "secret".getBytes(StandardCharsets.ISO_8859_1));
        NativeMemory record = new NativeMemory(1024);
        int length = server.socket().readRaw(record.address(), 1024, true);
        assertFalse(new String(record.get(0, length), StandardCharsets.ISO_8859_1).contains("secret"));
        boolean changed = forgery.equals("changed");
        record.putShort(22, record.getShort(22) ^ (changed ? 1 : 0));
        (changed ? client : server).socket().writeRaw(record.address(), length, false);
        assertThrows(SSLException.class, (changed ? server : client)::receive);
    }

    /** The JDK decrypts the records with the keys and nonces that runtime/cluster/protocols.md describes. */
    @Test
    void recordsGetANewKeyAtTheLimit() throws Exception {
        ExtendedSSLSession session = (ExtendedSSLSession) clientEngine.getSession();
        RecordCipher cipher = new RecordCipher(session, true, 2);
        NativeMemory record = new NativeMemory(1 + GcmContext.TAG_BYTES);
        for (int number = 0; number < 5; number++) {
            record.putShort(0, 'x');
            cipher.encrypt(record.address(), record.address(), 1);
            byte[] firstNumber =
                    ByteBuffer.allocate(Long.BYTES).putLong(number / 2 * 2L).array();
            byte[] secret = session.exportKeyingMaterialData("EXPORTER-fulcrum-client-records", firstNumber, 28);
            secret[16] ^= (byte) number;
            Cipher jdk = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
            jdk.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(secret, 0, 16, "AES"),
                    new GCMParameterSpec(128, secret, 16, 12));
            assertArrayEquals(new byte[] {'x'}, jdk.doFinal(record.get(0, (int) record.size())));
        }
    }
}
