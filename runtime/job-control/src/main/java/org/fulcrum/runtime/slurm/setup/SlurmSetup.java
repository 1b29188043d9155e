package org.fulcrum.runtime.slurm.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.member.config.Diagnosis;
import org.fulcrum.runtime.member.config.Diagnosis.Level;
import org.fulcrum.runtime.slurm.SlurmSettings;

/**
 * Plans the changes that enable or disable Fulcrum in the files of a Slurm controller. Writes nothing. Enabling first
 * takes back any earlier setup, so its result depends only on the site's own settings. Each object serves one plan.
 */
public final class SlurmSetup {
    /** The name of the plugin's copy beside slurm.conf. With a copy, Slurm does not depend on the package. */
    static final String COPY = "fulcrum_job_submit.lua";

    private static final String PLUGINS = "JobSubmitPlugins";
    private static final String APPEND = "JobFileAppend";

    /** The checksums of the plugins of releases 0.3 and 0.4, which a site may have copied by hand. */
    private static final List<String> RELEASED_PLUGINS = List.of(
            "a18b954d455364709603bf1ee3362488f119ee47baa129c67706a3ff0fa81e30",
            "a2c167476aa5267571f1073294c8661d7af5aa95bb195b0ef7ea65a57bc744a8");

    private static final Pattern LUA = Pattern.compile("(job_submit/)?lua");

    /** The plugin also names a directory lib/fulcrum-slurm. */
    private static final Pattern PROGRAM = Pattern.compile("/[\\w./+-]*/bin/fulcrum-slurm\\b");

    private static final Pattern RELEASED_LUA_LINE = Pattern.compile(
            "(?md)^[ \\t]*(?:dofile\\([\"']/usr/share/fulcrum/slurm/job_submit\\.lua[\"']\\)|fulcrum_add_proxy\\([\\w, ]+\\));?\\s*?$\n?");
    private static final Pattern LUA_USE =
            Pattern.compile("(?m)^(?:(?!--).)*(?:fulcrum_(?:add_proxy|refuses)|/fulcrum/slurm/)");

    private final FileDrafts drafts = new FileDrafts();
    private final SlurmConf conf;
    private final SiteScripts scripts;
    private final Path pluginFile;
    private final Path luaScript;
    private final Consumer<Diagnosis> results;

    /** Prepares a plan. {@code results} receives what the administrator must know or do. */
    public SlurmSetup(Path slurmConf, Path pluginFile, Consumer<Diagnosis> results) {
        this.pluginFile = pluginFile;
        this.results = results;
        conf = new SlurmConf(slurmConf, drafts);
        scripts = new SiteScripts(conf, results);
        luaScript = slurmConf.resolveSibling("job_submit.lua");
    }

    /**
     * Returns the changes that give batch jobs the proxy: all jobs, or those of one partition.
     *
     * @param mayHaveStoredJobs whether Slurm may start a job again whose output must stay
     */
    public List<FileChange> enable(Optional<String> partition, boolean mayHaveStoredJobs) throws IOException {
        String plugin = FileDrafts.read(pluginFile)
                .filter(text -> text.contains("fulcrum_add_proxy"))
                .orElseThrow(() -> new IOException(
                        pluginFile + " is missing, or is not Fulcrum's plugin; install fulcrum-node, or use --plugin"));
        if (partition.isPresent() && !plugin.contains("fulcrum_partitions")) {
            throw new IOException(
                    pluginFile + " is too old for --partition, and would change the jobs of all partitions");
        }
        boolean hasAppended = appends();
        removeSetup(partition.isPresent());
        Optional<String> siteScript = drafts.text(luaScript);
        if (siteScript.filter(LUA_USE.asPredicate()).isPresent()) {
            throw new IOException(luaScript
                    + " has calls of Fulcrum that were added by hand; remove them, and run this command again");
        }
        List<String> plugins = plugins();
        if (plugins.stream().noneMatch(LUA.asMatchPredicate())) {
            if (siteScript.isPresent()) {
                throw new IOException(luaScript + " is not in use, and adding lua to " + PLUGINS
                        + " would activate it; rename the file");
            }
            conf.set(PLUGINS, Stream.concat(plugins.stream(), Stream.of("lua")).collect(Collectors.joining(",")));
        }
        Path copy = luaScript.resolveSibling(COPY);
        drafts.put(copy, Optional.of(plugin));
        drafts.put(luaScript, Optional.of(LuaHook.add(siteScript.orElse(""), LuaHook.block(copy, plugin, partition))));
        if (partition.isPresent() && hasAppended && !appends() && mayHaveStoredJobs) {
            keepAppendMode();
        }
        setAppendMode(partition.isPresent());
        scripts.addLines(
                PROGRAM.matcher(plugin)
                        .results()
                        .map(MatchResult::group)
                        .findFirst()
                        .orElse("/usr/bin/fulcrum-slurm"),
                partition);
        return drafts.changes();
    }

    private void setAppendMode(boolean isPilot) throws IOException {
        if (appends()) {
            return;
        }
        if (isPilot) {
            results.accept(Level.NOTE.of(
                    "output",
                    APPEND + " stays off, because it would affect all partitions",
                    "submit protected jobs with --open-mode=append"));
        } else {
            conf.set(APPEND, "1");
            results.accept(Level.NOTE.of(
                    "output",
                    "with " + APPEND
                            + "=1, a job with a fixed --output appends to the old file instead of replacing it",
                    "tell your users; --open-mode=truncate gives the old behaviour"));
        }
    }

    private void keepAppendMode() throws IOException {
        conf.set(APPEND, "1");
        results.accept(Level.WARNING.of(
                "output",
                APPEND + " stays on, because Slurm would truncate the output of stored and protected jobs",
                "run this command again when these jobs have ended"));
    }

    private boolean appends() throws IOException {
        return conf.last(APPEND)
                .filter(setting -> new SlurmSettings(Map.of(APPEND, setting.value())).appendsOutput())
                .isPresent();
    }

    /**
     * Returns the changes that take back {@link #enable}, and the manual setup of release 0.3.
     *
     * @param mayHaveStoredJobs whether Slurm may start a job again whose output must stay
     */
    public List<FileChange> disable(boolean mayHaveStoredJobs) throws IOException {
        boolean hasAppended = appends();
        boolean wasManual = removeSetup(false);
        if (drafts.text(luaScript).filter(LUA_USE.asPredicate()).isPresent()) {
            results.accept(Level.WARNING.of(
                    "plugin",
                    luaScript + " has calls of Fulcrum that were added by hand",
                    "remove them before you remove the package"));
        }
        if (hasAppended && !appends() && mayHaveStoredJobs) {
            keepAppendMode();
        } else if (appends() && wasManual) {
            results.accept(Level.NOTE.of(
                    "output",
                    APPEND + " stays on, because your site may have set it",
                    "remove it if only Fulcrum has needed it"));
        }
        scripts.reportCalls();
        return drafts.changes();
    }

    /** Returns whether the site had a manual setup. */
    private boolean removeSetup(boolean keepsManualAppend) throws IOException {
        Optional<String> hooked = drafts.text(luaScript);
        Optional<String> own = hooked.isEmpty() ? hooked : Optional.of(LuaHook.remove(hooked.get(), luaScript));
        boolean isStock = own.isPresent()
                && (RELEASED_PLUGINS.contains(LuaHook.checksum(own.get())) || own.equals(FileDrafts.read(pluginFile)));
        Optional<String> rest = own.filter(text -> !isStock && (!text.isBlank() || own.equals(hooked)))
                .map(SlurmSetup::withoutReleasedCalls);
        drafts.put(luaScript, rest);
        drafts.put(luaScript.resolveSibling(COPY), Optional.empty());
        for (Path file : conf.files()) {
            // The site may have added rules to a job_submit.lua that Fulcrum has created.
            drafts.edit(file, text -> MarkedLines.undo(text, line -> rest.isPresent() && line.contains(PLUGINS + "=")));
        }
        if (isStock) {
            removeReleasedSettings(keepsManualAppend);
        }
        for (SlurmConf.Setting prolog : conf.all("Prolog").reversed()) {
            if (prolog.value().endsWith("/fulcrum-slurm")) {
                conf.overwrite(prolog, "");
            }
        }
        scripts.removeLines();
        return isStock || rest.isPresent() && !rest.equals(own);
    }

    /** Returns the script unchanged if it would not work without the calls. */
    private static String withoutReleasedCalls(String script) {
        String rest = RELEASED_LUA_LINE.matcher(script).replaceAll("");
        return LUA_USE.matcher(rest).find() || !rest.contains("slurm_job_submit") || !rest.contains("slurm_job_modify")
                ? script
                : rest;
    }

    /** Release 0.3 has appended JobFileAppend directly after JobSubmitPlugins. */
    private void removeReleasedSettings(boolean keepsAppend) throws IOException {
        Optional<SlurmConf.Setting> list = conf.last(PLUGINS);
        if (list.isEmpty()) {
            return;
        }
        Optional<SlurmConf.Setting> append = conf.last(APPEND)
                .filter(setting -> !keepsAppend
                        && list.get().value().equals("lua")
                        && setting.file().equals(list.get().file())
                        && setting.lineStart() == list.get().lineEnd() + 1);
        if (append.isPresent()) {
            conf.overwrite(append.get(), "");
        }
        conf.overwrite(
                list.get(),
                plugins().stream().filter(LUA.asMatchPredicate().negate()).collect(Collectors.joining(",")));
    }

    private List<String> plugins() throws IOException {
        return conf.last(PLUGINS).stream()
                .flatMap(setting -> Stream.of(setting.value().split(",")))
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
