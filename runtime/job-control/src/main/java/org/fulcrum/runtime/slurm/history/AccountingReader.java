package org.fulcrum.runtime.slurm.history;

import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.fulcrum.runtime.input.InvalidLineException;
import org.fulcrum.runtime.input.NodeList;

/** Collects the allocations from outputs of sacct. Skips steps, and jobs that have never run. */
public final class AccountingReader {
    /** The columns for {@code sacct --format}. */
    public static final String FORMAT =
            "JobID,UID,Partition,State,Submit,Eligible,Start,End,Elapsed,Timelimit,AllocCPUS,AllocTRES,NodeList";

    private static final int MAX_JOBS = 2_000_000;
    private static final long MAX_NODE_ENTRIES = 50_000_000;
    private static final int MAX_SHARED_VALUES = 200_000;

    /** Max number of line breaks within the fields of one job. */
    private static final int MAX_BREAKS = 1_000;

    private static final Pattern ID = Pattern.compile("\\d+(?:[_+](?:\\d+|\\[[^|]*))?");
    private static final Pattern STATE = Pattern.compile("[A-Z_]+\\+?(?: by \\S+)?");

    private final ZoneId zone;
    private final List<AccountedJob> jobs = new ArrayList<>();
    private final Set<String> missingForReplay = new TreeSet<>();
    private final Map<String, Integer> nodeNumbers = new HashMap<>();
    private final Map<String, List<Integer>> nodeLists = new HashMap<>();
    private final Map<String, String> names = new HashMap<>();
    private long nodeEntries;

    /** Creates a reader for times that are local in {@code zone}. */
    public AccountingReader(ZoneId zone) {
        this.zone = zone;
    }

    List<AccountedJob> jobs() {
        return jobs;
    }

    int nodeCount() {
        return nodeNumbers.size();
    }

    /** Returns the headings that a replay would need, and that an output lacks. */
    List<String> missingForReplay() {
        return List.copyOf(missingForReplay);
    }

    /** Adds the jobs of one output. */
    public void read(InputStream in) throws IOException, InvalidLineException {
        AccountingLines lines = new AccountingLines(in);
        Optional<AccountingHeader> header = Optional.empty();
        for (Optional<String> next = lines.next(); next.isPresent(); next = lines.next()) {
            String line = next.get();
            int number = lines.number();
            try {
                if (line.isBlank() || line.startsWith("sacct: ")) {
                    continue;
                }
                if (header.isEmpty() || AccountingHeader.isRepeatedIn(line)) {
                    header = Optional.of(new AccountingHeader(line));
                    missingForReplay.addAll(header.get().missing(AccountingColumn.FOR_REPLAY));
                } else {
                    add(header.get(), fieldsOf(header.get(), line, lines));
                }
            } catch (IllegalArgumentException e) {
                throw new InvalidLineException(number, String.valueOf(e.getMessage()));
            }
        }
        if (header.isEmpty()) {
            throw new InvalidLineException(1, "the output is empty");
        }
    }

    /** Joins the following lines to a line that is too short, if they complete it exactly. */
    private static List<String> fieldsOf(AccountingHeader header, String line, AccountingLines lines)
            throws IOException, InvalidLineException {
        List<String> fields = header.split(line);
        int ownCount = fields.size();
        for (int breaks = 0; header.isIncomplete(fields); breaks++) {
            List<String> rest = lines.next().map(header::split).orElse(List.of());
            if (rest.isEmpty() || breaks == MAX_BREAKS || fields.size() + rest.size() - 1 > header.count()) {
                throw new IllegalArgumentException(
                        "the line has " + ownCount + " fields, but the headings have " + header.count());
            }
            fields.addAll(rest.subList(1, rest.size()));
        }
        return fields;
    }

    private void add(AccountingHeader header, List<String> fields) {
        List<IllegalArgumentException> failures = new ArrayList<>();
        for (Function<AccountingColumn, String> reading : header.readings(fields)) {
            try {
                jobIn(reading).ifPresent(jobs::add);
            } catch (IllegalArgumentException e) {
                failures.add(e);
                continue;
            }
            if (jobs.size() > MAX_JOBS || nodeEntries > MAX_NODE_ENTRIES || nodeCount() > NodeList.MAX_NAMES) {
                throw new IllegalArgumentException("the survey reads at most 2 million jobs, with 50 million nodes in"
                        + " their different lists, and 100,000 nodes; choose a shorter period");
            }
            return;
        }
        throw failures.isEmpty()
                ? new IllegalArgumentException(
                        "the line has " + fields.size() + " fields, but the headings have " + header.count())
                : failures.getFirst();
    }

    private Optional<AccountedJob> jobIn(Function<AccountingColumn, String> row) {
        String id = row.apply(AccountingColumn.ID);
        int dot = id.indexOf('.');
        require(
                row,
                AccountingColumn.ID,
                ID.matcher(dot < 0 ? id : id.substring(0, dot)).matches(),
                "a job id");
        if (dot >= 0 && !id.contains("[")) {
            return Optional.empty();
        }
        String state = row.apply(AccountingColumn.STATE);
        require(row, AccountingColumn.STATE, STATE.matcher(state).matches(), "a state such as COMPLETED");
        OptionalLong start = time(row, AccountingColumn.START);
        OptionalLong end = time(row, AccountingColumn.END);
        long run = value(row, AccountingColumn.ELAPSED, text -> AccountingValues.length(text, 1))
                .orElse(start.isPresent() && end.isPresent() ? end.getAsLong() - start.getAsLong() : 0);
        long eligible = Math.max(
                time(row, AccountingColumn.ELIGIBLE).orElse(0),
                time(row, AccountingColumn.SUBMIT).orElse(0));
        long limit = value(row, AccountingColumn.LIMIT, text -> AccountingValues.length(text, 60))
                .orElse(0);
        String resources = row.apply(AccountingColumn.RESOURCES);
        int cpus = value(
                row,
                AccountingColumn.RESOURCES,
                list -> AccountingValues.count(AccountingValues.resource(list, "cpu")));
        cpus = cpus > 0 ? cpus : value(row, AccountingColumn.CPUS, AccountingValues::count);
        if (start.orElse(0) == 0
                || run <= 0
                || cpus == 0
                || row.apply(AccountingColumn.NODES).startsWith("None ")) {
            return Optional.empty();
        }
        List<Integer> nodes = value(row, AccountingColumn.NODES, this::nodesIn);
        return Optional.of(new AccountedJob(
                id,
                shared(row.apply(AccountingColumn.USER)),
                shared(row.apply(AccountingColumn.PARTITION)),
                state.equals("TIMEOUT") || state.equals("TO"),
                eligible == 0 ? start.getAsLong() : Math.min(eligible, start.getAsLong()),
                start.getAsLong(),
                run,
                limit,
                cpus,
                mebibytes(row, cpus, nodes.size()),
                resources.contains("gres/"),
                nodes));
    }

    private static long mebibytes(Function<AccountingColumn, String> row, int cpus, int nodes) {
        long allocated = value(
                row,
                AccountingColumn.RESOURCES,
                list -> AccountingValues.mebibytes(AccountingValues.resource(list, "mem")));
        return allocated > 0
                ? allocated
                : value(row, AccountingColumn.MEMORY, text -> AccountingValues.requestedMebibytes(text, cpus, nodes));
    }

    private OptionalLong time(Function<AccountingColumn, String> row, AccountingColumn column) {
        return value(row, column, text -> AccountingValues.time(text, zone));
    }

    private static <T> T value(
            Function<AccountingColumn, String> row, AccountingColumn column, Function<String, T> parser) {
        try {
            return parser.apply(row.apply(column));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(column.heading() + ": " + e.getMessage(), e);
        }
    }

    private static void require(
            Function<AccountingColumn, String> row, AccountingColumn column, boolean isValid, String expected) {
        if (!isValid) {
            throw new IllegalArgumentException(
                    column.heading() + ": \"" + row.apply(column) + "\" must be " + expected);
        }
    }

    private String shared(String name) {
        return names.size() < MAX_SHARED_VALUES ? names.computeIfAbsent(name, _ -> name) : name;
    }

    private List<Integer> nodesIn(String list) {
        List<Integer> nodes = list.isEmpty() ? List.of() : nodeLists.get(list);
        if (nodes == null) {
            nodes = NodeList.expand(list).stream()
                    .map(name -> nodeNumbers.computeIfAbsent(name, _ -> nodeNumbers.size()))
                    .distinct()
                    .toList();
            nodeEntries += nodes.size();
            if (nodeLists.size() < MAX_SHARED_VALUES) {
                nodeLists.put(list, nodes);
            }
        }
        return nodes;
    }
}
