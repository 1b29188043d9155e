package org.fulcrum.runtime.cluster.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.fulcrum.runtime.cluster.message.ControlMessage;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/** Layouts of a request's caller, and of the messages about command lines. */
final class AccessLayouts {
    private static final List<Role> ROLES = List.of(Role.VIEWER, Role.OWNER, Role.OPERATOR, Role.ADMIN);
    private static final int MIN_COMMAND_BYTES = 10;
    private static final int MAX_NAME_CHARS = 255;

    private AccessLayouts() {}

    static void caller(Output out, Caller caller) {
        WireFields.text(out, caller.name());
        WireFields.constant(out, ROLES, caller.role());
        WireFields.text(out, caller.node());
        out.writeInt(caller.uid());
    }

    static Caller caller(Input in) {
        return new Caller(name(in), WireFields.constant(in, ROLES), name(in), in.readInt());
    }

    static String name(Input in) {
        String name = WireFields.text(in);
        if (name.length() > MAX_NAME_CHARS) {
            throw new KryoException("a name has " + name.length() + " characters, max is " + MAX_NAME_CHARS);
        }
        return name;
    }

    static MessageLayout<ControlMessage.CommandsQuestion> commandsQuestion() {
        return new MessageLayout<>(
                1, (out, m) -> out.writeLong(m.id()), in -> new ControlMessage.CommandsQuestion(in.readLong()));
    }

    static MessageLayout<ControlMessage.CommandsAnswer> commandsAnswer() {
        return new MessageLayout<>(
                1,
                (out, m) -> {
                    out.writeLong(m.id());
                    WireFields.list(out, m.commands(), (o, command) -> {
                        o.writeInt(command.pid());
                        o.writeInt(command.uid());
                        WireFields.text(o, command.line());
                    });
                },
                in -> new ControlMessage.CommandsAnswer(
                        in.readLong(),
                        WireFields.list(
                                in,
                                MIN_COMMAND_BYTES,
                                i -> new ProcessCommand(i.readInt(), i.readInt(), WireFields.text(i)))));
    }
}
