package org.fulcrum.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.fulcrum.lab.Checkout;
import org.fulcrum.source.SourceFiles;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that pages, messages, help texts, packages and comments point to pages that exist. */
class LinksTest {
    private static final Path REPOSITORY = Checkout.own();
    private static final Path INDEX = Path.of("docs/README.md");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)]*))?\\)");
    private static final Pattern PAGE = Pattern.compile(
            "(?<![\\w/$-])(?:\\.\\./)*((?:[\\w-]+/)*(?:[a-z][\\w-]*|README|SECURITY)\\.md)\\b(?:#([\\w-]+))?");

    /** These files name pages of other projects, or pages that a test creates. */
    private static final Pattern WITH_FOREIGN_PAGES =
            Pattern.compile(".*(third-party\\.txt|(NearTests|Results|Links|Readme)Test\\.java)");

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(REPOSITORY.resolve(file)), StandardCharsets.UTF_8);
    }

    private static boolean exists(Path file, @Nullable String anchor) throws IOException {
        return Files.exists(REPOSITORY.resolve(file))
                && (anchor == null
                        || text(file)
                                .replaceAll("(?s)```.*?```", "")
                                .lines()
                                .filter(line -> line.startsWith("#"))
                                .map(line -> line.toLowerCase(Locale.ROOT)
                                        .replaceAll("[^\\w -]", "")
                                        .strip()
                                        .replace(' ', '-'))
                                .anyMatch(anchor::equals));
    }

    private static List<Path> pages() throws IOException {
        return SourceFiles.all().stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    private static Path target(Path page, MatchResult link) {
        return link.group(1).isEmpty()
                ? page
                : page.resolveSibling(link.group(1)).normalize();
    }

    @Test
    void linksLeadToFilesAndHeadings() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : pages()) {
            for (MatchResult link : LINK.matcher(text(page)).results().toList()) {
                if (!link.group(1).contains("://") && !exists(target(page, link), link.group(2))) {
                    dead.add(page + ": " + link.group());
                }
            }
        }
        assertEquals(List.of(), dead);
    }

    @Test
    void codeNamesPagesByTheirPaths() throws IOException {
        List<String> dead = new ArrayList<>();
        int count = 0;
        for (Path file : SourceFiles.all()) {
            if (!file.toString().matches(".*\\.(md|png|gif)")
                    && !WITH_FOREIGN_PAGES.matcher(file.toString()).matches()) {
                String text = text(file);
                for (MatchResult name :
                        text.contains(".md") ? PAGE.matcher(text).results().toList() : List.<MatchResult>of()) {
                    count++;
                    Path page = Path.of(name.group(1));
                    if (!page.startsWith("target")
                            && !exists(page, name.group(2))
                            && !exists(Path.of("docs").resolve(page), name.group(2))
                            && !exists(file.resolveSibling(page), name.group(2))) {
                        dead.add(file + ": " + name.group());
                    }
                }
            }
        }
        assertEquals(List.of(), dead);
        assertTrue(count > 50, "only " + count + " names of pages were found");
    }

    @Test
    void indexListsEveryPage() throws IOException {
        Set<Path> listed = LINK.matcher(text(INDEX))
                .results()
                .map(link -> target(INDEX, link))
                .collect(Collectors.toSet());
        assertEquals(
                List.of(INDEX),
                pages().stream()
                        .filter(page ->
                                page.startsWith("docs") && !page.startsWith("docs/decisions") && !listed.contains(page))
                        .toList());
    }
}
