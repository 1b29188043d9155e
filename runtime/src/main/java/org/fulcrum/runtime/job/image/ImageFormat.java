package org.fulcrum.runtime.job.image;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.fulcrum.runtime.linux.agent.FileCalls;

/** What one release writes into images, and what it can read. Two nodes compare this before the freeze. */
public final class ImageFormat {
    /** The parts that release 0.4 has added. Only a job that has one of them needs a reader that knows them. */
    private static final Set<String> ADDITIONS = Set.of(
            "JobImage.starters",
            "Container.image",
            "Container.userNamespaceOf",
            "Container.hasOwnIpc",
            "MQUEUE",
            "SESSION",
            "BrokenConnection",
            "DatagramClient");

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

    /** Returns the name of the first required part of this format that another reader does not know. */
    public Optional<String> missingIn(List<String> knownToReader, boolean needsAdditions) {
        List<String> unneeded = required.keySet().stream()
                .filter(path -> !needsAdditions && ADDITIONS.contains(required.get(path)))
                .toList();
        Set<String> words = Set.copyOf(knownToReader);
        return required.entrySet().stream()
                .filter(word -> !words.contains(word.getKey())
                        && unneeded.stream().noneMatch(path -> FileCalls.isIn(word.getKey(), path)))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
