package org.fulcrum.runtime.job.image;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.linux.agent.FileCalls;

/** What one release writes into images, and what it can read. Two nodes compare this before the freeze. */
public final class ImageFormat {
    /** The paths of the fields of {@link JobImage} whose values are known before the freeze. */
    private static final String OPEN_FILES = "/5";

    private static final String CONTAINERS = "/8";

    /** Only a container with an image has starters. */
    private static final String STARTERS = "/16";

    /** The format of this release. */
    public static final ImageFormat CURRENT = new ImageFormat(JobImage.class);

    private final SequencedMap<String, String> required;
    private final List<String> known;

    /** Describes the format whose description of a job is this record. */
    public ImageFormat(Class<? extends Record> description) {
        required = NumberedCodec.vocabulary(description, false);
        known = List.copyOf(NumberedCodec.vocabulary(description, true).keySet());
    }

    /** Returns the fields, kinds and constants that a reader of this format knows. */
    public List<String> known() {
        return known;
    }

    /**
     * Returns the name of the first required part of a job's image that another reader does not know. Of the open files
     * and the containers, only the parts that these values use count.
     */
    public Optional<String> missingIn(
            List<String> knownToReader, List<OpenFile> openFiles, List<Container> containers) {
        Set<String> words = Set.copyOf(knownToReader);
        if (words.containsAll(required.keySet())) {
            return Optional.empty();
        }
        Set<String> used = new HashSet<>();
        NumberedCodec.addUsedPaths(openFiles, OPEN_FILES, used);
        NumberedCodec.addUsedPaths(containers, CONTAINERS, used);
        boolean hasStarters =
                containers.stream().anyMatch(container -> !container.image().isEmpty());
        List<String> skippable =
                hasStarters ? List.of(OPEN_FILES, CONTAINERS) : List.of(OPEN_FILES, CONTAINERS, STARTERS);
        return required.entrySet().stream()
                .filter(word -> !words.contains(word.getKey()))
                .filter(word -> used.contains(word.getKey())
                        || skippable.stream().noneMatch(field -> FileCalls.isIn(word.getKey(), field)))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
