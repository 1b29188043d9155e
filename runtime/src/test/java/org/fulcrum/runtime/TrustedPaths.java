package org.fulcrum.runtime;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Requires that each class has exactly the path operations of its line in a list. A path operation opens or changes a
 * file by its path, and may run as root. Calls of a {@link UserAgent} and lookups of a status do not count.
 */
final class TrustedPaths extends ArchCondition<JavaClass> {
    private static final String LIST = "trusted-paths.txt";
    private static final String RUNTIME = "org.fulcrum.runtime.";
    private static final Pattern PATH_METHOD = Pattern.compile(String.join(
            "|",
            "Files\\.(?!exists|notExists|is[A-Z]|get[A-Z]|readAttributes|readSymbolicLink|size)\\w+",
            "File\\.(list|delete|mkdir|create|rename|set)\\w*",
            "(FileInputStream|FileOutputStream|FileReader|FileWriter|RandomAccessFile)\\.<init>",
            "(Asynchronous)?FileChannel\\.open|Path\\.register|Redirect\\.(from|to|appendTo)",
            "Descriptors\\.open\\w*|NativeMemory\\.ofFile|Agent\\.write",
            "(KernelFiles|DurableFiles)\\.[a-z]\\w+|TextFile\\.(read|write|replace)\\w*"));
    private static final Pattern PATH_CALL = Pattern.compile("Nr\\.(OPEN\\w*|CREAT|MK(DIR|NOD)(AT)?|RMDIR|RENAME\\w*"
            + "|(SYM|UN)?LINK(AT)?|L?CH(MOD|OWN|DIR|ROOT)|FCH(MOD|OWN)AT2?|TRUNCATE|UTIME\\w*|L?(SET|REMOVE)XATTR\\w*"
            + "|\\w*MOUNT\\w*|PIVOT_ROOT|EXECVE\\w*|\\w+NOTIFY_(ADD_WATCH|MARK))\\b");
    private static final Pattern CALL_SITE = Pattern.compile("\\b(call|require|begin|endBy|callOrThrow)\\(");

    private final String sources;
    private final Map<String, Set<String>> listed = new HashMap<>();
    private final Map<String, List<JavaAccess<?>>> accessesByClass = new HashMap<>();

    /**
     * Takes the directory of the sources in each module, and a list with lines such as {@code job.Holder Files.list
     * Nr.OPEN}.
     */
    TrustedPaths(String sources, String list) {
        super("use no other paths as root than those in " + LIST);
        this.sources = sources;
        list.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" ")))
                .forEach(
                        words -> listed.put(RUNTIME + words.getFirst(), new TreeSet<>(words.subList(1, words.size()))));
    }

    /** Reads a resource, because Maven discovers the tests in another working directory. */
    static String readList() {
        try (InputStream list = Objects.requireNonNull(TrustedPaths.class.getResourceAsStream("/" + LIST))) {
            return new String(list.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Searches the working directory, and the modules below it. */
    private String sourceOf(JavaClass type) {
        try (Stream<Path> modules = Files.walk(Path.of("."), 1)) {
            return Files.readString(modules.map(
                            module -> module.resolve(sources, type.getName().replace('.', '/') + ".java"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void init(Collection<JavaClass> classes) {
        accessesByClass.clear();
        for (JavaClass type : classes) {
            accessesByClass
                    .computeIfAbsent(type.getName().replaceFirst("\\$.*", ""), _ -> new ArrayList<>())
                    .addAll(type.getAccessesFromSelf());
        }
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
        List<JavaAccess<?>> accesses = accessesByClass.getOrDefault(type.getName(), List.of());
        Set<String> found = Stream.concat(pathMethods(accesses), pathCalls(type, accesses))
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> expected = listed.getOrDefault(type.getName(), Set.of());
        if (!found.equals(expected)) {
            events.add(SimpleConditionEvent.violated(
                    type, type.getName().replace(RUNTIME, "") + " uses " + found + ", but the list has " + expected));
        }
    }

    @Override
    public void finish(ConditionEvents events) {
        listed.keySet().stream()
                .filter(name -> !accessesByClass.containsKey(name))
                .forEach(name -> events.add(SimpleConditionEvent.violated(name, name + " does not exist")));
    }

    private static Stream<String> pathMethods(List<JavaAccess<?>> accesses) {
        return accesses.stream()
                .filter(access -> !access.getTargetOwner().equals(access.getOriginOwner()))
                .map(access -> access.getTargetOwner().getSimpleName() + "." + access.getName())
                .filter(PATH_METHOD.asMatchPredicate());
    }

    /** The compiler replaces the names of system calls by numbers, so only the source shows them. */
    private Stream<String> pathCalls(JavaClass type, List<JavaAccess<?>> accesses) {
        Map<Boolean, Set<Integer>> linesByUser = accesses.stream()
                .filter(access -> CALL_SITE.matcher(access.getName() + "(").matches())
                .collect(Collectors.partitioningBy(
                        access -> access.getTargetOwner().isEquivalentTo(UserAgent.class),
                        Collectors.mapping(JavaAccess::getLineNumber, Collectors.toSet())));
        Set<Integer> ofRoot = linesByUser.getOrDefault(false, Set.of());
        Set<Integer> ofUser = linesByUser.getOrDefault(true, Set.of());
        if (ofRoot.isEmpty()) {
            return Stream.empty();
        }
        String source = sourceOf(type);
        return PATH_CALL
                .matcher(source)
                .results()
                .filter(name -> {
                    int line = lineOfCall(source, name.start());
                    return ofRoot.contains(line) || !ofUser.contains(line);
                })
                .map(MatchResult::group);
    }

    /** Returns the line of the last call that begins before an offset, in the same statement; 0 if there is none. */
    private static int lineOfCall(String source, int offset) {
        return CALL_SITE
                .matcher(source)
                .region(source.lastIndexOf(';', offset), offset)
                .results()
                .reduce((_, last) -> last)
                .map(call -> (int) source.substring(0, call.end()).lines().count())
                .orElse(0);
    }
}
