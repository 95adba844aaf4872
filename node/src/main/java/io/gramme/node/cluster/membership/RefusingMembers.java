package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members that look absent, although a node runs at their address: it has another secret or an incompatible
 * release, or a proxy terminates TLS. Such a member has its data, so it must not be given up. Pure.
 */
public record RefusingMembers(ClusterView view, Ring ring) {
    public boolean contains(Member member) {
        return verdict(member) != null;
    }

    public List<Member> all() {
        return ring.members().all().stream().filter(this::contains).toList();
    }

    private @Nullable Verdict verdict(Member member) {
        OtherClusterEvidence evidence = view.otherClusterEvidence();
        return ring.isLost(member.index())
                        || evidence.isForeign(member)
                        || view.peer(member.index()).liveness() == Liveness.ALIVE
                ? null
                : evidence.refusals().get(member.addresses().peer());
    }

    public boolean hasOtherSecret(Member member) {
        return verdict(member) == Verdict.WRONG_SECRET;
    }

    /** Explains the refusal of a member that this set contains. */
    public String cause(Member member) {
        return Objects.requireNonNull(verdict(member)).description();
    }

    /** Whether this node cannot serve: it is outnumbered, or is refused and has met no member since its start. */
    public boolean isSelfExcluded() {
        return !all().isEmpty()
                && (isOutnumbered()
                        || ring.members().all().stream()
                                .filter(member -> member.index() != view.selfIndex())
                                .allMatch(member -> view.peer(member.index()).liveness() == Liveness.UNKNOWN));
    }

    /** Whether more members of its region refuse this node than are up, so that it is probably the misconfigured one. */
    public boolean isOutnumbered() {
        return localCount(this::contains) > agreeingCount();
    }

    /** Whether either side may be the misconfigured one. */
    public boolean isTied() {
        return localCount(this::contains) == agreeingCount();
    }

    private long agreeingCount() {
        OwnerLiveness liveness = new OwnerLiveness(view, ring);
        return localCount(member -> liveness.isUp(member.index()) && !contains(member));
    }

    private long localCount(Predicate<Member> filter) {
        return ring.localMembers().stream().filter(filter).count();
    }

    /** Names the members, and the cause of the first one's refusal. There must be one. */
    public String describe() {
        List<Member> refusing = all();
        return refusing.stream().map(Member::name).collect(Collectors.joining(", ")) + ", because "
                + cause(refusing.get(0));
    }

    /** Whether a member's packets arrive although it looks absent, because it is stalled or receives no packets. */
    public boolean isHeard(Member member) {
        return view.otherClusterEvidence().heard().contains(member.id())
                && !ring.isLost(member.index())
                && view.peer(member.index()).liveness() != Liveness.ALIVE;
    }

    /** Describes the evidence that one of these members runs although it looks absent, if there is any. */
    public Optional<String> signOfLife(Predicate<Member> selected) {
        return ring.members().all().stream()
                .filter(member -> selected.test(member) && (contains(member) || isHeard(member)))
                .findFirst()
                .map(member -> member.name() + " is running: "
                        + (contains(member)
                                ? "it refuses connections, because " + cause(member)
                                : "its packets arrive, but it does not respond to those of this node"));
    }

    /** Returns advice that gives up nodes for good, or nothing while an absent member shows a sign of life. */
    public String lastResort(String advice) {
        return signOfLife(member -> true).isEmpty() ? advice : "";
    }
}
