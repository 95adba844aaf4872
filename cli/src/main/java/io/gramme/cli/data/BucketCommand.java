package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.TextTable;
import io.gramme.common.text.Units;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Manages bucket settings. Buckets do not have to be created. */
@Command(name = "bucket", description = "Manages the settings and usage of buckets, which do not have to be created.")
public final class BucketCommand {
    private static final String ROUTE = "/v1/buckets";
    private static final String PENDING_NODES_HEADER = "Gramme-Pending-Nodes";
    private static final int HTTP_CREATED = 201;

    /** The placeholder shown for an unset setting. */
    private static final String DEFAULT_PLACEHOLDER = "-";

    private static final String SETTINGS_DESCRIPTION =
            "NAME=VALUE: r, w, pr, pw, sloppy, siblings (keep, lww, or merge for counters, sets and documents;"
                    + " permanent once set), ttl, requireContext, maxValueBytes,"
                    + " availability (percentage of requests, such as 99.95), latency (99th percentile, such as 50ms),"
                    + " expiryEvents (report expired values promptly in change feeds),"
                    + " readRegions and writeRegions (local, majority or each)."
                    + " Only the cluster's administrator may set quota (such as 10GiB), share (1 to 16; default 4),"
                    + " state (open or closed) and protected (refuses clears, drops of the bucket or its indexes, and siblings=lww or merge)."
                    + " An empty VALUE resets a setting.";

    private final CliContext cli;

    public BucketCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    @Command(name = "list", description = "Lists the buckets that have settings.")
    int list() {
        JsonNode document = execute(CliRequest.get(ROUTE)).json();
        cli.console().document(document, () -> {
            TextTable table = new TextTable(
                    "BUCKET",
                    "R",
                    "W",
                    "PR",
                    "PW",
                    "SLOPPY",
                    "SIBLINGS",
                    "TTL",
                    "CONTEXT",
                    "MAX BYTES",
                    "AVAILABILITY",
                    "LATENCY",
                    "EXPIRY EVENTS",
                    "READ REGIONS",
                    "WRITE REGIONS",
                    "QUOTA",
                    "SHARE",
                    "STATE",
                    "PROTECTED");
            document.path("buckets")
                    .forEach(bucket -> table.row(
                            name(bucket),
                            formatSetting(bucket, "r"),
                            formatSetting(bucket, "w"),
                            formatSetting(bucket, "pr"),
                            formatSetting(bucket, "pw"),
                            formatSetting(bucket, "sloppy"),
                            formatSetting(bucket, "siblings"),
                            formatSetting(bucket, "ttl"),
                            formatSetting(bucket, "requireContext"),
                            formatSetting(bucket, "maxValueBytes"),
                            formatSetting(bucket, "availability"),
                            formatSetting(bucket, "latency"),
                            formatSetting(bucket, "expiryEvents"),
                            formatSetting(bucket, BucketRegionOptions.READ_REGIONS),
                            formatSetting(bucket, BucketRegionOptions.WRITE_REGIONS),
                            formatSetting(bucket, "quota"),
                            formatSetting(bucket, "share"),
                            formatSetting(bucket, "state"),
                            formatSetting(bucket, "protected")));
            return table.text();
        });
        if (document.path("buckets").isEmpty()) {
            cli.console().note("no bucket has settings; all use the cluster's defaults");
        }
        return ExitCodes.OK;
    }

    @Command(name = "show", description = "Shows the settings of a bucket.")
    int show(@Parameters(paramLabel = "BUCKET", description = "The bucket.") String bucket) {
        show(execute(CliRequest.get(path(bucket))).json());
        return ExitCodes.OK;
    }

    @Command(name = "create", description = "Creates settings for a bucket. Exits with 4 if it already has settings.")
    int create(
            @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Parameters(index = "1..*", paramLabel = "NAME=VALUE", description = SETTINGS_DESCRIPTION) @Nullable
                    List<String> settings,
            @Mixin BucketRegionOptions regions) {
        ObjectNode document = regions.addTo(document(settings));
        for (JsonNode existing : execute(CliRequest.get(ROUTE)).json().path("buckets")) {
            // The node explains why a dropped name cannot be used.
            if (name(existing).equals(bucket)
                    && !existing.path("state").asText().equals("dropped")) {
                throw new CommandFailure(
                        ExitCodes.CONFLICT,
                        "bucket " + bucket + " already has settings",
                        "gramme bucket set " + ShellQuoting.quoteIfNeeded(bucket) + " NAME=VALUE changes them");
            }
        }
        // A PUT would also reset the settings that another client has set since, or beyond a network partition.
        CliResponse response = patchSettings(bucket, document, settings);
        cli.console().note((response.status() == HTTP_CREATED ? "created " : "changed ") + bucket);
        show(response.json());
        warnOfPendingNodes(cli, response);
        return ExitCodes.OK;
    }

    @Command(name = "set", description = "Changes the given settings of a bucket and keeps the others.")
    int set(
            @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.") String bucket,
            @Parameters(index = "1..*", paramLabel = "NAME=VALUE", description = SETTINGS_DESCRIPTION) @Nullable
                    List<String> settings,
            @Mixin BucketRegionOptions regions) {
        ObjectNode document = regions.addTo(document(settings));
        if (document.isEmpty()) {
            throw CommandFailure.usage("no setting is given; add NAME=VALUE, such as r=1");
        }
        CliResponse response = patchSettings(bucket, document, settings);
        show(response.json());
        warnOfPendingNodes(cli, response);
        return ExitCodes.OK;
    }

    @Command(
            name = "delete",
            description =
                    "Resets a bucket's settings, except siblings, quota, share, state and protected. Deletes no keys.")
    int delete(@Parameters(paramLabel = "BUCKET", description = "The bucket.") String bucket) {
        CliResponse response = execute(new CliRequest("DELETE", path(bucket), Map.of(), null));
        cli.console().reportSuccess("reset the settings of " + bucket + "; its keys are unchanged");
        warnOfPendingNodes(cli, response);
        return ExitCodes.OK;
    }

    private CliResponse execute(CliRequest request) {
        return cli.send(request).orFail();
    }

    private CliResponse patchSettings(String bucket, ObjectNode settings, @Nullable List<String> arguments) {
        for (String argument : arguments == null ? List.<String>of() : arguments) {
            ConfirmationPrompt.checkLifetime(
                    cli, argument.startsWith("ttl=") ? argument.substring("ttl=".length()) : null);
        }
        if (settings.path("state").asText().equals(BucketPolicies.DROPPED)) {
            throw CommandFailure.usage(
                    "state=dropped would destroy the bucket's keys; nothing was changed",
                    "gramme bucket drop " + ShellQuoting.quoteIfNeeded(bucket));
        }
        CliResponse response = SiblingLoss.patch(cli, bucket, settings);
        if (BucketPolicies.SETTINGS.stream().anyMatch(settings::hasNonNull)) {
            BucketPolicies.requireLevel(cli, response, "quota, share, state and protected");
        }
        boolean enablesMerge = DocumentSupport.siblingsSetting(settings).equals(DocumentSupport.MERGE);
        String otherFeature = settings.hasNonNull("expiryEvents") ? "expiry events" : "quorums across regions";
        return DocumentSupport.requireLevel(response, enablesMerge ? "documents" : otherFeature)
                .orFail();
    }

    /** Warns about the nodes that still use the old settings. */
    public static void warnOfPendingNodes(CliContext cli, CliResponse response) {
        String pending = response.header(PENDING_NODES_HEADER);
        if (pending != null) {
            cli.console()
                    .warn("not yet applied on " + pending + " (unreachable); a stopped node applies the change when it"
                            + " starts, and a disconnected node uses the old settings until it reconnects");
        }
    }

    private static String path(String bucket) {
        return ROUTE + "/" + KeyName.percentEncode(bucket);
    }

    private void show(JsonNode bucket) {
        cli.console().document(bucket, () -> {
            TextTable table = new TextTable("SETTING", "VALUE");
            bucket.properties().stream()
                    .filter(setting -> !setting.getKey().equals("pendingNodes"))
                    .forEach(setting -> table.row(setting.getKey(), formatSetting(bucket, setting.getKey())));
            return table.text();
        });
        if (cli.console().isTable()) {
            cli.console().note("- means the cluster's default");
        }
    }

    private static String name(JsonNode bucket) {
        return bucket.path("bucket").asText(bucket.path("bucketBase64").asText());
    }

    private static String formatSetting(JsonNode bucket, String setting) {
        JsonNode value = bucket.path(setting);
        if (value.isNull() || value.isMissingNode()) {
            return DEFAULT_PLACEHOLDER;
        }
        if (setting.equals("quota")) {
            return Units.formatSize(value.asLong());
        }
        boolean isDuration = setting.equals("ttl") || setting.equals("latency");
        return isDuration ? Units.formatMillis(Units.parseMillis(value.asText())) : value.asText();
    }

    /**
     * Converts settings such as {@code r=1 siblings=lww} to JSON. Numbers and booleans are unquoted. An empty value, or
     * the placeholder that {@link #show} prints for a default, becomes {@code null}.
     */
    public static ObjectNode document(@Nullable List<String> settings) {
        ObjectNode document = Json.object();
        for (String setting : settings == null ? List.<String>of() : settings) {
            int equalsIndex = setting.indexOf('=');
            if (equalsIndex <= 0) {
                throw CommandFailure.usage("'" + setting + "' is not a setting; use NAME=VALUE, such as r=1");
            }
            String name = setting.substring(0, equalsIndex);
            String value = setting.substring(equalsIndex + 1);
            document.set(name, value.isEmpty() || value.equals(DEFAULT_PLACEHOLDER) ? null : parseValue(name, value));
        }
        return document;
    }

    /**
     * Normalizes a value so that older nodes accept it too. An unparsable value is sent unchanged, and the node reports
     * the allowed values.
     */
    private static JsonNode parseValue(String name, String value) {
        JsonNodeFactory json = JsonNodeFactory.instance;
        try {
            return switch (name) {
                case "sloppy", "requireContext", "expiryEvents", "protected" ->
                    json.booleanNode(Units.parseBoolean(value));
                case "siblings", "state", BucketRegionOptions.READ_REGIONS, BucketRegionOptions.WRITE_REGIONS ->
                    json.textNode(value.strip().toLowerCase(Locale.ROOT));
                case "ttl" -> json.textNode(Units.formatMillis(Units.parseMillis(value)));
                case "maxValueBytes", "quota" -> json.numberNode(Units.bytes(value));
                default -> json.numberNode(Long.parseLong(value.strip()));
            };
        } catch (IllegalArgumentException unparsable) {
            return json.textNode(value);
        }
    }
}
