package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.api.NodeRelease;
import org.fulcrum.runtime.cluster.message.ControlMessage.ReserveAnswer;
import org.fulcrum.runtime.cluster.message.ControlMessage.ReserveQuestion;
import org.fulcrum.runtime.cluster.message.ProtocolOffer;
import org.fulcrum.runtime.move.rules.Reservation;

/** Layouts of the request for a place and of its answer. */
final class ReserveLayouts {
    private static final int MIN_TEXT_BYTES = 2;
    private static final int QUESTION_WITH_OFFER = 5;
    private static final int QUESTION_WITH_CAUSE = 6;
    private static final int ANSWER_VERSION = 2;

    private ReserveLayouts() {}

    static MessageLayout<ReserveQuestion> question() {
        return new MessageLayout<>(
                QUESTION_WITH_OFFER,
                QUESTION_WITH_CAUSE,
                ReserveLayouts::versionOf,
                (out, m) -> {
                    out.writeLong(m.id());
                    request(out, m.request());
                    offer(out, m.offer());
                    WireParts.causeOf(m.request().motive()).ifPresent(cause -> WireFields.text(out, cause.word()));
                },
                ReserveLayouts::readQuestion);
    }

    private static int versionOf(ReserveQuestion question) {

        return WireParts.causeOf(question.request().motive()).isPresent() ? QUESTION_WITH_CAUSE : QUESTION_WITH_OFFER;
    }

    private static ReserveQuestion readQuestion(Input in, int version) {
        long id = in.readLong();
        Reservation.Request r = request(in);
        ProtocolOffer offer = offer(in);
        Optional<MoveOrder.Motive> motive =
                version >= QUESTION_WITH_CAUSE ? WireParts.withCause(in, r.motive()) : r.motive();
        return new ReserveQuestion(
                id,
                new Reservation.Request(r.process(), r.moveId(), r.bytes(), r.uid(), r.cpu(), motive, r.site()),
                offer);
    }

    static MessageLayout<ReserveAnswer> answer() {
        return new MessageLayout<>(
                ANSWER_VERSION,
                (out, m) -> {
                    out.writeLong(m.id());
                    reply(out, m.reply());
                    offer(out, m.offer());
                },
                in -> new ReserveAnswer(in.readLong(), reply(in), offer(in)));
    }

    private static void offer(Output out, ProtocolOffer offer) {
        out.writeByte(offer.release().major());
        out.writeByte(offer.release().minor());
        out.writeByte(offer.release().minProtocol());
        out.writeByte(offer.release().maxProtocol());
        WireFields.list(out, offer.features(), WireFields::text);
        WireFields.list(out, offer.required(), WireFields::text);
    }

    private static ProtocolOffer offer(Input in) {
        return new ProtocolOffer(
                new NodeRelease(
                        in.readByteUnsigned(), in.readByteUnsigned(), in.readByteUnsigned(), in.readByteUnsigned()),
                WireFields.list(in, MIN_TEXT_BYTES, WireFields::text),
                WireFields.list(in, MIN_TEXT_BYTES, WireFields::text));
    }

    private static void request(Output out, Reservation.Request r) {
        WireParts.key(out, r.process());
        out.writeLong(r.moveId());
        out.writeLong(r.bytes());
        out.writeInt(r.uid());
        WireFields.list(out, r.cpu().needs(), WireFields::text);
        WireFields.list(out, r.cpu().withheld(), WireFields::text);
        out.writeBoolean(r.cpu().mismatchAllowed());
        WireFields.optional(out, r.motive(), WireParts::motive);
        WireFields.text(out, r.site());
    }

    private static Reservation.Request request(Input in) {
        return new Reservation.Request(
                WireParts.key(in),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                new Reservation.Cpu(
                        WireFields.list(in, MIN_TEXT_BYTES, WireFields::text),
                        WireFields.list(in, MIN_TEXT_BYTES, WireFields::text),
                        in.readBoolean()),
                WireFields.optional(in, WireParts::motive),
                WireFields.text(in));
    }

    private static void reply(Output out, Reservation.Reply r) {
        WireParts.reasons(out, r.reasons());
        WireFields.text(out, r.host());
        out.writeInt(r.port());
        WireFields.text(out, r.token());
    }

    private static Reservation.Reply reply(Input in) {
        return new Reservation.Reply(WireParts.reasons(in), WireFields.text(in), in.readInt(), WireFields.text(in));
    }
}
