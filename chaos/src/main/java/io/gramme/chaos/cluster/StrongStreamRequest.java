package io.gramme.chaos.cluster;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.base.metrics.CoordinatorMetrics.Operation;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongCommand.Kind;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request on a strong key or lock, encoded as a client stream frame. Verifies that the coordinator received exactly
 * this request, and that the response frame matches the coordinator's result.
 *
 * @param idempotencyKey the idempotency key from which the request id was derived, or {@code null}
 * @param watchedEtag makes a read a watch, which waits while the key has this ETag
 * @param queue makes a read wait in the queue of a lock: {@code queue}, or {@code queue=} with a ticket
 */
record StrongStreamRequest(
        StrongRequest request,
        @Nullable String idempotencyKey,
        @Nullable String watchedEtag,
        @Nullable String queue) {
    private static final int WATCH_SECONDS = 1;

    int budgetMillis() {
        // A waiter's last read may follow a timeout of the queue's owner.
        return request.budgetMillis()
                + (watchedEtag == null && queue == null ? 0 : 1_000 * WATCH_SECONDS)
                + (queue == null ? 0 : Cluster.BUDGET_MILLIS);
    }

    Frame.Request frame(int id) {
        StrongCommand command = request.command();
        String method = switch (command.kind()) {
            case GET, SETTLE -> "GET";
            case PUT, RENEW -> "PUT";
            case ADD, ACQUIRE -> "POST";
            case DELETE, RELEASE -> "DELETE";
            case FEED_GET, FEED_SETTLE ->
                throw new IllegalArgumentException("only a change feed sends " + command.kind());
        };
        byte[] body = command.kind() == Kind.PUT ? command.content().value().toByteArray() : new byte[0];
        return new Frame.Request(id, method, target(command), fields(command), body);
    }

    private String target(StrongCommand command) {
        String argument = switch (command.kind()) {
            case GET, PUT, DELETE, FEED_GET, FEED_SETTLE -> "";
            case SETTLE -> "&settle";
            case ADD -> "&add=" + command.amountOrToken();
            case ACQUIRE -> "&owner=" + Leases.owner(command.content());
            case RENEW, RELEASE -> "&token=" + command.amountOrToken();
        };
        return (command.kind().operation() == Operation.LOCK || queue != null ? "/v1/locks/" : "/v1/strong/")
                + PercentEncoding.segment(request.key().bucket()) + "/"
                + PercentEncoding.segment(request.key().name()) + "?timeout=" + request.budgetMillis() + "ms" + argument
                + (command.ttlMillis() == 0 ? "" : "&ttl=" + command.ttlMillis() + "ms");
    }

    private Fields fields(StrongCommand command) {
        Fields fields = new Fields();
        if (command.kind() == Kind.PUT) {
            fields.add("content-type", command.content().contentType());
        }
        command.conditions().ifMatch().forEach(tag -> fields.add("if-match", tag.equals("*") ? tag : '"' + tag + '"'));
        if (command.conditions().ifNoneMatchAny()) {
            fields.add("if-none-match", "*");
        }
        if (command.fencingToken() != 0) {
            fields.add("gramme-fence", Long.toString(command.fencingToken()));
        }
        if (idempotencyKey != null) {
            fields.add("idempotency-key", idempotencyKey);
            fields.add("gramme-since", String.valueOf(request.attempt().since()));
            fields.add("gramme-repeat", Boolean.toString(request.attempt().repeat()));
        }
        if (watchedEtag != null) {
            fields.add("prefer", "wait=" + WATCH_SECONDS);
            fields.add("if-none-match", '"' + watchedEtag + '"');
        }
        if (queue != null) {
            fields.add("prefer", queue + ", wait=" + WATCH_SECONDS);
        }
        return fields;
    }

    /** Returns the result that the response represents; throws if the two do not match. */
    StrongResult verifiedResult(Frame.Response response, StreamService.@Nullable ObservedRequest observed) {
        StrongResult result = observed == null
                ? RequestFailure.of(RequestFailure.Reason.STARTING, Outcome.NONE, "no coordinator received the request")
                : (StrongResult) observed.result();
        boolean matches = observed == null
                ? (response.status() == 503 || isTooLarge(response)) && hasOutcome(response, Outcome.NONE)
                : matchesRequest((StrongRequest) observed.request()) && matchesResult(response, result);
        Invariants.check(
                matches,
                "%s got the response %s %s %s, which does not match %s",
                this,
                response.status(),
                response.fields(),
                bodyText(response),
                String.valueOf(observed));
        return result;
    }

    /** The route, and not the coordinator, enforces a bucket's {@code maxValueBytes}. */
    private static boolean isTooLarge(Frame.Response response) {
        return response.status() == 413 && jsonField(response, "detail").contains("its maxValueBytes");
    }

    private boolean matchesRequest(StrongRequest received) {
        return received.key().equals(request.key())
                && received.attempt().equals(request.attempt())
                && received.budgetMillis() == request.budgetMillis()
                && withoutTimes(received.command()).equals(withoutTimes(request.command()));
    }

    private static List<Object> withoutTimes(StrongCommand command) {
        return List.of(
                command.kind(),
                command.content().value(),
                command.content().contentType(),
                command.ttlMillis(),
                command.amountOrToken(),
                command.conditions(),
                command.fencingToken());
    }

    private boolean matchesResult(Frame.Response response, StrongResult result) {
        if (result instanceof StrongResult.Applied applied) {
            String number = Long.toString(applied.sumOrToken());
            return response.status() < 300
                    && hasVersion(response, applied.version())
                    && switch (request.command().kind()) {
                        case ADD -> bodyText(response).strip().equals(number);
                        case ACQUIRE, RENEW -> jsonField(response, "token").equals(number);
                        default -> true;
                    };
        } else if (result instanceof StrongResult.Read read) {
            return queue == null ? matchesValue(response, read.value()) : matchesLock(response, read.value());
        } else if (result instanceof StrongResult.Refused refused) {
            return isProblem(response, refused.reason().text(), Outcome.NONE);
        } else if (result instanceof StrongResult.OutsideReceiptWindow late) {
            return isProblem(response, "too-late", late.outcome()) && hasVersion(response, late.since());
        }
        RequestFailure failure = (RequestFailure) result;
        return isProblem(response, failure.reason().text(), failure.outcome());
    }

    private boolean matchesLock(Frame.Response response, @Nullable Sibling value) {
        if (value == null || !Leases.isLease(value.content())) {
            return response.status() == 404 || isProblem(response, "lock-held", Outcome.NONE);
        }
        return response.status() == 200
                && jsonField(response, "token").equals(Long.toString(Leases.token(value.content())));
    }

    private boolean matchesValue(Frame.Response response, @Nullable Sibling value) {
        if (value == null) {
            return response.status() == 404;
        } else if (LiveView.etagOf(value.dot()).equals(watchedEtag)) {
            return response.status() == 304;
        }
        return response.status() == 200
                && hasVersion(response, value.hlc())
                && Arrays.equals(response.body(), value.content().value().toByteArray());
    }

    private boolean isProblem(Frame.Response response, String type, Outcome outcome) {
        return response.status() >= 400
                && jsonField(response, "type").endsWith("/" + type)
                && hasOutcome(response, outcome);
    }

    /** The response to a repeat may leave the outcome open, because an earlier attempt may have been applied. */
    private boolean hasOutcome(Frame.Response response, Outcome outcome) {
        String reported = jsonField(response, "outcome");
        return !request.command().isChange()
                || reported.equalsIgnoreCase(outcome.name())
                || (request.attempt().repeat() && reported.equals("unknown"));
    }

    private static boolean hasVersion(Frame.Response response, long version) {
        return Long.toString(version).equals(response.fields().get("gramme-version"));
    }

    private static String jsonField(Frame.Response response, String name) {
        return Objects.requireNonNullElseGet(Json.parse(response.body()), Json::object)
                .path(name)
                .asText();
    }

    private static String bodyText(Frame.Response response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }
}
