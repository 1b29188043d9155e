package org.fulcrum.runtime.slurm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The limits and the usage of a user's associations and of all QOS. The usage includes the running jobs. So a job fits
 * again after a requeue, unless the site has lowered a limit, or the job's budget is nearly used up.
 *
 * @param lines the output of {@code scontrol --oneliner show assoc_mgr}
 */
public record AccountLimits(List<String> lines) {
    /** Such as {@code 4(2)}, {@code cpu=4(2)} or {@code cpu=4}. No limit is {@code N}. */
    private static final Pattern LIMIT =
            Pattern.compile("(?:^|,)(?:([^=,]+)=)?(\\d{1,18})(?:\\((\\d{1,18})\\))?(?=,|$)");

    private static final Pattern OF_RUNNING_JOBS =
            Pattern.compile("Grp(Jobs|TRES|TRESRunMins)|MaxJobs(P[UA])?|MaxTRES(RunMins)?P[UA]");
    private static final int MAX_DEPTH = 32;

    /** The limits of one QOS or association, by their keys. */
    private record Level(String name, boolean isQos, Map<String, String> fields) {}

    /** Asks the controller. */
    public static AccountLimits read(SlurmController slurm, String user, int uid) throws IOException {
        String users = "users=" + user + "," + Integer.toUnsignedString(uid);
        return new AccountLimits(slurm.run("scontrol", "--oneliner", "show", "assoc_mgr", users, "flags=assoc,qos")
                .lines()
                .toList());
    }

    /**
     * Returns the limit for which a running job would wait after a requeue, such as {@code the QOS normal has
     * MaxJobsPU=0}.
     *
     * @param isSafe whether Slurm starts only jobs whose whole time fits into their budgets
     */
    public Optional<String> against(SlurmJob job, String partitionQos, boolean isSafe) {
        Set<String> ofQos = new HashSet<>();
        for (Level level : levelsOf(job, partitionQos)) {
            for (Map.Entry<String, String> field : new TreeMap<>(level.fields).entrySet()) {
                for (MatchResult limit :
                        LIMIT.matcher(field.getValue()).results().toList()) {
                    // A limit of a QOS replaces the same limit of the following levels.
                    String kind = field.getKey() + " " + limit.group(1);
                    boolean counts = level.isQos ? ofQos.add(kind) : !ofQos.contains(kind);
                    if (level.isQos) {
                        ofQos.add(kind.replaceFirst("^MaxJobsP[UA]", "MaxJobs"));
                    }
                    if (counts && need(job, level, field.getKey(), limit, isSafe) > Long.parseLong(limit.group(2))) {
                        return Optional.of(level.name + " has " + field.getKey() + "="
                                + (limit.group(1) == null ? "" : limit.group(1) + "=") + limit.group(2));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the value that a limit must have, so that the job starts again. */
    private static long need(SlurmJob job, Level level, String key, MatchResult limit, boolean isSafe) {
        String resource = String.valueOf(limit.group(1));
        long own = switch (resource) {
            case "cpu", "billing" -> job.demands().processors();
            case "mem" -> job.demands().memoryBytes() >> 20;
            case "node" -> job.demands().nodeCount();
            default -> 0;
        };
        long used = limit.group(3) == null ? 0 : Long.parseLong(limit.group(3));
        if (key.equals("GrpTRESMins")) {
            // A requeue rounds the job's remaining time up to whole minutes.
            return own == 0 ? 0 : isSafe ? used + usage(level, "GrpTRESRunMins", resource) + own : used + 1;
        }
        if (key.equals("MaxTRESPJ")) {
            return resource.equals("billing") ? 0 : own;
        }
        return OF_RUNNING_JOBS.matcher(key).matches() && (own > 0 || limit.group(1) == null) ? used : 0;
    }

    private static long usage(Level level, String key, String resource) {
        return Pattern.compile("(?:^|,)" + resource + "=\\w+\\((\\d{1,18})\\)")
                .matcher(level.fields.getOrDefault(key, ""))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    /** Returns the levels in the order of their precedence. */
    private List<Level> levelsOf(SlurmJob job, String partitionQos) {
        SlurmJob.Owner owner = job.owner();
        String uid = Integer.toUnsignedString(owner.uid());
        List<Level> levels = new ArrayList<>();
        for (String qos : List.of(partitionQos, owner.qos())) {
            lines.stream()
                    .filter(line -> line.startsWith("QOS=" + qos + "("))
                    .map(line ->
                            line.replaceAll("\\{[^}]*}", "") + " " + group(line, Pattern.quote(owner.account()), "PA")
                                    + " " + group(line, "(?:" + uid + "|\\S+\\(" + uid + "\\))", "PU"))
                    .forEach(line -> levels.add(new Level("the QOS " + qos, true, SlurmNode.fieldsOf(line))));
        }
        List<Map<String, String>> associations = associations();
        for (String partition : List.of(job.demands().partition(), "")) {
            Optional<Map<String, String>> own = find(associations, owner.account(), ".*\\(" + uid + "\\)", partition);
            if (own.isPresent()) {
                levels.add(new Level("its user's association", false, own.get()));
                break;
            }
        }
        for (String account : withParents(owner.account())) {
            Map<String, String> fields =
                    new TreeMap<>(find(associations, account, "", "").orElse(Map.of()));
            fields.keySet().removeIf(key -> !key.startsWith("Grp")); // a user's association has inherited the others
            levels.add(new Level("the account " + account, false, fields));
        }
        return levels;
    }

    /** Returns an account of the user, followed by the accounts above it. */
    List<String> withParents(String account) {
        List<Map<String, String>> associations = associations();
        return Stream.iterate(
                        account,
                        name -> !name.isEmpty(),
                        name -> find(associations, name, "", "")
                                .map(fields ->
                                        fields.getOrDefault("ParentAccount", "").replaceFirst("\\(.*", ""))
                                .orElse(""))
                .limit(MAX_DEPTH)
                .toList();
    }

    private List<Map<String, String>> associations() {
        return lines.stream()
                .filter(line -> line.startsWith("ClusterName="))
                .map(SlurmNode::fieldsOf)
                .toList();
    }

    /** Returns the limits of a QOS for one account or user. */
    private static String group(String line, String namePattern, String suffix) {
        return Pattern.compile("[ =]" + namePattern + "=\\{(MaxJobs" + suffix + "[^}]*)}")
                .matcher(line)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse("");
    }

    private static Optional<Map<String, String>> find(
            List<Map<String, String>> associations, String account, String userPattern, String partition) {
        return associations.stream()
                .filter(fields -> account.equals(fields.get("Account"))
                        && fields.getOrDefault("UserName", "").matches(userPattern)
                        && partition.equals(fields.get("Partition")))
                .findFirst();
    }
}
