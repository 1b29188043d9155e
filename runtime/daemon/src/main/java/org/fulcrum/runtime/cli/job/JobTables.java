package org.fulcrum.runtime.cli.job;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.unit.ByteSize;
import org.fulcrum.runtime.cli.table.Column;
import org.fulcrum.runtime.cli.text.Amount;
import org.fulcrum.runtime.cli.text.Table;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.jobmanager.survey.JobJson;
import org.fulcrum.runtime.jobmanager.survey.JobRow;

/** Formats jobs for people. Does no I/O. */
final class JobTables {
    /** All columns of {@code fulcrum jobs}. */
    static final List<Column> COLUMNS = List.of(
            Column.of("JOB,id,jobid", "id"),
            Column.of(
                    "NAME",
                    job -> Optional.of(title(job))
                            .filter(title -> !title.isEmpty())
                            .orElse("-")),
            Column.of("STATE", "state"),
            Column.of("STATUS", JobTables::status)
                    .sortedBy(job -> job.get("status").isJsonNull() ? -1 : Tables.doubleValue(job, "status")),
            Column.of("HOME,node", JobTables::homes),
            Column.ofCount("PID", "pid").optional(),
            Column.of("USER", "user"),
            Column.of("PROCESSES", job -> Integer.toString(processCount(job))).sortedBy(JobTables::processCount),
            Column.of("STARTED,start", "started").optional(),
            Column.of("ENDED,end", "ended").optional(),
            Column.of("COMMAND,cmd", "command"));

    private JobTables() {}

    /** Returns the parts of a job, or the job itself if it has none. */
    private static List<JsonObject> parts(JsonObject job) {
        return job.has("parts") && !job.getAsJsonArray("parts").isEmpty() ? Tables.objects(job, "parts") : List.of(job);
    }

    /** Lists the homes in the order of the parts. */
    private static String homes(JsonObject job) {
        return parts(job).stream()
                .map(part -> part.get("stored") instanceof JsonObject
                                || part.get("home").getAsString().isEmpty()
                        ? "-"
                        : Tables.text(part, "home"))
                .collect(Collectors.joining(","));
    }

    private static String status(JsonObject job) {
        if (!Tables.text(job, "state").equals(JobRow.ENDED)) {
            return "-";
        }
        return job.get("status").isJsonNull() ? "unknown" : Tables.text(job, "status");
    }

    private static int processCount(JsonObject job) {
        return job.getAsJsonArray("processes").size();
    }

    /** Returns the lines below the table of jobs. */
    static List<String> notes(List<JsonObject> jobs) {
        Instant now = Instant.now();
        List<String> notes = new ArrayList<>();
        for (JsonObject job : jobs) {
            String id = knownId(job);
            boolean hasEnded = Tables.text(job, "state").equals(JobRow.ENDED);
            if ((!hasEnded || job.get("stored") instanceof JsonObject)
                    && !Tables.text(job, "detail").isEmpty()) {
                notes.add(id + ": " + Tables.text(job, "detail"));
            }
            if (job.get("checkpoint") instanceof JsonObject checkpoint) {
                notes.add(id + ": its last checkpoint is "
                        + Amount.age(Math.max(
                                0,
                                now.toEpochMilli()
                                        - Instant.parse(Tables.text(checkpoint, "time"))
                                                .toEpochMilli()))
                        + " old");
            }
            Optional<JobRow.Slurm> slurm = Optional.of(job)
                    .filter(JobTables::isOfSlurm)
                    .map(JobTables::row)
                    .map(JobRow::slurm);
            slurm.map(JobRow.Slurm::away)
                    .filter(away -> away.maxBytes() > 0)
                    .ifPresent(away -> notes.add(id + ": on hosts, it has used " + Math.round(away.cpuSeconds())
                            + " s of CPU time and up to " + ByteSize.of(away.maxBytes())));
            slurm.map(JobRow.Slurm::total)
                    .filter(total -> total.allocations() > 1)
                    .ifPresent(total -> notes.add("%s: in %d allocations, it has run for %s, and used %s of CPU time"
                            .formatted(
                                    id,
                                    total.allocations(),
                                    Amount.time((double) total.seconds()),
                                    Amount.time(total.cpuSeconds()))));
            if (!job.get("ended").isJsonNull()) {
                texts(job, "scratchDirectories")
                        .forEach(path -> notes.add(
                                id + ": its scratch files are in " + path + " on " + Tables.text(job, "home")));
            }
        }
        return notes;
    }

    /** Returns the id that the user of a job knows. */
    static String knownId(JsonObject job) {
        return isOfSlurm(job) ? PlainText.of(row(job).knownId()) : Tables.text(job, "id");
    }

    private static JobRow row(JsonObject job) {
        return JobJson.GSON.fromJson(job, JobRow.class);
    }

    private static String title(JsonObject job) {
        return PlainText.of(isOfSlurm(job) ? row(job).title() : job.get("name").getAsString());
    }

    private static boolean isOfSlurm(JsonObject job) {
        return job.get("slurm") instanceof JsonObject;
    }

    /** Returns one line per job, and below that line its processes. Children are indented below their parents. */
    static List<String> tree(List<JsonObject> jobs) {
        Table table = new Table("JOB/PROCESS", "NODE", "USER", "STATE", "COMMAND");
        for (JsonObject job : jobs) {
            table.row(
                    Tables.text(job, "id"),
                    Tables.text(job, "home"),
                    Tables.text(job, "user"),
                    Tables.text(job, "state"),
                    title(job).isEmpty() ? Tables.text(job, "command") : title(job));
            for (JsonObject part : parts(job)) {
                boolean isNamed = parts(job).size() > 1;
                if (isNamed) {
                    table.row(
                            "  " + Tables.text(job, "id") + "/" + Tables.text(part, "name"),
                            Tables.text(part, "home"),
                            "",
                            Tables.text(part, "state"),
                            "");
                }
                addProcesses(table, isNamed ? "    " : "  ", part);
            }
        }
        return table.lines();
    }

    private static void addProcesses(Table table, String indent, JsonObject job) {
        List<JsonObject> processes = Tables.objects(job, "processes");
        Set<Long> pids = processes.stream()
                .map(process -> Tables.longValue(process, "pid"))
                .collect(Collectors.toSet());
        Map<Long, List<JsonObject>> byParent = processes.stream()
                .collect(Collectors.groupingBy(process ->
                        pids.contains(Tables.longValue(process, "parent")) ? Tables.longValue(process, "parent") : 0L));
        addChildren(table, indent + Tables.text(job, "home") + ":", byParent, 0);
    }

    private static void addChildren(Table table, String prefix, Map<Long, List<JsonObject>> byParent, long parent) {
        for (JsonObject process : byParent.getOrDefault(parent, List.of())) {
            long pid = Tables.longValue(process, "pid");
            table.row(prefix + pid, Tables.text(process, "node"), "", "", Tables.text(process, "command"));
            addChildren(table, "  " + prefix, byParent, pid);
        }
    }

    static List<String> plan(JsonObject plan) {
        Table table = new Table("JOB/GUEST", "TO", ">MEMORY", "COMMAND");
        List<String> notes = new ArrayList<>();
        for (JsonObject job : Tables.objects(plan, "jobs")) {
            String shownId = Tables.text(job, "shownId");
            Optional<String> slurmId = Optional.ofNullable(job.get("name"))
                    .filter(JsonElement::isJsonPrimitive)
                    .map(name -> PlainText.of(name.getAsString()).split(" ", 2)[0])
                    .filter(word -> word.startsWith(Job.SLURM_PREFIX));
            String id = slurmId.map(word -> word + shownId.replaceFirst("^[^/]*", ""))
                    .orElse(shownId);
            table.row(
                    id,
                    job.get("to").isJsonNull() ? "(stays)" : Tables.text(job, "to"),
                    ByteSize.of(Tables.longValue(job, "bytes")),
                    slurmId.map(word -> (Tables.text(job, "name") + " of ").substring(word.length() + 1)
                                    + Tables.text(job, "user"))
                            .orElseGet(() -> Tables.text(job, "command")));
            Tables.objects(job, "reasons")
                    .forEach(reason -> notes.add("job " + id + ": "
                            + Tables.text(reason, "severity").toLowerCase(Locale.ROOT) + ": "
                            + Tables.text(reason, "text")));
        }
        for (JsonObject guest : Tables.objects(plan, "departures")) {
            table.row(
                    Tables.text(guest, "process"),
                    Tables.text(guest, "to"),
                    ByteSize.of(Tables.longValue(guest, "bytes")),
                    Tables.text(guest, "command"));
        }
        Tables.objects(plan, "staying")
                .forEach(guest -> notes.add(
                        "guest " + Tables.text(guest, "process") + " stays: " + Tables.text(guest, "reason")));
        notes.addAll(texts(plan, "needs"));
        return Stream.concat(table.lines().stream(), notes.stream()).toList();
    }

    static List<String> texts(JsonObject json, String name) {
        return json.getAsJsonArray(name).asList().stream()
                .map(text -> PlainText.of(text.getAsString()))
                .toList();
    }
}
