package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.List;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.JobRequest;
import org.fulcrum.runtime.job.JobOwner;
import org.fulcrum.runtime.job.JobTicket;

/** Layouts of the messages about jobs. */
final class JobLayouts {
    private static final List<JobRequest.Kind> KINDS = List.of(JobRequest.Kind.values());

    private JobLayouts() {}

    static MessageLayout<ControlMessage.JobControlQuestion> controlQuestion() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.constant(out, KINDS, m.request().kind());
                    WireFields.text(out, m.request().job());
                    out.writeInt(m.request().pid());
                    WireFields.text(out, m.request().text());
                    out.writeInt(m.request().number());
                    out.writeBoolean(m.request().nohup());
                    out.writeBoolean(m.request().allowsCpuMismatch());
                },
                in -> new ControlMessage.JobControlQuestion(
                        in.readLong(),
                        new JobRequest(
                                WireFields.constant(in, KINDS),
                                WireFields.text(in),
                                in.readInt(),
                                WireFields.text(in),
                                in.readInt(),
                                in.readBoolean(),
                                in.readBoolean())));
    }

    static MessageLayout<ControlMessage.JobControlAnswer> controlAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.longText(out, m.json());
                },
                in -> new ControlMessage.JobControlAnswer(in.readLong(), WireFields.longText(in)));
    }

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
