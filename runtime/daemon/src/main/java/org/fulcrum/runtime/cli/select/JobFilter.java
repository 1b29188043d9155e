package org.fulcrum.runtime.cli.select;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.fulcrum.runtime.cli.table.ProcessTable;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.input.NamePattern;
import org.fulcrum.runtime.job.Job;
import org.fulcrum.runtime.member.socket.LocalClient;
import picocli.CommandLine.Option;

/** The options that select jobs. A program must fit all of them. */
public class JobFilter {
    private static final List<String> JOB_STATES =
            List.of("running", "moving", "stored", "in-doubt", "unreachable", "ended", "lost", "merged");

    @Option(
            names = {"-u", "--user"},
            paramLabel = "NAME,...",
            description = "Select the programs of these users.")
    private List<String> users = new ArrayList<>();

    @Option(names = "--me", description = "Select your own programs.")
    private boolean mine;

    @Option(
            names = "--name",
            paramLabel = "PATTERN",
            converter = PatternConverter.class,
            description = "Select by the name of the program or job, or by the whole command, as in 'python3*'.")
    private List<NamePattern> patterns = new ArrayList<>();

    @Option(names = "--node", paramLabel = "NODES", description = "Select the programs that run on these nodes.")
    private List<String> nodeLists = new ArrayList<>();

    @Option(
            names = "--state",
            paramLabel = "STATE,...",
            description = "Select by the STATE of jobs, or by the RESIDENCY of processes.")
    private List<String> states = new ArrayList<>();

    @Option(
            names = "--job",
            description = "Act on whole jobs, also if a PID names them. The id or name of a job implies this.")
    private boolean wholeJobs;

    /** Returns whether the user has given {@code --job}. */
    public final boolean meansWholeJobs() {
        return wholeJobs;
    }

    /** Returns whether a resolved word stands for a whole job. */
    public final boolean meansJob(String id) {
        return wholeJobs || ProgramWords.isJob(id);
    }

    /** Removes the option {@code --node} from the filters, and returns its values. */
    public final List<String> takeNodes() {
        List<String> taken = nodeLists;
        nodeLists = new ArrayList<>();
        return taken;
    }

    /** Returns whether the user has given a filter. */
    public boolean isSet() {
        return mine || !users.isEmpty() || hasNames() || hasNodes() || !states.isEmpty();
    }

    final boolean hasNames() {
        return !patterns.isEmpty();
    }

    final boolean hasNodes() {
        return !nodeLists.isEmpty();
    }

    /** Returns the test for the programs of the caller. The answer of the node names the caller. */
    public static Predicate<JsonObject> isOwn(JsonObject answer) {
        JsonElement caller =
                answer.has("caller") ? answer.get("caller") : new JsonPrimitive(System.getProperty("user.name", ""));
        return row -> caller.equals(row.get("user"));
    }

    /** Returns the test for the programs that an order is meant for. Without --user, an owner means the own ones. */
    final Predicate<JsonObject> orderTest(JsonObject answer) {
        return users.isEmpty() && new JsonPrimitive(false).equals(answer.get("isOperator")) ? isOwn(answer) : _ -> true;
    }

    final Predicate<JsonObject> userTest(JsonObject answer) {
        Predicate<JsonObject> isOwn = isOwn(answer);
        List<String> names = ProgramWords.splitAtCommas(users);
        return row -> !mine && users.isEmpty()
                || mine && isOwn.test(row)
                || names.contains(row.get("user").getAsString());
    }

    final boolean fitsName(JsonObject row) {
        return patterns.isEmpty()
                || fits(ProcessTable.programName(row))
                || fits(row.get("command").getAsString());
    }

    /** Returns whether a job has got a fitting name from {@code run --name}. */
    final boolean fitsGivenName(JsonObject job) {
        return fits(job.get("name").getAsString());
    }

    private boolean fits(String name) {
        return !name.isEmpty() && patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }

    final Predicate<String> stateTest(List<String> known) {
        return FilterWords.anyOf(
                ProgramWords.splitAtCommas(states).stream()
                        .map(word -> word.equalsIgnoreCase("hibernated") ? "stored" : word)
                        .toList(),
                known,
                "state");
    }

    /** Warns of unknown nodes, because their programs would be missing without a hint. */
    final Predicate<String> nodeTest(Verb verb, LocalClient node) throws IOException {
        if (nodeLists.isEmpty()) {
            return _ -> true;
        }
        NodeNames known = NodeNames.of(node);
        List<String> wanted = known.resolveAll(nodeLists).names();
        known.describeUnknown(wanted).ifPresent(verb::warn);
        return Set.copyOf(wanted)::contains;
    }

    /** Returns the selected jobs in an answer to the request {@code jobs}. */
    public final List<JsonObject> jobs(Verb verb, LocalClient node, JsonObject answer) throws IOException {
        Predicate<String> isWantedNode = nodeTest(verb, node);
        Predicate<String> isWantedState = stateTest(JOB_STATES);

        return Tables.objects(answer, "jobs").stream()
                .filter(userTest(answer))
                .filter(job -> isWantedState.test(Tables.text(job, "state"))
                        && (fitsName(job) || fitsGivenName(job))
                        && usesNode(job, isWantedNode))
                .toList();
    }

    /** Returns whether a job has its home or a process on one of some nodes. */
    public static boolean usesNode(JsonObject job, Predicate<String> nodes) {
        return nodes.test(Tables.text(job, "home"))
                || Tables.objects(job, "processes").stream()
                        .anyMatch(process -> nodes.test(Tables.text(process, "node")));
    }

    /** Prints a warning for each node that is missing in an answer to the request {@code jobs}. */
    public static void warnOfSilentNodes(Verb verb, JsonObject answer) {
        answer.getAsJsonArray("silent")
                .forEach(name -> verb.warn(name.getAsString() + " does not answer, so its jobs may be missing"));
    }

    /**
     * Returns the selected jobs for an order, except the job that runs this command. Warns of nodes that do not answer.
     */
    public final List<JsonObject> otherJobs(Verb verb, LocalClient node) throws IOException {
        JsonObject answer = verb.require(node, Verb.request("jobs"));
        warnOfSilentNodes(verb, answer);
        return jobs(verb, node, answer).stream()
                .filter(orderTest(answer))
                .filter(job -> !Tables.text(job, "id").equals(ownJob()))
                .toList();
    }

    /** Returns the id of the job that runs this command; empty outside a job. */
    private static String ownJob() {
        return Job.wholeId(Objects.requireNonNullElse(System.getenv("FULCRUM_JOB"), ""));
    }

    /** Like {@link #jobTargets}, but without words and filters, returns the job that runs this command. */
    public final Targets jobTargetsOrOwn(Verb verb, LocalClient node, List<String> words) throws IOException {
        return jobTargets(verb, node, words.isEmpty() && !isSet() && !ownJob().isEmpty() ? List.of(ownJob()) : words);
    }

    /** Returns the jobs that the words name, or else the selected jobs that have not ended. */
    public final Targets jobTargets(Verb verb, LocalClient node, List<String> words) throws IOException {
        return usesWords(words) ? ProgramWords.resolve(verb, node, words) : idsOf(runningJobs(verb, node));
    }

    /** Returns those of {@link #otherJobs} that have not ended. */
    public final List<JsonObject> runningJobs(Verb verb, LocalClient node) throws IOException {
        return otherJobs(verb, node).stream()
                .filter(job -> job.get("ended").isJsonNull())
                .toList();
    }

    /** Returns the ids of selected jobs. Ends the verb if there are none. */
    public static Targets idsOf(List<JsonObject> jobs) {
        return selected(
                jobs.stream().map(job -> Tables.text(job, "id")).toList(),
                "no running job fits the filters; see `fulcrum jobs`");
    }

    /** Returns true for words, and false for filters or {@code all}. Refuses both, and neither. */
    public final boolean usesWords(List<String> words) {
        if (ProgramWords.meanAll(words)) {
            return false;
        }
        if (isSet() == !words.isEmpty()) {
            throw CommandException.usage(
                    isSet()
                            ? "give either programs or filters, not both"
                            : "a program is missing; give its id or name, or a filter such as --user or --name");
        }
        return !isSet();
    }

    /** Returns the result of a selection, or ends the verb with a message if it is empty. */
    public static Targets selected(List<String> ids, String ifEmpty) {
        if (ids.isEmpty()) {
            throw new CommandException(ExitStatus.REFUSED, ifEmpty);
        }
        return new Targets(ids, true);
    }
}
