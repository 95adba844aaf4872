package io.gramme.node.base.metrics.dropwizard;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A strict parser of the Prometheus text format 0.0.4. Anything that a scraper might reject is an error. */
final class ExpositionParser {
    private static final String NAME = "[a-zA-Z_:][a-zA-Z0-9_:]*";
    private static final Pattern HELP = Pattern.compile("# HELP (" + NAME + ") ((?:[^\\\\]|\\\\\\\\|\\\\n)+)");
    private static final Pattern TYPE = Pattern.compile("# TYPE (" + NAME + ") (counter|gauge|histogram)");
    private static final Pattern SAMPLE =
            Pattern.compile("(" + NAME + ")(?:\\{(.+)\\})? (NaN|[+-]Inf|-?[0-9]+(?:\\.[0-9]+)?(?:[eE][+-]?[0-9]+)?)");
    private static final Pattern LABEL =
            Pattern.compile("([a-zA-Z_][a-zA-Z0-9_]*)=\"((?:[^\\\\\"]|\\\\[\\\\\"n])*)\"(,|$)");

    /** One line of the text. */
    record Sample(String name, Map<String, String> labels, double value) {}

    private final Map<String, String> types = new LinkedHashMap<>();
    private final Set<String> familiesWithHelp = new HashSet<>();
    private final List<Sample> samples = new ArrayList<>();
    private final Set<String> seenSeries = new HashSet<>();
    private String currentFamily = "";

    static ExpositionParser parse(String text) {
        if (!text.endsWith("\n")) {
            throw new IllegalArgumentException("the last line does not end");
        }
        ExpositionParser parser = new ExpositionParser();
        for (String line : text.split("\n")) {
            parser.parseLine(line);
        }
        parser.checkHistograms();
        return parser;
    }

    Map<String, String> types() {
        return types;
    }

    double value(String name, Map<String, String> labels) {
        return samples.stream()
                .filter(sample -> sample.name().equals(name) && sample.labels().equals(labels))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no sample " + name + labels))
                .value();
    }

    private void parseLine(String line) {
        Matcher help = HELP.matcher(line);
        Matcher type = TYPE.matcher(line);
        Matcher sample = SAMPLE.matcher(line);
        if (help.matches()) {
            currentFamily = help.group(1);
            require(familiesWithHelp.add(currentFamily), "two HELP of " + currentFamily);
        } else if (type.matches()) {
            require(type.group(1).equals(currentFamily), "TYPE without HELP: " + line);
            require(types.put(currentFamily, type.group(2)) == null, "two TYPE of " + currentFamily);
        } else {
            require(sample.matches(), "no sample: " + line);
            addSample(sample);
        }
    }

    private void addSample(Matcher line) {
        String name = line.group(1);
        String family =
                "histogram".equals(types.get(currentFamily)) ? name.replaceFirst("_(bucket|sum|count)$", "") : name;
        require(family.equals(currentFamily) && types.containsKey(currentFamily), "sample outside its family: " + name);
        require(seenSeries.add(name + line.group(2)), "twice: " + line.group());
        String number = line.group(3).replace("Inf", "Infinity");
        samples.add(new Sample(name, parseLabels(line.group(2)), Double.parseDouble(number)));
    }

    private static Map<String, String> parseLabels(String text) {
        Map<String, String> labels = new TreeMap<>();
        int offset = 0;
        Matcher label = LABEL.matcher(text == null ? "" : text);
        while (text != null && offset < text.length()) {
            require(label.find(offset) && label.start() == offset, "labels: " + text);
            String value =
                    label.group(2).replace("\\n", "\n").replace("\\\"", "\"").replace("\\\\", "\\");
            require(labels.put(label.group(1), value) == null, "label twice: " + text);
            offset = label.end();
        }
        require(text == null || !text.endsWith(","), "labels end in a comma: " + text);
        return labels;
    }

    private void checkHistograms() {
        Map<String, Double> lastCount = new HashMap<>();
        Map<String, Double> lastBound = new HashMap<>();
        for (Sample sample : samples) {
            if (sample.labels().containsKey("le")) {
                Map<String, String> otherLabels = new TreeMap<>(sample.labels());
                double bound = Double.parseDouble(otherLabels.remove("le").replace("Inf", "Infinity"));
                String series = sample.name().replace("_bucket", "") + otherLabels;
                require(sample.value() >= lastCount.getOrDefault(series, 0.0), "buckets shrink: " + series);
                require(bound > lastBound.getOrDefault(series, -1.0), "bounds out of order: " + series);
                lastCount.put(series, sample.value());
                lastBound.put(series, bound);
            } else if (sample.name().endsWith("_count") && "histogram".equals(types.get(familyName(sample)))) {
                String series = familyName(sample) + sample.labels();
                require(sample.value() == lastCount.get(series), "count is not the last bucket: " + series);
                require(Double.isInfinite(lastBound.get(series)), "no +Inf bucket: " + series);
                value(familyName(sample) + "_sum", sample.labels());
            }
        }
    }

    private static String familyName(Sample sample) {
        return sample.name().replaceFirst("_count$", "");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
