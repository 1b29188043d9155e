package org.fulcrum.runtime.member.membership;

import java.util.function.UnaryOperator;
import org.fulcrum.runtime.cluster.message.NodeReport;
import org.fulcrum.runtime.cluster.message.ProcessCommand;
import org.fulcrum.runtime.security.Caller;
import org.fulcrum.runtime.security.Role;

/**
 * Decides what a reader may see of programs. As a function, hides the rest from a report.
 *
 * @param isViewer whether the reader may see the programs of other users
 */
public record Visibility(Caller reader, boolean isViewer) implements UnaryOperator<NodeReport> {

    @Override
    public NodeReport apply(NodeReport report) {
        if (!isViewer) {
            return report.onlyOf(reader.uid());
        }
        return seesAll() ? report : report.withCommands(command -> command.visibleTo(reader));
    }

    /** Returns whether nothing is hidden from the reader. */
    public boolean seesAll() {
        return isViewer && reader.role().includes(Role.OPERATOR);
    }

    /** Returns whether the reader may see the programs of a user. */
    public boolean seesProgramsOf(int owner) {
        return isViewer || owner == reader.uid();
    }

    /** Returns the part of a user's command line that the reader may see. */
    public String command(int owner, String line) {
        return new ProcessCommand(0, owner, line).visibleTo(reader).line();
    }
}
