package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.health.LinkSurvey;
import io.gramme.node.api.health.LinkSurvey.Report;
import io.gramme.node.api.http.admin.ForwardedCall.ForwardedRequestHead;
import io.gramme.node.api.http.admin.ForwardedCall.ForwardedResponseHead;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.vertx.core.MultiMap;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers whether a member may stop now, from a {@link LinkSurvey} of its region. */
public final class StopRoutes implements AdminRoutes {
    private static final String LINKS_PATH = "/v1/admin/links";

    /** Longer than a member's pings, and shorter than the timeout of a forwarded request. */
    private static final int REPORT_TIMEOUT_MILLIS = 4_000;

    private final ClusterViews views;
    private final Transport peers;
    private final LinkSurvey survey;

    public StopRoutes(ClusterViews views, Transport peers, LinkSurvey survey) {
        this.views = views;
        this.peers = peers;
        this.survey = survey;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/ok-to-stop", this::okToStop);
        routes.on("GET", LINKS_PATH, this::links);
    }

    private void okToStop(HttpExchange exchange) {
        Query query = new Query(exchange.query(), Set.of("member"), Set.of("member"));
        ClusterView view = views.current();
        Ring ring = view.ring();
        String name = query.has("member") ? new String(query.bytes("member"), StandardCharsets.UTF_8) : view.selfName();
        Member member = ring == null ? null : ring.members().byName(name).orElse(null);
        Consumer<@Nullable String> respond = refusal -> {
            if (refusal == null) {
                exchange.json(200, Json.object().put("okToStop", true));
            } else {
                exchange.problem(Problem.of(409, "conflict", refusal).withCode("not-ok-to-stop"));
            }
        };
        if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (ring != null && member != null) {
            collect(
                    ring,
                    member,
                    exchange.withErrorResponse(reports -> respond.accept(survey.refusal(ring, member, reports))));
        } else if (query.has("member")) {
            exchange.problem(
                    ring == null
                            ? Problem.noRing()
                            : Problem.of(404, "no-such-member", "no ring member has this name"));
        } else {
            // No quorum needs a node that has not joined the ring.
            respond.accept(null);
        }
    }

    private void collect(Ring ring, Member member, Consumer<Map<Integer, Report>> onReports) {
        Map<Integer, Report> reports = new TreeMap<>();
        ScatterGather.<Member, Boolean>queryEach(
                LinkSurvey.regionOf(ring, member),
                (each, onDone) -> ask(ring, each, report -> {
                    reports.compute(each.index(), (node, none) -> report);
                    onDone.accept(true);
                }),
                done -> onReports.accept(reports));
    }

    private void ask(Ring ring, Member member, Consumer<@Nullable Report> onReport) {
        if (member.index() == views.current().selfIndex()) {
            survey.report(ring, onReport);
            return;
        }
        byte[] request = new ForwardedRequestHead("GET", LINKS_PATH, MultiMap.caseInsensitiveMultiMap()).encode();
        peers.request(
                member.id(),
                new ForwardedAdminRequest(request, new byte[0]),
                REPORT_TIMEOUT_MILLIS,
                outcome -> onReport.accept(
                        outcome instanceof ForwardedAdminReply reply ? decode(ring, member, reply) : null));
    }

    private @Nullable Report decode(Ring ring, Member member, ForwardedAdminReply reply) {
        ForwardedResponseHead head = ForwardedResponseHead.decode(reply.head());
        if (head != null && head.status() == 404) {
            return survey.assumeReport(ring, member);
        } else if (head == null || head.status() != 200) {
            return null;
        }
        JsonNode json = Json.parseResponse(reply.body());
        Set<String> conditions = texts(json.path("conditions"));
        Set<String> unreachable = texts(json.path("unreachable"));
        return new Report(
                json.path("serving").asBoolean(),
                Arrays.stream(Condition.values())
                        .filter(condition -> conditions.contains(condition.text()))
                        .collect(Collectors.toCollection(TreeSet::new)),
                ring.members().all().stream()
                        .filter(each -> unreachable.contains(each.name()))
                        .map(Member::index)
                        .collect(Collectors.toSet()));
    }

    private static Set<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    }

    private void links(HttpExchange exchange) {
        ClusterView view = views.current();
        Ring ring = view.ring();
        if (ring == null || view.selfIndex() == ClusterView.NOT_JOINED) {
            exchange.problem(Problem.noRing("it has not joined the ring"));
            return;
        }
        survey.report(ring, exchange.withErrorResponse(report -> {
            ObjectNode json = Json.object().put("serving", report.isServing());
            report.conditions().stream().map(Condition::text).forEach(json.putArray("conditions")::add);
            report.unreachable().stream().map(view::name).forEach(json.putArray("unreachable")::add);
            exchange.json(200, json);
        }));
    }
}
