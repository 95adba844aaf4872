package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.client.transport.StoredJson;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the cursors of a list, range or find. It repeats a page while the node is busy, because other clients' reads
 * can fill the node's memory for a moment, and output to a pipe cannot resume.
 */
public final class Pager {
    /** The time to wait for a page or a step, unless {@code --timeout} is given. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The largest page that a node returns. */
    private static final int MAX_PAGE_SIZE = 1000;

    /** The page size with values, which may be large and are held in memory. */
    private static final int VALUES_PAGE_SIZE = 100;

    /** The kinds of key that a list covers. */
    enum Scope {
        PLAIN,
        PLAIN_AND_ITEMS,
        /** Strong keys, including locks. */
        STRONG,
        /** Like {@link #STRONG}, but empty if the cluster does not serve strong keys. */
        STRONG_IF_SUPPORTED
    }

    /** Requests one page, with {@link #fetch}. */
    @FunctionalInterface
    public interface Source {
        /** Returns {@code null} if there is nothing to list. */
        @Nullable
        CliResponse page(long limit, @Nullable String cursor);
    }

    private final String field;
    private final Source source;
    private final boolean allowsPartial;
    private long remaining = Long.MAX_VALUE;
    private @Nullable String cursor;
    private boolean started;
    private boolean fullCoverage = true;
    private long bytes;
    private double progress;

    /** @param field the member of a page that holds its entries */
    public Pager(String field, Source source) {
        this(field, false, source);
    }

    /** @param allowsPartial whether a page may lack the keys of some partitions; the source must ask for that too */
    public Pager(String field, boolean allowsPartial, Source source) {
        this.field = field;
        this.allowsPartial = allowsPartial;
        this.source = source;
    }

    /**
     * The keys of a list.
     *
     * @param allowsPartial whether to omit the partitions that cannot be read, instead of failing
     */
    record Keys(String bucket, @Nullable String prefix, Scope scope, boolean allowsPartial) {}

    /** Lists all of a bucket's keys that have the prefix, or fails. */
    static Pager ofKeys(CliContext cli, String bucket, @Nullable String prefix, boolean values, Scope scope) {
        return ofKeys(cli, new Keys(bucket, prefix, scope, false), values);
    }

    /** Lists a bucket's keys, one partition after another. */
    static Pager ofKeys(CliContext cli, Keys keys, boolean values) {
        Scope scope = keys.scope();
        boolean strong = scope == Scope.STRONG || scope == Scope.STRONG_IF_SUPPORTED;
        return new Pager("keys", keys.allowsPartial(), (limit, cursor) -> {
            QueryStringBuilder query = new QueryStringBuilder()
                    .add("prefix", keys.prefix())
                    .add("limit", values ? Math.min(limit, VALUES_PAGE_SIZE) : limit)
                    .add("cursor", cursor)
                    .add("values", values ? "true" : null)
                    .add("items", scope == Scope.PLAIN_AND_ITEMS ? "true" : null)
                    .add("partial", keys.allowsPartial() ? "allow" : null)
                    .add("timeout", cli.timeout);
            CliResponse response = fetch(cli, keysPath(keys.bucket(), strong) + query);
            if (scope == Scope.STRONG_IF_SUPPORTED && cursor == null && StrongSupport.isUnsupported(response)) {
                return null;
            }
            return strong ? StrongSupport.requireSupported(response) : response;
        });
    }

    /** Whether a bucket has a plain key. */
    public static boolean hasKeys(CliContext cli, String bucket) {
        return ofKeys(cli, bucket, null, false, Scope.PLAIN).findsKey();
    }

    /** Reads pages until one has an entry, and returns whether one did. */
    public boolean findsKey() {
        remaining = 1;
        while (hasNext() && next().isEmpty()) {
            // Later partitions may have keys.
        }
        return remaining < 1;
    }

    public static String keysPath(String bucket, boolean strong) {
        return (strong ? "/v1/strong/" : "/v1/kv/") + KeyName.percentEncode(bucket);
    }

    public static CliResponse fetch(CliContext cli, String path) {
        return fetch(cli, path, CliResponse::isBusy);
    }

    public static CliResponse fetch(CliContext cli, String path, Predicate<CliResponse> needsRetry) {
        return new RetryPolicy()
                .within(cli.timeoutOr(TIMEOUT))
                .onlyAfter(needsRetry)
                .send((number, headers) -> cli.http(TIMEOUT).send(cli.baseUris(), CliRequest.get(path)));
    }

    /** Whether a page lacks the keys of some partitions, or failed because it would. */
    public static boolean isPartial(CliResponse page) {
        return "partial".equals(page.header("Gramme-Coverage"))
                || page.problemCode().equals("partial-list");
    }

    /** Starts at a cursor, or else at the first page, and stops after {@code limit} entries. */
    Pager from(@Nullable String firstCursor, long limit) {
        cursor = firstCursor;
        remaining = limit;
        return this;
    }

    public boolean hasNext() {
        return !started || (cursor != null && remaining > 0);
    }

    /** Returns the entries of the next page, which may be empty although later ones are not. */
    public JsonNode next() {
        started = true;
        CliResponse response = source.page(Math.min(remaining, MAX_PAGE_SIZE), cursor);
        if (response != null && !allowsPartial && isPartial(response)) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    "the bucket cannot be listed completely, because too few owners of some partitions responded",
                    "gramme cluster status; with --allow-partial, list, lock list and export omit those partitions");
        }
        ObjectNode page = response == null ? Json.object() : (ObjectNode) parse(response.orFail());
        // The lists of keys of older nodes have no member next.
        String next = page.path(field.equals("keys") ? "cursor" : "next").asText("");
        cursor = next.isEmpty() ? null : next;
        remaining -= page.path(field).size();
        progress = page.path("progress").asDouble();
        return page.path(field);
    }

    private JsonNode parse(CliResponse response) {
        fullCoverage &= !isPartial(response);
        bytes += response.body().length;
        try {
            return field.equals("rows") ? StoredJson.readWithTerms(response.body()) : response.storedJson();
        } catch (IOException e) {
            return response.json();
        }
    }

    /** The start of the next page, or {@code null} after the last one. */
    @Nullable
    String cursor() {
        return cursor;
    }

    /** Whether every partition has responded so far. */
    public boolean isCoverageFull() {
        return fullCoverage;
    }

    /** The size of the pages so far. */
    long bytes() {
        return bytes;
    }

    /** The part of a bucket's keys that precedes the next page, or 0 if that is unknown. */
    public double progress() {
        return progress;
    }
}
