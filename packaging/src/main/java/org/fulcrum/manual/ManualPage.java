package org.fulcrum.manual;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.Release;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Formats the help of a command as a manual page. Picocli's own generator writes AsciiDoc, which needs another
 * converter and treats characters of the examples as markup.
 */
final class ManualPage {
    private ManualPage() {}

    /** Returns the name of a command's page, such as {@code fulcrum-key-new}. */
    static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName("-");
    }

    /** Returns the page in the format of man(7). */
    static String of(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        Help help = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF));
        CommandLine parent = command.getParent();
        return ".TH %s 1 \"\" \"Fulcrum %s\"\n.nh\n.ad l\n"
                        .formatted(name(command), Release.current().version())
                + section("NAME", Stream.of(escape(name(command) + " - " + summary(command))))
                + section("SYNOPSIS", Stream.of(escape(help.synopsis(0).strip().replaceAll("\\s+", " "))))
                + section("DESCRIPTION", Stream.of(escape(description(command))))
                + section("ARGUMENTS", spec.positionalParameters().stream().map(word -> item(word.paramLabel(), word)))
                + section(
                        "OPTIONS",
                        spec.options().stream()
                                .filter(option -> !option.hidden())
                                .map(option -> item(label(option), option)))
                + section(
                        "VERBS",
                        command.getSubcommands().values().stream()
                                .distinct()
                                .map(verb -> item(name(verb) + "(1)", summary(verb))))
                + section("NOTES", help.footer().strip().lines().map(line -> line.isBlank() ? ".PP" : escape(line)))
                + section(
                        "SEE ALSO",
                        Stream.of(escape(parent == null ? "/usr/share/doc/fulcrum-node/" : name(parent) + "(1)")));
    }

    private static String description(CommandLine command) {
        return String.join(" ", command.getCommandSpec().usageMessage().description());
    }

    private static String summary(CommandLine command) {
        return description(command).split("\\.( |$)", 2)[0];
    }

    private static String label(OptionSpec option) {
        return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }

    private static String item(String label, ArgSpec argument) {
        return item(label, String.join(" ", argument.description()).replace("%%", "%"));
    }

    private static String item(String label, String text) {
        return ".TP\n\\fB" + escape(label) + "\\fR\n" + escape(text);
    }

    private static String section(String title, Stream<String> lines) {
        String body = lines.collect(Collectors.joining("\n"));
        return body.isEmpty() ? "" : ".SH " + title + "\n" + body + "\n";
    }

    /** Escapes one line, so that commands can be copied from the formatted page. */
    private static String escape(String line) {
        return line.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga")
                .replace("~", "\\(ti")
                .replaceFirst("^\\.", "\\\\&.");
    }
}
