package io.gramme.node.api.http.admin;

import io.gramme.node.api.http.admin.ForwardedCall.ForwardedRequestHead;
import io.gramme.node.api.http.admin.ForwardedCall.ForwardedResponseHead;
import io.gramme.node.api.http.exchange.AuthenticatedCaller;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.JoiningNode;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards admin requests, so that one admin port can reach every node. A request that names another node
 * ({@code ?node=n2}) travels over the existing peer connection and is served by that node's routes. The node that
 * receives the HTTP request checks the access token. Confined to the control loop.
 */
public final class AdminForwarder {
    private static final Grant READ_GRANT = new Grant(List.of(Permission.READ), List.of());
    private static final Grant EMPTY_GRANT = new Grant(List.of(), List.of());
    private static final int READ_TIMEOUT_MILLIS = 5_000;
    private static final int CHANGE_TIMEOUT_MILLIS = 60_000;
    /** The timeout for a node that is considered dead. It may be alive, but the caller should not wait long. */
    private static final int DEAD_NODE_TIMEOUT_MILLIS = 2_000;

    /** Internal headers that carry the caller's identity and address. Clients cannot set them. */
    private static final String CALLER_HEADER = "Gramme-Asked-By";

    private static final String CALLER_ADDRESS_HEADER = "Gramme-Asked-From";

    /** Present if the caller has admin permission. Older releases omit it and allow readers every read. */
    private static final String ADMIN_PERMISSION_HEADER = "Gramme-Asked-By-Administrator";

    /** Present if the caller may read all buckets. Older releases omit it, but require that for /v1/admin. */
    private static final String READ_PERMISSION_HEADER = "Gramme-Asked-By-Reader";

    private static final List<CharSequence> FORWARDED_HEADERS =
            List.of(HttpHeaders.ACCEPT, HttpHeaders.CONTENT_TYPE, HttpHeaders.IF_MATCH, HttpHeaders.IF_NONE_MATCH);

    private final AdminServices services;
    private final Transport peers;

    /**
     * The target node of a request.
     *
     * @param isMember whether it is in the ring, and therefore agrees with this node on the time
     */
    private record Target(NodeId id, String name, boolean reachable, boolean isMember) {}

    public AdminForwarder(AdminServices services, Transport peers) {
        this.services = services;
        this.peers = peers;
    }

    /** Starts serving requests that other nodes forward. */
    void serve(Consumer<ForwardedCall> routes) {
        peers.handle(ForwardedAdminRequest.class, (request, responder) -> {
            ForwardedRequestHead head = ForwardedRequestHead.decode(request.head());
            if (head == null) {
                responder.refuse(new NotServed(Refusal.Reason.MALFORMED));
            } else {
                routes.accept(new ForwardedCall(head, request, responder::reply));
            }
        });
    }

    /** Returns this node's name as its peers know it. */
    String localName() {
        ClusterView view = services.views().current();
        return view.selfIndex() == ClusterView.NOT_JOINED ? services.nodeName() : view.name(view.selfIndex());
    }

    /** Handles a request that targets another node. Returns {@code false} if it targets this node. */
    public boolean tryForward(HttpExchange exchange, String nameOrId) {
        Target target = findTarget(nameOrId);
        if (target == null ? nameOrId.equals(services.nodeName()) : target.id().equals(self())) {
            return false;
        }
        if (target == null) {
            exchange.problem(
                    services.views().current().ring() == null ? Problem.noRing() : unknownNodeProblem(nameOrId));
        } else if (String.valueOf(exchange.header(HttpHeaders.ACCEPT)).contains(EventRoutes.EVENT_STREAM_TYPE)) {
            exchange.problem(Problem.of(
                    406,
                    "not-acceptable",
                    "another node's events are only available as JSON; to stream them, connect to " + target.name()
                            + " directly"));
        } else {
            exchange.readBody(ForwardedAdminRequest.MAX_BODY_BYTES, body -> forward(exchange, target, body));
        }
        return true;
    }

    private NodeId self() {
        return services.views().current().self();
    }

    private @Nullable Target findTarget(String nameOrId) {
        ClusterView view = services.views().current();
        Ring ring = view.ring();
        for (Member member : ring == null ? List.<Member>of() : ring.members().all()) {
            if (member.name().equals(nameOrId) || member.id().toString().equals(nameOrId)) {
                boolean reachable = view.peer(member.index()).reachable();
                return new Target(member.id(), member.name(), reachable, true);
            }
        }
        for (JoiningNode joiningNode : services.unjoinedNodes().get()) {
            if (joiningNode.name().equals(nameOrId)
                    || joiningNode.id().toString().equals(nameOrId)) {
                return new Target(joiningNode.id(), joiningNode.name(), true, false);
            }
        }
        return null;
    }

    private Problem unknownNodeProblem(String nameOrId) {
        TreeSet<String> names = new TreeSet<>();
        Ring ring = services.views().current().ring();
        (ring == null ? List.<Member>of() : ring.members().all()).forEach(member -> names.add(member.name()));
        services.unjoinedNodes().get().forEach(joiningNode -> names.add(joiningNode.name()));
        return Problem.of(
                404, "no-such-member", "there is no node " + nameOrId + "; the nodes are " + String.join(", ", names));
    }

    private void forward(HttpExchange exchange, Target target, byte[] body) {
        boolean isRead = exchange.isHead() || exchange.method().name().equals("GET");
        int timeoutMillis =
                !target.reachable() ? DEAD_NODE_TIMEOUT_MILLIS : isRead ? READ_TIMEOUT_MILLIS : CHANGE_TIMEOUT_MILLIS;
        ForwardedRequestHead head = forwardedHead(exchange);
        if (RepeatHeader.isMutating(exchange.method()) && target.isMember()) {
            long startByMillis =
                    services.clock().wallMillis() + exchange.deadline().remainingMillis();
            head.headers().set(Headers.START_BY, Long.toString(startByMillis));
        }
        ForwardedAdminRequest request = new ForwardedAdminRequest(head.encode(), body);
        peers.request(
                target.id(),
                request,
                timeoutMillis,
                outcome -> exchange.withErrorResponse(ignored -> {
                            if (outcome instanceof ForwardedAdminReply reply) {
                                onReply(exchange, target, reply);
                            } else {
                                exchange.problem(failureProblem(
                                        target, outcome instanceof Failure failure ? failure : null, isRead));
                            }
                        })
                        .accept(outcome));
    }

    /** Copies the original caller's identity to a forwarded request. The first release does not send it. */
    static void applyCallerIdentity(HttpExchange exchange, ForwardedCall call) {
        String caller = call.header(CALLER_HEADER);
        String callerAddress = call.header(CALLER_ADDRESS_HEADER);
        boolean isAdmin = call.header(ADMIN_PERMISSION_HEADER) != null;
        boolean mayRead =
                call.header(READ_PERMISSION_HEADER) != null || exchange.path().startsWith("/v1/admin/");
        exchange.setRemoteAddress(callerAddress == null ? "another node" : callerAddress);
        exchange.setCaller(new AuthenticatedCaller() {
            @Override
            public Grant grant() {
                return isAdmin ? Grant.EVERYTHING : mayRead ? READ_GRANT : EMPTY_GRANT;
            }

            @Override
            public String callerName() {
                return caller == null ? "unknown" : caller;
            }
        });
    }

    private static ForwardedRequestHead forwardedHead(HttpExchange exchange) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        for (CharSequence name : FORWARDED_HEADERS) {
            String value = exchange.header(name);
            if (value != null) {
                headers.set(name, value);
            }
        }
        headers.set(Headers.REQUEST_ID, exchange.requestId());
        headers.set(CALLER_HEADER, exchange.callerName()).set(CALLER_ADDRESS_HEADER, exchange.remoteAddress());
        if (exchange.grant().allows(Permission.ADMIN, null)) {
            headers.set(ADMIN_PERMISSION_HEADER, "true");
        } else if (exchange.grant().allows(Permission.READ, null)) {
            headers.set(READ_PERMISSION_HEADER, "true");
        }
        String query = exchange.query();
        String method = exchange.isHead() ? "GET" : exchange.method().name();
        return new ForwardedRequestHead(method, exchange.path() + (query == null ? "" : '?' + query), headers);
    }

    private void onReply(HttpExchange exchange, Target target, ForwardedAdminReply reply) {
        ForwardedResponseHead head = ForwardedResponseHead.decode(reply.head());
        if (head == null) {
            exchange.problem(olderReleaseProblem(target));
            return;
        }
        head.headers().remove(HttpHeaders.CONTENT_LENGTH);
        head.headers().forEach((name, value) -> exchange.setHeader(name, value));
        exchange.setHeader(Headers.NODE, target.name());
        String location = head.headers().get(HttpHeaders.LOCATION);
        if (location != null) {
            exchange.setHeader(
                    HttpHeaders.LOCATION, location + (location.contains("?") ? "&" : "?") + "node=" + target.name());
        }
        boolean hasOtherBuckets = head.status() == 200
                && exchange.path().equals(UsageRoutes.PATH)
                && !exchange.grant().allows(Permission.READ, null);
        byte[] body = hasOtherBuckets ? UsageRoutes.retainReadable(reply.body(), exchange.grant()) : reply.body();
        exchange.send(head.status(), body.length == 0 ? null : body);
    }

    private Problem olderReleaseProblem(Target target) {
        return Problem.of(
                501,
                "older-release",
                target.name() + " runs an older release than "
                        + services.settings().version() + " on " + localName()
                        + " and does not accept forwarded requests; use its own admin address");
    }

    private Problem failureProblem(Target target, @Nullable Failure failure, boolean isRead) {
        String name = target.name();
        if (failure instanceof Failure.Refused refused) {
            return refusalProblem(target, refused.refusal());
        } else if (failure instanceof Failure.Overloaded) {
            return Problem.of(503, "overloaded", "too many requests are queued for " + name);
        } else if (failure instanceof Failure.Unreachable) {
            return Problem.of(503, "node-unreachable", localName() + " has no connection to " + name);
        }
        String detail = name
                + (failure instanceof Failure.ConnectionLost ? " closed the connection" : " did not respond in time");
        Problem timeout = Problem.of(504, "node-timeout", detail);
        return isRead ? timeout : timeout.withUnknownOutcome();
    }

    private Problem refusalProblem(Target target, Refusal refusal) {
        Refusal.Reason reason = refusal instanceof NotServed notServed ? notServed.reason() : Refusal.Reason.NOT_READY;
        return switch (reason) {
            // An older release cannot decode the message.
            case MALFORMED -> olderReleaseProblem(target);
            case OVERLOADED, BUSY, EXPIRED -> Problem.of(503, "overloaded", target.name() + " is overloaded");
            case DRAINING -> Problem.of(503, "draining", target.name() + " is stopping");
            case NOT_READY, NO_CLUSTER_ID, UNSUPPORTED -> Problem.of(503, "starting", target.name() + " is starting");
        };
    }
}
