package org.fulcrum.runner;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The main class of a worker. Each request is a line on descriptor 3, and each reply a line of JSON on descriptor 4.
 * The standard streams belong to the tests.
 */
public final class WorkerMain {
    /** The request for the selected classes and their tags. Every other request is the name of a class to run. */
    static final String LIST = "?";

    private final Launcher launcher = LauncherFactory.create();
    private final TestSelection selection = new TestSelection();

    private WorkerMain() {}

    /** Answers requests. Exits when the runner closes its pipe, even during a test. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        Thread.ofPlatform().daemon().start(() -> readRequests(requests));
        try (var replies = new PrintStream(new FileOutputStream("/dev/fd/4"), true, StandardCharsets.UTF_8)) {
            WorkerMain worker = new WorkerMain();
            while (!replies.checkError()) {
                String request = requests.take();
                replies.println(new Gson().toJson(request.equals(LIST) ? worker.list() : worker.run(request)));
            }
        } catch (IOException | InterruptedException | RuntimeException | Error failure) {
            failure.printStackTrace(System.out);
        }
        System.exit(1);
    }

    private static void readRequests(BlockingQueue<String> requests) {
        try (BufferedReader lines = Files.newBufferedReader(Path.of("/dev/fd/3"))) {
            lines.lines().forEach(requests::add);
        } catch (IOException failure) {
            failure.printStackTrace(System.out);
        }
        System.exit(0);
    }

    private Map<String, Set<String>> list() throws IOException {
        Map<String, Set<String>> tags = new TreeMap<>();
        for (String className : selection.candidates()) {
            TestPlan plan = launcher.discover(selection.requestFor(className));
            if (plan.containsTests()) {
                tags.put(
                        className,
                        plan.getRoots().stream()
                                .flatMap(engine -> plan.getDescendants(engine).stream())
                                .map(TestIdentifier::getTags)
                                .flatMap(Set::stream)
                                .map(TestTag::getName)
                                .collect(Collectors.toSet()));
            }
        }
        return tags;
    }

    private List<Outcome> run(String className) {
        TestPlan plan = launcher.discover(selection.requestFor(className));
        OutcomeListener listener = new OutcomeListener(plan);
        launcher.execute(plan, listener);
        return listener.outcomes();
    }
}
