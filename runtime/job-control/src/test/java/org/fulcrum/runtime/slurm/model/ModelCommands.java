package org.fulcrum.runtime.slurm.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.slurm.SlurmException;
import org.fulcrum.runtime.slurm.SlurmJob;
import org.fulcrum.runtime.slurm.SlurmLink;

/** Carries out Slurm's commands on the model. An option that the model does not know is an error of the test. */
public record ModelCommands(ModelScheduler model) implements SlurmLink {
    private static final String NOT_PENDING = "Job is no longer pending execution";
    private static final String FINISHED = "Job has already finished";
    private static final String NO_RESERVATION = "Requested reservation is invalid";

    @Override
    public List<SlurmJob> jobs(String... options) {
        Stream<ModelJob> jobs = model.jobs.values().stream();
        for (Map.Entry<String, String> option : settings(List.of(options)).entrySet()) {
            String value = option.getValue();
            jobs = switch (option.getKey()) {
                case "--states" -> jobs.filter(job -> value.equals("all") || value.contains(job.state));
                case "--jobs" ->
                    jobs.filter(
                            job -> List.of(job.id, job.handle(), job.arrayId).contains(value));
                case "--name" -> jobs.filter(job -> job.name.equals(value));
                case "--partition" -> jobs;
                default -> throw new UnsupportedOperationException(option.toString());
            };
        }
        return jobs.map(job -> model.report(job.id)).toList();
    }

    private static Map<String, String> settings(List<String> words) {
        Map<String, String> values = new LinkedHashMap<>();
        words.stream()
                .map(word -> word.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }

    private static void require(boolean condition, String error) throws SlurmException {
        if (!condition) {
            throw new SlurmException(error);
        }
    }

    @Override
    public String run(List<String> words) throws SlurmException {
        Map<String, String> values = settings(words);
        if (words.contains("show")) {
            return show(words.get(words.indexOf("show") + 1), words.getLast());
        }
        switch (words.contains("scontrol") ? words.get(words.indexOf("scontrol") + 1) : words.getFirst()) {
            case "sbatch", "env" -> {
                require(
                        !model.hasReached(
                                model.rules.maxSubmittedPerUser(),
                                Integer.parseInt(values.getOrDefault("--uid", "0")),
                                job -> job.is("RUNNING") || job.isQueued()),
                        "Job violates accounting/QOS policy");
                return words.contains("--test-only") ? "" : submit(values, !words.contains("--no-requeue"));
            }
            case "scancel" ->
                model.jobs.values().stream()
                        .filter(job -> (words.contains(job.id)
                                        || words.contains(job.handle())
                                        || job.name.equals(values.get("--name")))
                                && (job.is("RUNNING") || job.isQueued()))
                        .forEach(job -> model.end(job, "CANCELLED"));
            case "update" -> update(values);
            case "requeue", "requeuehold" -> requeue(words);
            case "uhold" -> living(words.getLast()).priority = 0;
            case "release" -> living(words.getLast()).priority = ModelJob.USUAL_PRIORITY;
            case "create" -> reserve(values);
            case "delete" -> {
                String name = values.getOrDefault("ReservationName", "");
                require(!model.isInUse(name), "Requested reservation is in use");
                require(model.reservations.remove(name) != null, NO_RESERVATION);
            }
            default -> throw new UnsupportedOperationException(words.toString());
        }
        return "";
    }

    private String show(String subject, String last) {
        return switch (subject) {
            case "config" ->
                "ProctrackType = proctrack/cgroup\nJobFileAppend = 1\nJobSubmitPlugins = " + model.submitPlugins;
            case "partition" -> "PartitionName=all State=UP PreemptMode=REQUEUE";
            case "hostnames" -> last.replace(',', '\n');
            case "reservation" ->
                model.reservations.entrySet().stream()
                        .map(entry -> "ReservationName=" + entry.getKey() + " Nodes="
                                + String.join(",", entry.getValue().nodes()))
                        .collect(Collectors.joining("\n", maintenance(), ""));
            case "node" ->
                model.nodes.stream()
                        .filter(node -> last.equals("node") || last.equals(node))
                        .map(this::describe)
                        .collect(Collectors.joining("\n"));
            default -> throw new UnsupportedOperationException(subject);
        };
    }

    private String maintenance() {
        return model.rules.maintenanceSeconds() == 0
                ? ""
                : "ReservationName=maint Nodes=%s Flags=MAINT StartTime=%d EndTime=%d\n"
                        .formatted(
                                String.join(",", model.nodes),
                                model.rules.maintenanceSeconds(),
                                model.rules.endOfMaintenance());
    }

    private String describe(String node) {
        String reason = model.drainReasons.get(node);
        return "NodeName=" + node + " CPUTot=" + ModelScheduler.CPUS + " CPUAlloc=" + model.usedCpus(node)
                + " Partitions=all State=" + (model.downNodes.contains(node) ? "DOWN" : "MIXED")
                + (reason == null ? "" : "+DRAIN Reason=" + reason);
    }

    private String submit(Map<String, String> values, boolean isRequeueable) {
        ModelJob job = new ModelJob(model.nextId());
        job.name = values.getOrDefault("--job-name", "");
        job.isRequeueable = isRequeueable;
        job.uid = Integer.parseInt(values.getOrDefault("--uid", "0"));
        job.nodeCount = Integer.parseInt(values.getOrDefault("--nodes", "1"));
        job.limitMinutes = Long.parseLong(values.getOrDefault("--time", "0"));
        job.priority = Long.parseLong(values.getOrDefault("--priority", Long.toString(job.priority)));
        job.beginSeconds = time(values.getOrDefault("--begin", "now"));
        job.sleepSeconds = Long.parseLong(
                values.getOrDefault("--wrap", "0").replace("exec sleep ", "").replace("false", "0"));
        job.resumes = values.getOrDefault("FULCRUM_RESUME", "");
        job.cpusPerNode = Integer.parseInt(values.getOrDefault("--cpus-per-task", "1"));
        job.excluded.addAll(names(values.getOrDefault("--exclude", "")));
        return model.add(job).id;
    }

    private static List<String> names(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(","));
    }

    private long time(String text) {
        return model.now() + (text.equals("now") ? 0 : Long.parseLong(text.substring("now+".length())));
    }

    private ModelJob living(String id) throws SlurmException {
        ModelJob job = model.named(id);
        require(job.is("RUNNING") || job.isQueued(), FINISHED);
        return job;
    }

    private ModelJob waitingTasks(String arrayId) throws SlurmException {
        ModelJob rest = Objects.requireNonNull(model.jobs.get(arrayId));
        require(rest.isQueued(), NOT_PENDING);
        return rest;
    }

    private void requeue(List<String> words) throws SlurmException {
        ModelJob job = model.named(words.getLast());
        if (words.contains("Incomplete") && !job.is("RUNNING")) {
            return;
        }
        require(job.isRequeueable, "Requested operation is presently disabled");
        require(!job.isQueued(), "Job is pending execution");
        model.requeue(job, "REQUEUED");
        if (words.contains("requeuehold")) {
            job.priority = 0;
        }
    }

    private void reserve(Map<String, String> values) throws SlurmException {
        String name = values.getOrDefault("ReservationName", "");
        List<String> nodes = names(values.getOrDefault("Nodes", ""));
        int cores = Integer.parseInt(values.getOrDefault("CoreCnt", "0"));
        require(!model.reservations.containsKey(name), "Duplicate reservation name");
        require(
                values.getOrDefault("Flags", "").contains("OVERLAP")
                        || nodes.stream()
                                .allMatch(
                                        node -> model.freeCpus(node, "") >= (cores == 0 ? ModelScheduler.CPUS : cores)),
                "Requested nodes are busy");
        model.reservations.put(name, new ModelScheduler.Reserved(nodes, cores, model.now()));
    }

    private void update(Map<String, String> values) throws SlurmException {
        String node = values.get("NodeName");
        if (node != null) {
            model.drainReasons.compute(node, (_, _) -> values.get("Reason"));
            return;
        }
        String name = values.getOrDefault("JobId", "");
        // Some tasks of a range may have started since the caller has listed them.
        ModelJob job = name.contains("[") ? waitingTasks(name.split("_", 2)[0]) : living(name);
        String reservation = values.getOrDefault("ReservationName", "");
        require(reservation.isEmpty() || model.reservations.containsKey(reservation), NO_RESERVATION);
        require(job.isQueued() || Stream.of("StartTime", "ExcNodeList").noneMatch(values::containsKey), NOT_PENDING);
        require(job.is("RUNNING") || !values.containsKey("EndTime"), "Job is pending execution");
        require(
                model.nodes.size()
                                - Set.copyOf(names(values.getOrDefault("ExcNodeList", "")))
                                        .size()
                        >= job.nodeCount,
                "Requested node configuration is not available");
        values.forEach((key, value) -> set(job, key, value));
    }

    private void set(ModelJob job, String key, String value) {
        switch (key) {
            case "AdminComment" -> job.comment = value;
            case "JobName" -> job.name = value;
            case "Requeue" -> job.isRequeueable = value.equals("1");
            case "ReservationName" -> job.reservation = value;
            case "StartTime" -> job.beginSeconds = time(value);
            case "Priority" -> job.priority = job.priority == 0 ? 0 : Long.parseLong(value);
            case "ExcNodeList" -> {
                job.excluded.clear();
                job.excluded.addAll(names(value));
            }
            case "TimeLimit" -> {
                job.limitMinutes = Long.parseLong(value);
                if (job.is("RUNNING") && job.preemptSeconds == 0) {
                    job.endSeconds = job.startSeconds + 60 * job.limitMinutes;
                }
            }
            case "EndTime" -> {
                job.limitMinutes += (time(value) - job.endSeconds + 30) / 60;
                job.endSeconds = time(value);
            }
            case "JobId", "ReqNodeList", "NumNodes", "MinCPUsNode" -> {}
            default -> throw new UnsupportedOperationException(key);
        }
    }
}
