package org.fulcrum.runtime.api.job;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The answer of a node to the question whether its machine is safe to switch off. Names no job and no user.
 *
 * @param cause what needs the node, such as {@code 2 jobs need it}; empty if the answer is yes
 */
public record SwitchOffAnswer(boolean safe, String cause) {
    /** Sums up all needs of a node. */
    public static SwitchOffAnswer of(List<NodeNeed> needs) {
        List<NodeNeed> named =
                needs.stream().filter(need -> !need.subject().isEmpty()).toList();
        Stream<String> causes = named.isEmpty()
                ? needs.stream().map(NodeNeed::text).limit(1)
                : Stream.of(NodeNeed.Kind.values()).flatMap(kind -> count(named, kind));
        return new SwitchOffAnswer(needs.isEmpty(), causes.collect(Collectors.joining(" and ")));
    }

    private static Stream<String> count(List<NodeNeed> needs, NodeNeed.Kind kind) {
        long count = needs.stream().filter(need -> need.kind() == kind).count();
        String words = switch (kind) {
            case JOB -> count == 1 ? "job needs it" : "jobs need it";
            case STREAM -> count == 1 ? "job elsewhere needs it" : "jobs elsewhere need it";
            case PROCESS -> count == 1 ? "program without a job needs it" : "programs without a job need it";
            case GUEST -> count == 1 ? "guest runs here" : "guests run here";
        };
        return count == 0 ? Stream.empty() : Stream.of(count + " " + words);
    }
}
