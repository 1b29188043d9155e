package org.fulcrum.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.maven.surefire.api.testset.TestListResolver;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

/** Selects the same tests as Maven would, by the system properties {@code test}, {@code groups} and the tier. */
final class TestSelection {
    private static final Path CLASSES = Path.of("target/test-classes");

    private final String names = System.getProperty("test", "");
    private final TestListResolver resolver =
            new TestListResolver(names.isEmpty() ? "Test*,*Test,*Tests,*TestCase" : names);

    /** Returns the names of the top-level classes that may have selected tests. */
    List<String> candidates() throws IOException {
        try (Stream<Path> files = Files.walk(CLASSES)) {
            return files.map(file -> CLASSES.relativize(file).toString())
                    .filter(file -> file.matches("[^$-]+\\.class") && resolver.shouldRun(file, null))
                    .map(file -> file.replace(".class", "").replace('/', '.'))
                    .toList();
        }
    }

    LauncherDiscoveryRequest requestFor(String className) {
        String file = TestListResolver.toClassFileName(className);
        PostDiscoveryFilter methods =
                test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                        || resolver.shouldRun(file, method.getMethodName()));
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(className))
                .filters(methods);
        if (names.isEmpty() && !Boolean.getBoolean("fulcrum.test.all")) {
            request.filters(TagFilter.excludeTags("second-tier"));
        }
        String groups = System.getProperty("groups", "");
        if (!groups.isEmpty()) {
            request.filters(TagFilter.includeTags(groups.split(",")));
        }
        return request.build();
    }
}
