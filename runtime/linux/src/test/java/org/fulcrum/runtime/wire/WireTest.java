package org.fulcrum.runtime.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.Registers;
import org.fulcrum.runtime.platform.AreaPages;
import org.fulcrum.runtime.platform.CapturedProcess;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.HomecomingCause;
import org.fulcrum.runtime.platform.MemoryArea;
import org.fulcrum.runtime.platform.MemoryPeaks;
import org.fulcrum.runtime.platform.OpenMemory;
import org.fulcrum.runtime.platform.PageRun;
import org.fulcrum.runtime.platform.PageRuns;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessSettings;
import org.fulcrum.runtime.platform.ProcessUsage;
import org.fulcrum.runtime.platform.ResourceUsage;
import org.fulcrum.runtime.platform.ThreadImage;
import org.fulcrum.runtime.platform.ThreadScheduling;
import org.fulcrum.runtime.platform.ThreadTimer;
import org.fulcrum.runtime.platform.Vma;
import org.fulcrum.runtime.platform.VmaFlag;
import org.fulcrum.runtime.security.Identity;
import org.junit.jupiter.api.Test;

/** Checks that data of a move is decoded as it was encoded, and that damaged data is rejected with limited memory. */
class WireTest {
    private static CapturedProcess createCapturedProcess() {
        long[] registers = new long[Registers.COUNT];
        for (int i = 0; i < registers.length; i++) {
            registers[i] = 0x1111L * i - 7;
        }
        ThreadImage thread = new ThreadImage(
                57,
                new Registers(registers),
                new byte[] {1, 2, 3},
                -1L,
                4,
                32,
                0x53053053L,
                5,
                24,
                6,
                7,
                2,
                8192,
                List.of(new byte[128]),
                new ThreadScheduling(new byte[56], new byte[] {1}, 50_000));
        Vma code = new Vma(0x1000, 0x3000, 5, false, 0x2000, "08:01", 99, "/usr/bin/x")
                .withFlags(VmaFlag.WIPED_ON_FORK.bit())
                .withProtectionKey(3);
        ProcessImage image = new ProcessImage(
                        57,
                        1L << 40,
                        64,
                        List.of(thread),
                        List.of(code),
                        new byte[2048],
                        List.of(1L, 2L, 3L),
                        new byte[] {9},
                        List.of(),
                        "x")
                .withSettings(new ProcessSettings(
                        0b1010, 2, List.of(new ProcessSettings.ProcessorTimer(1, 5, 3)), false, true))
                .withTimers(List.of(new ThreadTimer(7, 1, 32, -1L, 58, 10, 5)))
                .withOpenMemory(
                        List.of(new OpenMemory(99, 1L << 33, List.of(4, 5), List.of(new PageRun(0x5000, 0x7000)))));
        ResourceUsage used = new ResourceUsage(5, 6, 7, 8, Collections.nCopies(ResourceUsage.COUNTS, 9L));
        return new CapturedProcess(
                image,
                PageRuns.of(new PageRun(0x1000, 0x2000)),
                List.of(code),
                new ProcessUsage(used, Map.of(57, used.plus(used)), new MemoryPeaks(11, 10)),
                new AreaPages(
                        List.of(new MemoryArea(0x2000, 0x9000, VmaFlag.HUGE.bit())),
                        PageRuns.of(new PageRun(0x3000, 0x5000))));
    }

    @Test
    void capturedProcessIsDecodedAsItWasEncoded() throws FrameException {
        byte[] bytes = ImageCodec.capturedProcess(createCapturedProcess());
        CapturedProcess decoded = ImageCodec.capturedProcess(new FrameReader(bytes));
        assertArrayEquals(bytes, ImageCodec.capturedProcess(decoded));
        assertEquals(createCapturedProcess().usage(), decoded.usage());
        assertEquals(createCapturedProcess().pageRuns(), decoded.pageRuns());
        assertEquals(createCapturedProcess().image().mappings(), decoded.image().mappings());
        assertEquals(createCapturedProcess().image().timers(), decoded.image().timers());
        assertEquals(createCapturedProcess().image().settings(), decoded.image().settings());
        assertEquals(3, decoded.image().mappings().getFirst().protectionKey());
        assertEquals(
                createCapturedProcess().image().threads().getFirst().registers(),
                decoded.image().threads().getFirst().registers());
    }

    @Test
    void prepareRequestIsDecodedAsItWasEncoded() throws FrameException {
        Wire.Prepare request = new Wire.Prepare(
                "n1",
                57,
                2,
                19,
                1000,
                100,
                123,
                456,
                -789,
                3,
                List.of(new FileIdentity("/usr/bin/x", 10, "1:2", "ab")),
                new byte[] {1, 2, 3},
                new byte[] {15},
                Identity.node("b", "n3"));
        Wire.Prepare decoded = Wire.prepare(new FrameReader(Wire.prepare(request)));
        assertEquals(request.source(), decoded.source());
        assertEquals(request.files(), decoded.files());
        assertArrayEquals(request.vdso(), decoded.vdso());
        assertArrayEquals(Wire.prepare(request), Wire.prepare(decoded));
    }

    @Property
    void truncatedImageIsRejected(@ForAll @IntRange(min = 0, max = 2900) int length) {
        byte[] complete = ImageCodec.capturedProcess(createCapturedProcess());
        byte[] truncated = Arrays.copyOf(complete, Math.min(length, complete.length - 1));
        assertThrows(IOException.class, () -> ImageCodec.capturedProcess(new FrameReader(truncated)));
    }

    @Property
    void damagedImageIsDecodedOrRejectedWithMessage(
            @ForAll @IntRange(min = 0, max = 2900) int index, @ForAll byte value) {
        byte[] bytes = ImageCodec.capturedProcess(createCapturedProcess());
        bytes[index % bytes.length] = value;
        try {
            ImageCodec.capturedProcess(new FrameReader(bytes));
        } catch (FrameException rejection) {
            if (rejection.getMessage() == null) {
                fail("the exception has no message");
            }
        }
    }

    @Test
    void reattachedHostMustSendItsProtocolAndVdso() throws FrameException {
        assertThrows(FrameException.class, () -> Wire.reattached(new byte[] {1}));
        assertThrows(FrameException.class, () -> Wire.reattached(new byte[] {1, 3}));
        Wire.Reattached later = Wire.reattached(Wire.reattached(new Wire.Reattached(false, 200, new byte[] {7})));
        assertEquals(List.of(false, 200), List.of(later.frozen(), later.protocol()));
        assertArrayEquals(new byte[] {7}, later.vdso());
    }

    private record Section(int tag, boolean required, byte[] content) {}

    /** Decodes the sample image after a change to its list of sections. */
    private static CapturedProcess decodeChanged(Consumer<List<Section>> change) throws FrameException {
        FrameReader r = new FrameReader(ImageCodec.capturedProcess(createCapturedProcess()));
        List<Section> sections = new ArrayList<>();
        for (int i = r.u16(); i > 0; i--) {
            sections.add(new Section(r.u16(), r.bool(), r.bytes(ImageCodec.MAX_BYTES)));
        }
        change.accept(sections);
        FrameWriter w = Wire.writer().putU16(sections.size());
        sections.forEach(s -> w.putU16(s.tag()).putBoolean(s.required()).putBytes(s.content()));
        return ImageCodec.capturedProcess(new FrameReader(w.payload()));
    }

    private static void assertRefused(String message, Consumer<List<Section>> change) {
        String actual = String.valueOf(
                assertThrows(FrameException.class, () -> decodeChanged(change)).getMessage());
        assertTrue(actual.contains(message), actual);
    }

    @Test
    void unknownOptionalSectionsAndAppendedFieldsAreSkippedInAnyOrder() throws FrameException {
        CapturedProcess decoded = decodeChanged(sections -> {
            sections.replaceAll(s ->
                    new Section(s.tag(), s.required(), Arrays.copyOf(s.content(), s.content().length + 3)));
            sections.add(new Section(999, false, new byte[7]));
            Collections.reverse(sections);
        });
        assertArrayEquals(ImageCodec.capturedProcess(createCapturedProcess()), ImageCodec.capturedProcess(decoded));
    }

    @Test
    void imageWithUnknownMissingOrRepeatedRequiredSectionIsRefused() {
        assertRefused("requires section 999", sections -> sections.add(new Section(999, true, new byte[0])));
        assertRefused("lacks section 1", List::removeFirst);
        assertRefused("section 1 twice", sections -> sections.add(sections.getFirst()));
    }

    @Test
    void imageWithoutOptionalSectionsIsDecoded() throws FrameException {
        assertEquals(
                ProcessUsage.NONE,
                decodeChanged(sections -> sections.removeIf(s -> !s.required())).usage());
    }

    @Test
    void fieldsAfterTheLimitsAreSkipped() throws FrameException {
        byte[] limits = Wire.limits(List.of(1L, 2L));
        assertEquals(List.of(1L, 2L), Wire.limits(new FrameReader(Arrays.copyOf(limits, limits.length + 3))));
    }

    @Test
    void homecomingCauseKeepsItsKindAndDescriptorWhateverItsText() throws FrameException {
        for (HomecomingCause cause : List.of(
                new HomecomingCause(HomecomingCause.Kind.HOST_STOPS, "other words", OptionalInt.empty()),
                HomecomingCause.of(HomecomingCause.HOST_STOPS.text()),
                HomecomingCause.of("ioctl", Nr.IOCTL, new long[] {0}))) {
            assertEquals(cause, Wire.homecomingCause(new FrameReader(Wire.homecomingCause(cause))));
        }
    }
}
