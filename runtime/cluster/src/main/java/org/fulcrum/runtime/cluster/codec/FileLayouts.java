package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.platform.FileIdentity;
import org.fulcrum.runtime.platform.SiteUser;

/** Layouts of the messages with which two nodes compare files. */
final class FileLayouts {
    private static final List<FileIdentity.Match> MATCHES = List.of(FileIdentity.Match.values());

    private FileLayouts() {}

    static MessageLayout<ControlMessage.FilesQuestion> question() {
        return new MessageLayout<>(
                2,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, m.user().site());
                    out.writeInt(m.user().uid());
                    out.writeInt(m.user().gid());
                    WireFields.list(out, m.files(), FileLayouts::write);
                },
                in -> new ControlMessage.FilesQuestion(
                        in.readLong(),
                        new SiteUser(WireFields.text(in), in.readInt(), in.readInt()),
                        WireFields.list(in, Long.BYTES, FileLayouts::read)));
    }

    static MessageLayout<ControlMessage.FilesAnswer> answer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.list(out, m.matches(), (to, match) -> WireFields.constant(to, MATCHES, match));
                },
                in -> new ControlMessage.FilesAnswer(
                        in.readLong(), WireFields.list(in, 1, from -> WireFields.constant(from, MATCHES))));
    }

    private static void write(Output out, FileIdentity file) {
        WireFields.text(out, file.path());
        out.writeLong(file.size());
        WireFields.text(out, file.stamp());
        WireFields.text(out, file.hash());
    }

    private static FileIdentity read(Input in) {
        return new FileIdentity(WireFields.text(in), in.readLong(), WireFields.text(in), WireFields.text(in));
    }
}
