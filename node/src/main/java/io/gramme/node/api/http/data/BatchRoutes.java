package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.VerbatimJson;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.requests.SlowRequest;
import io.gramme.node.base.requests.SpanNames;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /v1/batch}: runs many operations in one request, each with its own result. A batch is not atomic.
 * Operations on the same key run in order; others run concurrently, up to a limit.
 */
public final class BatchRoutes {
    public static final String PATH = "/v1/batch";

    private static final int MAX_OPERATIONS = 1_000;
    public static final int MAX_BODY_BYTES = 16 << 20;

    private static final int MAX_CONCURRENT = 16;
    /** A parsed operation and its result, without their values. */
    private static final int OPERATION_BYTES = 1 << 10;

    private static final Set<String> PARAMETERS = Set.of("timeout", "encoding");

    private final DataServices services;

    BatchRoutes(DataServices services) {
        this.services = services;
    }

    void handle(HttpExchange exchange) {
        exchange.setRoute(PATH, "batch");
        if (!exchange.method().name().equals("POST")) {
            exchange.methodNotAllowed("POST");
            return;
        }
        Query query = exchange.parameters(PARAMETERS);
        exchange.selectEncoding(query);
        String contentType = exchange.header(HttpHeaders.CONTENT_TYPE);
        boolean isJsonLines = contentType != null && contentType.startsWith(JsonLines.TYPE);
        List<String> offered = isJsonLines
                ? List.of(JsonLines.TYPE, Headers.JSON.toString())
                : List.of(Headers.JSON.toString(), JsonLines.TYPE);
        String responseType = Negotiation.best(exchange.header(HttpHeaders.ACCEPT), offered);
        exchange.readBody(MAX_BODY_BYTES, BatchRoutes::tooLargeMessage, body -> {
            Problem problem = query.problem() != null ? query.problem() : WriteHeaders.rejectOperationHeaders(exchange);
            if (problem != null) {
                exchange.problem(problem);
            } else if (responseType == null) {
                exchange.problem(Problem.of(406, "not-acceptable", "offered: " + String.join(", ", offered)));
            } else {
                run(exchange, body, isJsonLines, responseType);
            }
        });
    }

    private static String tooLargeMessage(String size) {
        return "the batch has " + size + ", but a batch may have at most " + MAX_BODY_BYTES
                + ", including the Base64 encoding of its values; send the operations in several batches";
    }

    /** @throws VerbatimJson.MalformedException if the body is not a list of operations */
    static List<JsonNode> parseOperations(byte[] body, boolean isJsonLines) throws VerbatimJson.MalformedException {
        return isJsonLines
                ? VerbatimJson.parseLines(body, MAX_OPERATIONS + 1)
                : VerbatimJson.parseArray(body, "operations", MAX_OPERATIONS + 1);
    }

    private void run(HttpExchange exchange, byte[] body, boolean isJsonLines, String responseType) {
        List<JsonNode> operations;
        try {
            operations = parseOperations(body, isJsonLines);
        } catch (VerbatimJson.MalformedException e) {
            exchange.problem(Problem.invalidParameter("the body must be {\"operations\": [...]} or, as "
                    + JsonLines.TYPE + ", one operation per line: " + e.getMessage()));
            return;
        }
        if (operations.size() > MAX_OPERATIONS) {
            exchange.problem(Problem.invalidParameter(
                    "the batch has more than " + MAX_OPERATIONS + " operations; send them in several batches"));
        } else if (exchange.deadline().hasPassed()
                && !operations.stream()
                        .allMatch(operation -> operation.path("op").asText().equals("get"))) {
            exchange.problem(Problem.late(exchange.deadline()));
        } else if (exchange.reserveOrRefuse((long) OPERATION_BYTES * operations.size() - body.length)) {
            exchange.caller().chargeWork(operations.size() - 1L, 0);
            new Batch(exchange, operations, responseType).start();
        }
    }

    /** One batch in progress. Confined to its connection's event loop. */
    private final class Batch {
        private final HttpExchange exchange;
        private final List<JsonNode> operations;
        private final BatchOperation.BatchContext batchContext;
        private final BatchResponse response;
        private final RequestTimeline[] phases;
        private final Set<Key> keysInFlight = new HashSet<>();

        /** The gets are served even if the changes are late. */
        private final Deadline readDeadline;

        private final BatchMemory memory;
        private int nextIndex;
        private int running;
        private boolean advancing;
        /** The next operation, while it waits for its key. */
        private @Nullable BatchOperation waiting;

        Batch(HttpExchange exchange, List<JsonNode> operations, String responseType) {
            this.exchange = exchange;
            this.operations = operations;
            this.batchContext = new BatchOperation.BatchContext(
                    services.responses().contexts(),
                    exchange.grant(),
                    services.clock().wallMillis(),
                    exchange.header(Headers.REPEAT),
                    exchange.copyRisk(),
                    exchange.retryRisk());
            this.memory = new BatchMemory(services.memory(), exchange);
            this.response = new BatchResponse(exchange, responseType, operations.size());
            this.phases = new RequestTimeline[operations.size()];
            this.readDeadline = Deadline.after(exchange.deadline().timeoutMillis())
                    .started(services.clock().monotonicNanos());
        }

        void start() {
            advance();
        }

        private void advance() {
            if (advancing) {
                return;
            }
            advancing = true;
            while (nextIndex < operations.size() && running < MAX_CONCURRENT && tryStartNext()) {
                nextIndex++;
            }
            advancing = false;
            if (nextIndex == operations.size() && running == 0) {
                response.send();
                memory.release();
            }
        }

        /** Starts the next operation. Returns {@code false} if an earlier operation on its key is still running. */
        private boolean tryStartNext() {
            int index = nextIndex;
            BatchOperation operation = waiting != null ? waiting : parse(index);
            waiting = null;
            Key key = operation.key();
            Problem problem = operation.action() instanceof BatchOperation.Invalid invalid ? invalid.problem() : null;
            if (problem == null && key != null) {
                problem = operation.isRestore() ? checkRestore(operation) : checkSize(key, operation);
            }
            if (problem != null || key == null) {
                Problem rejection = problem == null ? Problem.invalidParameter("no key") : problem;
                response.add(index, failureDocument(operation, rejection));
                return true;
            }
            if (!keysInFlight.add(key)) {
                waiting = operation;
                return false;
            }
            running++;
            long now = services.clock().monotonicNanos();
            phases[index] = exchange.timing().startOperation(now);
            dispatch(index, operation, key);
            return true;
        }

        /** A change without an identity of its own gets the batch's request id, qualified by its position. */
        private BatchOperation parse(int index) {
            JsonNode json = operations.get(index);
            String batchId = exchange.header(Headers.IDEMPOTENCY_KEY);
            if (batchId != null
                    && !batchId.isBlank()
                    && json instanceof ObjectNode operation
                    && !operation.path("op").asText().equals("get")
                    && !BatchOperation.hasWriteId(operation)) {
                // No header contains a line break, so this id differs from that of every single request.
                operation.put("idempotencyKey", batchId.strip() + "\n" + index);
            }
            return BatchOperation.parse(json, batchContext);
        }

        private @Nullable Problem checkRestore(BatchOperation operation) {
            Ring ring = services.views().current().ring();
            if (ring == null) {
                return Problem.noRing();
            } else if (!ring.level().allows(FeatureLevel.OVERSIZE_PUTS)) {
                return Problem.of(UnavailableFeature.restores(ring));
            }
            return operation.valueBytes() > HttpSettings.VALUE_LIMIT_BYTES
                    ? Problem.of(
                            413,
                            "value-too-large",
                            "the value has " + operation.valueBytes() + " bytes, but no bucket holds more than 8 MiB")
                    : null;
        }

        private @Nullable Problem checkSize(Key key, BatchOperation operation) {
            int valueBytes = operation.valueBytes();
            if (operation.name().equals("patch")) {
                return valueBytes > services.maxPatchBytes(key)
                        ? Problem.of(413, "value-too-large", services.patchTooLargeMessage(key, valueBytes + " bytes"))
                        : null;
            }
            BucketSettings bucket = services.buckets().settings(key.bucket());
            return valueBytes > services.maxValueBytes(bucket)
                    ? Problem.of(
                            413, "value-too-large", services.valueTooLargeMessage(key, bucket, valueBytes + " bytes"))
                    : null;
        }

        private void dispatch(int index, BatchOperation operation, Key key) {
            Problem refusal = operation.name().equals("get") ? memory.refusalToStart() : null;
            if (refusal != null) {
                complete(index, key, failureDocument(operation, refusal));
            } else if (operation.action() instanceof BatchOperation.Read get) {
                ReadRequest request = new ReadRequest(
                        key,
                        get.r(),
                        null,
                        readDeadline,
                        false,
                        get.readAfter(),
                        exchange.requestId(),
                        phases[index],
                        get.regions());
                execute(index, operation, request, result -> readDocument(operation, key, result));
            } else if (operation.action() instanceof BatchOperation.Write write) {
                WriteRequest request = write.request(key, exchange.requestId(), phases[index], exchange.deadline());
                execute(index, operation, request, result -> writeDocument(operation, key, result));
            } else {
                BatchOperation.Strong strong = (BatchOperation.Strong) operation.action();
                StrongRequest request = new StrongRequest(
                        key,
                        strong.command(),
                        strong.attempt(),
                        exchange.requestId(),
                        phases[index],
                        strong.command().isChange() ? exchange.deadline() : readDeadline);
                execute(index, operation, request, result -> strongDocument(operation, request, result));
            }
        }

        private <R> void execute(
                int index, BatchOperation operation, KeyRequest<R> request, Function<R, ObjectNode> toDocument) {
            services.coordinator().execute(request, exchange.withErrorResponse(result -> {
                Problem refusal = memory.keep(result);
                Problem problem = refusal != null ? refusal : StrongFailure.problemOf(request, result);
                services.recentRequests()
                        .byBucket()
                        .count(request.key().bucket(), problem != null && problem.isRefusal());
                complete(
                        index,
                        request.key(),
                        refusal == null ? toDocument.apply(result) : failureDocument(operation, refusal));
            }));
        }

        private void complete(int index, Key key, ObjectNode result) {
            response.add(index, result);
            recordMetrics(phases[index], key, result);
            keysInFlight.remove(key);
            running--;
            advance();
        }

        /** Records each operation separately, because a large batch is expected to be slow as a whole. */
        private void recordMetrics(RequestTimeline times, Key key, ObjectNode result) {
            long now = services.clock().monotonicNanos();
            long elapsedNanos = now - times.dispatchedNanos();
            boolean available = result.path("status").asInt() < 500;
            services.recentRequests().onCompleted(key.bucket(), available, elapsedNanos, now);
            String failure =
                    available ? null : result.path("problem").path("detail").asText();
            SpanNames.endCoordinatorSpan(times, result.path("op").asText(), key.bucket(), failure);
            if (services.recentRequests().isSlow(elapsedNanos, now)) {
                services.recentRequests()
                        .add(new SlowRequest(
                                exchange.requestId(),
                                "batch " + result.path("op").asText(),
                                key.bucket(),
                                key,
                                result.path("status").asInt(),
                                0,
                                exchange.callerName(),
                                false,
                                exchange.timing().traceId(exchange),
                                services.clock().wallMillis(),
                                now,
                                times));
            }
        }

        private ObjectNode valueDocument(Key key, LiveView view) {
            ObjectNode json = services.responses().document(key, view, exchange.encoding());
            json.put("etag", view.etag());
            long ttlMillis =
                    RemainingTtl.millis(view.siblings(), services.buckets().settings(key.bucket()), services.clock());
            if (ttlMillis > 0) {
                json.put("ttl", ttlMillis + "ms");
            }
            json.put("op", "get");
            json.put("status", view.siblings().size() == 1 ? 200 : 300);
            return json;
        }

        private ObjectNode readDocument(BatchOperation operation, Key key, ReadResult result) {
            if (result instanceof ReadResult.Found found) {
                return withRegions(valueDocument(key, found.view()), found.achievedQuorum());
            }
            if (result instanceof ReadResult.NotFound notFound) {
                ObjectNode json = failureDocument(operation, ReadResponses.NOT_FOUND);
                if (notFound.context() != null) {
                    json.put("context", services.responses().contexts().encode(key, notFound.context()));
                }
                return withRegions(json, notFound.achievedQuorum());
            }
            return failureDocument(operation, Problem.of((RequestFailure) result));
        }

        private ObjectNode writeDocument(BatchOperation operation, Key key, WriteResult result) {
            if (result instanceof RequestFailure failure) {
                ObjectNode json = failureDocument(operation, Problem.of(asExpiryAfterPause(failure)));
                if (failure.context() != null) {
                    json.put("context", services.responses().contexts().encode(key, failure.context()));
                }
                if (failure.etag() != null) {
                    json.put("etag", failure.etag());
                }
                return json;
            }
            WriteResult.Written written = (WriteResult.Written) result;
            exchange.caller().chargeWork(0, written.rewrittenBytes());
            ObjectNode json = baseDocument(operation);
            json.put("status", 204);
            json.put("context", services.responses().contexts().encode(key, written.context()));
            json.put("etag", written.etag());
            json.put("durable", written.achievedQuorum().durable());
            json.put("owners", written.achievedQuorum().owners());
            json.put("hinted", written.achievedQuorum().hinted());
            return withRegions(json, written.achievedQuorum());
        }

        /** Only for an expiry does a client repeat all operations on a key, in their order. */
        private RequestFailure asExpiryAfterPause(RequestFailure failure) {
            boolean isExpiry = failure.isOverload()
                    && failure.outcome() == Outcome.NONE
                    && exchange.deadline().spansPause();
            return isExpiry
                    ? RequestFailure.of(RequestFailure.Reason.ATTEMPT_EXPIRED, Outcome.NONE, failure.detail())
                    : failure;
        }

        private static ObjectNode withRegions(ObjectNode json, AchievedQuorum achieved) {
            AchievedRegions regions = achieved.regions();
            return regions == null ? json : json.put("regions", ValueResponses.formatRegions(regions));
        }

        private ObjectNode strongDocument(BatchOperation operation, StrongRequest request, StrongResult result) {
            if (result instanceof StrongResult.Read read) {
                Sibling value = read.value();
                return value == null
                        ? failureDocument(operation, ReadResponses.NOT_FOUND)
                        : valueDocument(request.key(), read.view())
                                .put("strong", true)
                                .put("version", Long.toString(value.dot().counter()));
            }
            if (result instanceof StrongResult.Applied applied) {
                StrongCommand.Kind kind = request.command().kind();
                ObjectNode json = baseDocument(operation).put("status", kind == StrongCommand.Kind.ADD ? 200 : 204);
                if (kind == StrongCommand.Kind.ADD) {
                    json.put("sum", Long.toString(applied.sumOrToken()));
                }
                if (kind != StrongCommand.Kind.DELETE) {
                    json.put("etag", applied.etag());
                }
                return json.put("version", Long.toString(applied.version()));
            }
            boolean mayRead =
                    exchange.grant().allows(Permission.READ, request.key().bucket());
            StrongFailure failure = StrongFailure.of(request.command(), result, mayRead);
            ObjectNode json = failureDocument(operation, failure.problem());
            if (failure.etag() != null) {
                json.put("etag", failure.etag());
            }
            if (failure.version() != null) {
                json.put("version", failure.version().toString());
            }
            return json;
        }

        private ObjectNode failureDocument(BatchOperation operation, Problem problem) {
            ObjectNode json = baseDocument(operation);
            json.put("status", problem.status());
            Problem reported = operation.name().equals("get")
                    ? problem
                    : exchange.copyRisk(operation.hasId()).adjustOutcome(problem, operation.hasSender());
            reported = operation.repeat() ? reported.forRepeat() : reported;
            json.set("problem", reported.document(operation.name(), PATH, exchange.requestId()));
            return json;
        }

        private ObjectNode baseDocument(BatchOperation operation) {
            ObjectNode json = Json.object();
            json.put("op", operation.name());
            Key key = operation.key();
            if (key != null) {
                Json.putBytes(json, "bucket", key.bucket());
                Json.putKeyAndKind(json, key);
            }
            return json;
        }
    }
}
