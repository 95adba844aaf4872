package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Fetches a bucket's keys page by page, one partition after another. */
final class KeyLister {
    /** The largest page that a node returns. */
    static final int MAX_PAGE_SIZE = 1000;

    /** The page size with values, which may be large and are held in memory. */
    private static final int VALUES_PAGE_SIZE = 100;

    /** The time to wait for a page or a step, unless {@code --timeout} is given. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int DEFAULT_LIMIT = 100;

    private final CliContext cli;
    private final String bucket;
    private final @Nullable String prefix;
    private final boolean values;
    private final Scope scope;

    /** The kinds of key that a list covers. */
    enum Scope {
        PLAIN,
        PLAIN_AND_ITEMS,
        /** Strong keys, including locks. */
        STRONG
    }

    KeyLister(CliContext cli, String bucket, @Nullable String prefix, boolean withValues, Scope scope) {
        this.cli = cli;
        this.bucket = bucket;
        this.prefix = prefix;
        this.values = withValues;
        this.scope = scope;
    }

    /** The total number of entries that {@code --limit} and {@code --all} request. */
    static long totalLimit(@Nullable Integer requested, boolean all) {
        if (requested == null) {
            return all ? Long.MAX_VALUE : DEFAULT_LIMIT;
        }
        if (all) {
            throw new CommandFailure(
                    ExitCodes.USAGE, "--all would ignore --limit " + requested + "; pass only one of them");
        }
        if (requested < 1) {
            throw new CommandFailure(ExitCodes.USAGE, "--limit must be at least 1; use --all for no limit");
        }
        return requested;
    }

    /**
     * One page of keys.
     *
     * @param document the node's response
     * @param cursor the start of the next page, or {@code null} on the last page
     * @param fullCoverage whether the coverage was full
     */
    record Page(ObjectNode document, @Nullable String cursor, boolean fullCoverage) {
        JsonNode keys() {
            return document.path("keys");
        }
    }

    /**
     * Fetches one page.
     *
     * @param limit the maximum number of keys
     * @param cursor the previous page's cursor, or {@code null} for the first page
     */
    Page page(long limit, @Nullable String cursor) {
        CliResponse response = request(limit, cursor);
        return scope == Scope.STRONG ? parse(StrongSupport.requireSupported(response)) : parse(response);
    }

    /** Like {@link #page}, but returns an empty page if the cluster does not serve strong keys. */
    Page pageIfSupported(long limit, @Nullable String cursor) {
        if (scope != Scope.STRONG || cursor != null) {
            return page(limit, cursor);
        }
        CliResponse response = request(limit, null);
        return StrongSupport.isUnsupported(response) ? new Page(Json.object(), null, true) : parse(response);
    }

    private CliResponse request(long limit, @Nullable String cursor) {
        QueryStringBuilder query = new QueryStringBuilder()
                .add("prefix", prefix)
                .add("limit", Math.min(limit, values ? VALUES_PAGE_SIZE : MAX_PAGE_SIZE))
                .add("cursor", cursor)
                .add("values", values ? "true" : null)
                .add("items", scope == Scope.PLAIN_AND_ITEMS ? "true" : null)
                .add("timeout", cli.timeout);
        String path = (scope == Scope.STRONG ? "/v1/strong/" : "/v1/kv/") + KeyName.percentEncode(bucket);
        return sendPageRequest(cli, CliRequest.get(path + query));
    }

    /**
     * Requests a page of a list, range or find, and repeats it within the timeout while the node is overloaded. Other
     * clients' reads can fill the node's memory for a moment, and output to a pipe cannot resume.
     */
    static CliResponse sendPageRequest(CliContext cli, CliRequest request) {
        long deadlineNanos = System.nanoTime() + cli.timeoutOr(TIMEOUT).toNanos();
        for (int attempt = 1; ; attempt++) {
            CliResponse response = cli.http(TIMEOUT).send(cli.baseUris(), request);
            Duration pause = response.retryAfter(Duration.ofSeconds(1));
            if (attempt == StepSender.MAX_ATTEMPTS
                    || !response.problemType().equals("overloaded")
                    || pause.toNanos() >= deadlineNanos - System.nanoTime()) {
                return response;
            }
            Await.pause(pause);
        }
    }

    private static Page parse(CliResponse response) {
        ObjectNode document = (ObjectNode) response.orFail().storedJson();
        String nextCursor = document.path("cursor").asText("");
        boolean fullCoverage = !"partial".equals(response.header("Gramme-Coverage"));
        return new Page(document, nextCursor.isEmpty() ? null : nextCursor, fullCoverage);
    }

    /** Formats a key for display. */
    static String formatKey(JsonNode key) {
        if (key.isTextual()) {
            return key.asText();
        }
        return key.has("key")
                ? key.path("key").asText()
                : "base64:" + key.path("keyBase64").asText();
    }

    /** Formats an entry's sort key for display; empty for a plain key. */
    static String formatSortKey(JsonNode entry) {
        String sort = JsonNames.get(entry, "sort");
        if (sort == null) {
            return "";
        }
        return ArgumentBytes.isPrintable(sort) ? sort : "base64:" + ArgumentBytes.toBase64(sort);
    }

    /** Formats the value of an entry's first sibling for display. */
    static String formatFirstValue(JsonNode entry) {
        JsonNode siblings = entry.path("siblings");
        return siblings.isEmpty() ? "-" : GetCommand.formatValue(siblings.get(0));
    }
}
