package org.fulcrum.runtime.job.container;

import static org.fulcrum.runtime.abi.ProcessFlags.MS_NODEV;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOEXEC;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_NOSUID;
import static org.fulcrum.runtime.abi.ProcessFlags.MS_RDONLY;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The mounts that rebuild the view of a container from the view of its job. Does no I/O. */
public final class MountPlan {
    private static final Map<String, Integer> FLAGS =
            Map.of("ro", MS_RDONLY, "nosuid", MS_NOSUID, "nodev", MS_NODEV, "noexec", MS_NOEXEC);
    private static final Map<String, Container.Kind> OWN_TYPES =
            Map.of("tmpfs", Container.Kind.TMPFS, "proc", Container.Kind.PROC, "devpts", Container.Kind.DEVPTS);
    private static final Pattern KEPT_OPTION = Pattern.compile("(size|nr_inodes|mode|ptmxmode|hidepid|subset)=.*");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    private final List<Line> outer;
    private final Set<String> outerDevices;
    private final List<Container.Mount> mounts = new ArrayList<>();
    private final Map<Integer, Container.Mount> mountsById = new HashMap<>();
    private final Map<String, Container.Mount> ownByDevice = new HashMap<>();

    /** A line of /proc/PID/mountinfo. */
    private record Line(
            int id, int parent, String device, String root, String point, int flags, String type, String options) {
        static Line parse(String text) {
            List<String> words = List.of(text.split(" ", -1));
            return new Line(
                    Integer.parseInt(words.get(0)),
                    Integer.parseInt(words.get(1)),
                    words.get(2),
                    path(words.get(3)),
                    path(words.get(4)),
                    Stream.of(words.get(5).split(","))
                            .mapToInt(flag -> FLAGS.getOrDefault(flag, 0))
                            .sum(),
                    words.get(words.indexOf("-") + 1),
                    words.getLast());
        }

        private static String path(String word) {
            return word.equals("/")
                    ? ""
                    : ESCAPE.matcher(word)
                            .replaceAll(code ->
                                    Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
        }
    }

    /**
     * Compares two texts of /proc/PID/mountinfo.
     *
     * @throws IllegalArgumentException if the job's user could not make a mount again
     */
    public MountPlan(String ofContainer, String ofJob) {
        outer = visible(ofJob);
        outerDevices = ofJob.lines().map(line -> Line.parse(line).device()).collect(Collectors.toSet());
        visible(ofContainer).forEach(this::add);
    }

    /** Returns where a text of /proc/PID/mountinfo shows a device such as {@code 8:1}, the latest mount first. */
    public static List<String> pointsOf(String table, String device) {
        return table.lines()
                .map(Line::parse)
                .filter(line -> line.device().equals(device))
                .map(Line::point)
                .toList()
                .reversed();
    }

    /** Returns the mounts that no other mount covers, parents first. */
    private static List<Line> visible(String table) {
        List<Line> all = table.lines().map(Line::parse).toList();
        List<Line> visible = new ArrayList<>();
        addVisible(
                all.stream()
                        .filter(line -> line.point().isEmpty())
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("its root directory is no mount")),
                all.stream().filter(line -> line.id() != line.parent()).collect(Collectors.groupingBy(Line::parent)),
                visible);
        return visible;
    }

    private static void addVisible(Line mount, Map<Integer, List<Line>> childrenById, List<Line> visible) {
        List<Line> children = childrenById.getOrDefault(mount.id(), List.of());
        if (children.stream().noneMatch(child -> child.point().equals(mount.point()))) {
            visible.add(mount);
        }
        children.stream()
                .filter(child ->
                        children.stream().noneMatch(other -> child.point().startsWith(other.point() + "/")))
                .forEach(child -> addVisible(child, childrenById, visible));
    }

    private static boolean isIn(String path, String directory) {
        return (path + "/").startsWith(directory + "/");
    }

    private void add(Line line) {
        if (line.root().endsWith("//deleted")) {
            throw unsupported(line);
        }
        Optional<Container.Mount> includer = mounts.reversed().stream()
                .filter(mount -> isIn(line.point(), mount.point()))
                .findFirst()
                .filter(parent -> parent.kind() == Container.Kind.BIND
                        && showing(line, sourceOf(parent, line.point()))
                                .filter(origin -> (origin.flags() | parent.recursiveFlags()) == line.flags())
                                .isPresent());
        if (includer.isEmpty()) {
            mounts.add(outerDevices.contains(line.device()) ? bind(line) : own(line));
        }
        mountsById.put(line.id(), includer.orElse(mounts.getLast()));
    }

    /** Returns the path in the job for a path below a bind mount of the container. */
    public static String sourceOf(Container.Mount bind, String path) {
        return bind.source() + path.substring(bind.point().length());
    }

    /** Returns the job's mount at a path, if that path leads to the root of the container's mount. */
    private Optional<Line> showing(Line line, String path) {
        return outer.reversed().stream()
                .filter(mount -> isIn(path, mount.point()))
                .findFirst()
                .filter(mount -> mount.device().equals(line.device())
                        && line.root()
                                .equals(mount.root()
                                        + path.substring(mount.point().length())));
    }

    private Container.Mount bind(Line line) {
        return outer.stream()
                .filter(mount -> isIn(line.root(), mount.root()))
                .sorted(Comparator.comparingInt(mount -> -mount.root().length()))
                .map(mount -> mount.point() + line.root().substring(mount.root().length()))
                .flatMap(path -> showing(line, path)
                        .map(origin -> new Container.Mount(
                                Container.Kind.BIND, line.point(), path, line.flags(), line.flags() & ~origin.flags()))
                        .stream())
                .findFirst()
                .orElseThrow(() -> unsupported(line));
    }

    private Container.Mount own(Line line) {
        Container.Kind kind = OWN_TYPES.get(line.type());
        Container.Mount first = ownByDevice.get(line.device());
        if (first != null && kind == Container.Kind.PROC) {
            return new Container.Mount(
                    Container.Kind.INNER_BIND, line.point(), first.point() + line.root(), line.flags(), 0);
        }
        if (kind == null
                || first != null
                || kind != Container.Kind.TMPFS && !line.root().isEmpty()) {
            throw unsupported(line);
        }
        String options = Stream.of(line.options().split(","))
                .filter(KEPT_OPTION.asMatchPredicate())
                .collect(Collectors.joining(","));
        return ownByDevice.computeIfAbsent(
                line.device(), _ -> new Container.Mount(kind, line.point(), options, line.flags(), 0));
    }

    private static IllegalArgumentException unsupported(Line line) {
        return new IllegalArgumentException(
                "the target node cannot repeat its mount of " + line.type() + " at " + line.point() + "/");
    }

    /** Returns the mounts, parents first. */
    public List<Container.Mount> mounts() {
        return mounts;
    }

    /** Returns the mount of this plan that rebuilds the container's mount with an id. */
    public Optional<Container.Mount> mountOf(int id) {
        return Optional.ofNullable(mountsById.get(id));
    }
}
