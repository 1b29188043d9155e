package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.slurm.EpilogScript;

/**
 * Adds Fulcrum's lines to the Prolog and to the Epilogs of a site, and removes them. No line can fail, and none needs
 * the program.
 */
record SiteScripts(SlurmConf conf, Consumer<Diagnosis> results) {
    private static final String CHECK = "scripts";

    /** The lines of a manual setup. A line that is the body of a compound command must stay. */
    private static final Pattern RELEASED_LINE = Pattern.compile(
            "(?md)(?<!(?:then|do|else|[{(&|\\\\)])[ \\t]{0,9}\n)^"
                    + "(?:\\[ (?:! )?-x \\S+/fulcrum-slurm ] (?:&&|\\|\\|) )?(?:/\\S*/)?fulcrum-slurm(?: leaving && exit 0| \\|\\| true)?[ \\t]*$\n?");

    /** The scripts, each with its value of SLURM_SCRIPT_CONTEXT. */
    private enum Kind {
        PROLOG("Prolog", "prolog_slurmd"),
        EPILOG("Epilog", "epilog_slurmd"),
        TASK_EPILOG("TaskEpilog", "epilog_task");

        final String key;
        final String context;

        Kind(String key, String context) {
            this.key = key;
            this.context = context;
        }
    }

    private List<Path> scripts(String keyPattern) throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (SlurmConf.Setting setting : conf.all(keyPattern)) {
            for (Path script : setting.value().isEmpty() ? List.<Path>of() : conf.expand(setting.value())) {
                if (!Files.isDirectory(script)) {
                    scripts.add(FileDrafts.resolve(script));
                }
            }
        }
        return scripts;
    }

    /** Returns the text of a script on this machine. */
    private Optional<EpilogScript> read(Path script) throws IOException {
        return conf.drafts().text(script).map(EpilogScript::new);
    }

    /** Removes the marked lines, and the lines of a manual setup. */
    void removeLines() throws IOException {
        for (Path script : scripts("Prolog|Epilog|TaskEpilog")) {
            if (read(script).filter(EpilogScript::isShellScript).isPresent()) {
                conf.drafts()
                        .edit(
                                script,
                                text -> RELEASED_LINE
                                        .matcher(MarkedLines.undo(text, _ -> false))
                                        .replaceAll(""));
            }
        }
    }

    /** Reports the calls that {@link #removeLines} has not recognized, or could not see. */
    void reportCalls() throws IOException {
        for (Path script : Set.copyOf(scripts("Prolog|Epilog|TaskEpilog"))) {
            Optional<EpilogScript> text = read(script);
            if (text.isEmpty()) {
                results.accept(Level.NOTE.of(
                        CHECK, script + " is not on this machine", "remove any call of fulcrum-slurm from it"));
            } else if (text.get().callsProxy()) {
                results.accept(Level.WARNING.of(
                        CHECK,
                        script + " still calls fulcrum-slurm",
                        "remove the call; a failing Prolog or Epilog drains its node"));
            }
        }
    }

    /** Adds the lines. With a partition, they do nothing for the jobs of other partitions. */
    void addLines(String program, Optional<String> partition) throws IOException {
        for (Kind kind : Kind.values()) {
            List<Path> scripts = scripts(kind.key).stream().distinct().toList();
            boolean isDone = false;
            // One Prolog is enough. Older releases of Slurm run only that of the last line.
            for (Path script : scripts.reversed()) {
                String line = lineOf(kind, program, conditions(kind, script, partition));
                Optional<EpilogScript> text = read(script);
                if (isDone || text.isPresent() && hasOwnCall(kind, text.get())) {
                    isDone = kind == Kind.PROLOG;
                } else if (text.filter(EpilogScript::isShellScript).isPresent()) {
                    conf.drafts().edit(script, old -> MarkedLines.insert(old, old.indexOf('\n') + 1, line));
                    isDone = kind == Kind.PROLOG;
                } else {
                    reportUnchanged(
                            kind, script + (text.isEmpty() ? " is not on this machine" : " is no shell script"), line);
                }
            }
            if (scripts.isEmpty() && kind == Kind.PROLOG) {
                results.accept(
                        Level.NOTE.of(
                                CHECK,
                                "without a Prolog, a job may start while guests are still leaving its node",
                                "if you use load balancing, give all nodes a shell script as Prolog, and run this command again"));
            }
        }
    }

    private static boolean hasOwnCall(Kind kind, EpilogScript script) {
        EpilogScript own = new EpilogScript(MarkedLines.undo(script.text(), _ -> false));
        return kind == Kind.PROLOG
                ? own.callsProxy() && !own.text().contains("fulcrum-slurm leaving")
                : own.flaw().isEmpty();
    }

    private void reportUnchanged(Kind kind, String cause, String line) {
        results.accept((kind == Kind.PROLOG ? Level.NOTE : Level.WARNING)
                .of(
                        CHECK,
                        "the " + kind.key + " " + cause + ", and stays unchanged"
                                + (kind == Kind.PROLOG ? "" : "; without a guard, jobs can only hibernate"),
                        "let it begin with this, or with the same in its language: " + line));
    }

    /** Some sites use one script for several keys. */
    private List<String> conditions(Kind kind, Path script, Optional<String> partition) throws IOException {
        List<String> conditions = new ArrayList<>();
        partition.ifPresent(name -> conditions.add("\"${SLURM_JOB_PARTITION-}\" %s " + name));
        if (scripts("(?!" + kind.key + "$)(Task|Srun|Resv)?(Pro|Epi)log(Slurmctld)?")
                .contains(script)) {
            conditions.add("\"${SLURM_SCRIPT_CONTEXT-}\" %s " + kind.context);
        }
        return conditions;
    }

    private static String lineOf(Kind kind, String program, List<String> conditions) {
        String tests = conditions.stream()
                .map(condition -> "[ " + condition.replace("%s", kind == Kind.PROLOG ? "!=" : "=")
                        + (kind == Kind.PROLOG ? " ] || " : " ] && "))
                .collect(Collectors.joining());
        return kind == Kind.PROLOG
                ? tests + "[ ! -x " + program + " ] || " + program + " || true"
                : "if " + tests + "[ -x " + program + " ] && " + program + " leaving; then exit 0; fi";
    }
}
