package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.node.replication.coordinator.SweepResult.Step;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.list.Sweep;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/count/...} and {@code POST /v1/clear/...}, for a bucket or a collection. Each request performs one
 * {@link Sweep} step, and the client repeats it with the returned cursor until it is complete.
 */
public final class SweepRoutes {
    public static final String COUNT = "/v1/count/";
    public static final String CLEAR = "/v1/clear/";

    private static final Set<String> COUNT_PARAMETERS = Set.of("prefix", "cursor", "r", "timeout");
    private static final Set<String> CLEAR_PARAMETERS =
            Set.of("prefix", "cursor", "limit", "r", "w", "regions", "timeout");

    private final DataServices services;
    private final ListCursorCodec cursors;
    private final Sweep.Ports ports;

    SweepRoutes(DataServices services, ListCursorCodec cursors) {
        this.services = services;
        this.cursors = cursors;
        this.ports = new Sweep.Ports(services.coordinator(), services.clock(), services.timers());
    }

    void count(HttpExchange exchange) {
        exchange.setRoute("/v1/count", "count");
        if (!exchange.isHead() && !exchange.method().name().equals("GET")) {
            exchange.methodNotAllowed("GET, HEAD");
            return;
        }
        KvPath path = KvPath.parse(exchange.path(), COUNT);
        ListRequest request = request(exchange, path, query(exchange, path, COUNT_PARAMETERS), Detail.SIZES);
        if (request != null) {
            Sweep.count(
                    ports,
                    request,
                    responder(
                            exchange,
                            request,
                            step -> Json.object()
                                    .put("keys", step.keys())
                                    .put("items", step.items())
                                    .put("bytes", step.bytes())));
        }
    }

    void clear(HttpExchange exchange) {
        exchange.setRoute("/v1/clear", "clear");
        if (!exchange.method().name().equals("POST")) {
            exchange.methodNotAllowed("POST");
            return;
        }
        Problem problem = WriteHeaders.validateClear(exchange);
        if (problem != null) {
            exchange.problem(problem);
            return;
        }
        KvPath path = KvPath.parse(exchange.path(), CLEAR);
        Query query = query(exchange, path, CLEAR_PARAMETERS);
        Integer w = query.number("w", 1, DataServices.MAX_QUORUM);
        RegionQuorum regions = query.regions();
        ListRequest request = request(exchange, path, query, Detail.VALUES);
        if (request == null
                || !AccessControl.permits(
                        exchange, Permission.WRITE, request.selection().bucket())) {
            return;
        }
        if (services.buckets().policy(request.selection().bucket()).isProtected()) {
            exchange.problem(BucketRoutes.protectedAgainst("clear"));
        } else {
            WriteRequest.Options options = new WriteRequest.Options(w, null, Preconditions.NONE, false, regions);
            Sweep.clear(ports, request, options, exchange.deadline(), responder(exchange, request, step -> {
                exchange.caller().chargeWork(step.keys() + step.items() + step.unconfirmed(), 0);
                return clearDocument(step);
            }));
        }
    }

    private static ObjectNode clearDocument(Step step) {
        ObjectNode json = Json.object().put("deleted", step.keys() + step.items());
        return step.unconfirmed() == 0 ? json : json.put("unconfirmed", step.unconfirmed());
    }

    private static Query query(HttpExchange exchange, KvPath path, Set<String> bucketParameters) {
        Set<String> allowedNames = new HashSet<>(bucketParameters);
        if (path instanceof KvPath.OfKey) {
            allowedNames.addAll(PageParameters.BOUNDS);
        }
        return PageParameters.query(exchange, allowedNames);
    }

    /** Returns {@code null} after responding with a problem. */
    private @Nullable ListRequest request(HttpExchange exchange, KvPath path, Query query, Detail detail) {
        PageParameters parameters = parameters(exchange, path, query);
        if (parameters == null
                || !AccessControl.permits(
                        exchange, Permission.READ, parameters.selection().bucket())) {
            return null;
        }
        Ring ring = services.views().current().ring();
        if (parameters.problem() != null) {
            exchange.problem(parameters.problem());
        } else if (ring == null) {
            exchange.problem(Problem.noRing());
        } else if (!ring.level().allows(FeatureLevel.COLLECTIONS)) {
            exchange.problem(Problem.of(UnavailableFeature.collections(ring)));
        } else {
            byte[] bucket = parameters.selection().bucket();
            return parameters.request(
                    exchange,
                    (int) Math.min(PageParameters.MAX_LIMIT, exchange.caller().operationsPerSecond()),
                    detail,
                    exchange.timing().markDispatched(bucket, null));
        }
        return null;
    }

    private @Nullable PageParameters parameters(HttpExchange exchange, KvPath path, Query query) {
        if (path instanceof KvPath.OfKey keyPath) {
            return PageParameters.ofCollection(services, cursors, query, keyPath.key());
        }
        if (path instanceof KvPath.OfBucket bucketPath && !bucketPath.emptyKey()) {
            Selection.OfBucket bucket = new Selection.OfBucket(bucketPath.bucket(), query.bytes("prefix"), true);
            return PageParameters.ofBucket(services, cursors, query, bucket);
        }
        // A script whose key variable is empty must not clear the whole bucket.
        exchange.problem(
                path instanceof KvPath.Invalid invalid
                        ? invalid.problem()
                        : Problem.invalidParameter("the key is empty; add the key of a collection, or remove the"
                                + " trailing slash to address the whole bucket"));
        return null;
    }

    private Consumer<SweepResult> responder(
            HttpExchange exchange, ListRequest request, Function<Step, ObjectNode> toDocument) {
        return exchange.withErrorResponse(result -> {
            if (result instanceof RequestFailure failure) {
                exchange.setEpoch(failure.epoch());
                exchange.problem(Problem.of(failure));
                return;
            }
            Step step = (Step) result;
            exchange.caller().chargeWork((step.keys() + step.items()) / PageParameters.MAX_LIMIT, 0);
            ListPosition next = step.next();
            ObjectNode json = toDocument.apply(step).put("complete", next == null);
            if (next != null) {
                json.put("next", cursors.encode(request.selection(), next));
            }
            if (next != null && request.selection() instanceof Selection.OfBucket) {
                json.put("progress", next.fraction());
            }
            exchange.setEpoch(step.epoch());
            exchange.json(200, json);
        });
    }
}
