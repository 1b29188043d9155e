package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.NodeAvailability;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.security.Identity;

/**
 * Assigns each type of message its number on the wire. A type never changes its number, and a number is never used for
 * another type. Kryo reserves the numbers 0 to 8. The number 70 must not be used, because the frames of
 * {@link GossipCodec} begin with this byte.
 */
final class WireTable {
    private static final List<NodeAvailability.Order> ORDERS = List.of(NodeAvailability.Order.values());
    private static final List<MailboxLocation.Code> LOCATION_CODES = List.of(MailboxLocation.Code.values());

    private WireTable() {}

    static Kryo register(Kryo kryo) {
        kryo.register(NodeReport.class, ReportLayout.layout(), 10);
        kryo.register(ControlMessage.Farewell.class, farewell(), 11);
        kryo.register(ControlMessage.ExplainQuestion.class, explainQuestion(), 12);
        kryo.register(ControlMessage.MoveQuestion.class, MoveLayouts.moveQuestion(), 13);
        kryo.register(ControlMessage.ReserveQuestion.class, ReserveLayouts.question(), 14);
        kryo.register(ControlMessage.ExplainAnswer.class, MoveLayouts.explainAnswer(), 15);
        kryo.register(ControlMessage.MoveAccepted.class, moveAccepted(), 16);
        kryo.register(ControlMessage.MoveEnded.class, MoveLayouts.moveEnded(), 17);
        kryo.register(ControlMessage.ReserveAnswer.class, ReserveLayouts.answer(), 18);
        kryo.register(ControlMessage.ErrorAnswer.class, errorAnswer(), 19);
        kryo.register(ControlMessage.ReportRequest.class, reportRequest(), 20);
        kryo.register(ControlMessage.AvailabilityQuestion.class, availabilityQuestion(), 21);
        kryo.register(ControlMessage.PlanQuestion.class, planQuestion(), 22);
        kryo.register(ControlMessage.AvailabilityAnswer.class, availabilityAnswer(), 23);
        kryo.register(ControlMessage.PlanAnswer.class, planAnswer(), 24);
        kryo.register(ControlMessage.VersionedPolicy.class, PolicyLayouts.news(), 25);
        kryo.register(ControlMessage.TermsQuestion.class, termsQuestion(), 26);
        kryo.register(ControlMessage.TermsAnswer.class, termsAnswer(), 27);
        kryo.register(ControlMessage.MailQuestion.class, mailQuestion(), 28);
        kryo.register(ControlMessage.MailAnswer.class, mailAnswer(), 29);
        kryo.register(ControlMessage.FilesQuestion.class, FileLayouts.question(), 30);
        kryo.register(ControlMessage.FilesAnswer.class, FileLayouts.answer(), 31);
        kryo.register(ControlMessage.JobQuestion.class, JobLayouts.question(), 32);
        kryo.register(ControlMessage.JobAnswer.class, JobLayouts.answer(), 33);
        kryo.register(ControlMessage.PolicyQuestion.class, PolicyLayouts.question(), 34);
        kryo.register(ControlMessage.SiteQuestion.class, PolicyLayouts.siteQuestion(), 35);
        kryo.register(ControlMessage.ForbidQuestion.class, PolicyLayouts.forbidQuestion(), 36);
        kryo.register(ControlMessage.PolicyAnswer.class, PolicyLayouts.answer(), 37);
        kryo.register(ControlMessage.KeysQuestion.class, AccessLayouts.keysQuestion(), 38);
        kryo.register(ControlMessage.KeysAnswer.class, AccessLayouts.keysAnswer(), 39);
        kryo.register(ControlMessage.CommandsQuestion.class, AccessLayouts.commandsQuestion(), 40);
        kryo.register(ControlMessage.CommandsAnswer.class, AccessLayouts.commandsAnswer(), 41);
        kryo.register(ControlMessage.CheckupQuestion.class, CheckupLayouts.question(), 42);
        kryo.register(ControlMessage.CheckupAnswer.class, CheckupLayouts.answer(), 43);
        kryo.register(ControlMessage.AutomationNews.class, ArchiveLayouts.automation(), 44);
        kryo.register(ControlMessage.ArchiveNews.class, ArchiveLayouts.news(), 45);
        kryo.register(ControlMessage.ArchiveQuestion.class, ArchiveLayouts.question(), 46);
        kryo.register(ControlMessage.DismissQuestion.class, ArchiveLayouts.dismissQuestion(), 47);
        kryo.register(ControlMessage.ArchiveAnswer.class, ArchiveLayouts.answer(), 48);
        kryo.register(ControlMessage.ForbidPlanQuestion.class, AccessLayouts.forbidPlanQuestion(), 49);
        kryo.register(ControlMessage.ForbidPlanAnswer.class, AccessLayouts.forbidPlanAnswer(), 50);
        kryo.register(ControlMessage.ListsQuestion.class, ReportLayout.listsQuestion(), 51);
        kryo.register(ControlMessage.ListsAnswer.class, ReportLayout.listsAnswer(), 52);
        kryo.register(ControlMessage.JobControlQuestion.class, JobLayouts.controlQuestion(), 53);
        kryo.register(ControlMessage.JobControlAnswer.class, JobLayouts.controlAnswer(), 54);
        kryo.register(ControlMessage.CancelQuestion.class, MoveLayouts.cancelQuestion(), 55);
        kryo.register(ControlMessage.CancelAnswer.class, MoveLayouts.cancelAnswer(), 56);
        kryo.register(ControlMessage.AccessQuestion.class, AccessLayouts.accessQuestion(), 57);
        kryo.register(ControlMessage.AccessAnswer.class, AccessLayouts.accessAnswer(), 58);
        kryo.register(ControlMessage.PartnersQuestion.class, PartnerLayouts.partnersQuestion(), 59);
        kryo.register(ControlMessage.PartnersAnswer.class, PartnerLayouts.partnersAnswer(), 60);
        return kryo;
    }

    private static MessageLayout<ControlMessage.MailQuestion> mailQuestion() {
        return new MessageLayout<>(
                3,
                (out, m) -> {
                    out.writeLong(m.id());
                    mailAddress(out, m.query().sender());
                    mailAddress(out, m.query().receiver());
                    WireFields.text(out, m.query().site());
                    out.writeInt(m.query().uid());
                    WireFields.text(out, m.query().senderNode().site());
                    WireFields.text(out, m.query().senderNode().name());
                },
                in -> new ControlMessage.MailQuestion(
                        in.readLong(),
                        new MailboxQuery(
                                mailAddress(in),
                                mailAddress(in),
                                WireFields.text(in),
                                in.readInt(),
                                Identity.node(WireFields.text(in), WireFields.text(in)))));
    }

    private static void mailAddress(Output out, Address address) {
        WireFields.text(out, address.home());
        out.writeInt(address.pid());
        out.writeLong(address.start());
    }

    private static Address mailAddress(Input in) {
        return new Address(WireFields.text(in), in.readInt(), in.readLong());
    }

    private static MessageLayout<ControlMessage.MailAnswer> mailAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    out.writeByte(LOCATION_CODES.indexOf(m.location().code()));
                    WireFields.text(out, m.location().node());
                    WireFields.text(out, m.location().host());
                    out.writeInt(m.location().port());
                    WireFields.text(out, m.location().token());
                },
                in -> new ControlMessage.MailAnswer(
                        in.readLong(),
                        new MailboxLocation(
                                LOCATION_CODES.get(in.readByteUnsigned()),
                                WireFields.text(in),
                                WireFields.text(in),
                                in.readInt(),
                                WireFields.text(in))));
    }

    private static MessageLayout<ControlMessage.Farewell> farewell() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    WireFields.text(out, m.name());
                    out.writeLong(m.incarnation());
                },
                in -> new ControlMessage.Farewell(WireFields.text(in), in.readLong()));
    }

    private static MessageLayout<ControlMessage.ReportRequest> reportRequest() {
        return new MessageLayout<>(1, (out, m) -> {}, in -> new ControlMessage.ReportRequest());
    }

    private static MessageLayout<ControlMessage.ExplainQuestion> explainQuestion() {
        return new MessageLayout<>(
                2,
                (out, m) -> {
                    ids(out, m.id(), m.pid());
                    WireFields.optional(out, m.destination(), WireFields::text);
                },
                in -> new ControlMessage.ExplainQuestion(
                        in.readLong(), in.readInt(), WireFields.optional(in, WireFields::text)));
    }

    private static MessageLayout<ControlMessage.MoveAccepted> moveAccepted() {
        return new MessageLayout<>(
                1, (out, m) -> out.writeLong(m.id()), in -> new ControlMessage.MoveAccepted(in.readLong()));
    }

    private static MessageLayout<ControlMessage.ErrorAnswer> errorAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, m.code());
                    WireFields.text(out, m.text());
                },
                in -> new ControlMessage.ErrorAnswer(in.readLong(), WireFields.text(in), WireFields.text(in)));
    }

    private static MessageLayout<ControlMessage.AvailabilityQuestion> availabilityQuestion() {
        return new MessageLayout<>(
                2,
                (out, m) -> {
                    out.writeLong(m.id());

                    WireFields.constant(out, ORDERS, m.order());
                    WireFields.text(out, m.reason());
                },
                in -> new ControlMessage.AvailabilityQuestion(
                        in.readLong(), WireFields.constant(in, ORDERS), WireFields.text(in)));
    }

    private static MessageLayout<ControlMessage.PlanQuestion> planQuestion() {
        return new MessageLayout<>(
                2, (out, m) -> out.writeLong(m.id()), in -> new ControlMessage.PlanQuestion(in.readLong()));
    }

    private static MessageLayout<ControlMessage.AvailabilityAnswer> availabilityAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireParts.availability(out, m.availability());
                },
                in -> new ControlMessage.AvailabilityAnswer(in.readLong(), WireParts.availability(in)));
    }

    private static MessageLayout<ControlMessage.PlanAnswer> planAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireParts.plan(out, m.plan());
                },
                in -> new ControlMessage.PlanAnswer(in.readLong(), WireParts.plan(in)));
    }

    private static MessageLayout<ControlMessage.TermsQuestion> termsQuestion() {
        return new MessageLayout<>(
                2,
                (out, m) -> {
                    ids(out, m.id(), m.pid());
                    WireParts.change(out, m.change());
                },
                in -> new ControlMessage.TermsQuestion(in.readLong(), in.readInt(), WireParts.change(in)));
    }

    private static MessageLayout<ControlMessage.TermsAnswer> termsAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireParts.terms(out, m.terms());
                },
                in -> new ControlMessage.TermsAnswer(in.readLong(), WireParts.terms(in)));
    }

    private static void ids(Output out, long id, int pid) {
        out.writeLong(id);

        out.writeInt(pid);
    }
}
