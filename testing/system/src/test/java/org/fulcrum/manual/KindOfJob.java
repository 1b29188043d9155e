package org.fulcrum.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.fulcrum.lab.Checkout;

/** The rows of the table in docs/users/what-moves.md. Tests with and without Slurm run its cells. */
public enum KindOfJob {
    ONE_NODE("a script or program on one node"),
    CONTAINER("in [Apptainer]"),
    CONNECTION("with a live [outside connection]"),
    PIPE("with a terminal or pipe"),
    JOB_NETWORK("with several nodes or `srun`, in a [job network]"),
    NO_JOB_NETWORK("with several nodes or a running `srun`, without"),
    GPU("with a GPU");

    /** The columns of the table. */
    public enum Ability {
        MIGRATION,
        HIBERNATION,
        PROTECTION
    }

    /**
     * The statement of one cell.
     *
     * @param option the option without which the command is refused
     */
    public record Cell(boolean isPossible, Optional<String> option) {}

    private final String beginning;

    KindOfJob(String beginning) {
        this.beginning = beginning;
    }

    /** Returns the rows below the heading of the table. */
    static List<String> rows() {
        try {
            return Files.readAllLines(Checkout.own().resolve("docs/users/what-moves.md")).stream()
                    .dropWhile(line -> !line.startsWith("| kind of job | migrates | [hibernates]"))
                    .takeWhile(line -> line.startsWith("|"))
                    .skip(2)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String row() {
        return rows().stream()
                .filter(row -> row.startsWith("| " + beginning))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the table has no row that begins with: " + beginning));
    }

    /** Reads a cell from the manual. */
    public Cell cell(Ability ability) {
        String text = Stream.of(row().split("\\|", -1))
                .toList()
                .get(2 + List.of(Ability.values()).indexOf(ability))
                .strip();
        return switch (text) {
            case "no" -> new Cell(false, Optional.empty());
            case "with a reset" -> new Cell(true, Optional.of("--reset-connections"));
            case "with `--nohup`" -> new Cell(true, Optional.of("--nohup"));
            case String yes when yes.startsWith("yes") -> new Cell(true, Optional.empty());
            default -> throw new AssertionError("no test knows the meaning of the cell: " + text);
        };
    }
}
