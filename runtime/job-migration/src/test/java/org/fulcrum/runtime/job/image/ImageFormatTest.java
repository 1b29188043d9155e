package org.fulcrum.runtime.job.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.runtime.job.container.Container;
import org.fulcrum.runtime.job.container.ContainerImage;
import org.fulcrum.runtime.job.holding.EventPoll;
import org.fulcrum.runtime.job.holding.FreedStream;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.increment.PageIndex;
import org.fulcrum.runtime.job.store.FileVersions;
import org.fulcrum.runtime.job.store.StoredJob;
import org.fulcrum.runtime.platform.Numbered;
import org.junit.jupiter.api.Test;

class ImageFormatTest {
    public record Old(@Numbered(1) String name, @Numbered(2) List<Long> sizes) {}

    public record WithOptional(
            @Numbered(2) List<Long> sizes,
            @Numbered(1) String renamed,
            @Numbered(value = 3, optional = true) int hint) {}

    public record WithRequired(
            @Numbered(1) String name,
            @Numbered(2) List<Long> sizes,
            @Numbered(3) int state) {}

    private static final Old OLD = new Old("a", List.of(0L, -1L));

    @Test
    void optionalFieldCrossesInBothDirections() throws IOException {
        assertEquals(OLD, NumberedCodec.decode(Old.class, NumberedCodec.encode(new WithOptional(OLD.sizes(), "a", 5))));
        assertEquals(
                new WithOptional(OLD.sizes(), "a", 0),
                NumberedCodec.decode(WithOptional.class, NumberedCodec.encode(OLD)));
        assertEquals(
                Optional.empty(),
                new ImageFormat(WithOptional.class)
                        .missingIn(new ImageFormat(Old.class).known(), List.of(), List.of()));
    }

    @Test
    void requiredFieldIsNamedBeforeTheFreezeAndNeverDropped() {
        byte[] later = NumberedCodec.encode(new WithRequired("a", OLD.sizes(), 5));

        assertEquals(
                Optional.of("WithRequired.state"),
                new ImageFormat(WithRequired.class)
                        .missingIn(new ImageFormat(Old.class).known(), List.of(), List.of()));
        assertThrows(IOException.class, () -> NumberedCodec.decode(Old.class, later));
        assertEquals(
                Optional.empty(),
                new ImageFormat(Old.class)
                        .missingIn(new ImageFormat(WithRequired.class).known(), List.of(), List.of()));
    }

    /** A new field or kind adds a line to the file. No line may ever get another meaning, or disappear. */
    @Test
    void numbersKeepTheirMeanings() throws IOException {
        List<String> lines = Stream.of(JobImage.class, StoredJob.class, FileVersions.class, PageIndex.class)
                .flatMap(type -> NumberedCodec.vocabulary(type, true).entrySet().stream()
                        .map(word -> type.getSimpleName() + word.getKey() + " " + word.getValue()))
                .sorted()
                .toList();

        assertEquals(Files.readAllLines(Path.of("src/test/resources/stored-job-1/numbers.txt")), lines);
    }

    @Test
    void onlyAJobWithAnAdditionNeedsAReaderThatKnowsIt() {
        List<String> older = ImageFormat.CURRENT.known().stream()
                .filter(path -> Stream.of("/16", "/8/7", "/8/9", "/8/4/1/MQUEUE", "/5/2/11")
                        .noneMatch(path::startsWith))
                .toList();
        ContainerImage image = new ContainerImage(0, List.of(), "", List.of(), List.of(), List.of());
        List<OpenFile> freed = List.of(new OpenFile(0, new FreedStream()));

        assertEquals(
                List.of("", "EventPoll", "MQUEUE", "Container.hasOwnIpc", "Container.image"),
                List.of(
                        missing(older, freed, container(Container.Kind.TMPFS, false)),
                        missing(
                                older,
                                List.of(new OpenFile(0, new EventPoll())),
                                container(Container.Kind.TMPFS, false)),
                        missing(older, freed, container(Container.Kind.MQUEUE, false)),
                        missing(older, freed, container(Container.Kind.TMPFS, true)),
                        missing(older, freed, container(Container.Kind.TMPFS, false, image))));
        assertEquals(
                "JobImage.starters",
                missing(
                        ImageFormat.CURRENT.known().stream()
                                .filter(path -> !path.startsWith("/16"))
                                .toList(),
                        freed,
                        container(Container.Kind.TMPFS, false, image)));
    }

    private static String missing(List<String> known, List<OpenFile> openFiles, Container container) {
        return ImageFormat.CURRENT
                .missingIn(known, openFiles, List.of(container))
                .orElse("");
    }

    private static Container container(Container.Kind kind, boolean hasOwnIpc, ContainerImage... image) {
        List<Container.Mount> mounts = List.of(new Container.Mount(kind, "/a", "", 0, 0));
        return new Container(List.of(), 0, 0, mounts, List.of(), List.of(), List.of(image), 0, hasOwnIpc);
    }
}
