package org.fulcrum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.fulcrum.bench.result.Measurement;
import org.fulcrum.bench.result.Samples;
import org.fulcrum.lab.Crowd;
import org.fulcrum.lab.Lab;

/** Drains a node with hundreds of small programs into one other node and back, and measures both runtimes. */
final class FullNodeBench {
    private static final int FEW = 256;
    private static final int MANY = 1024;

    /** Time for the runtimes to free the buffers and the garbage of the moves. */
    private static final Duration SETTLING = Duration.ofSeconds(35);

    private static final Duration REST = Duration.ofSeconds(10);

    private FullNodeBench() {}

    /** One figure for the whole crowd. */
    private record Figure(String name, String unit, double value) {}

    static List<Measurement> measure() throws IOException, InterruptedException {
        List<Figure> few = measure(FEW);
        List<Figure> many = measure(MANY);
        List<Measurement> rows = new ArrayList<>();
        for (int i = 0; i < few.size(); i++) {
            rows.add(row(few.get(i), FEW));
            rows.add(row(many.get(i), MANY));
            rows.add(Measurement.withBaseline(
                    many.get(i).name() + ", growth",
                    many.get(i).unit(),
                    new double[] {many.get(i).value()},
                    "four times the figure for " + FEW,
                    new double[] {few.get(i).value() * MANY / FEW}));
        }
        return rows;
    }

    private static Measurement row(Figure figure, int programs) {
        String name = String.format(Locale.ROOT, "%s, %,d programs", figure.name(), programs);
        return Measurement.withoutBaseline(name, figure.unit(), new Samples(figure.value()));
    }

    private static List<Figure> measure(int programs) throws IOException, InterruptedException {
        try (Lab lab = Lab.up("bench-full", 2)) {
            RuntimeUsage home = new RuntimeUsage(lab, "n1");
            RuntimeUsage host = new RuntimeUsage(lab, "n2");
            RuntimeUsage.awaitWarmUp(lab);
            double homeBytes = home.residentBytes();
            double hostBytes = host.residentBytes();
            try (Crowd crowd = new Crowd(lab, programs)) {
                List<Figure> figures = new ArrayList<>();
                figures.add(new Figure(
                        "drain of the home node", "s", crowd.drain("n1").toMillis() / 1e3));
                Thread.sleep(SETTLING);
                RuntimeUsage.Period ofHome = home.fromNow();
                RuntimeUsage.Period ofHost = host.fromNow();
                Thread.sleep(REST);
                figures.add(new Figure("host at rest, CPU", "% of a core", ofHost.percentOfCore()));
                figures.add(new Figure("home node at rest, CPU", "% of a core", ofHome.percentOfCore()));
                figures.add(new Figure("host, added memory", "MB", (host.residentBytes() - hostBytes) / 1e6));
                figures.add(new Figure("home node, added memory", "MB", (home.residentBytes() - homeBytes) / 1e6));
                figures.add(
                        new Figure("drain of the host", "s", crowd.drain("n2").toMillis() / 1e3));
                crowd.finish();
                return figures;
            }
        }
    }
}
