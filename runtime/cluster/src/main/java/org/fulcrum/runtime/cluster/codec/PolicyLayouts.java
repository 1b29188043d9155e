package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.fulcrum.runtime.cluster.message.ControlMessage;

/** Layouts of the messages that spread the policy. */
final class PolicyLayouts {

    private PolicyLayouts() {}

    static MessageLayout<ControlMessage.VersionedPolicy> news() {
        return new MessageLayout<>(1, PolicyLayouts::write, PolicyLayouts::read);
    }

    static MessageLayout<ControlMessage.PolicyAnswer> answer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    write(out, m.policy());
                },
                in -> new ControlMessage.PolicyAnswer(in.readLong(), read(in)));
    }

    private static void write(Output out, ControlMessage.VersionedPolicy policy) {
        out.writeLong(policy.version());
        WireFields.text(out, policy.node());
        WireFields.text(out, policy.by());
        out.writeLong(policy.sinceMillis());
        WireFields.text(out, policy.text());
    }

    private static ControlMessage.VersionedPolicy read(Input in) {
        return new ControlMessage.VersionedPolicy(
                in.readLong(), WireFields.text(in), WireFields.text(in), in.readLong(), WireFields.text(in));
    }
}
