package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.JoinNotices;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.OtherClusterEvidence;
import io.gramme.node.cluster.membership.PeerProblem;
import io.gramme.node.cluster.membership.RefusingMembers;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Lists the problems of an unhealthy cluster by member and region, each with a remedy for the operator. */
final class HealthReasons {
    private static final String REJOIN_REMEDY =
            "export the keys that it has accepted, stop it, move its data directory aside and"
                    + " start it with bootstrap.contacts set to a member's peer address";

    private HealthReasons() {}

    /**
     * @param local the availability of this node's region
     * @param allServed whether every partition is available in some region that serves clients
     */
    static List<HealthReason> of(
            ClusterView view, Ring ring, HealthInputs inputs, Availability local, boolean allServed) {
        List<HealthReason> reasons = new ArrayList<>();
        String selfName = view.selfName();
        RefusingMembers refusing = new RefusingMembers(view, ring);
        // In these states the node's verdicts on its peers are wrong, and would blame them or the network.
        if (view.otherClusterEvidence().isRemoved(ring, view.self())) {
            add(
                    reasons,
                    selfName,
                    "removed",
                    "was removed from the ring and serves nothing",
                    JoinNotices.REMOVAL_ADVICE);
        } else if (view.isStuck()) {
            addCondition(reasons, selfName, Condition.SHARD_STUCK);
        } else if (refusing.isOutnumbered()) {
            boolean isSecret = refusing.hasOtherSecret(refusing.all().get(0));
            addRefusal(reasons, selfName, selfName, isSecret, "cannot connect to " + refusing.describe());
        }
        if (reasons.isEmpty()) {
            addDrained(reasons, ring, local);
            reasons.addAll(ofCluster(view, ring, inputs, allServed));
        }
        return reasons;
    }

    private static void addRefusal(
            List<HealthReason> reasons, String member, String suspect, boolean isSecret, String text) {
        String remedy = isSecret
                ? "give " + suspect + " the cluster.secret of the other nodes"
                : "give " + suspect + " the release of the other nodes and a direct connection to them";
        add(
                reasons,
                member,
                isSecret ? "wrong-secret" : "refused",
                text,
                remedy + ", then gramme node restart on its machine; stop no other node");
    }

    private static void addDrained(List<HealthReason> reasons, Ring ring, Availability local) {
        String region = ring.region().name();
        long uncoordinated = IntStream.range(0, ring.shape().partitions().count())
                .filter(local::lacksUndrainedCoordinator)
                .count();
        if (local.isAllDrained() || uncoordinated > 0) {
            String text = local.isAllDrained()
                    ? "all running nodes of region " + region + " are drained, so none serves clients"
                    : "in region " + region + ", all nodes that could coordinate the writes of " + uncoordinated
                            + " partitions are drained";
            reasons.add(new HealthReason(region, "all-drained", text, "gramme node undrain NODE"));
        }
    }

    private static List<HealthReason> ofCluster(ClusterView view, Ring ring, HealthInputs inputs, boolean allServed) {
        List<HealthReason> reasons = new ArrayList<>();
        String selfName = view.selfName();
        if (!view.lostMajorityMessage().isEmpty()) {
            reasons.add(
                    new HealthReason(
                            selfName,
                            "no-majority",
                            view.lostMajorityMessage(),
                            "run gramme cluster status against one of them to find the cause; start them, reduce the load, or fix the network"));
        }
        addOtherClusters(reasons, view, ring);
        RegionHealth regions = new RegionHealth(view, ring, inputs.lag());
        reasons.addAll(regions.reasons(allServed));
        reasons.addAll(ReplicaSetHealth.reasons(ring));
        Map<Integer, AbsentMembers> absent = new HashMap<>();
        RefusingMembers refusing = new RefusingMembers(view, ring);
        for (Member member : ring.members().all()) {
            if (refusing.contains(member)) {
                String text =
                        "is running, but " + selfName + " cannot connect to it, because " + refusing.cause(member);
                String suspect = refusing.isTied()
                        ? "whichever of " + selfName + " and " + member.name() + " differs"
                        : member.name();
                addRefusal(reasons, member.name(), suspect, refusing.hasOtherSecret(member), text);
                continue;
            } else if (regions.isInUnreachableRegion(member)) {
                continue;
            }
            HealthReason absence = absent.computeIfAbsent(
                            member.region(), id -> new AbsentMembers(view, ring.seenFromRegion(id)))
                    .reason(member);
            if (absence != null) {
                reasons.add(refusing.isHeard(member) ? heardReason(member, absence, view) : absence);
            }
            addReports(reasons, view, ring, member);
        }
        reasons.addAll(new StrongHealth(view, ring).reasons());
        for (String name : inputs.unjoinedWithKeys()) {
            add(
                    reasons,
                    name,
                    Condition.SEATLESS_DATA.text(),
                    "holds keys but has not joined the ring: it serves no clients",
                    "gramme plan join " + name + ", then gramme plan commit");
        }
        return reasons;
    }

    private static HealthReason heardReason(Member member, HealthReason absence, ClusterView view) {
        String selfName = view.selfName();
        // If most members seem to hang, the fault is more likely to be on this side.
        String otherRemedy = view.lostMajorityMessage().isEmpty()
                ? "; or gramme node restart on its machine if it hangs"
                : "; check the firewall of " + selfName + " first";
        return new HealthReason(
                member.name(),
                absence.reason(),
                member.name() + " is running, because its packets arrive, but it does not respond to " + selfName,
                remedy(PeerProblem.OUTBOUND_BLOCKED, member, selfName) + otherRemedy);
    }

    /** Adds what a member reports about itself, and what this node has detected on the link to it. */
    private static void addReports(List<HealthReason> reasons, ClusterView view, Ring ring, Member member) {
        String selfName = view.selfName();
        PeerView peer = view.peer(member.index());
        // A node with a cut link of its own names the other end below, which is more precise.
        peer.conditions().stream()
                .filter(condition ->
                        condition != Condition.CUT_LINK || !(view.hasCutLink() || member.index() == view.selfIndex()))
                .forEach(condition -> addCondition(reasons, member.name(), condition));
        addPausedMove(reasons, ring, member, peer);
        for (PeerProblem problem : peer.problems()) {
            add(
                    reasons,
                    member.name(),
                    problem.text(),
                    problem.description(selfName),
                    remedy(problem, member, selfName));
        }
    }

    private static void addCondition(List<HealthReason> reasons, String member, Condition condition) {
        String text = describe(condition);
        if (!text.isEmpty()) {
            add(reasons, member, condition.text(), text, remedy(condition, member));
        }
    }

    private static void addPausedMove(List<HealthReason> reasons, Ring ring, Member member, PeerView peer) {
        if (peer.conditions().contains(Condition.DISK_FULL) && isReceiving(ring, member)) {
            add(
                    reasons,
                    member.name(),
                    "move-paused",
                    "cannot receive its new partitions, because its disk is full",
                    "give it a larger disk, after which the move resumes; or cancel the move with gramme plan clear --cancel");
        }
    }

    private static boolean isReceiving(Ring ring, Member member) {
        Ring region = ring.seenFromRegion(member.region());
        return IntStream.range(0, region.shape().partitions().count())
                .anyMatch(partition -> region.target(partition).contains(member.index())
                        && !region.isOwner(partition, member.index()));
    }

    private static void add(List<HealthReason> reasons, String member, String reason, String text, String remedy) {
        reasons.add(new HealthReason(member, reason, member + ' ' + text, remedy));
    }

    private static void addOtherClusters(List<HealthReason> reasons, ClusterView view, Ring ring) {
        OtherClusterEvidence.Caller caller = view.otherClusterEvidence().conflictingCaller();
        if (caller != null) {
            add(
                    reasons,
                    view.selfName(),
                    "other-cluster",
                    "is contacted by a node of another cluster with the same secret, at " + caller.address()
                            + ": one of the two clusters was probably bootstrapped by a node that had lost its data",
                    "if that is " + view.selfName() + ", " + REJOIN_REMEDY + "; otherwise stop the node at "
                            + caller.address() + " or correct its cluster.seeds");
        }
        for (Member member : ring.members().all()) {
            String address = member.addresses().peer();
            if (member.index() != view.selfIndex()
                    && view.peer(member.index()).liveness() != Liveness.ALIVE
                    && view.otherClusterEvidence().isForeign(member)) {
                add(
                        reasons,
                        member.name(),
                        "other-cluster",
                        "is not at its address, " + address + ": the node there belongs to another cluster",
                        "if " + member.name() + " lost its data and bootstrapped again, " + REJOIN_REMEDY);
            }
        }
    }

    /** Describes a condition. Returns an empty string for conditions that an operator set deliberately. */
    private static String describe(Condition condition) {
        return switch (condition) {
            // A node that has not joined the ring is reported separately, after the members.
            case READ_ONLY, DRAINING, SEATLESS_DATA -> "";
            // See HealthWarning.
            case CERTIFICATE_HOST, UPGRADE_FILLS_BUCKET -> "";
            // See StrongHealth.
            case STRONG_REJOINING, STRONG_NEEDS_RECOVERY -> "";
            case DISK_FULL ->
                "rejects new values because its disk is full: free some space or inodes (see df -h and df -i), or use a larger disk";
            case UNTRUSTED ->
                "has restored or damaged partitions: they do not fully count in reads until it has completed them from the other owners";
            case SHARD_STUCK -> "is stalled: an event loop or its disk is not making progress";
            case RESTORED -> "is running on a restored disk and is waiting for its new generation";
            case CERTIFICATE_FILES ->
                "still uses its old certificate: its TLS files are unusable;" + " see its log for the cause";
            case CERTIFICATE_ENDS ->
                "uses a certificate that has expired or expires soon, or is not yet valid: see its log, and renew the"
                        + " file in tls.cert or tls.clientCa";
            case FAILING_KEYS -> "has keys that it cannot process or store; all other keys are served";
            case WORK_STALLED -> "has purges, index builds or feeds that have made no progress for ten minutes or more";
            case CUT_LINK -> "cannot exchange packets with another live member";
            case CLOCK_AHEAD -> "does not timestamp new versions: its clock is ahead of its peers' clocks";
        };
    }

    private static String remedy(Condition condition, String name) {
        return switch (condition) {
            case DISK_FULL ->
                "remove other files and old snapshots from its volume; gramme node compact " + name
                        + " reclaims dead space; or add a node; if df shows"
                        + " free space, raise storage.highWatermark or set storage.maxHeadroom";
            case SHARD_STUCK -> "gramme debug bundle to save a thread dump, then gramme node restart on its machine";
            case RESTORED -> "gramme cluster events --node " + name + "; it needs a majority of the nodes";
            case UNTRUSTED ->
                "gramme repair status shows them; start or replace any owners that are down, in all regions";
            case CERTIFICATE_FILES, FAILING_KEYS -> "gramme cluster events --node " + name + " --alarms";
            case CERTIFICATE_ENDS -> "gramme cert renew on the machine that has the CA";
            case WORK_STALLED ->
                "its log names the work; resolve any other problems first, then reduce the load or add nodes";
            case CUT_LINK -> "gramme doctor names the member; open UDP and TCP between the two, in both directions";
            case CLOCK_AHEAD -> "timedatectl on its machine; gramme doctor shows the difference";
            case READ_ONLY,
                    DRAINING,
                    SEATLESS_DATA,
                    STRONG_REJOINING,
                    STRONG_NEEDS_RECOVERY,
                    CERTIFICATE_HOST,
                    UPGRADE_FILLS_BUCKET -> "";
        };
    }

    private static String remedy(PeerProblem problem, Member member, String selfName) {
        String peerAddress = member.addresses().peer();
        return switch (problem) {
            case FLAPPING -> "gramme cluster events --node " + member.name() + ", and gramme doctor on its machine";
            case UNCONNECTED ->
                "nc -vz " + peerAddress.replaceFirst(":([0-9]+)$", " $1") + " on the machine of " + selfName;
            case NO_DATAGRAMS -> "open UDP as well as TCP to " + peerAddress;
            case LOSSY -> "ping -c 100 " + peerAddress.replaceFirst(":[0-9]+$", "") + " on the machine of " + selfName;
            case INBOUND_BLOCKED, OUTBOUND_BLOCKED ->
                "open UDP and TCP between " + selfName + " and " + peerAddress + ", in both directions";
        };
    }
}
