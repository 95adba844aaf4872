package io.gramme.node.api.health;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.GossipMessage.TcpPing;
import io.gramme.node.cluster.transport.GossipMessage.TcpPong;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@link MemberLinks} of a region as they are now: every member pings all others, and reports its own
 * conditions. Gossip would miss a fault that began a few seconds ago. Confined to the control loop.
 */
public final class LinkSurvey {
    public static final String UNSAVED_RECORDS =
            "a deleted segment has not been copied yet, and a stop would lose its records; free up disk space if this lasts";

    private static final int PING_TIMEOUT_MILLIS = 2_000;

    /** Readiness codes of a node that runs, but does not count in quorums. */
    private static final Set<String> NOT_SERVING = Set.of("removed", "shard-stuck", "store", "disk-check", "settings");

    private final ClusterViews views;
    private final Transport peers;
    private final Supplier<List<UnmetCondition>> unmetConditions;
    private final Supplier<HealthInputs> inputs;
    private final BooleanSupplier hasUnsavedRecords;

    /** @param unreachable the members of its region that did not respond to its ping, by node index */
    public record Report(boolean isServing, Set<Condition> conditions, Set<Integer> unreachable) {}

    public LinkSurvey(
            ClusterViews views,
            Transport peers,
            Supplier<List<UnmetCondition>> unmetConditions,
            Supplier<HealthInputs> inputs,
            BooleanSupplier hasUnsavedRecords) {
        this.inputs = inputs;
        this.hasUnsavedRecords = hasUnsavedRecords;
        this.views = views;
        this.peers = peers;
        this.unmetConditions = unmetConditions;
    }

    /** Makes this node's report. */
    public void report(Ring ring, Consumer<Report> onReport) {
        int self = views.current().selfIndex();
        Set<Integer> unreachable = new TreeSet<>();
        ScatterGather.<Member, Boolean>queryEach(
                ring.localMembers().stream()
                        .filter(member -> member.index() != self && !ring.isLost(member.index()))
                        .toList(),
                (member, onDone) -> peers.request(
                        member.id(),
                        new TcpPing(0),
                        PING_TIMEOUT_MILLIS,
                        outcome -> onDone.accept(outcome instanceof TcpPong || unreachable.add(member.index()))),
                done -> onReport.accept(new Report(
                        unmetConditions.get().stream().noneMatch(unmet -> NOT_SERVING.contains(unmet.code())),
                        views.current().peer(self).conditions(),
                        unreachable)));
    }

    /** Releases up to 0.7.0 make no report, so their gossip and this node's links stand for it. */
    public Report assumeReport(Ring ring, Member member) {
        ClusterView view = views.current();
        Set<Integer> reachable = MemberLinks.of(view, ring)
                .reachableFrom(view.selfIndex(), Set.of())
                .keySet();
        return new Report(
                true,
                view.peer(member.index()).conditions(),
                ring.members().all().stream()
                        .map(Member::index)
                        .filter(node -> node != member.index() && !reachable.contains(node))
                        .collect(Collectors.toSet()));
    }

    /**
     * Returns why a member must not stop now, or {@code null} if it may.
     *
     * @param reports those of the members that have responded, by node index
     */
    public @Nullable String refusal(Ring ring, Member subject, Map<Integer, Report> reports) {
        ClusterView view = views.current();
        List<Member> members = regionOf(ring, subject);
        if (ring.members().all().size() == 1 && hasUnsavedRecords.getAsBoolean()) {
            return UNSAVED_RECORDS;
        }
        Map<Integer, Set<Condition>> conditions = new TreeMap<>();
        Map<Integer, Set<Integer>> cuts = new TreeMap<>();
        for (Member member : members) {
            int node = member.index();
            Report report = reports.get(node);
            if (report != null && report.isServing) {
                conditions.put(node, report.conditions);
                cuts.put(node, report.unreachable);
            } else if (report == null && mayServe(node, subject, reports, members.size())) {
                return "the effect of stopping " + subject.name() + " is unknown, because " + view.selfName()
                        + " cannot reach " + member.name()
                        + ", which may be running; ask a node that reaches it or a majority";
            }
        }
        String outage = new StopCheck(ring, new MemberLinks(conditions, cuts), List.of(subject))
                .outage(inputs.get(), reports.keySet());
        return outage == null ? null : "if " + subject.name() + " stopped now, " + outage;
    }

    /** The members whose reports a decision about this member needs. */
    public static List<Member> regionOf(Ring ring, Member subject) {
        return ring.seenBy(subject.index()).localMembers().stream()
                .filter(member -> !ring.isLost(member.index()))
                .toList();
    }

    /**
     * A member that has not responded counts as down if no other reaches it. A minority may be the side that is cut off,
     * so it also needs gossip's verdict, and never vouches for the stop of a member on the other side.
     */
    private boolean mayServe(int node, Member subject, Map<Integer, Report> reports, int members) {
        Liveness liveness = views.current().peer(node).liveness();
        boolean mayRun = node == subject.index() ? liveness != Liveness.LEFT : liveness == Liveness.ALIVE;
        return reports.values().stream().anyMatch(report -> !report.unreachable.contains(node))
                || (2 * reports.size() <= members && mayRun);
    }
}
