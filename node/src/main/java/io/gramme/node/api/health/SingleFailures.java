package io.gramme.node.api.health;

import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.topology.Brake;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Answers which single further failure the cluster would not survive, or not heal. It applies the rules of health and
 * of replacement to a view in which one more node or zone is down. Many risks are an operator's choice, so none affects
 * health. Pure.
 */
public final class SingleFailures {
    private static final String RESOLVE_FIRST = "resolve the problems in gramme cluster status; if there are none, ";

    private final ClusterView view;
    private final Ring ring;
    private final HealthInputs inputs;
    private final MemberLinks links;
    private final List<Risk> risks = new ArrayList<>();

    /** The kinds of risks, most serious first. */
    public enum Kind {
        QUORUM("quorum"),
        VOTERS("voters"),
        BUCKET_QUORUM("bucket-quorum"),
        ZONE_QUORUM("zone-quorum"),
        ZONE_VOTERS("zone-voters"),
        SPARE("spare"),
        BACKUP_AGENT("backup-agent");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** The name in the API. Must never change. */
        public String text() {
            return text;
        }
    }

    /** @param members the names of the nodes whose failure, or whose zone's, it concerns */
    public record Risk(Kind kind, List<String> members, String text, String remedy) {}

    private SingleFailures(ClusterView view, Ring ring, HealthInputs inputs) {
        this.view = view;
        this.ring = ring;
        this.inputs = inputs;
        this.links = MemberLinks.of(view, ring);
    }

    public static SingleFailures of(ClusterView view, Ring ring, HealthInputs inputs) {
        SingleFailures failures = new SingleFailures(view, ring, inputs);
        failures.checkNodes();
        failures.checkBuckets();
        ring.regions().all().forEach(failures::checkZones);
        failures.checkSpares();
        failures.checkBackupAgent();
        failures.risks.sort(Comparator.comparing(Risk::kind).thenComparing(Risk::text));
        return failures;
    }

    public List<Risk> risks() {
        return List.copyOf(risks);
    }

    /** Whether every key stays readable and writable with the default quorums if any one node fails, and that node can then be replaced. */
    public boolean survivesNodeLoss() {
        return !has(Kind.QUORUM) && !has(Kind.VOTERS);
    }

    public boolean has(Kind kind) {
        return risks.stream().anyMatch(risk -> risk.kind == kind);
    }

    /** Whether a risk of this kind concerns the named node. */
    public boolean has(Kind kind, String member) {
        return risks.stream().anyMatch(risk -> risk.kind == kind && risk.members.contains(member));
    }

    private void checkNodes() {
        List<Member> up = ring.members().all().stream().filter(this::isUp).toList();
        List<String> forQuorum = names(up.stream()
                .filter(member -> !keepsQuorums(List.of(member), inputs.quorums()))
                .toList());
        List<String> forVotes =
                names(up.stream().filter(member -> !keepsVotes(List.of(member))).toList());
        if (!forQuorum.isEmpty()) {
            risks.add(new Risk(
                    Kind.QUORUM,
                    forQuorum,
                    ifOneFails(forQuorum, up.size()) + "some partitions have no quorum",
                    RESOLVE_FIRST + "undrain any drained node, or use at least three nodes, with R and W below N"));
        }
        if (!forVotes.isEmpty()) {
            risks.add(new Risk(
                    Kind.VOTERS,
                    forVotes,
                    ifOneFails(forVotes, up.size()) + "too few voters remain to replace it",
                    RESOLVE_FIRST + "wait for any restored node to vote again, or use at least three nodes"));
        }
    }

    /** One risk stands for all buckets that have the same quorums. */
    private void checkBuckets() {
        List<Member> up = ring.members().all().stream().filter(this::isUp).toList();
        inputs.local().bucketQuorums().forEach((quorums, bucket) -> {
            List<String> names = names(up.stream()
                    .filter(member -> !has(Kind.QUORUM, member.name()) && !keepsQuorums(List.of(member), quorums))
                    .toList());
            if (!names.isEmpty()) {
                risks.add(new Risk(
                        Kind.BUCKET_QUORUM,
                        names,
                        ifOneFails(names, up.size()) + "buckets with the quorums of " + bucket
                                + " refuse some requests",
                        "lower their r, w, pr or pw with gramme bucket set, unless this is intended"));
            }
        });
    }

    /** A region of one zone claims no protection, and a risk that one of a zone's nodes has is not repeated. */
    private void checkZones(Region region) {
        Map<String, List<Member>> zones = ring.members().activeIn(region.id()).stream()
                .collect(Collectors.groupingBy(Member::zone, TreeMap::new, Collectors.toList()));
        if (zones.size() < 2) {
            return;
        }
        zones.values().removeIf(members -> members.stream().noneMatch(this::isUp));
        String remedy = RESOLVE_FIRST + "spread the nodes evenly over at least three zones";
        zones.forEach((zone, members) -> {
            List<String> names = names(members);
            String ifFails =
                    "if zone " + zone + (ring.regions().isMultiRegion() ? " of " + region.name() : "") + " fails, ";
            if (names.stream().noneMatch(name -> has(Kind.QUORUM, name)) && !keepsQuorums(members, inputs.quorums())) {
                risks.add(new Risk(Kind.ZONE_QUORUM, names, ifFails + "some partitions have no quorum", remedy));
            }
            if (names.stream().noneMatch(name -> has(Kind.VOTERS, name)) && !keepsVotes(members)) {
                risks.add(new Risk(Kind.ZONE_VOTERS, names, ifFails + "too few voters remain to replace it", remedy));
            }
        });
    }

    private void checkSpares() {
        SortedMap<String, Brake> brakes = inputs.replacement().unprotectedMembers();
        brakes.keySet().removeIf(name -> has(Kind.VOTERS, name));
        if (!brakes.isEmpty()) {
            List<String> names = List.copyOf(brakes.keySet());
            risks.add(new Risk(
                    Kind.SPARE,
                    names,
                    ifOneFails(names, ring.members().active().size()) + "no spare replaces it",
                    brakes.values().iterator().next().text()));
        }
    }

    private void checkBackupAgent() {
        if (ring.level().allows(FeatureLevel.BACKUP_AGENTS)
                && inputs.backup().state() == BackupStatus.State.ON
                && !inputs.backup().hasStandby()) {
            risks.add(new Risk(
                    Kind.BACKUP_AGENT,
                    List.of(),
                    "if the backup agent fails, no other agent takes over",
                    "gramme backup run on a second machine, unless a supervisor restarts the agent"));
        }
    }

    /**
     * Besides what the {@link StopCheck} refuses, it counts the partitions that lack a quorum already.
     *
     * @param failed members of one region
     */
    private boolean keepsQuorums(List<Member> failed, CoordinatorSettings quorums) {
        Set<Integer> nodes = failed.stream().map(Member::index).collect(Collectors.toSet());
        Ring region = ring.seenFromRegion(failed.get(0).region());
        Map<Integer, Set<Condition>> usable = links.reachableFrom(view.selfIndex(), nodes);
        // If no other member reports a cut, gossip does not tell whom this one cannot reach.
        usable.entrySet()
                .removeIf(member -> member.getValue().contains(Condition.CUT_LINK)
                        && links.cuts().isEmpty());
        Availability after = new Availability(region, quorums, usable);
        StrongHealth strong = new StrongHealth(view, ring);
        boolean isServing = region.region().isServing();
        return IntStream.range(0, ring.shape().partitions().count())
                        .allMatch(p -> (!isServing || (after.isServed(p) && after.hasTargetQuorum(p)))
                                && strong.hasMajorityWithout(p, nodes))
                && !(isServing && new StopCheck(ring, links, failed).harms(quorums));
    }

    private boolean keepsVotes(List<Member> failed) {
        return ring.voters()
                .hasMajorityWithout(ring.members().all().stream()
                        .filter(member -> ring.voters().contains(member.index()))
                        .filter(member -> failed.contains(member) || !canVote(member))
                        .map(Member::index)
                        .toList());
    }

    /** A vote must reach the voter, and its disk. */
    private boolean canVote(Member member) {
        ClusterView.PeerView peer = view.peer(member.index());
        return isUp(member)
                && !view.abstainingMembers().contains(member.index())
                && !peer.conditions().contains(Condition.DISK_FULL)
                && !peer.conditions().contains(Condition.SHARD_STUCK)
                && !peer.isCutOff();
    }

    private boolean isUp(Member member) {
        return new OwnerLiveness(view, ring).isUp(member.index())
                && !view.unreachableMembers().contains(member.name());
    }

    private static List<String> names(List<Member> members) {
        return members.stream().map(Member::name).sorted().toList();
    }

    private static String ifOneFails(List<String> names, int total) {
        return "if " + (names.size() == total && total > 2 ? "any node" : String.join(" or ", names)) + " fails, ";
    }
}
