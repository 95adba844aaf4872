package io.gramme.chaos.run;

import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.sim.Verdict;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records one verdict per seed in ascending order, so that an interrupted run can resume. The content depends only on
 * the scenario, the number of operations and the code. Each line includes the seed's coverage, so that a resumed batch is
 * judged as a whole.
 */
final class ResultFile implements AutoCloseable {
    private static final String PROBLEM_SEPARATOR = " | ";
    private static final int FIELD_COUNT = 7;

    private final Writer writer;

    private ResultFile(Writer writer) {
        this.writer = writer;
    }

    /** Returns an instance that discards all results. */
    static ResultFile none() {
        return new ResultFile(Writer.nullWriter());
    }

    /** Creates the file, or appends to it when resuming. */
    static ResultFile open(Path file, SimOptions options) throws IOException {
        if (options.output().resume() && Files.exists(file) && Files.size(file) > 0) {
            return new ResultFile(Files.newBufferedWriter(file, StandardOpenOption.APPEND));
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        Files.writeString(file, header(options));
        return new ResultFile(Files.newBufferedWriter(file, StandardOpenOption.APPEND));
    }

    private static String header(SimOptions options) throws IOException {
        return title(options) + "\nseed verdict trace events virtual-ms coverage problems\n";
    }

    /** Includes a hash of the plan, because a later failure may replace its file. */
    private static String title(SimOptions options) throws IOException {
        String plan = options.planFile();
        return options.description()
                + ", commit " + System.getProperty("gramme.commit", "unknown")
                + (plan == null
                        ? ""
                        : ", hash " + Integer.toHexString(Arrays.hashCode(Files.readAllBytes(Path.of(plan)))));
    }

    /**
     * Adds the verdicts in the file to the report and the coverage, and returns the first seed that is not in it. Removes
     * an incomplete last line or header, which a full disk or a power cut leaves.
     *
     * @throws SimOptions.UsageException if the file belongs to a different run
     */
    static long resume(@Nullable Path file, SimOptions options, BatchReport report, @Nullable CoverageCounts coverage)
            throws IOException, SimOptions.UsageException {
        if (file == null || !options.output().resume() || !Files.exists(file)) {
            return options.firstSeed();
        }
        byte[] bytes = Files.readAllBytes(file);
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (header(options).startsWith(text)) {
            truncate(file, 0);
            return options.firstSeed();
        }
        if (!text.lines().findFirst().orElseThrow().equals(title(options))) {
            throw new SimOptions.UsageException(file + " does not begin with '" + title(options) + "'");
        }
        int completeBytes = bytes.length;
        while (completeBytes > 0 && bytes[completeBytes - 1] != '\n') {
            completeBytes--;
        }
        truncate(file, completeBytes);
        long next = options.firstSeed();
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split(" ", FIELD_COUNT);
            if (next <= options.lastSeed() && line.startsWith(next + " ") && fields.length == FIELD_COUNT) {
                String problems = fields[FIELD_COUNT - 1] + PROBLEM_SEPARATOR;
                boolean passed = fields[1].equals("green");
                report.add(next++, passed ? null : problems.substring(0, problems.indexOf(PROBLEM_SEPARATOR)));
                if (coverage != null) {
                    coverage.addEvents(parseCoverage(fields[FIELD_COUNT - 2]));
                }
            }
        }
        return next;
    }

    /** Lists the count of each event in the order of their declaration, and leaves out zeros. */
    private static String formatCoverage(Map<CoverageEvent, Long> counts) {
        return Arrays.stream(CoverageEvent.values())
                .map(event -> counts.containsKey(event) ? String.valueOf(counts.get(event)) : "")
                .collect(Collectors.joining(","));
    }

    private static Map<CoverageEvent, Long> parseCoverage(String text) {
        Map<CoverageEvent, Long> counts = new EnumMap<>(CoverageEvent.class);
        Iterator<String> numbers = List.of(text.split(",", -1)).iterator();
        for (CoverageEvent event : CoverageEvent.values()) {
            String number = numbers.next();
            if (!number.isEmpty()) {
                counts.put(event, Long.parseLong(number));
            }
        }
        return counts;
    }

    private static void truncate(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
        }
    }

    void add(long seed, Verdict verdict) throws IOException {
        writeLine(String.format(
                Locale.ROOT,
                "%d %s %s %d %d %s %s",
                seed,
                verdict.passed() ? "green" : "RED",
                verdict.traceHash(),
                verdict.events(),
                verdict.virtualMillis(),
                formatCoverage(verdict.coverage()),
                String.join(PROBLEM_SEPARATOR, verdict.problems()).replace('\n', ' ')));
    }

    void writeLine(String text) throws IOException {
        writer.write(text + "\n");
        writer.flush();
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
