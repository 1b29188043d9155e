package org.fulcrum.runtime.job.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.job.move.JobMessage;
import org.fulcrum.runtime.wire.RecordCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the messages that cross between release 0.2 and this release, for a job that has moved before an upgrade. */
class Release02MessagesTest {
    /** The messages as release 0.2 declares them. Never change these records. */
    public sealed interface Message {
        record Answer(List<Finding> reasons) implements Message {}

        record Report(String moveId, String state) implements Message {}

        record Signal(String jobId, int signal, boolean toGroup) implements Message {}

        record AwaitEnd(String jobId) implements Message {}

        record Elsewhere(String node) implements Message {}

        record Ended(int waitStatus, List<String> directories, List<Entry> scratch) implements Message {}

        record Fetch(String path) implements Message {}

        record FileEnd(long size) implements Message {}

        record Connect(String relayId) implements Message {}

        record Done() implements Message {}

        record Failed(String cause) implements Message {}
    }

    public record Finding(String severity, String code, String text) {}

    public record Entry(String path, int mode, long size, long modifiedNanos, String target) {}

    public record Longer(String path, int count, long size, boolean isSet, List<String> names, String text) {}

    static Stream<Message> messages() {
        return Stream.of(
                new Message.Answer(List.of(new Finding("BLOCKER", "other-release", "upgrade n1"))),
                new Message.Report("j-a-1", "HANDED_OVER"),
                new Message.Signal("j-a", 15, true),
                new Message.AwaitEnd("j-a"),
                new Message.Elsewhere("n3"),
                new Message.Ended(7 << 8, List.of("/tmp"), List.of(new Entry("/tmp/a", 0x81a4, 3, 4, ""))),
                new Message.Fetch("/tmp/a"),
                new Message.FileEnd(3),
                new Message.Connect("j-a-1-0"),
                new Message.Done(),
                new Message.Failed("the job is moving"));
    }

    private static <A, B> B convert(Class<A> from, A value, Class<B> to) throws IOException {
        return RecordCodec.decode(to, new FrameReader(RecordCodec.encode(from, value)));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void messageCrossesInBothDirections(Message old) throws IOException {
        JobMessage current = convert(Message.class, old, JobMessage.class);

        assertEquals(old, convert(JobMessage.class, current, Message.class));
    }

    @Test
    void appendedFieldsAreEmptyInAnOlderRecord() throws IOException {
        assertEquals(
                new Longer("/tmp/a", 0, 0, false, List.of(), ""),
                convert(Message.Fetch.class, new Message.Fetch("/tmp/a"), Longer.class));
    }

    @Test
    void onlyReleasesBefore04AreRefusedForTheirNumbers() {
        Reason older =
                JobReleases.blocker("n1", "n2", new NodeRelease(0, 3, 3, 3)).orElseThrow();

        assertEquals("other-release", older.code());
        assertTrue(older.text().endsWith("upgrade n2"), older::text);
        assertEquals(Optional.empty(), JobReleases.blocker("n1", "n2", new NodeRelease(1, 0, 3, 3)));
        assertEquals(Optional.empty(), JobReleases.blocker("n1", "n2", NodeRelease.V0_4));
    }
}
