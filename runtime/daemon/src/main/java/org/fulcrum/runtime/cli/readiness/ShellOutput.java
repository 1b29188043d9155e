package org.fulcrum.runtime.cli.readiness;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.UnseenNode;
import org.fulcrum.runtime.input.NodeList;

/**
 * Finds the surveys in the output of a parallel shell. Accepts lines with the prefix {@code NODE: } in any order, the
 * blocks of {@code clush -b} and {@code dshbak}, and plain results that follow each other. A node that has printed no
 * complete survey counts as unseen.
 */
final class ShellOutput {
    private static final Pattern RULE = Pattern.compile("-{8,}");
    private static final Pattern PREFIXED = Pattern.compile(" {0,6}([\\w.-]+):(?: (.*))?");

    /** Such as {@code pdsh@head: n3: ssh exited with exit code 255}, or {@code clush: n[3-4] (2): command timeout}. */
    private static final Pattern SHELL_ERROR =
            Pattern.compile("(?:pdsh@\\S+|clush): ([\\w.,\\[\\]-]+)(?: \\(\\d+\\))?: (.*)");

    private static final int MAX_CAUSE_CHARS = 200;

    private final Map<String, Source> sources = new LinkedHashMap<>();
    private final List<ClusterReadiness> surveys = new ArrayList<>();
    private String block = "";
    private boolean isInHeading;

    /** The output of one node, or of the nodes of one block. */
    private final class Source {
        private final StringBuilder json = new StringBuilder();
        private boolean hasSurvey;
        private boolean isDamaged;
        private String message = "";

        /** JSON is indented, except for its outer braces. So any other line is a message. */
        void add(String line) {
            if (line.startsWith("{")) {
                isDamaged |= !json.isEmpty();
                json.setLength(0);
            } else if (json.isEmpty() || !(line.startsWith(" ") || line.equals("}"))) {
                isDamaged |= line.equals("}");
                message = message.isEmpty() ? line.strip() : message;
                return;
            }
            json.append(line);
            if (!line.startsWith(" ") && line.endsWith("}")) {
                Optional<ClusterReadiness> survey = ReadinessJson.read(json.toString());
                survey.ifPresent(surveys::add);
                hasSurvey |= survey.isPresent();
                isDamaged |= survey.isEmpty();
                json.setLength(0);
            }
        }

        boolean hasDamage() {
            return isDamaged || !json.isEmpty();
        }

        String cause() {
            return hasDamage()
                    ? "its result is incomplete, or has another format"
                    : PlainText.shortened(message, MAX_CAUSE_CHARS);
        }
    }

    /** Takes the next line. */
    void add(String text) {
        String line = text.stripTrailing();
        Matcher error = SHELL_ERROR.matcher(line);
        Matcher prefixed = PREFIXED.matcher(line);
        if (RULE.matcher(line).matches()) {
            isInHeading = !isInHeading;
        } else if (isInHeading) {
            block = line.replaceFirst(" \\(\\d+\\)$", "");
            sourceOf(block).add("");
        } else if (error.matches()) {
            sourceOf(error.group(1)).add(error.group(2));
        } else if (block.isEmpty() && prefixed.matches() && !prefixed.group(1).matches("fulcrum|clush|Warning")) {
            sourceOf(prefixed.group(1)).add(Objects.requireNonNullElse(prefixed.group(2), ""));
        } else if (!line.isEmpty()) {
            sourceOf(block).add(line);
        }
    }

    private Source sourceOf(String label) {
        return sources.computeIfAbsent(label, _ -> new Source());
    }

    /**
     * Returns the merged surveys.
     *
     * @throws IllegalArgumentException if there is no survey, or if a damaged survey belongs to no known node
     */
    ClusterReadiness result() {
        if (sourceOf("").hasDamage()) {
            throw new IllegalArgumentException(
                    "a result is incomplete or has another format, and its lines name no node");
        }
        sources.remove("");
        if (surveys.isEmpty()) {
            throw new IllegalArgumentException("it contains no result of `fulcrum survey --json`"
                    + sources.entrySet().stream()
                            .findFirst()
                            .map(first -> " (" + first.getKey() + ": "
                                    + first.getValue().cause() + ")")
                            .orElse(""));
        }
        // A shell may know a node by another name than its survey does.
        Set<String> answered = new HashSet<>();
        List<UnseenNode> unseen = new ArrayList<>();
        sources.forEach((label, source) -> {
            if (source.hasSurvey && !source.hasDamage()) {
                answered.addAll(NodeList.expand(label));
            } else {
                NodeList.expand(label).forEach(name -> unseen.add(new UnseenNode(name, source.cause())));
            }
        });
        unseen.removeIf(node -> answered.contains(node.name()));
        return ClusterReadiness.merge(
                List.of(ClusterReadiness.merge(surveys), new ClusterReadiness(List.of(), unseen)));
    }
}
