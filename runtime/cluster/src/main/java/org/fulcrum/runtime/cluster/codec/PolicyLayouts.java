package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.api.SiteOrder;
import org.fulcrum.runtime.cluster.message.ControlMessage;

/** Layouts of the messages that change and spread the policy. */
final class PolicyLayouts {
    private static final List<SiteOrder> SITE_ORDERS = List.of(SiteOrder.DETACH, SiteOrder.ATTACH);
    private static final int MIN_CHANGE_BYTES = 4;

    private PolicyLayouts() {}

    static MessageLayout<ControlMessage.VersionedPolicy> news() {
        return new MessageLayout<>(1, PolicyLayouts::write, PolicyLayouts::read);
    }

    static MessageLayout<ControlMessage.PolicyQuestion> question() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.list(out, List.copyOf(m.changes().entrySet()), (o, change) -> {
                        WireFields.text(o, change.getKey());
                        WireFields.text(o, change.getValue());
                    });
                },
                in -> new ControlMessage.PolicyQuestion(in.readLong(), changes(in)));
    }

    static MessageLayout<ControlMessage.SiteQuestion> siteQuestion() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, m.site());
                    WireFields.constant(out, SITE_ORDERS, m.order());
                },
                in -> new ControlMessage.SiteQuestion(
                        in.readLong(), WireFields.text(in), WireFields.constant(in, SITE_ORDERS)));
    }

    static MessageLayout<ControlMessage.ForbidQuestion> forbidQuestion() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, m.name());
                    out.writeBoolean(m.forbidden());
                },
                in -> new ControlMessage.ForbidQuestion(in.readLong(), WireFields.text(in), in.readBoolean()));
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

    private static Map<String, String> changes(Input in) {
        Map<String, String> changes = new LinkedHashMap<>();
        WireFields.list(in, MIN_CHANGE_BYTES, i -> Map.entry(WireFields.text(i), WireFields.text(i)))
                .forEach(change -> changes.put(change.getKey(), change.getValue()));
        return changes;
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
