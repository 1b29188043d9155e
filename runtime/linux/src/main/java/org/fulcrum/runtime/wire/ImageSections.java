package org.fulcrum.runtime.wire;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.postal.codec.FrameException;
import org.fulcrum.postal.codec.FrameReader;
import org.fulcrum.postal.codec.FrameWriter;

/** The known sections of a received image. An image is a list of sections, each with tag, required flag and content. */
final class ImageSections {
    private static final Map<Integer, ImageSection> SECTION_BY_TAG = Stream.of(ImageSection.values())
            .collect(Collectors.toUnmodifiableMap(section -> section.tag, section -> section));

    /** Size of the tag, the flag and the length of a section. */
    private static final int HEADER_BYTES = 7;

    private final Map<ImageSection, ByteBuffer> contents = new EnumMap<>(ImageSection.class);

    /** Splits an image. Skips unknown optional sections, and refuses unknown required sections. */
    ImageSections(FrameReader r) throws FrameException {
        for (int i = r.u16(); i > 0; i--) {
            int tag = r.u16();
            boolean required = r.bool();
            ByteBuffer content = r.slice(ImageCodec.MAX_BYTES);
            ImageSection section = SECTION_BY_TAG.get(tag);
            if (section == null && required) {
                throw invalid("the image requires section " + tag + ", which this release does not know");
            }
            if (section != null && contents.put(section, content) != null) {
                throw invalid("the image contains section " + tag + " twice");
            }
        }
    }

    /** Encodes an image. Each writer writes the content of its section. */
    static byte[] encode(Map<ImageSection, Consumer<FrameWriter>> writers) {
        Map<ImageSection, FrameWriter> contents = new EnumMap<>(ImageSection.class);
        writers.forEach((section, writer) ->
                writer.accept(contents.computeIfAbsent(section, _ -> new FrameWriter(ImageCodec.MAX_BYTES))));
        FrameWriter image = new FrameWriter(ImageCodec.MAX_BYTES)
                .putU16(writers.size())
                .reserve(contents.values().stream()
                        .mapToLong(content -> HEADER_BYTES + content.length())
                        .sum());
        contents.forEach((section, content) ->
                image.putU16(section.tag).putBoolean(section.required).putBytes(content));
        return image.payload();
    }

    boolean has(ImageSection section) {
        return contents.containsKey(section);
    }

    /** Returns a reader of a section. The section may end with fields that a later release has appended. */
    FrameReader open(ImageSection section) throws FrameException {
        ByteBuffer content = contents.get(section);
        if (content == null) {
            throw invalid("the image lacks section " + section.tag);
        }
        return new FrameReader(content);
    }

    private static FrameException invalid(String problem) {
        return new FrameException(FrameException.Problem.BAD_VALUE, problem);
    }
}
