package org.fulcrum.runtime.cli.program;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.fulcrum.runtime.cli.select.ProcessFilter;
import org.fulcrum.runtime.cli.select.ProgramWords;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.YesNo;
import org.fulcrum.runtime.member.socket.LocalClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "class",
        description = "Sets the class of a process, and whether nodes may move the process automatically.",
        footer = {
            "",
            "urgent   The process gets a better node before the others.",
            "normal   The default.",
            "overdue  The process has exceeded its allocated time. Instead of being killed, it moves to slower nodes",
            "         when other processes need its node.",
            "",
            "Requires the owner or an operator. Only an admin may make a process urgent or end the class overdue.",
            "The class remains until the process ends, also on other nodes. Programs that the process starts later",
            "get the same class.",
            "",
            "Exit status: 0 done; 1 refused; 3 done for only some processes.",
            "",
            "Examples:",
            "  fulcrum class 4711 overdue",
            "  fulcrum class --all --user ann overdue",
            "  fulcrum class n3:4711 normal --auto on",
            "  fulcrum class 4711 --auto off   same effect as fulcrum run --no-auto"
        })
public final class ClassVerb extends Verb {
    /** Reads on and off, and the other words for them. */
    static final class Switch implements CommandLine.ITypeConverter<Boolean> {
        @Override
        public Boolean convert(String word) {
            return YesNo.parse(word)
                    .orElseThrow(() -> new CommandLine.TypeConversionException("'" + word + "' must be on or off"));
        }
    }

    @Parameters(
            arity = "0..*",
            hideParamSyntax = true,
            paramLabel = "[JOB|PID|NODE:PID]... [urgent|normal|overdue]",
            description =
                    "The jobs or processes, unless filters select them; then the new class. In NODE:PID, NODE is the home node.")
    private List<String> words = List.of();

    @Mixin
    private ProcessFilter filter = new ProcessFilter();

    @Option(
            names = "--auto",
            paramLabel = "on|off",
            arity = "1",
            converter = Switch.class,
            description = "Whether nodes may move the process automatically. Drains move it in any case.")
    private @Nullable Boolean automatic;

    @Option(
            names = "--other-clusters",
            paramLabel = "on|off",
            arity = "1",
            converter = Switch.class,
            description = "Whether nodes may also move the process to other sites automatically.")
    private @Nullable Boolean otherClusters;

    @Override
    protected int run(LocalClient node) throws IOException {
        boolean hasClass = words.size() > (filter.isSet() ? 0 : 1)
                && (words.getLast().matches("(?i)urgent|normal|overdue")
                        || !ProgramWords.namesPrograms(node, words.getLast()));
        JsonObject request = request("terms");
        if (hasClass) {
            request.addProperty("class", words.getLast().toLowerCase(Locale.ROOT));
        }
        if (automatic != null) {
            request.addProperty("auto", automatic);
        }
        if (otherClusters != null) {
            request.addProperty("others", otherClusters);
        }
        Targets programs = filter.targets(this, node, words.subList(0, words.size() - (hasClass ? 1 : 0)));
        return forEach(filter.processesOf(this, node, programs), process -> change(node, process, request));
    }

    private int change(LocalClient node, String process, JsonObject request) throws IOException {
        request.addProperty("process", process);
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (!isOk(answer)) {
            return printRefusal(answer);
        }
        if (json()) {
            print(answer.get("terms"));
        } else {
            out().println(process + " is " + Tables.text(answer.getAsJsonObject("terms"), "text"));
            out().flush();
        }
        return ExitStatus.DONE;
    }
}
