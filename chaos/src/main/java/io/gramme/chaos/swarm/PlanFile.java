package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores a plan as text, so that it outlives changes of the generator. Each line is a {@code #} comment, or a name and
 * its value. A {@code step} has the components of {@link Step}, in order.
 */
public final class PlanFile {
    public static final String EXTENSION = ".plan";

    /** A number would turn the plan into an upgrade with the next release, which disables the checks of faultless runs. */
    private static final String NEWEST = "newest";

    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final Set<String> FIELD_NAMES = Set.of(
            "seed",
            "schedule",
            "nodes",
            "shards",
            "segmentBytes",
            "deltaBytes",
            "retention",
            "featureLevel",
            "regions",
            "roundTripsMillis",
            "diskFaultMachine",
            "deadMachine",
            "spares",
            "keys",
            "valueBytes",
            "keyMix",
            "losesNodes");

    private final Map<String, String> fields = new HashMap<>();
    private final SortedMap<String, String> flags = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();

    private PlanFile() {}

    /** Creates or replaces the file. The comment describes the failure. */
    public static void write(Path file, SwarmPlan plan, String comment) throws IOException {
        List<String> lines = new ArrayList<>();
        comment.lines().forEach(line -> lines.add("# " + line));
        lines.add("seed " + plan.seed());
        lines.add("schedule " + plan.schedule());
        addShape(plan.shape(), lines);
        lines.add("diskFaultMachine " + plan.diskFaultMachine());
        lines.add("deadMachine " + plan.deadMachine());
        lines.add("spares " + plan.spares());
        lines.add("keys " + plan.keys());
        lines.add("valueBytes " + plan.valueBytes());
        lines.add("keyMix " + plan.keyMix());
        lines.add("losesNodes " + plan.losesNodes());
        for (Step step : plan.steps()) {
            lines.add(line("step", List.of(step.number(), step.atNanos(), step.action(), step.machine(), step.seed())));
        }
        Files.write(file, lines);
    }

    private static void addShape(ClusterShape shape, List<String> lines) {
        lines.add("nodes " + shape.nodes());
        lines.add("shards " + shape.shards());
        lines.add("segmentBytes " + shape.segmentBytes());
        lines.add("deltaBytes " + shape.deltaBytes());
        shape.flags().forEach((key, value) -> lines.add("flag " + key + " " + value));
        RetentionPeriods kept = shape.retention();
        if (kept != null) {
            lines.add(line("retention", List.of(kept.purgeAfter(), kept.ledgerKeep(), kept.cleanupAfter())));
        }
        lines.add("featureLevel " + (shape.featureLevel() == FeatureLevel.NEWEST ? NEWEST : shape.featureLevel()));
        if (shape.hasRegions()) {
            lines.add(line("regions", shape.topology().machineRegions()));
            lines.add(line("roundTripsMillis", shape.topology().roundTripsMillis()));
        }
    }

    private static String line(String name, List<?> values) {
        return Stream.concat(Stream.of(name), values.stream().map(Object::toString))
                .collect(Collectors.joining(" "));
    }

    /** @throws IOException if the file cannot be read or is malformed */
    public static SwarmPlan read(Path file) throws IOException {
        PlanFile parsed = new PlanFile();
        String text = Files.readString(file).replace(BYTE_ORDER_MARK, "");
        if (!text.endsWith("\n")) {
            throw new IOException(file + " may be truncated, because it does not end with a line break");
        }
        try {
            text.lines()
                    .map(String::stripLeading)
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(parsed::add);
            return parsed.toPlan();
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw new IOException(file + " is not a valid plan: " + e.getMessage(), e);
        }
    }

    private void add(String line) {
        String[] nameAndValue = line.split(" ", 2);
        switch (nameAndValue[0]) {
            case "step" -> {
                String[] parts = split(line, 6);
                steps.add(new Step(
                        Integer.parseInt(parts[1]),
                        Long.parseLong(parts[2]),
                        Action.valueOf(parts[3]),
                        Integer.parseInt(parts[4]),
                        Long.parseLong(parts[5])));
            }
            case "flag" -> {
                String[] parts = split(line, 3);
                flags.put(parts[1], parts[2]);
            }
            default -> {
                if (!FIELD_NAMES.contains(nameAndValue[0])) {
                    throw new IllegalArgumentException("the line \"" + line + "\" begins with an unknown name");
                }
                fields.put(nameAndValue[0], nameAndValue.length == 2 ? nameAndValue[1] : "");
            }
        }
    }

    private static String[] split(String text, int count) {
        String[] parts = text.split(" ", count);
        if (parts.length < count) {
            throw new IllegalArgumentException("\"" + text + "\" has fewer than " + count + " fields");
        }
        return parts;
    }

    private SwarmPlan toPlan() {
        steps.sort(null);
        return new SwarmPlan(
                Long.parseLong(field("seed")),
                Long.parseLong(field("schedule")),
                toShape(),
                number("diskFaultMachine"),
                number("deadMachine"),
                number("spares"),
                number("keys"),
                number("valueBytes"),
                SwarmPlan.KeyMix.valueOf(field("keyMix")),
                steps,
                Boolean.parseBoolean(field("losesNodes")));
    }

    private ClusterShape toShape() {
        RetentionPeriods retention = null;
        if (fields.containsKey("retention")) {
            String[] parts = split(field("retention"), 3);
            retention =
                    new RetentionPeriods(Duration.parse(parts[0]), Duration.parse(parts[1]), Duration.parse(parts[2]));
        }
        return new ClusterShape(
                number("nodes"),
                number("shards"),
                number("segmentBytes"),
                Long.parseLong(field("deltaBytes")),
                flags,
                retention,
                field("featureLevel").equals(NEWEST) ? FeatureLevel.NEWEST : number("featureLevel"),
                new RegionTopology(
                        words("regions").toList(),
                        words("roundTripsMillis").map(Integer::valueOf).toList()));
    }

    private Stream<String> words(String name) {
        return Stream.of(fields.getOrDefault(name, "").split(" ", -1)).filter(word -> !word.isEmpty());
    }

    private int number(String name) {
        return Integer.parseInt(field(name));
    }

    private String field(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("it has no line \"" + name + "\"");
        }
        return value;
    }
}
