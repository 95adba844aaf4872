package io.gramme.node.base.metrics.dropwizard;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.base.metrics.Family;
import java.util.List;

/**
 * Generates the Grafana dashboard {@code docker/monitoring/dashboard.json} from the metric families. Each dashboard row
 * covers one topic, and a panel's description is the help text of its metric.
 */
final class Dashboard {
    private static final List<Family> FAMILIES = DropwizardMetrics.families();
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
        addVariable(
                variables,
                "job",
                "Cluster",
                "label_values(" + family("gramme_build_info").name() + ", job)");
        addVariable(
                variables,
                "namespace",
                "Namespace",
                "label_values(" + family("gramme_build_info").name() + ", namespace)");
        addVariable(
                variables,
                "instance",
                "Node",
                "label_values(" + family("gramme_build_info").name() + "{" + CLUSTER_SELECTOR + "}, instance)");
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
                family("gramme_coordinator_seconds"),
                "Requests by result",
                "reqps",
                new PanelQuery("{{op}} {{result}}", rate(family("gramme_coordinator_seconds"), "op, result")));
        panel(
                family("gramme_quorum_failures_total"),
                "Quorum failures and shed requests",
                "reqps",
                new PanelQuery("{{op}} {{reason}}", rate(family("gramme_quorum_failures_total"), "op, reason")),
                new PanelQuery("shed: {{reason}}", rate(family("gramme_shed_total"), "reason")));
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
                family("gramme_objective_missed_total"),
                "Requests that missed an objective",
                "reqps",
                new PanelQuery(OBJECTIVE_LEGEND, rate(family("gramme_objective_missed_total"), "bucket, objective")));
        panel(
                family("gramme_objective_requests_total"),
                "Requests by bucket",
                "reqps",
                new PanelQuery(
                        "{{bucket}}",
                        "sum by (bucket) (rate("
                                + selector(family("gramme_objective_requests_total"), "objective=\"availability\"")
                                + "[$__rate_interval]))"));
        healthPanels();
    }

    private void healthPanels() {
        panel(
                family("gramme_ring_partitions"),
                "Partitions with unavailable owners",
                "short",
                new PanelQuery(
                        "{{namespace}} {{job}} {{state}}",
                        "max by (job, namespace, state) ("
                                + selector(family("gramme_ring_partitions"), "state!=\"whole\"") + ")"));
        panel(
                family("gramme_member_trouble"),
                "Health problems by node",
                "short",
                new PanelQuery(
                        "{{member}} {{reason}}",
                        "sum by (member, reason) (" + selector(family("gramme_member_trouble")) + ")"));
        panel(
                family("gramme_backup_lag_seconds"),
                "Backup lag",
                "s",
                new PanelQuery("{{instance}}", selector(family("gramme_backup_lag_seconds"))));
        panel(
                family("gramme_gossip_members"),
                "Member states reported by each node",
                "short",
                new PanelQuery("{{instance}} {{state}}", selector(family("gramme_gossip_members")) + " > 0"));
    }

    private void latencyRow() {
        startRow("Latency and load");
        panel(
                family("gramme_coordinator_seconds"),
                "Request latency, p50 and p99",
                "s",
                new PanelQuery("{{op}} p50", quantile("0.5", family("gramme_coordinator_seconds"), "op")),
                new PanelQuery("{{op}} p99", quantile("0.99", family("gramme_coordinator_seconds"), "op")));
        panel(
                family("gramme_coordinator_seconds"),
                "Request latency by node, p99",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", family("gramme_coordinator_seconds"), "instance")));
        panel(
                family("gramme_coordinator_seconds"),
                "Requests by node",
                "reqps",
                new PanelQuery("{{instance}}", rate(family("gramme_coordinator_seconds"), "instance")));
        panel(
                family("gramme_log_fsync_seconds"),
                "Fsync latency by node, p99 (affects every write)",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", family("gramme_log_fsync_seconds"), "instance")));
        panel(
                family("gramme_event_loop_delay_seconds"),
                "Delay of the event loops, maximum (affects every request)",
                "s",
                new PanelQuery(
                        "{{instance}} shard {{shard}}",
                        quantile("1", family("gramme_event_loop_delay_seconds"), "instance, shard")));
        panel(
                family("gramme_storage_read_seconds"),
                "Storage read latency by node, p99",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", family("gramme_storage_read_seconds"), "instance")));
        panel(
                family("jvm_gc_seconds_total"),
                "Share of time in garbage collection",
                "percentunit",
                new PanelQuery("{{instance}}", rate(family("jvm_gc_seconds_total"), "instance")));
    }

    private void documentsRow() {
        startRow("Documents");
        panel(
                family("gramme_document_batch_requests"),
                "Commits, recognised retries and folds",
                "ops",
                new PanelQuery("commits", rate(family("gramme_document_batch_requests"), "job")),
                new PanelQuery("recognised retries", rate(family("gramme_document_repeats_total"), "job")),
                new PanelQuery("folds", rate(family("gramme_document_folds_total"), "job")));
        panel(
                family("gramme_document_receipts_evicted_total"),
                "Evicted receipts (retries may count twice)",
                "ops",
                new PanelQuery("{{instance}}", rate(family("gramme_document_receipts_evicted_total"), "instance")));
    }

    private void strongKeysRow() {
        startRow("Strong keys");
        panel(
                family("gramme_strong_batch_requests"),
                "Proposals, and the extra work that they needed",
                "ops",
                new PanelQuery("proposals", rate(family("gramme_strong_batch_requests"), "job")),
                new PanelQuery("prepares", rate(family("gramme_strong_prepares_total"), "job")),
                new PanelQuery("rewrites", rate(family("gramme_strong_rewrites_total"), "job")),
                new PanelQuery("receipts: {{result}}", rate(family("gramme_strong_receipt_checks_total"), "result")));
        panel(
                family("gramme_strong_ballots_total"),
                "New ballots by node (contention)",
                "ops",
                new PanelQuery("{{instance}}", rate(family("gramme_strong_ballots_total"), "instance")));
        panel(
                family("gramme_strong_partitions"),
                "Partitions in which a node does not vote",
                "short",
                new PanelQuery("{{instance}} {{state}}", selector(family("gramme_strong_partitions"))));
    }

    private void feedsRow() {
        startRow("Change feeds");
        perNodePanel(family("gramme_feeds_open"), "Open feeds", "short");
        panel(
                family("gramme_feed_events_total"),
                "Events, notices and cursors that were too old",
                "ops",
                new PanelQuery("events", rate(family("gramme_feed_events_total"), "job")),
                new PanelQuery("notices", rate(family("gramme_feed_notices_total"), "job")),
                new PanelQuery("cursors too old", rate(family("gramme_feed_cursors_too_old_total"), "job")));
        panel(
                family("gramme_feed_behind_seconds"),
                "Feed lag by node, p99 (10 s means 10 s or more)",
                "s",
                new PanelQuery("{{instance}}", quantile("0.99", family("gramme_feed_behind_seconds"), "instance")));
    }

    private void regionsRow() {
        startRow("Regions");
        panel(
                family("gramme_region_lag_seconds"),
                "Replication lag, by node and receiving region",
                "s",
                new PanelQuery("{{instance}} to {{to_region}}", selector(family("gramme_region_lag_seconds"))));
        panel(
                family("gramme_region_partitions_due"),
                "Partitions to push, by node and receiving region",
                "short",
                new PanelQuery("{{instance}} to {{to_region}}", selector(family("gramme_region_partitions_due"))));
        panel(
                family("gramme_region_relays_total"),
                "Relays to other regions",
                "ops",
                new PanelQuery("{{outcome}}", rate(family("gramme_region_relays_total"), "outcome")));
        panel(
                family("gramme_region_bytes_total"),
                "Traffic to other regions",
                "Bps",
                new PanelQuery("{{kind}}", rate(family("gramme_region_bytes_total"), "kind")));
    }

    private void repairRow() {
        startRow("Handoff and repair");
        perNodePanel(family("gramme_hints_pending"), "Pending hints", "short");
        perNodePanel(family("gramme_hints_oldest_seconds"), "Age of the oldest hint", "s");
        perNodePanel(family("gramme_antientropy_partitions_due"), "Partitions due for repair", "short");
        stalenessPanels();
        perNodePanel(family("gramme_indexes_building"), "Indexes being built", "short");
        panel(
                family("gramme_antientropy_keys_repaired_total"),
                "Keys repaired per second",
                "short",
                new PanelQuery("{{instance}}", rate(family("gramme_antientropy_keys_repaired_total"), "instance")));
        panel(
                family("gramme_background_bytes_total"),
                "Background work: transfers, repair, hints, compaction, indexes",
                "Bps",
                new PanelQuery("{{task}}", rate(family("gramme_background_bytes_total"), "task")));
        perNodePanel(family("gramme_ring_epoch"), "Ring epoch by node", "short");
    }

    /** Without evidence, these panels show a gap instead of zero. */
    private void stalenessPanels() {
        String superseded = comparisons("superseded");
        String incomplete = comparisons("incomplete");
        String all = comparisons("current|superseded|incomplete");
        panel(
                family("gramme_read_comparisons_total"),
                "Share of reads superseded by a late reply",
                "percentunit",
                new PanelQuery(
                        "superseded",
                        superseded + " / " + all + " unless (" + superseded + " == 0 and " + incomplete + " > 0)"),
                new PanelQuery("not compared with all owners", incomplete + " / " + all));
        perNodePanel(
                family("gramme_replicas_agreed_age_seconds"),
                "Age up to which replicas are known to agree (a gap means unknown)",
                "s");
        perNodePanel(family("gramme_replicas_uncompared_pairs"), "Pairs of replicas not compared yet", "short");
    }

    private static String comparisons(String results) {
        return "sum(rate(" + selector(family("gramme_read_comparisons_total"), "result=~\"" + results + "\"")
                + "[$__rate_interval]))";
    }

    private void capacityRow() {
        startRow("Capacity");
        panel(
                family("gramme_storage_bytes"),
                "Free disk",
                "bytes",
                new PanelQuery("{{instance}}", selector(family("gramme_storage_bytes"), "kind=\"free\"")));
        panel(
                family("gramme_storage_bytes"),
                "Used disk",
                "bytes",
                new PanelQuery("{{instance}} {{kind}}", selector(family("gramme_storage_bytes"), "kind!=\"free\"")));
        panel(
                family("gramme_storage_logical_bytes"),
                "Live records before and after compression",
                "bytes",
                new PanelQuery("{{instance}} logical", selector(family("gramme_storage_logical_bytes"))),
                new PanelQuery("{{instance}} on disk", selector(family("gramme_storage_bytes"), "kind=\"log_live\"")));
        panel(
                family("jvm_memory_used_bytes"),
                "Heap in use",
                "percentunit",
                new PanelQuery(
                        "{{instance}}",
                        selector(family("jvm_memory_used_bytes"), "area=\"heap\"") + " / "
                                + selector(family("jvm_memory_max_bytes"), "area=\"heap\"")));
        panel(
                family("gramme_memory_used_bytes"),
                "Memory budget in use, by pool",
                "percentunit",
                new PanelQuery(
                        "{{instance}} {{pool}}",
                        selector(family("gramme_memory_used_bytes")) + " / "
                                + selector(family("gramme_memory_limit_bytes"))));
        panel(
                family("gramme_shed_total"),
                "Requests refused for lack of memory",
                "reqps",
                new PanelQuery(
                        "{{instance}} {{reason}}",
                        "sum by (instance, reason) (rate("
                                + selector(family("gramme_shed_total"), "reason=~\"memory|read_memory|slow_client\"")
                                + "[$__rate_interval]))"));
        perNodePanel(family("gramme_http_connections"), "Client connections", "short");
        panel(
                family("gramme_inflight"),
                "In-flight requests and the limit per shard",
                "short",
                new PanelQuery("{{instance}} {{kind}}", selector(family("gramme_inflight"))),
                new PanelQuery("{{instance}} limit", selector(family("gramme_inflight_limit"))));
        perNodePanel(family("gramme_tls_certificate_remaining_seconds"), "Time until certificate expiry", "s");
    }

    private void bucketsRow() {
        startRow("Buckets");
        panel(
                family("gramme_bucket_bytes"),
                "Size of all copies, by bucket",
                "bytes",
                new PanelQuery("{{bucket}}", "sum by (bucket) (" + selector(family("gramme_bucket_bytes")) + ")"));
        panel(
                family("gramme_bucket_quota_used_ratio"),
                "Used quota on the fullest node",
                "percentunit",
                new PanelQuery(
                        "{{bucket}}",
                        "max by (bucket) (" + selector(family("gramme_bucket_quota_used_ratio")) + ") > 0"));
        panel(
                family("gramme_bucket_refusals_total"),
                "Refused requests by bucket",
                "reqps",
                new PanelQuery("{{bucket}}", rate(family("gramme_bucket_refusals_total"), "bucket")));
    }

    /** Each bucket's burn rate over a time window. A rate of 1 spends the error budget in 30 days. */
    private static String burnRate(String window) {
        String rangeSelector = "{" + CLUSTER_SELECTOR + "}[" + window + "]";
        return "avg_over_time(gramme:missed:rate5m" + rangeSelector + ") / avg_over_time(gramme:requests:rate5m"
                + rangeSelector + ") / gramme:objective:allowed";
    }

    private static Family family(String name) {
        return FAMILIES.stream()
                .filter(family -> family.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no metric " + name));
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
