package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.fulcrum.runtime.api.NodePartners;
import org.fulcrum.runtime.cluster.message.ControlMessage;

/** Layouts of the question about the sites that a node accepts. */
final class PartnerLayouts {
    private static final int MIN_PARTNERS_BYTES = 8;

    private PartnerLayouts() {}

    static MessageLayout<ControlMessage.PartnersQuestion> partnersQuestion() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    out.writeBoolean(m.ofOtherSites());
                },
                in -> new ControlMessage.PartnersQuestion(in.readLong(), in.readBoolean()));
    }

    static MessageLayout<ControlMessage.PartnersAnswer> partnersAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.list(out, m.nodes(), PartnerLayouts::partners);
                },
                in -> new ControlMessage.PartnersAnswer(
                        in.readLong(), WireFields.list(in, MIN_PARTNERS_BYTES, PartnerLayouts::partners)));
    }

    private static void partners(Output out, NodePartners node) {
        WireFields.text(out, node.node());
        WireFields.text(out, node.site());
        WireFields.list(out, node.partners(), WireFields::text);
        out.writeBoolean(node.isPublic());
        out.writeBoolean(node.isOrdered());
    }

    private static NodePartners partners(Input in) {
        return new NodePartners(
                WireFields.text(in),
                WireFields.text(in),
                WireFields.list(in, Short.BYTES, WireFields::text),
                in.readBoolean(),
                in.readBoolean());
    }
}
