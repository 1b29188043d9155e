package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.request.NodeRequest;
import org.fulcrum.runtime.cluster.json.RequestJson;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.mailbox.MailboxLocation;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.security.Identity;

/**
 * Assigns each type of message its number on the wire. A type never changes its number, and a number is never used for
 * another type. Kryo reserves the numbers 0 to 8. The number 70 must not be used, because the frames of
 * {@link GossipCodec} begin with this byte. {@link Release04Layouts} has further numbers.
 */
final class WireTable {
    private static final List<MailboxLocation.Code> LOCATION_CODES = List.of(MailboxLocation.Code.values());

    private WireTable() {}

    static Kryo register(Kryo kryo) {
        kryo.register(NodeReport.class, ReportLayout.layout(), 10);
        kryo.register(ControlMessage.Farewell.class, farewell(), 11);
        kryo.register(ControlMessage.ReserveQuestion.class, ReserveLayouts.question(), 14);
        kryo.register(ControlMessage.MoveAccepted.class, moveAccepted(), 16);
        kryo.register(ControlMessage.ReserveAnswer.class, ReserveLayouts.answer(), 18);
        kryo.register(ControlMessage.ErrorAnswer.class, errorAnswer(), 19);
        kryo.register(ControlMessage.ReportRequest.class, reportRequest(), 20);
        kryo.register(ControlMessage.VersionedPolicy.class, PolicyLayouts.news(), 25);
        kryo.register(ControlMessage.MailQuestion.class, mailQuestion(), 28);
        kryo.register(ControlMessage.MailAnswer.class, mailAnswer(), 29);
        kryo.register(ControlMessage.FilesQuestion.class, FileLayouts.question(), 30);
        kryo.register(ControlMessage.FilesAnswer.class, FileLayouts.answer(), 31);
        kryo.register(ControlMessage.JobQuestion.class, JobLayouts.question(), 32);
        kryo.register(ControlMessage.JobAnswer.class, JobLayouts.answer(), 33);
        kryo.register(ControlMessage.PolicyAnswer.class, PolicyLayouts.answer(), 37);
        kryo.register(ControlMessage.CommandsQuestion.class, AccessLayouts.commandsQuestion(), 40);
        kryo.register(ControlMessage.CommandsAnswer.class, AccessLayouts.commandsAnswer(), 41);
        kryo.register(ControlMessage.CheckupQuestion.class, CheckupLayouts.question(), 42);
        kryo.register(ControlMessage.CheckupAnswer.class, CheckupLayouts.answer(), 43);
        kryo.register(ControlMessage.AutomationNews.class, ArchiveLayouts.automation(), 44);
        kryo.register(ControlMessage.ArchiveNews.class, ArchiveLayouts.news(), 45);
        kryo.register(ControlMessage.ArchiveQuestion.class, ArchiveLayouts.question(), 46);
        kryo.register(ControlMessage.ArchiveAnswer.class, ArchiveLayouts.answer(), 48);
        kryo.register(ControlMessage.ListsQuestion.class, ReportLayout.listsQuestion(), 51);
        kryo.register(ControlMessage.ListsAnswer.class, ReportLayout.listsAnswer(), 52);
        kryo.register(ControlMessage.JsonAnswer.class, jsonAnswer(), 54);
        kryo.register(ControlMessage.RequestQuestion.class, requestQuestion(), 61);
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

    private static MessageLayout<ControlMessage.Question> requestQuestion() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.text(out, RequestJson.write(((ControlMessage.RequestQuestion) m).request()));
                },
                in -> readRequest(in.readLong(), WireFields.text(in)));
    }

    private static ControlMessage.Question readRequest(long id, String json) {
        try {
            return RequestJson.read(json) instanceof NodeRequest<?> request
                    ? new ControlMessage.RequestQuestion(id, request, false)
                    : new ControlMessage.UnreadableQuestion(id, "answers no query for another member");
        } catch (OperatorException unreadable) {
            return new ControlMessage.UnreadableQuestion(id, String.valueOf(unreadable.getMessage()));
        }
    }

    private static MessageLayout<ControlMessage.JsonAnswer> jsonAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.longText(out, m.json());
                },
                in -> new ControlMessage.JsonAnswer(in.readLong(), WireFields.longText(in)));
    }
}
