package org.fulcrum.runtime.cluster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.json.RequestSamples;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.testing.TestRun;
import org.junit.jupiter.api.Test;

/**
 * The encoded bytes of each kind of message. They must match the stored bytes. Incomplete, damaged and too long
 * messages are also tested.
 */
class WireCodecTest {
    private static final int DAMAGED_MESSAGES = 20_000;
    private static final long MAX_ALLOCATED_BYTES = 1_000_000;

    private final WireCodec codec = new WireCodec();

    private static byte[] golden(String name) {
        Properties all = new Properties();
        try (InputStream in = WireCodecTest.class.getResourceAsStream("/wire/control.properties")) {
            all.load(new InputStreamReader(Objects.requireNonNull(in), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HexFormat.of().parseHex(all.getProperty(name.replace(' ', '_'), ""));
    }

    static List<byte[]> allGolden() {
        return Samples.all().keySet().stream().map(WireCodecTest::golden).toList();
    }

    @Test
    void encodedMessagesHaveTheSameBytesAsInAllReleases() throws Exception {
        for (Map.Entry<String, ControlMessage> sample : Samples.all().entrySet()) {
            byte[] encoded = sample.getValue() instanceof ControlMessage.ResultAnswer result
                    ? codec.encodeAnswer(
                            new ControlMessage.RequestQuestion(1, Samples.requestFor(sample.getKey()), true), result)
                    : codec.encode(sample.getValue());
            byte[] expected = golden(sample.getKey());
            assertArrayEquals(
                    expected,
                    encoded,
                    () -> sample.getKey() + " is now " + HexFormat.of().formatHex(encoded));
            assertEquals(sample.getValue(), codec.decode(expected, 0, expected.length), sample.getKey());
        }
    }

    @Test
    void everyMessageHasAGoldenSample() {
        assertEquals(52, allGolden().stream().map(bytes -> bytes[0]).distinct().count());
    }

    @Test
    void messageWithMissingOrExtraBytesIsRefused() throws Exception {
        for (byte[] whole : allGolden()) {
            for (int length = 0; length < whole.length; length++) {
                int cut = length;
                assertThrows(WireException.class, () -> codec.decode(whole, 0, cut));
            }
            byte[] longer = Arrays.copyOf(whole, whole.length + 1);
            assertThrows(WireException.class, () -> codec.decode(longer, 0, longer.length));
        }
    }

    /** Damaged bytes give a message or a WireException, never another exception. Decoding never needs much memory. */
    @Test
    void damagedMessageIsDecodedOrRefusedWithLittleMemory() throws Exception {
        Random random = new Random(TestRun.seed());
        ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<byte[]> samples = allGolden();
        for (byte[] sample : samples) { // the first message of a kind loads classes
            codec.decode(sample, 0, sample.length);
        }
        for (int i = 0; i < DAMAGED_MESSAGES; i++) {
            byte[] bytes = samples.get(random.nextInt(samples.size())).clone();
            for (int changesLeft = 1 + random.nextInt(4); changesLeft > 0; changesLeft--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            long before = memory.getCurrentThreadAllocatedBytes();
            try {
                codec.decode(bytes, 0, bytes.length);
            } catch (WireException refused) {
                assertTrue(String.valueOf(refused.getMessage()).length() < 1000);
            }
            long used = memory.getCurrentThreadAllocatedBytes() - before;
            assertTrue(
                    used < MAX_ALLOCATED_BYTES,
                    () -> used + " bytes for " + HexFormat.of().formatHex(bytes));
        }
    }

    @Test
    void tooLongMessageIsRefusedWithoutDecoding() {
        byte[] large = new byte[WireCodec.MAX_BYTES + 1];
        WireException refused = assertThrows(WireException.class, () -> codec.decode(large, 0, large.length));
        assertEquals("the message has 65537 bytes, max is 65536", refused.getMessage());
    }

    @Test
    void tooLongMessageIsNotEncoded() {
        ControlMessage large = new ControlMessage.ErrorAnswer(1, "x", "y".repeat(WireCodec.MAX_BYTES));
        assertThrows(WireException.class, () -> codec.encode(large));
    }

    @Test
    void errorNamesTheVersionThatIsTooOld() throws Exception {
        byte[] bytes = codec.encode(new ControlMessage.MoveAccepted(1));
        bytes[1] = 0;
        WireException refused = assertThrows(WireException.class, () -> codec.decode(bytes, 0, bytes.length));
        assertTrue(String.valueOf(refused.getMessage())
                .contains("Accepted has version 0, but this node knows only version 1"));
    }

    @Test
    void messageInsideLargerArrayIsDecoded() throws Exception {
        ControlMessage message = new ControlMessage.MoveAccepted(77);
        byte[] bytes = codec.encode(message);
        byte[] larger = new byte[bytes.length + 20];
        System.arraycopy(bytes, 0, larger, 10, bytes.length);
        assertEquals(message, codec.decode(larger, 10, bytes.length));
    }

    @Test
    void fieldsOfALaterVersionAreSkipped() throws Exception {
        Map<Byte, byte[]> latestByNumber = new HashMap<>();
        for (byte[] bytes : allGolden()) {
            latestByNumber.merge(bytes[0], bytes, (a, b) -> a[1] >= b[1] ? a : b);
        }
        for (byte[] bytes : latestByNumber.values()) {
            byte[] later = Arrays.copyOf(bytes, bytes.length + 5);
            later[1]++;
            assertEquals(codec.decode(bytes, 0, bytes.length), codec.decode(later, 0, later.length));
        }
    }

    @Test
    void eachRequestOfRelease04CrossesInBothLayouts() throws Exception {
        for (NodeRequest<?> request : RequestSamples.ofRelease04()) {
            for (boolean isOfRelease04 : List.of(true, false)) {
                ControlMessage question = new ControlMessage.RequestQuestion(5, request, isOfRelease04);
                byte[] bytes = codec.encode(question);
                assertEquals(question, codec.decode(bytes, 0, bytes.length));
            }
        }
    }

    @Test
    void requestOfALaterReleaseKeepsItsNumberForTheAnswer() throws Exception {
        byte[] bytes = golden("RequestQuestion");
        bytes[14] = 'X';

        assertEquals(
                62,
                assertInstanceOf(ControlMessage.UnreadableQuestion.class, codec.decode(bytes, 0, bytes.length))
                        .id());
    }
}
