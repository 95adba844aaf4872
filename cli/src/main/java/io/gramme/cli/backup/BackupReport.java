package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.GenerationSummary;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.ObjectStore;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.cluster.MoveProgress;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** The document that {@code status} and {@code verify} print. It has the form of the cluster's backup status. */
final class BackupReport {
    private BackupReport() {}

    /** @param readBack whether the content of every object is verified, or only its presence and size */
    static ObjectNode examine(Repository repository, boolean readBack) throws IOException {
        List<GenerationSummary> generations = new Catalog(repository).examine(object -> readBack);
        ObjectNode report = Json.object().put("source", "store").put("location", repository.location());
        report.put("problem", "the backup has no complete copy, so nothing can be restored");
        SortedMap<String, String> damage = new TreeMap<>();
        for (GenerationSummary generation : generations) {
            damage.putAll(generation.damage());
            if (generation.isRestorable()) {
                report.put("generation", generation.name()).put("complete", generation.completeMillis());
                report.remove("problem");
            }
        }
        String markerFault = repository.markerFault();
        if (markerFault != null) {
            damage.put(ObjectStore.MARKER, markerFault);
        }
        report.set("ranges", Json.of(Catalog.rangesOf(generations).list()));
        report.putArray("damaged");
        damage.forEach((object, fault) -> addDamage(report, object, fault));
        return report;
    }

    static void addDamage(ObjectNode report, String object, String fault) {
        report.withArray("damaged").add(object);
        report.withArray("faults").add(object + " " + fault);
    }

    static boolean isDamaged(JsonNode report) {
        return !report.path("damaged").isEmpty();
    }

    /** Adds the gaps between the ranges, and prints the report. */
    static void print(Console console, ObjectNode report) {
        ArrayNode gaps = report.putArray("gaps");
        JsonNode ranges = report.path("ranges");
        for (int i = 1; i < ranges.size(); i++) {
            gaps.addObject()
                    .put("from", ranges.get(i - 1).path("until").asLong() + 1)
                    .put("until", ranges.get(i).path("from").asLong() - 1);
        }
        console.document(report, () -> text(report));
    }

    private static String text(JsonNode report) {
        StringBuilder out = new StringBuilder();
        line(out, "state", report.path("state").asText());
        line(out, "location", report.path("location").asText());
        if (BackupRoutes.isOn(report)) {
            String silence = formatSeconds(report.path("agentSilentMillis"));
            line(out, "agent", report.hasNonNull("agent") ? "reported " + silence + " ago" : "none is committing");
            line(out, "standby", report.path("standby").asBoolean() ? "another agent is waiting" : "");
            if (report.path("agentOutdated").asBoolean()) {
                line(out, "release", report.path("agentRelease").asText("before 0.7.0") + ", older than the nodes'");
            }
        }
        line(out, "copy", report.has("copied") ? formatCopied(report) : "");
        line(
                out,
                "complete",
                report.has("complete")
                        ? "until " + formatTime(report.path("complete").asLong())
                        : "");
        if (report.has("lagMillis")) {
            boolean stalled = report.path("stalled").asBoolean();
            line(out, "lag", formatSeconds(report.path("lagMillis")) + (stalled ? " (stalled)" : ""));
        }
        describeRegions(report).forEach(region -> line(out, "region", region));
        for (int i = 0; i < report.path("ranges").size(); i++) {
            line(out, "gap", i == 0 ? "" : formatRange(report.path("gaps").get(i - 1)));
            line(out, "restorable", formatRange(report.path("ranges").get(i)));
        }
        line(out, "problem", report.path("problem").asText());
        line(out, "damage", report.path("damage").asText());
        report.path(report.has("faults") ? "faults" : "damaged").forEach(fault -> line(out, "damaged", fault.asText()));
        return out.toString();
    }

    static String formatCopied(JsonNode report) {
        String pace = ProgressBar.formatPace(report);
        return pace.isEmpty() ? (int) (report.path("copied").asDouble() * 100) + "% done" : pace;
    }

    static List<String> describeRegions(JsonNode report) {
        return Json.list(
                report.path("laggingRegions"),
                region -> region.path("name").asText()
                        + (region.has("lagMillis")
                                ? " is " + formatSeconds(region.path("lagMillis")) + " behind"
                                : " has an unknown lag")
                        + ", so the backup may lack its writes");
    }

    private static void line(StringBuilder out, String name, String value) {
        if (!value.isEmpty()) {
            out.append(String.format(Locale.ROOT, "%-12s%s\n", name, PrintableName.escapeControls(value)));
        }
    }

    /** Rounds inwards to seconds, so that both printed times lie in the range. */
    private static String formatRange(JsonNode range) {
        long from = range.path("from").asLong();
        long until = range.path("until").asLong();
        return (from + 999) / 1_000 > until / 1_000
                ? Instant.ofEpochMilli(from) + " to " + Instant.ofEpochMilli(until)
                : formatTime(from + 999) + " to " + formatTime(until);
    }

    static String formatTime(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String formatSeconds(JsonNode millis) {
        return MoveProgress.formatDuration(millis.asLong() / 1_000);
    }
}
