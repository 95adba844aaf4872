package io.gramme.node.base.metrics.dropwizard;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Generates the Grafana dashboard {@code docker/monitoring/dashboard.json} from the metric families. Each dashboard row
 * covers one topic, and a panel's description is the help text of its metric.
 */
final class Dashboard {
    private static final String LEGEND = "{{bucket}} {{objective}}";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int WIDTH = 24;
    private static final int HEIGHT = 8;
    private static final int PANELS_IN_ROW = 3;

    private static final String CLUSTER = "job=~\"$job\", namespace=~\"$namespace\"";
    private static final String SELECTOR = CLUSTER + ", instance=~\"$instance\"";

    private final ArrayNode panels = JSON.createArrayNode();
    private int y;
    private int column;

    private Dashboard() {}

    /** One query of a panel. It draws a series for each remaining label set. */
    record Curve(String legend, String expression) {}

    static String json() throws JsonProcessingException {
        Dashboard dashboard = new Dashboard();
        dashboard.availabilityRow();
        dashboard.latencyRow();
        dashboard.documents();
        dashboard.strong();
        dashboard.feeds();
        dashboard.regions();
        dashboard.repairRow();
        dashboard.capacityRow();
        ObjectNode all = JSON.createObjectNode();
        all.put("uid", "gramme").put("title", "Gramme").put("schemaVersion", 39);
        all.put("refresh", "10s").put("editable", true).put("graphTooltip", 1);
        all.putArray("tags").add("gramme");
        all.putObject("time").put("from", "now-1h").put("to", "now");
        ArrayNode variables = all.putObject("templating").putArray("list");
        variables
                .addObject()
                .put("name", "datasource")
                .put("label", "Prometheus")
                .put("type", "datasource")
                .put("query", "prometheus");
        variable(variables, "job", "Cluster", "label_values(" + Families.BUILD.name() + ", job)");
        variable(variables, "namespace", "Namespace", "label_values(" + Families.BUILD.name() + ", namespace)");
        variable(
                variables,
                "instance",
                "Node",
                "label_values(" + Families.BUILD.name() + "{" + CLUSTER + "}, instance)");
        all.set("panels", dashboard.panels);
        DefaultPrettyPrinter lines = new DefaultPrettyPrinter();
        lines.indentArraysWith(new DefaultIndenter("  ", "\n"));
        lines.indentObjectsWith(new DefaultIndenter("  ", "\n"));
        return JSON.writer(lines).writeValueAsString(all) + "\n";
    }

    private static void variable(ArrayNode to, String name, String label, String query) {
        ObjectNode variable = to.addObject()
                .put("name", name)
                .put("label", label)
                .put("type", "query")
                .put("query", query)
                .put("refresh", 2)
                .put("sort", 1)
                .put("multi", true)
                .put("includeAll", true)
                .put("allValue", ".*");
        datasource(variable);
        variable.putObject("current").put("text", "All").put("value", "$__all");
    }

    private static void datasource(ObjectNode of) {
        of.putObject("datasource").put("type", "prometheus").put("uid", "${datasource}");
    }

    private void availabilityRow() {
        row("Availability");
        panel(
                Families.COORDINATOR_SECONDS,
                "Requests by result",
                "reqps",
                new Curve("{{op}} {{result}}", rate(Families.COORDINATOR_SECONDS, "op, result")));
        panel(
                Families.QUORUM_FAILURES,
                "Quorum failures and shed requests",
                "reqps",
                new Curve("{{op}} {{reason}}", rate(Families.QUORUM_FAILURES, "op, reason")),
                new Curve("shed: {{reason}}", rate(Families.SHED, "reason")));
        text(
                "Remaining 30-day error budget by bucket",
                "Unspent share of each objective's error budget. Requires the rules in alerts.yaml.",
                "percentunit",
                new Curve(LEGEND, "1 - " + burnRate("30d")));
        text(
                "Error budget burn rate, last hour",
                "At 1 the budget lasts 30 days; 14.4 (two days) is critical. Requires the rules in alerts.yaml.",
                "short",
                new Curve(LEGEND, burnRate("1h")));
        panel(
                Families.OBJECTIVE_MISSED,
                "Requests that missed an objective",
                "reqps",
                new Curve(LEGEND, rate(Families.OBJECTIVE_MISSED, "bucket, objective")));
        panel(
                Families.OBJECTIVE_REQUESTS,
                "Requests by bucket",
                "reqps",
                new Curve(
                        "{{bucket}}",
                        "sum by (bucket) (rate(" + of(Families.OBJECTIVE_REQUESTS, "objective=\"availability\"")
                                + "[$__rate_interval]))"));
        panel(
                Families.PARTITIONS,
                "Partitions with unavailable owners",
                "short",
                new Curve(
                        "{{namespace}} {{job}} {{state}}",
                        "max by (job, namespace, state) (" + of(Families.PARTITIONS, "state!=\"whole\"") + ")"));
        panel(
                Families.TROUBLES,
                "Health problems by node",
                "short",
                new Curve("{{member}} {{reason}}", "sum by (member, reason) (" + of(Families.TROUBLES) + ")"));
        panel(
                Families.MEMBERS,
                "Member states reported by each node",
                "short",
                new Curve("{{instance}} {{state}}", of(Families.MEMBERS) + " > 0"));
    }

    private void latencyRow() {
        row("Latency and load");
        panel(
                Families.COORDINATOR_SECONDS,
                "Request latency, p50 and p99",
                "s",
                new Curve("{{op}} p50", quantile("0.5", Families.COORDINATOR_SECONDS, "op")),
                new Curve("{{op}} p99", quantile("0.99", Families.COORDINATOR_SECONDS, "op")));
        panel(
                Families.COORDINATOR_SECONDS,
                "Request latency by node, p99",
                "s",
                new Curve("{{instance}}", quantile("0.99", Families.COORDINATOR_SECONDS, "instance")));
        panel(
                Families.COORDINATOR_SECONDS,
                "Requests by node",
                "reqps",
                new Curve("{{instance}}", rate(Families.COORDINATOR_SECONDS, "instance")));
        panel(
                Families.FSYNC_SECONDS,
                "Fsync latency by node, p99 (affects every write)",
                "s",
                new Curve("{{instance}}", quantile("0.99", Families.FSYNC_SECONDS, "instance")));
        panel(
                Families.READ_SECONDS,
                "Storage read latency by node, p99",
                "s",
                new Curve("{{instance}}", quantile("0.99", Families.READ_SECONDS, "instance")));
        panel(
                Families.JVM_GC_SECONDS,
                "Share of time in garbage collection",
                "percentunit",
                new Curve("{{instance}}", rate(Families.JVM_GC_SECONDS, "instance")));
    }

    private void documents() {
        row("Documents");
        panel(
                Families.DOCUMENT_BATCH,
                "Commits, recognised retries and folds",
                "ops",
                new Curve("commits", rate(Families.DOCUMENT_BATCH, "job")),
                new Curve("recognised retries", rate(Families.DOCUMENT_REPEATS, "job")),
                new Curve("folds", rate(Families.DOCUMENT_FOLDS, "job")));
        panel(
                Families.DOCUMENT_EVICTIONS,
                "Evicted receipts (retries may count twice)",
                "ops",
                new Curve("{{instance}}", rate(Families.DOCUMENT_EVICTIONS, "instance")));
    }

    private void strong() {
        row("Strong keys");
        panel(
                Families.STRONG_BATCH,
                "Proposals, and the extra work that they needed",
                "ops",
                new Curve("proposals", rate(Families.STRONG_BATCH, "job")),
                new Curve("prepares", rate(Families.STRONG_PREPARES, "job")),
                new Curve("rewrites", rate(Families.STRONG_REWRITES, "job")),
                new Curve("receipts: {{result}}", rate(Families.STRONG_RECEIPTS, "result")));
        panel(
                Families.STRONG_BALLOTS,
                "New ballots by node (contention)",
                "ops",
                new Curve("{{instance}}", rate(Families.STRONG_BALLOTS, "instance")));
        panel(
                Families.STRONG_PARTITIONS,
                "Partitions in which a node does not vote",
                "short",
                new Curve("{{instance}} {{state}}", of(Families.STRONG_PARTITIONS)));
    }

    private void feeds() {
        row("Change feeds");
        each(Families.FEEDS_OPEN, "Open feeds", "short");
        panel(
                Families.FEED_EVENTS,
                "Events, notices and cursors that were too old",
                "ops",
                new Curve("events", rate(Families.FEED_EVENTS, "job")),
                new Curve("notices", rate(Families.FEED_NOTICES, "job")),
                new Curve("cursors too old", rate(Families.FEED_TOO_OLD, "job")));
        panel(
                Families.FEED_BEHIND,
                "Feed lag by node, p99 (10 s means 10 s or more)",
                "s",
                new Curve("{{instance}}", quantile("0.99", Families.FEED_BEHIND, "instance")));
    }

    private void regions() {
        row("Regions");
        panel(
                Families.REGION_LAG,
                "Replication lag, by node and receiving region",
                "s",
                new Curve("{{instance}} to {{region}}", of(Families.REGION_LAG)));
        panel(
                Families.REGION_DUE,
                "Partitions to push, by node and receiving region",
                "short",
                new Curve("{{instance}} to {{region}}", of(Families.REGION_DUE)));
        panel(
                Families.REGION_RELAYS,
                "Relays to other regions",
                "ops",
                new Curve("{{outcome}}", rate(Families.REGION_RELAYS, "outcome")));
        panel(
                Families.REGION_BYTES,
                "Traffic to other regions",
                "Bps",
                new Curve("{{kind}}", rate(Families.REGION_BYTES, "kind")));
    }

    private void repairRow() {
        row("Handoff and repair");
        each(Families.HINTS_PENDING, "Pending hints", "short");
        each(Families.HINTS_OLDEST, "Age of the oldest hint", "s");
        each(Families.PARTITIONS_DUE, "Partitions due for repair", "short");
        panel(
                Families.KEYS_REPAIRED,
                "Keys repaired per second",
                "short",
                new Curve("{{instance}}", rate(Families.KEYS_REPAIRED, "instance")));
        panel(
                Families.BACKGROUND_BYTES,
                "Background work: transfers, repair, hints, compaction",
                "Bps",
                new Curve("{{task}}", rate(Families.BACKGROUND_BYTES, "task")));
        each(Families.EPOCH, "Ring epoch by node", "short");
    }

    private void capacityRow() {
        row("Capacity");
        panel(
                Families.STORAGE_BYTES,
                "Free disk",
                "bytes",
                new Curve("{{instance}}", of(Families.STORAGE_BYTES, "kind=\"free\"")));
        panel(
                Families.STORAGE_BYTES,
                "Used disk",
                "bytes",
                new Curve("{{instance}} {{kind}}", of(Families.STORAGE_BYTES, "kind!=\"free\"")));
        panel(
                Families.JVM_MEMORY_USED,
                "Heap in use",
                "percentunit",
                new Curve(
                        "{{instance}}",
                        of(Families.JVM_MEMORY_USED, "area=\"heap\"") + " / "
                                + of(Families.JVM_MEMORY_MAX, "area=\"heap\"")));
        each(Families.HTTP_CONNECTIONS, "Client connections", "short");
        panel(
                Families.INFLIGHT,
                "In-flight requests and the limit per shard",
                "short",
                new Curve("{{instance}} {{kind}}", of(Families.INFLIGHT)),
                new Curve("{{instance}} limit", of(Families.INFLIGHT_LIMIT)));
        each(Families.CERTIFICATE, "Time until certificate expiry", "s");
    }

    /** Each bucket's burn rate over a time window. A rate of 1 spends the error budget in 30 days. */
    private static String burnRate(String time) {
        String rates = "{" + CLUSTER + "}[" + time + "]";
        return "avg_over_time(gramme:missed:rate5m" + rates + ") / avg_over_time(gramme:requests:rate5m" + rates
                + ") / gramme:objective:allowed";
    }

    private static String of(Family family, String... more) {
        return family.name() + "{" + SELECTOR + (more.length == 0 ? "" : ", " + String.join(", ", more)) + "}";
    }

    /** Events per second. For a histogram, the rate of its observation count. */
    private static String rate(Family family, String by) {
        String name = family.kind().bounds().isEmpty() ? family.name() : family.name() + "_count";
        return "sum by (" + by + ") (rate(" + name + "{" + SELECTOR + "}[$__rate_interval]))";
    }

    private static String quantile(String q, Family family, String by) {
        return "histogram_quantile(" + q + ", sum by (" + by + ", le) (rate(" + family.name() + "_bucket{" + SELECTOR
                + "}[$__rate_interval])))";
    }

    private void row(String title) {
        y += column == 0 ? 0 : HEIGHT;
        column = 0;
        ObjectNode row = panels.addObject();
        row.put("id", panels.size()).put("type", "row").put("title", title).put("collapsed", false);
        row.putObject("gridPos").put("x", 0).put("y", y++).put("w", WIDTH).put("h", 1);
        row.putArray("panels");
    }

    /** A curve for each node. */
    private void each(Family family, String title, String unit) {
        panel(family, title, unit, new Curve("{{instance}}", of(family)));
    }

    private void panel(Family family, String title, String unit, Curve... curves) {
        text(title, family.help() + " (" + family.name() + ")", unit, curves);
    }

    private void text(String title, String description, String unit, Curve... curves) {
        ObjectNode panel = panels.addObject();
        panel.put("id", panels.size())
                .put("type", "timeseries")
                .put("title", title)
                .put("description", description);
        datasource(panel);
        int width = WIDTH / PANELS_IN_ROW;
        panel.putObject("gridPos")
                .put("x", column * width)
                .put("y", y)
                .put("w", width)
                .put("h", HEIGHT);
        column = (column + 1) % PANELS_IN_ROW;
        y += column == 0 ? HEIGHT : 0;
        ObjectNode field = panel.putObject("fieldConfig");
        field.putObject("defaults").put("unit", unit).put("min", 0);
        field.putArray("overrides");
        ArrayNode targets = panel.putArray("targets");
        List.of(curves)
                .forEach(curve -> targets.addObject()
                        .put("refId", String.valueOf((char) ('A' + targets.size())))
                        .put("expr", curve.expression())
                        .put("legendFormat", curve.legend()));
    }
}
