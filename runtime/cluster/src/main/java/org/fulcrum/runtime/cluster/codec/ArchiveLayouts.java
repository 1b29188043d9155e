package org.fulcrum.runtime.cluster.codec;

import java.util.List;
import org.fulcrum.runtime.cluster.message.ArchiveRequests;
import org.fulcrum.runtime.cluster.message.ControlMessage;

/** Layouts of the messages about events, losses, history and the level of automation. */
final class ArchiveLayouts {

    private static final List<ArchiveRequests.Part> PARTS = List.of(ArchiveRequests.Part.values());

    private ArchiveLayouts() {}

    static MessageLayout<ControlMessage.AutomationNews> automation() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    WireFields.text(out, m.name());
                    out.writeLong(m.incarnation());
                    WireFields.text(out, m.level());
                },
                in -> new ControlMessage.AutomationNews(WireFields.text(in), in.readLong(), WireFields.text(in)));
    }

    static MessageLayout<ControlMessage.ArchiveNews> news() {
        return new MessageLayout<>(
                1,
                (out, m) -> WireFields.text(out, m.packed()),
                in -> new ControlMessage.ArchiveNews(WireFields.text(in)));
    }

    static MessageLayout<ControlMessage.ArchiveQuestion> question() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.constant(out, PARTS, m.part());
                    out.writeLong(m.timeMillis());
                    WireFields.text(out, m.node());
                    out.writeLong(m.transfer());
                    out.writeInt(m.offset());
                },
                in -> new ControlMessage.ArchiveQuestion(
                        in.readLong(),
                        WireFields.constant(in, PARTS),
                        in.readLong(),
                        WireFields.text(in),
                        in.readLong(),
                        in.readInt()));
    }

    static MessageLayout<ControlMessage.ArchiveAnswer> answer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    out.writeLong(m.transfer());
                    WireFields.text(out, m.page());
                },
                in -> new ControlMessage.ArchiveAnswer(in.readLong(), in.readLong(), WireFields.text(in)));
    }
}
