package org.fulcrum.runtime.cluster;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.fulcrum.postal.mailbox.Address;
import org.fulcrum.runtime.api.MoveOrder;
import org.fulcrum.runtime.mailbox.MailboxQuery;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Identity;
import org.fulcrum.runtime.security.Role;

/** The layouts of questions in release 1b1cbce. They name the caller by a user id. The answers have not changed. */
final class LegacyQuestions {
    // The first two bytes of each question: its number and its version, little-endian.
    private static final int EXPLAIN = 12 | 1 << 8;
    private static final int MOVE = 13 | 3 << 8;
    private static final int AVAILABILITY = 21 | 1 << 8;
    private static final int PLAN = 22 | 1 << 8;
    private static final int TERMS = 26 | 1 << 8;
    private static final int MAIL = 28 | 2 << 8;

    private static final Set<Integer> TYPES = Set.of(EXPLAIN, MOVE, AVAILABILITY, PLAN, TERMS, MAIL);

    private LegacyQuestions() {}

    static boolean isQuestion(byte[] bytes, int offset, int length) {
        return length >= 2 && TYPES.contains(bytes[offset] | bytes[offset + 1] << 8);
    }

    /** Encodes a request; empty if that release does not know the question. */
    static Optional<byte[]> encode(Request request) {
        int uid = request.caller().actingUid(request.caller().uid());
        Output out = new Output(0, -1);
        switch (request.question()) {
            case ControlMessage.ExplainQuestion q -> {
                begin(out, EXPLAIN, q, uid, q.pid());
                WireFields.optional(out, q.destination(), WireFields::text);
            }
            case ControlMessage.MoveQuestion q -> {
                begin(out, MOVE, q, uid, q.pid());
                WireFields.text(out, q.destination());
                out.writeBoolean(q.order().allowsCpuMismatch());
                WireFields.optional(out, q.order().motive(), WireParts::motive);
            }
            case ControlMessage.AvailabilityQuestion q -> {
                begin(out, AVAILABILITY, q, uid);
                WireFields.constant(out, WireTable.ORDERS, q.order());
                WireFields.text(out, q.reason());
                WireFields.text(out, request.caller().toString());
            }
            case ControlMessage.PlanQuestion q -> begin(out, PLAN, q, uid);
            case ControlMessage.TermsQuestion q -> {
                begin(out, TERMS, q, uid, q.pid());
                WireParts.change(out, q.change());
            }
            case ControlMessage.MailQuestion q -> {
                begin(out, MAIL, q);
                WireTable.mailAddress(out, q.query().sender());
                WireTable.mailAddress(out, q.query().receiver());
                out.writeInt(q.query().uid());
            }
            default -> {
                return Optional.empty();
            }
        }
        return Optional.of(out.toBytes());
    }

    private static void begin(Output out, int type, ControlMessage.Question question, int... numbers) {
        out.writeShort(type);
        out.writeLong(question.id());
        Arrays.stream(numbers).forEach(out::writeInt);
    }

    /**
     * Decodes the question of a member.
     *
     * @param siteOfNode returns the site of the node with a name
     */
    static Request decode(byte[] bytes, Identity sender, UnaryOperator<String> siteOfNode) throws WireException {
        try (Input in = new Input(bytes)) {
            int type = in.readShort();
            long id = in.readLong();
            if (type == MAIL) {
                Address from = WireTable.mailAddress(in);
                var query = new MailboxQuery(
                        from, WireTable.mailAddress(in), siteOfNode.apply(from.home()), in.readInt(), sender);
                return new Request(Caller.runtimeOf(sender.name()), new ControlMessage.MailQuestion(id, query));
            }
            int uid = in.readInt();
            Caller caller = uid == 0
                    ? new Caller("root", Role.ADMIN, sender.name(), uid)
                    : new Caller("uid:" + Integer.toUnsignedString(uid), Role.OWNER, sender.name(), uid);
            return new Request(caller, questionOfUser(in, type, id));
        } catch (RuntimeException malformed) {
            throw new WireException("malformed question: " + malformed.getMessage(), malformed);
        }
    }

    private static ControlMessage.Question questionOfUser(Input in, int type, long id) throws WireException {
        return switch (type) {
            case EXPLAIN ->
                new ControlMessage.ExplainQuestion(id, in.readInt(), WireFields.optional(in, WireFields::text));
            case MOVE ->
                new ControlMessage.MoveQuestion(
                        id,
                        in.readInt(),
                        WireFields.text(in),
                        new MoveOrder(in.readBoolean(), WireFields.optional(in, WireParts::motive)));
            case AVAILABILITY ->
                new ControlMessage.AvailabilityQuestion(
                        id, WireFields.constant(in, WireTable.ORDERS), WireFields.text(in));
            case PLAN -> new ControlMessage.PlanQuestion(id);
            case TERMS -> new ControlMessage.TermsQuestion(id, in.readInt(), WireParts.change(in));
            default -> throw new WireException("unknown question " + type);
        };
    }
}
