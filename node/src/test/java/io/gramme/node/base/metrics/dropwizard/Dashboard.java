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
    private static final String OBJECTIVE_LEGEND = "{{bucket}} {{objective}}";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int WIDTH = 24;
    private static final int HEIGHT = 8;
    private static final int PANELS_PER_ROW = 3;

    private static final String CLUSTER_SELECTOR = "job=~\"$job\", namespace=~\"$namespace\"";
    private static final String SELECTOR = CLUSTER_SELECTOR + ", instance=~\"$instance\"";

    private final ArrayNode panels = JSON.createArrayNode();
    private int y;
    private int column;

    private Dashboard() {}

    /** One query of a panel. It draws a series for each remaining label set. */
    record PanelQuery(String legend, String expression) {}

    static String json() throws JsonProcessingException {
        Dashboard dashboard = new Dashboard();
        dashboard.availabilityRow();
        dashboard.latencyRow();
        dashboard.documentsRow();
        dashboard.strongKeysRow();
        dashboard.feedsRow();
        dashboard.regionsRow();
        dashboard.repairRow();
        dashboard.capacityRow();
        dashboard.bucketsRow();
        ObjectNode root = JSON.createObjectNode();
        root.put("uid", "gramme").put("title", "Gramme").put("schemaVersion", 39);
        root.put("refresh", "10s").put("editable", true).put("graphTooltip", 1);
        root.putArray("tags").add("gramme");
        root.putObject("time").put("from", "now-1h").put("to", "now");
        ArrayNode variables = root.putObject("templating").putArray("list");
        variables
                .addObject()
                .put("name", "datasource")
                .put("label", "Prometheus")
                .put("type", "datasource")
                .put("query", "prometheus");
        addVariable(variables, "job", "Cluster", "label_values(" + Families.BUILD.name() + ", job)");
        addVariable(variables, "namespace", "Namespace", "label_values(" + Families.BUILD.name() + ", namespace)");
        addVariable(
                variables,
                "instance",
                "Node",
                "label_values(" + Families.BUILD.name() + "{" + CLUSTER_SELECTOR + "}, instance)");
        root.set("panels", dashboard.panels);
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter();
        printer.indentArraysWith(new DefaultIndenter("  ", "\n"));
        printer.indentObjectsWith(new DefaultIndenter("  ", "\n"));
        return JSON.writer(printer).writeValueAsString(root) + "\n";
    }

    private static void addVariable(ArrayNode variables, String name, String label, String query) {
        ObjectNode variable = variables
                .addObject()
                .put("name", name)
                .put("label", label)
                .put("type", "query")
                .put("query", query)
                .put("refresh", 2)
                .put("sort", 1)
                .put("multi", true)
                .put("includeAll", true)
                .put("allValue", ".*");
        setDatasource(variable);
        variable.putObject("current").put("text", "All").put("value", "$__all");
    }

    private static void setDatasource(ObjectNode target) {
        target.putObject("datasource").put("type", "prometheus").put("uid", "${datasource}");
    }

    private void availabilityRow() {
        startRow("Availability");
        panel(
                Families.COORDINATOR_SECONDS,
                "Requests by result",
                "reqps",
                new PanelQuery("{{op}} {{result}}", rate(Families.COORDINATOR_SECONDS, "op, result")));
        panel(
                Families.QUORUM_FAILURES,
                "Quorum failures and shed requests",
                "reqps",
                new PanelQuery("{{op}} {{reason}}", rate(Families.QUORUM_FAILURES, "op, reason")),
                new PanelQuery("shed: {{reason}}", rate(Families.SHED, "reason")));
        describedPanel(
                "Remaining 30-day error budget by bucket",
                "Unspent share of each objective's error budget. Requires the rules in alerts.yaml.",
                "percentunit",
                new PanelQuery(OBJECTIVE_LEGEND, "1 - " + burnRate("30d")));
        describedPanel(
                "Error budget burn rate, last hour",
                "At 1 the budget lasts 30 days; 14.4 (two days) is critical. Requires the rules in alerts.yaml.",
                "short",
                new PanelQuery(OBJECTIVE_LEGEND, burnRate("1h")));
        panel(
                Families.OBJECTIVE_MISSED,
                "Requests that missed an objective",
                "reqps",
                new PanelQuery(OBJECTIVE_LEGEND, rate(Families.OBJECTIVE_MISSED, "bucket, objective")));
        panel(
                Families.OBJECTIVE_REQUESTS,
                "Requests by bucket",
                "reqps",
                new PanelQuery(
                        "{{bucket}}",
                        "sum by (bucket) (rate(" + selector(Families.OBJECTIVE_REQUESTS, "objective=\"availability\"")
                                + "[$__rate_interval]))"));
        panel(
                Families.PARTITIONS,
                "Partitions with unavailable owners",
                "short",
                new PanelQuery(
                        "{{namespace}} {{job}} {{state}}",
                        "max by (job, namespace, state) (" + selector(Families.PARTITIONS, "state!=\"whole\"") + ")"));
        panel(
                Families.MEMBER_PROBLEMS,
                "Health problems by node",
                "short",
                new PanelQuery(
                        "{{member}} {{reason}}",
                        "sum by (member, reason) (" + selector(Families.MEMBER_PROBLEMS) + ")"));
        panel(Families.BACKUP_LAG, "Backup lag", "s", new PanelQuery("{{instance}}", selector(Families.BACKUP_LAG)));
        panel(
                Families.MEMBERS,
                "Member states reported by each node",
                "short",
                new PanelQuery("{{instance}} {{state}}", selector(Families.MEMBERS) + " > 0"));
    }

    private void latencyRow() {
        startRow("Latency and load");
        panel(
                Families.COORDINATOR_SECONDS,
                "Request latency, p50 and p99",
                "s",
                new PanelQuery("{{op}} p50", quantile("0.5", Families.COORDINATOR_SECONDS, "op")),
                new PanelQuery("{{op}} p99", quantile("0.99", Families.COORDINATOR_SECONDS, "op")));
        panel(
                Families.COORDINATOR_SECONDS,
                "Request latency by node, p99",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", Families.COORDINATOR_SECONDS, "instance")));
        panel(
                Families.COORDINATOR_SECONDS,
                "Requests by node",
                "reqps",
                new PanelQuery("{{instance}}", rate(Families.COORDINATOR_SECONDS, "instance")));
        panel(
                Families.FSYNC_SECONDS,
                "Fsync latency by node, p99 (affects every write)",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", Families.FSYNC_SECONDS, "instance")));
        panel(
                Families.LOOP_DELAY,
                "Delay of the event loops, p99 (affects every request)",
                "s",
                new PanelQuery(
                        "{{instance}} shard {{shard}}", quantile("0.99", Families.LOOP_DELAY, "instance, shard")));
        panel(
                Families.READ_SECONDS,
                "Storage read latency by node, p99",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", Families.READ_SECONDS, "instance")));
        panel(
                Families.JVM_GC_SECONDS,
                "Share of time in garbage collection",
                "percentunit",
                new PanelQuery("{{instance}}", rate(Families.JVM_GC_SECONDS, "instance")));
    }

    private void documentsRow() {
        startRow("Documents");
        panel(
                Families.DOCUMENT_BATCH,
                "Commits, recognised retries and folds",
                "ops",
                new PanelQuery("commits", rate(Families.DOCUMENT_BATCH, "job")),
                new PanelQuery("recognised retries", rate(Families.DOCUMENT_RETRIES, "job")),
                new PanelQuery("folds", rate(Families.DOCUMENT_FOLDS, "job")));
        panel(
                Families.DOCUMENT_EVICTIONS,
                "Evicted receipts (retries may count twice)",
                "ops",
                new PanelQuery("{{instance}}", rate(Families.DOCUMENT_EVICTIONS, "instance")));
    }

    private void strongKeysRow() {
        startRow("Strong keys");
        panel(
                Families.STRONG_BATCH,
                "Proposals, and the extra work that they needed",
                "ops",
                new PanelQuery("proposals", rate(Families.STRONG_BATCH, "job")),
                new PanelQuery("prepares", rate(Families.STRONG_PREPARES, "job")),
                new PanelQuery("rewrites", rate(Families.STRONG_REWRITES, "job")),
                new PanelQuery("receipts: {{result}}", rate(Families.STRONG_RECEIPTS, "result")));
        panel(
                Families.STRONG_BALLOTS,
                "New ballots by node (contention)",
                "ops",
                new PanelQuery("{{instance}}", rate(Families.STRONG_BALLOTS, "instance")));
        panel(
                Families.STRONG_PARTITIONS,
                "Partitions in which a node does not vote",
                "short",
                new PanelQuery("{{instance}} {{state}}", selector(Families.STRONG_PARTITIONS)));
    }

    private void feedsRow() {
        startRow("Change feeds");
        perNodePanel(Families.FEEDS_OPEN, "Open feeds", "short");
        panel(
                Families.FEED_EVENTS,
                "Events, notices and cursors that were too old",
                "ops",
                new PanelQuery("events", rate(Families.FEED_EVENTS, "job")),
                new PanelQuery("notices", rate(Families.FEED_NOTICES, "job")),
                new PanelQuery("cursors too old", rate(Families.FEED_TOO_OLD, "job")));
        panel(
                Families.FEED_LAG,
                "Feed lag by node, p99 (10 s means 10 s or more)",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", Families.FEED_LAG, "instance")));
    }

    private void regionsRow() {
        startRow("Regions");
        panel(
                Families.REGION_LAG,
                "Replication lag, by node and receiving region",
                "s",
                new PanelQuery("{{instance}} to {{to_region}}", selector(Families.REGION_LAG)));
        panel(
                Families.REGION_DUE,
                "Partitions to push, by node and receiving region",
                "short",
                new PanelQuery("{{instance}} to {{to_region}}", selector(Families.REGION_DUE)));
        panel(
                Families.REGION_RELAYS,
                "Relays to other regions",
                "ops",
                new PanelQuery("{{outcome}}", rate(Families.REGION_RELAYS, "outcome")));
        panel(
                Families.REGION_BYTES,
                "Traffic to other regions",
                "Bps",
                new PanelQuery("{{kind}}", rate(Families.REGION_BYTES, "kind")));
    }

    private void repairRow() {
        startRow("Handoff and repair");
        perNodePanel(Families.HINTS_PENDING, "Pending hints", "short");
        perNodePanel(Families.HINTS_OLDEST, "Age of the oldest hint", "s");
        perNodePanel(Families.PARTITIONS_DUE, "Partitions due for repair", "short");
        stalenessPanels();
        perNodePanel(Families.INDEXES_BUILDING, "Indexes being built", "short");
        panel(
                Families.KEYS_REPAIRED,
                "Keys repaired per second",
                "short",
                new PanelQuery("{{instance}}", rate(Families.KEYS_REPAIRED, "instance")));
        panel(
                Families.BACKGROUND_BYTES,
                "Background work: transfers, repair, hints, compaction, indexes",
                "Bps",
                new PanelQuery("{{task}}", rate(Families.BACKGROUND_BYTES, "task")));
        perNodePanel(Families.EPOCH, "Ring epoch by node", "short");
    }

    /** Without evidence, these panels show a gap instead of zero. */
    private void stalenessPanels() {
        String superseded = comparisons("superseded");
        String incomplete = comparisons("incomplete");
        String all = comparisons("current|superseded|incomplete");
        panel(
                Families.READ_COMPARISONS,
                "Share of reads superseded by a late reply",
                "percentunit",
                new PanelQuery(
                        "superseded",
                        superseded + " / " + all + " unless (" + superseded + " == 0 and " + incomplete + " > 0)"),
                new PanelQuery("not compared with all owners", incomplete + " / " + all));
        perNodePanel(Families.AGREED_AGE, "Age up to which replicas are known to agree (a gap means unknown)", "s");
        perNodePanel(Families.UNCOMPARED_PAIRS, "Pairs of replicas not compared yet", "short");
    }

    private static String comparisons(String results) {
        return "sum(rate(" + selector(Families.READ_COMPARISONS, "result=~\"" + results + "\"")
                + "[$__rate_interval]))";
    }

    private void capacityRow() {
        startRow("Capacity");
        panel(
                Families.STORAGE_BYTES,
                "Free disk",
                "bytes",
                new PanelQuery("{{instance}}", selector(Families.STORAGE_BYTES, "kind=\"free\"")));
        panel(
                Families.STORAGE_BYTES,
                "Used disk",
                "bytes",
                new PanelQuery("{{instance}} {{kind}}", selector(Families.STORAGE_BYTES, "kind!=\"free\"")));
        panel(
                Families.STORAGE_LOGICAL_BYTES,
                "Live records before and after compression",
                "bytes",
                new PanelQuery("{{instance}} logical", selector(Families.STORAGE_LOGICAL_BYTES)),
                new PanelQuery("{{instance}} on disk", selector(Families.STORAGE_BYTES, "kind=\"log_live\"")));
        panel(
                Families.JVM_MEMORY_USED,
                "Heap in use",
                "percentunit",
                new PanelQuery(
                        "{{instance}}",
                        selector(Families.JVM_MEMORY_USED, "area=\"heap\"") + " / "
                                + selector(Families.JVM_MEMORY_MAX, "area=\"heap\"")));
        panel(
                Families.MEMORY_USED,
                "Memory budget in use, by pool",
                "percentunit",
                new PanelQuery(
                        "{{instance}} {{pool}}",
                        selector(Families.MEMORY_USED) + " / " + selector(Families.MEMORY_LIMIT)));
        panel(
                Families.SHED,
                "Requests refused for lack of memory",
                "reqps",
                new PanelQuery(
                        "{{instance}} {{reason}}",
                        "sum by (instance, reason) (rate("
                                + selector(Families.SHED, "reason=~\"memory|read_memory|slow_client\"")
                                + "[$__rate_interval]))"));
        perNodePanel(Families.HTTP_CONNECTIONS, "Client connections", "short");
        panel(
                Families.INFLIGHT,
                "In-flight requests and the limit per shard",
                "short",
                new PanelQuery("{{instance}} {{kind}}", selector(Families.INFLIGHT)),
                new PanelQuery("{{instance}} limit", selector(Families.INFLIGHT_LIMIT)));
        perNodePanel(Families.CERTIFICATE, "Time until certificate expiry", "s");
    }

    private void bucketsRow() {
        startRow("Buckets");
        panel(
                Families.BUCKET_BYTES,
                "Size of all copies, by bucket",
                "bytes",
                new PanelQuery("{{bucket}}", "sum by (bucket) (" + selector(Families.BUCKET_BYTES) + ")"));
        panel(
                Families.BUCKET_QUOTA_USED,
                "Used quota on the fullest node",
                "percentunit",
                new PanelQuery("{{bucket}}", "max by (bucket) (" + selector(Families.BUCKET_QUOTA_USED) + ") > 0"));
        panel(
                Families.BUCKET_REFUSALS,
                "Refused requests by bucket",
                "reqps",
                new PanelQuery("{{bucket}}", rate(Families.BUCKET_REFUSALS, "bucket")));
    }

    /** Each bucket's burn rate over a time window. A rate of 1 spends the error budget in 30 days. */
    private static String burnRate(String window) {
        String rangeSelector = "{" + CLUSTER_SELECTOR + "}[" + window + "]";
        return "avg_over_time(gramme:missed:rate5m" + rangeSelector + ") / avg_over_time(gramme:requests:rate5m"
                + rangeSelector + ") / gramme:objective:allowed";
    }

    private static String selector(Family family, String... matchers) {
        return family.name() + "{" + SELECTOR + (matchers.length == 0 ? "" : ", " + String.join(", ", matchers)) + "}";
    }

    /** Events per second. For a histogram, the rate of its observation count. */
    private static String rate(Family family, String groupBy) {
        String name = family.kind().bounds().isEmpty() ? family.name() : family.name() + "_count";
        return "sum by (" + groupBy + ") (rate(" + name + "{" + SELECTOR + "}[$__rate_interval]))";
    }

    private static String quantile(String q, Family family, String groupBy) {
        return "histogram_quantile(" + q + ", sum by (" + groupBy + ", le) (rate(" + family.name() + "_bucket{"
                + SELECTOR + "}[$__rate_interval])))";
    }

    private void startRow(String title) {
        y += column == 0 ? 0 : HEIGHT;
        column = 0;
        ObjectNode row = panels.addObject();
        row.put("id", panels.size()).put("type", "row").put("title", title).put("collapsed", false);
        row.putObject("gridPos").put("x", 0).put("y", y++).put("w", WIDTH).put("h", 1);
        row.putArray("panels");
    }

    /** Adds a panel with one series for each node. */
    private void perNodePanel(Family family, String title, String unit) {
        panel(family, title, unit, new PanelQuery("{{instance}}", selector(family)));
    }

    private void panel(Family family, String title, String unit, PanelQuery... queries) {
        describedPanel(title, family.help() + " (" + family.name() + ")", unit, queries);
    }

    private void describedPanel(String title, String description, String unit, PanelQuery... queries) {
        ObjectNode panel = panels.addObject();
        panel.put("id", panels.size())
                .put("type", "timeseries")
                .put("title", title)
                .put("description", description);
        setDatasource(panel);
        int width = WIDTH / PANELS_PER_ROW;
        panel.putObject("gridPos")
                .put("x", column * width)
                .put("y", y)
                .put("w", width)
                .put("h", HEIGHT);
        column = (column + 1) % PANELS_PER_ROW;
        y += column == 0 ? HEIGHT : 0;
        ObjectNode fieldConfig = panel.putObject("fieldConfig");
        fieldConfig.putObject("defaults").put("unit", unit).put("min", 0);
        fieldConfig.putArray("overrides");
        ArrayNode targets = panel.putArray("targets");
        List.of(queries)
                .forEach(query -> targets.addObject()
                        .put("refId", String.valueOf((char) ('A' + targets.size())))
                        .put("expr", query.expression())
                        .put("legendFormat", query.legend()));
    }
}
