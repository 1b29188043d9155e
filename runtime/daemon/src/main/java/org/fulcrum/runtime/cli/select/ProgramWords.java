package org.fulcrum.runtime.cli.select;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.fulcrum.runtime.cli.text.CommandException;
import org.fulcrum.runtime.cli.text.ExitStatus;
import org.fulcrum.runtime.cli.text.Tables;
import org.fulcrum.runtime.cli.text.Targets;
import org.fulcrum.runtime.cli.text.Terminal;
import org.fulcrum.runtime.cli.text.Verb;
import org.fulcrum.runtime.member.socket.LocalClient;

/** Resolves the words of a command line that name processes and jobs. A word can be a list with commas. */
public final class ProgramWords {
    private static final Pattern PROCESS = Pattern.compile("(.+:)?[0-9]+");
    private static final Pattern JOB = Pattern.compile("j-[a-z0-9]+(/.+)?|slurm/.+");

    private ProgramWords() {}

    /** Returns whether a resolved word is the id of a job. */
    public static boolean isJob(String word) {
        return JOB.matcher(word).matches();
    }

    private static boolean isId(String word) {
        return isJob(word) || PROCESS.matcher(word).matches();
    }

    /** Returns whether the words stand for all programs. */
    public static boolean meanAll(List<String> words) {
        return words.size() == 1 && words.getFirst().equalsIgnoreCase("all");
    }

    /** Returns whether a word names processes or jobs. */
    public static boolean namesPrograms(LocalClient node, String word) throws IOException {
        for (String part : splitAtCommas(List.of(word))) {
            if (!isId(part) && !isId(lookUp(node, part))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the last word of a command is its target. A node has priority over a job of the same name. */
    public static boolean isDestination(LocalClient node, NodeNames nodes, String word) throws IOException {
        return nodes.knows(word)
                || word.matches("(?i)home|best")
                || !meanAll(List.of(word)) && !namesPrograms(node, word);
    }

    /** Returns the ids of processes and jobs. A wrong word ends the verb before it has done anything. */
    public static Targets resolve(Verb verb, LocalClient node, List<String> words) throws IOException {
        return resolve(
                node,
                words,
                (word, id) -> verb.warn("note: no job here has the pid " + word + ", so the number stands for " + id));
    }

    /**
     * Returns the ids of processes and jobs.
     *
     * @param onBareSlurmId receives each number from a script that stands for a Slurm job, and the id of that job. The
     *     script may have meant the pid of a job that has ended
     */
    public static Targets resolve(LocalClient node, List<String> words, BiConsumer<String, String> onBareSlurmId)
            throws IOException {
        NodeNames nodes = words.stream().anyMatch(word -> word.contains(":")) ? NodeNames.of(node) : new NodeNames();
        List<String> ids = new ArrayList<>();
        for (String word : splitAtCommas(words)) {
            String id = isJob(word) || word.matches(".+:[0-9]+") ? nodes.resolveProgram(word) : lookUp(node, word);
            if (!isId(id)) {
                throw CommandException.usage("'" + word
                        + "' is neither PID nor NODE:PID, and no job has this id or name; see `fulcrum jobs`");
            }
            if (PROCESS.matcher(word).matches() && isJob(id) && !Terminal.isErrorTerminal()) {
                onBareSlurmId.accept(word, id);
            }
            ids.add(id);
        }
        return new Targets(ids, ids.size() > 1);
    }

    /** Returns the word itself if it is a pid or unknown. */
    private static String lookUp(LocalClient node, String word) throws IOException {
        JsonObject request = Verb.request("job-name");
        request.addProperty("job", word);
        request.addProperty("interactive", Terminal.isErrorTerminal());
        JsonObject answer = node.ask(request, Verb::ignoreProgress);
        if (new JsonPrimitive("bad-request").equals(answer.get("code"))) {
            throw CommandException.usage(Tables.text(answer, "message"));
        }
        return Verb.isOk(answer) ? answer.get("job").getAsString() : word;
    }

    /** Returns the request for one job. */
    public static JsonObject question(String job) {
        JsonObject request = Verb.request("jobs");
        request.addProperty("job", job);
        return request;
    }

    /** Returns the processes of a job or a part as {@code HOME:PID}. Ends the verb if there are none. */
    static List<String> processesOf(Verb verb, LocalClient node, String id) throws IOException {
        String partName = id.replaceFirst("^(slurm/)?[^/]*/?", "");
        List<String> processes = Tables.objects(verb.require(node, question(id)), "jobs").stream()
                .flatMap(job ->
                        Tables.objects(job, "parts").isEmpty() ? Stream.of(job) : Tables.objects(job, "parts").stream())
                .filter(part -> partName.isEmpty() || partName.equalsIgnoreCase(Tables.text(part, "name")))
                .flatMap(ProgramWords::processesIn)
                .toList();
        if (processes.isEmpty()) {
            throw new CommandException(ExitStatus.REFUSED, "job " + id + " has no running process; see `fulcrum jobs`");
        }
        return processes;
    }

    /** Returns the processes of a job in an answer, as {@code HOME:PID}. */
    public static Stream<String> processesIn(JsonObject job) {
        return Tables.objects(job, "processes").stream()
                .map(process -> Tables.text(job, "home") + ":" + Tables.text(process, "pid"));
    }

    /** Keeps empty parts. Otherwise, {@code --user "$A,$B"} with empty variables would select all users. */
    static List<String> splitAtCommas(List<String> words) {
        return words.stream().flatMap(word -> Stream.of(word.split(",", -1))).toList();
    }
}
