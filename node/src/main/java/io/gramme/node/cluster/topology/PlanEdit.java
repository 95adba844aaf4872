package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One ring change requested by an operator. Nodes are given by name or id. */
public sealed interface PlanEdit {
    record Join(String node) implements PlanEdit {}

    record Leave(String node) implements PlanEdit {}

    record Replace(String node, String by) implements PlanEdit {}

    /** @param weight in hundredths, as stored in the ring */
    record Weight(String node, int weight) implements PlanEdit {}

    record Zone(String node, String zone) implements PlanEdit {}

    /** The edit as shown to operators. */
    default String text() {
        if (this instanceof Join join) {
            return "join " + join.node;
        } else if (this instanceof Leave leave) {
            return "leave " + leave.node;
        } else if (this instanceof Replace replace) {
            return "replace " + replace.node + " by " + replace.by;
        } else if (this instanceof Weight weight) {
            return "weight of " + weight.node + " " + weight.weight / 100.0;
        }
        Zone zone = (Zone) this;
        return "zone of " + zone.node + " " + zone.zone;
    }

    /** Whether the other edit is of the same kind and for the same node. */
    default boolean concernsSameAs(PlanEdit other) {
        return getClass() == other.getClass()
                && Objects.equals(member(), other.member())
                && (member() != null || Objects.equals(joiningNode(), other.joiningNode()));
    }

    /** Resolves the names against the ring, or returns {@code null} if one is unknown. */
    default @Nullable Edit edit(Ring ring, JoinCandidates joinCandidates) {
        if (this instanceof Join join) {
            JoiningNode joiningNode = joinCandidates.find(join.node);
            return joiningNode == null ? null : new Edit.Join(joiningNode);
        }
        if (this instanceof Replace replace) {
            JoiningNode joiningNode = joinCandidates.find(replace.by);
            Integer old = index(ring, replace.node);
            return joiningNode == null || old == null ? null : new Edit.Replace(old, joiningNode);
        }
        if (this instanceof Leave leave) {
            Integer node = index(ring, leave.node);
            return node == null ? null : new Edit.Leave(node);
        }
        if (this instanceof Weight weight) {
            Integer node = index(ring, weight.node);
            return node == null ? null : new Edit.Weight(node, weight.weight);
        }
        Zone zone = (Zone) this;
        Integer node = index(ring, zone.node);
        return node == null ? null : new Edit.Zone(node, zone.zone);
    }

    /** Explains why the names could not be resolved. */
    default String unknown(Ring ring) {
        String member = member();
        String joiningNode = joiningNode();
        if (member != null && index(ring, member) == null) {
            return "the ring has no member " + member;
        } else if (joiningNode != null && index(ring, joiningNode) != null) {
            return joiningNode + " is already a ring member";
        }
        return "no node " + joiningNode
                + " is waiting to join the ring; gramme cluster status lists the nodes that are";
    }

    private @Nullable String joiningNode() {
        if (this instanceof Join join) {
            return join.node;
        }
        return this instanceof Replace replace ? replace.by : null;
    }

    private @Nullable String member() {
        if (this instanceof Replace replace) {
            return replace.node;
        } else if (this instanceof Leave leave) {
            return leave.node;
        } else if (this instanceof Weight weight) {
            return weight.node;
        }
        return this instanceof Zone zone ? zone.node : null;
    }

    private static @Nullable Integer index(Ring ring, String name) {
        for (Member member : ring.members().all()) {
            if (member.name().equals(name) || member.id().toString().equals(name)) {
                return member.index();
            }
        }
        return null;
    }
}
