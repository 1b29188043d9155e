package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.fulcrum.runtime.cluster.message.Checkup;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.platform.LocalUser;

/** Layouts of the messages of {@code fulcrum doctor}. */
final class CheckupLayouts {
    private static final int MIN_USER_BYTES = 6;

    private CheckupLayouts() {}

    static MessageLayout<ControlMessage.CheckupQuestion> question() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    out.writeShort(m.clusterPort());
                    out.writeShort(m.streamPort());
                },
                in -> new ControlMessage.CheckupQuestion(
                        in.readLong(), in.readShortUnsigned(), in.readShortUnsigned()));
    }

    static MessageLayout<ControlMessage.CheckupAnswer> answer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    checkup(out, m.checkup());
                },
                in -> new ControlMessage.CheckupAnswer(in.readLong(), checkup(in)));
    }

    private static void checkup(Output out, Checkup checkup) {
        out.writeLong(checkup.startMillis());
        WireFields.text(out, checkup.fingerprint());
        out.writeShort(checkup.clusterPort());
        WireFields.text(out, checkup.askerAddress());
        WireFields.list(out, checkup.closedPorts(), Output::writeShort);
        WireFields.list(out, checkup.users(), (o, user) -> {
            WireFields.text(o, user.name());
            o.writeInt(user.uid());
        });
        out.writeLong(checkup.endMillis());
    }

    private static Checkup checkup(Input in) {
        return new Checkup(
                in.readLong(),
                WireFields.text(in),
                in.readShortUnsigned(),
                WireFields.text(in),
                WireFields.list(in, Short.BYTES, Input::readShortUnsigned),
                WireFields.list(in, MIN_USER_BYTES, i -> new LocalUser(WireFields.text(i), i.readInt())),
                in.readLong());
    }
}
