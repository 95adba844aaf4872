package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.Family;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the metrics, labels and label values in a PromQL expression that nodes do not export. */
final class PromQl {
    private static final Pattern METRIC = Pattern.compile("\\b((?:gramme|jvm)_[a-z_]+)(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("([a-z_]+) *(?:=~|!~|!=|=) *[\"']([^\"']*)[\"']");
    private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on) *\\(([^)]*)\\)");

    /** The names that Prometheus and the rules for objectives add. */
    private static final Set<String> ADDED_LABELS = Set.of("job", "namespace", "instance", "objective");

    private static final Map<String, Family> FAMILIES =
            DropwizardMetrics.families().stream().collect(Collectors.toMap(Family::name, family -> family));

    private PromQl() {}

    /** @param isKnownValue whether nodes ever write a label with this value */
    static Set<String> unknownNames(String expression, Predicate<String> isKnownValue) {
        Set<String> unknown = new TreeSet<>();
        Set<String> labels = new HashSet<>(ADDED_LABELS);
        Matcher metric = METRIC.matcher(expression);
        while (metric.find()) {
            Family family = family(metric.group(1));
            if (family == null) {
                unknown.add(metric.group(1));
                continue;
            }
            Set<String> familyLabels = new HashSet<>(family.labels());
            familyLabels.addAll(ADDED_LABELS);
            if (metric.group(1).endsWith("_bucket")) {
                familyLabels.add("le");
            }
            labels.addAll(familyLabels);
            Matcher matcher = MATCHER.matcher(metric.group(2) == null ? "" : metric.group(2));
            while (matcher.find()) {
                if (!familyLabels.contains(matcher.group(1))) {
                    unknown.add(family.name() + "{" + matcher.group(1) + "}");
                }
                for (String value : matcher.group(2).split("\\|", -1)) {
                    if (family.labels().contains(matcher.group(1))
                            && !value.endsWith("*")
                            && !isKnownValue.test(value)) {
                        unknown.add(family.name() + "{" + matcher.group(1) + "=" + value + "}");
                    }
                }
            }
        }
        Matcher grouping = GROUPING.matcher(expression);
        while (grouping.find()) {
            for (String label : grouping.group(1).split("[, ]+", -1)) {
                if (!labels.contains(label)) {
                    unknown.add("by (" + label + ")");
                }
            }
        }
        return unknown;
    }

    /** The family of a series. A histogram's series have one of three suffixes. */
    private static Family family(String series) {
        Family family = FAMILIES.get(series);
        Family histogram = FAMILIES.get(series.replaceFirst("_(bucket|count|sum)$", ""));
        return family != null
                ? family
                : histogram == null || histogram.kind().bounds().isEmpty() ? null : histogram;
    }
}
