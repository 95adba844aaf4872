package io.gramme.bench.costs;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the CPU overhead of optional features. It compares normal time slices of one node with slices in which the
 * node repeats one feature many times, or it compares the slices of two builds. Several fresh processes are measured,
 * because the JIT compiles each differently. See {@code bench/costs}.
 */
public final class CostBench {
    private static final long GUARD_MILLIS = 30;
    private static final int PORT = Integer.getInteger("costs.port", 27900);

    private final Path lib;
    private final Path folder;
    private final long warmMillis;
    private final long measuredMillis;

    private CostBench(Path lib, Path folder, long warmMillis, long measuredMillis) {
        this.lib = lib;
        this.folder = folder;
        this.warmMillis = warmMillis;
        this.measuredMillis = measuredMillis;
    }

    /** One time slice: the node's CPU time per operation, and the operations per millisecond. */
    private record Turn(long number, int part, double cpuNanos, double rate) {}

    /** The ratio of a time slice to the mean of its two neighbours; 1 means no difference. */
    private record Pair(int part, double cpu, double rate) {}

    /**
     * Prints a line for each process, then the medians.
     *
     * @param args the distribution's jar directory, the working directory, the directory of patched classes, the number
     *     of processes, the warm-up seconds and the measured seconds; then either a name for each feature, or the jar
     *     directory of another build
     */
    public static void main(String[] args) throws IOException {
        CostBench bench = new CostBench(
                Path.of(args[0]), Path.of(args[1]), Long.parseLong(args[4]) * 1_000, Long.parseLong(args[5]) * 1_000);
        List<String> parts = List.of(args).subList(6, args.length);
        boolean builds = parts.size() == 1 && parts.get(0).contains("/");
        List<List<Pair>> processes = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(args[3]); i++) {
            List<Pair> pairs = builds ? bench.twoBuilds(Path.of(parts.get(0)), i) : bench.oneNode(args[2]);
            processes.add(pairs);
            for (int part = 1; part <= parts.size(); part++) {
                System.err.println("  " + row(parts.get(part - 1), part, List.of(pairs)));
            }
        }
        System.out.println("| | change in CPU time per operation | by process | change in op/s |");
        System.out.println("|---|---|---|---|");
        for (int part = 1; part <= parts.size(); part++) {
            System.out.println(row(parts.get(part - 1), part, processes));
        }
    }

    private static String row(String name, int part, List<List<Pair>> processes) {
        int more = name.contains("/") ? 1 : TimeSlices.MORE;
        double[] cpu = new double[processes.size()];
        double[] rate = new double[processes.size()];
        for (int i = 0; i < cpu.length; i++) {
            List<Pair> own =
                    processes.get(i).stream().filter(pair -> pair.part == part).toList();
            cpu[i] = median(own.stream().mapToDouble(Pair::cpu).toArray());
            rate[i] = median(own.stream().mapToDouble(Pair::rate).toArray());
        }
        String each =
                Arrays.stream(cpu).sorted().mapToObj(one -> percent(one, more)).collect(Collectors.joining(", "));
        return "| " + name + " | " + percent(median(cpu), more) + " | " + each + " | " + percent(median(rate), more)
                + " |";
    }

    /** @param more the number of extra repetitions that the ratio includes */
    private static String percent(double ratio, int more) {
        return String.format(Locale.ROOT, "%+.2f %%", 100 * (ratio - 1) / more);
    }

    private static double median(double... numbers) {
        double[] sorted = numbers.clone();
        Arrays.sort(sorted);
        int half = sorted.length / 2;
        return sorted.length == 0
                ? Double.NaN
                : sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    }

    /** Starts a trace collector that accepts and discards all spans. */
    private static HttpServer collector() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT + 9), 16);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(202, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private List<Pair> oneNode(String classes) throws IOException {
        HttpServer collector = collector();
        String traces = "traces: {exporter: zipkin, endpoint: 'http://127.0.0.1:" + (PORT + 9) + "', ratio: 0.01}\n";
        boolean traced = TimeSlices.PARTS >= 3;
        try (MeasuredNode node = new MeasuredNode(classes, lib, folder.resolve("one"), PORT, traced ? traces : "");
                SteadyLoad load = new SteadyLoad(List.of(node))) {
            return pairs(measure(List.of(node), load));
        } finally {
            collector.stop(0);
        }
    }

    /** @param round the round's number; the two builds swap positions in alternate rounds */
    private List<Pair> twoBuilds(Path other, int round) throws IOException {
        try (MeasuredNode first =
                        new MeasuredNode("", round % 2 == 0 ? other : lib, folder.resolve("first"), PORT, "");
                MeasuredNode second =
                        new MeasuredNode("", round % 2 == 0 ? lib : other, folder.resolve("second"), PORT + 10, "");
                SteadyLoad load = new SteadyLoad(List.of(first, second))) {
            List<Pair> pairs = pairs(measure(List.of(first, second), load));
            return round % 2 == 0
                    ? pairs
                    : pairs.stream()
                            .map(pair -> new Pair(pair.part, 1 / pair.cpu, 1 / pair.rate))
                            .toList();
        }
    }

    private List<Turn> measure(List<MeasuredNode> nodes, SteadyLoad load) throws IOException {
        List<Turn> turns = new ArrayList<>();
        long begun = System.currentTimeMillis();
        while (System.currentTimeMillis() < begun + warmMillis + measuredMillis) {
            TimeSlices.awaitNext(0);
            long turn = System.currentTimeMillis() / TimeSlices.MILLIS;
            int part = TimeSlices.at(turn);
            int which = nodes.size() == 1 ? 0 : part;
            load.target(which);
            TimeSlices.await(turn * TimeSlices.MILLIS + GUARD_MILLIS);
            long cpu = nodes.get(which).cpuNanos();
            long done = load.done();
            long from = System.nanoTime();
            TimeSlices.await((turn + 1) * TimeSlices.MILLIS - GUARD_MILLIS / 2);
            long operations = load.done() - done;
            long spent = nodes.get(which).cpuNanos() - cpu;
            if (System.currentTimeMillis() > begun + warmMillis && operations > 0) {
                turns.add(new Turn(
                        turn, part, (double) spent / operations, operations * 1e6 / (System.nanoTime() - from)));
            }
        }
        double micros = median(turns.stream().mapToDouble(Turn::cpuNanos).toArray()) / 1e3;
        double rate = median(turns.stream().mapToDouble(Turn::rate).toArray()) * 1e3;
        System.err.printf(
                Locale.ROOT,
                "%d time slices, %.0f us per operation, %.0f op/s, %d failed%n",
                turns.size(),
                micros,
                rate,
                load.failed());
        return turns;
    }

    private static List<Pair> pairs(List<Turn> turns) {
        return IntStream.range(1, turns.size() - 1)
                .filter(i -> turns.get(i).part != 0 && turns.get(i + 1).number - turns.get(i - 1).number == 2)
                .mapToObj(i -> {
                    Turn before = turns.get(i - 1);
                    Turn now = turns.get(i);
                    Turn after = turns.get(i + 1);
                    return new Pair(
                            now.part,
                            2 * now.cpuNanos / (before.cpuNanos + after.cpuNanos),
                            2 * now.rate / (before.rate + after.rate));
                })
                .toList();
    }
}
