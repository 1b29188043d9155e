package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.remotestart.JobOwner;
import org.fulcrum.runtime.remotestart.JobTicket;

/** Layouts of the messages that start a job on another node. */
final class JobLayouts {

    private JobLayouts() {}

    static MessageLayout<ControlMessage.JobQuestion> question() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    write(out, m.owner());
                },
                in -> new ControlMessage.JobQuestion(in.readLong(), read(in)));
    }

    static MessageLayout<ControlMessage.JobAnswer> answer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, m.ticket().host());
                    out.writeInt(m.ticket().port());
                    WireFields.text(out, m.ticket().token());
                },
                in -> new ControlMessage.JobAnswer(
                        in.readLong(), new JobTicket(WireFields.text(in), in.readInt(), WireFields.text(in))));
    }

    private static void write(Output out, JobOwner owner) {
        out.writeInt(owner.uid());
        out.writeInt(owner.gid());
        out.writeInt(owner.nice());
        owner.limits().forEach(out::writeLong);
        WireFields.list(out, owner.groups(), Output::writeInt);
    }

    private static JobOwner read(Input in) {
        return new JobOwner(
                in.readInt(),
                in.readInt(),
                in.readInt(),
                Arrays.stream(in.readLongs(JobOwner.LIMIT_VALUES)).boxed().toList(),
                WireFields.list(in, Integer.BYTES, Input::readInt));
    }
}
