package org.fulcrum.runtime.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.testing.RepositoryFiles;
import org.junit.jupiter.api.Test;
import org.slf4j.Marker;

class LogEventTest {
    @Test
    void manualListsExactlyTheEvents() throws IOException, IllegalAccessException {
        Set<String> names = new TreeSet<>(Set.of("library"));
        for (var field : LogEvent.class.getFields()) {
            names.add(((Marker) field.get(null)).getName());
        }
        assertEquals(
                names,
                Files.readAllLines(RepositoryFiles.get("docs/reference/log-events.md")).stream()
                        .dropWhile(line -> !line.startsWith("| events"))
                        .takeWhile(line -> !line.isEmpty())
                        .flatMap(row -> Pattern.compile("`(.+?)`")
                                .matcher(row.split("\\|")[1])
                                .results())
                        .map(name -> name.group(1))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }
}
