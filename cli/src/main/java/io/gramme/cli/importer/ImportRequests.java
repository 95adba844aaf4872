package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.MemberRoutes;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.api.RetryPolicy.Wording;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import io.gramme.client.RetryRules;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the single requests of an import to the live nodes in turn, and fewer at a time to an overloaded one. Its methods
 * block, and several threads may send.
 */
final class ImportRequests {
    static final int HTTP_MULTIPLE_CHOICES = 300;
    static final int HTTP_PRECONDITION_FAILED = 412;
    static final int HTTP_PRECONDITION_REQUIRED = 428;
    static final String NEW_BUCKET_ADVICE =
            "import into a new bucket and set siblings=merge afterwards, which keeps all values readable";

    private static final int MAX_CACHED_BUCKETS = 1_000;

    /** The statuses for a value, key, content type or metadata that exceeds a limit or is unsupported. */
    private static final Set<Integer> UNFIT_VALUE_STATUSES = Set.of(413, 414, 415, 431);

    /** The default timeout of one request. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final @Nullable String timeoutParameter;
    private final MemberRoutes members;
    private final List<NodeWindow> windows;

    private final AtomicInteger nextNode = new AtomicInteger();
    private final Map<String, Optional<JsonNode>> settingsByBucket = new HashMap<>();

    ImportRequests(GrammeClient client, CliContext cli, JsonNode ring, int maxInFlight) {
        Duration timeout = cli.timeoutOr(DEFAULT_TIMEOUT);
        // A node accepts at most a minute.
        this.timeoutParameter = cli.timeout == null ? null : Math.min(timeout.toMillis(), 60_000) + "ms";
        this.members = new MemberRoutes(cli.http(timeout).over(client), ring);
        this.windows = Stream.generate(() -> new NodeWindow(maxInFlight))
                .limit(members.size())
                .toList();
    }

    /** The bucket's settings; absent if the token may not read them. Only the command's thread calls it. */
    Optional<JsonNode> settings(String bucket) {
        if (settingsByBucket.size() > MAX_CACHED_BUCKETS) {
            settingsByBucket.clear();
        }
        return settingsByBucket.computeIfAbsent(bucket, this::readSettings);
    }

    /** The member {@code siblings} of the {@link #settings}, or an empty string. */
    Optional<String> siblingsSetting(String bucket) {
        return settings(bucket).map(DocumentSupport::siblingsSetting);
    }

    /** The parameter {@code timeout} of a write, or {@code null} for the node's default. */
    @Nullable
    String timeoutParameter() {
        return timeoutParameter;
    }

    private Optional<JsonNode> readSettings(String bucket) {
        try {
            CliRequest request = CliRequest.get(DocumentSupport.settingsPath(bucket));
            CliResponse response = read(new KeyName(bucket, "", null, false), request);
            return Optional.of(response.storedJson());
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCodes.AUTH) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** Returns a success or a 404. */
    CliResponse read(KeyName name, CliRequest request) {
        CliResponse response = new RetryPolicy().outlastingOverload().send(attempts(request));
        return response.status() == ExitCodes.HTTP_NOT_FOUND
                ? response
                : name.requireSupported(response).orFail();
    }

    /**
     * Returns a success, a 412 or a 428. After a 412, a read settles an unknown outcome.
     *
     * @param isRepeat whether a batch may have applied the write
     */
    CliResponse write(KeyName name, String requestId, CliRequest request, boolean isRepeat) {
        RetryRules rules = name.strong()
                ? RetryRules.forStrongChange(requestId, System.currentTimeMillis())
                : RetryRules.forPatch();
        if (isRepeat) {
            rules.onResponseLost();
        }
        RetryPolicy.Attempt attempts = attempts(request.withHeaders(Map.of("Idempotency-Key", requestId)));
        Wording wording = new Wording("the write", "not written", "run the same command again", name.strong());
        return requireSettled(
                name,
                new RetryPolicy(rules)
                        .outlastingOverload()
                        .sendChange(attempts, ImportRequests::isFailedCondition, wording));
    }

    private static CliResponse requireSettled(KeyName name, CliResponse response) {
        if (response.isSuccess() || isFailedCondition(response)) {
            return response;
        }
        CommandFailure refusal = name.requireSupported(response).failure();
        String message = String.valueOf(refusal.getMessage());
        if (DocumentSupport.isInvalidDocument(response.problemType())) {
            throw new RejectedRecord(refusal.exitCode(), message, "correct the line, or " + NEW_BUCKET_ADVICE);
        }
        if (UNFIT_VALUE_STATUSES.contains(response.status())
                || response.problemType().equals("too-many-siblings")) {
            boolean overflowsIndex = response.problemType().equals("too-large-to-index");
            String remedy = overflowsIndex
                    ? "shrink the value or its indexed arrays, or drop the index"
                    : "correct the line or raise the bucket's maxValueBytes";
            throw new RejectedRecord(
                    refusal.exitCode(), message, remedy + ", and run the same command again", overflowsIndex);
        }
        throw refusal;
    }

    private static boolean isFailedCondition(CliResponse response) {
        return response.status() == HTTP_PRECONDITION_FAILED || response.status() == HTTP_PRECONDITION_REQUIRED;
    }

    /** The next node in turn that has room for a request, if any has. */
    private int chooseNode() {
        int turn = nextNode.getAndIncrement();
        for (int i = 0; i < windows.size(); i++) {
            if (window(turn + i).hasRoom()) {
                return turn + i;
            }
        }
        return turn;
    }

    private NodeWindow window(int turn) {
        return windows.get(Math.floorMod(turn, windows.size()));
    }

    /** Each request begins at the next node, and each of its repeats goes to the one after that. */
    private RetryPolicy.Attempt attempts(CliRequest request) {
        int first = chooseNode();
        return (number, headers) -> {
            NodeWindow window = window(first + number);
            boolean isBusy = false;
            window.acquire();
            try {
                CliResponse response = members.send(first + number, request.withHeaders(headers));
                isBusy = response.isBusy();
                return response;
            } finally {
                window.release(isBusy);
            }
        };
    }
}
