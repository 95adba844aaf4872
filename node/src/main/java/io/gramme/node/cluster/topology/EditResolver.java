package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Translates an operator's edits, which use names, into the planner's edits for one ring. Use one instance per plan, on
 * the control loop.
 */
final class EditResolver {
    private final Ring ring;
    private final JoinCandidates candidates;
    private final List<Edit> edits = new ArrayList<>();
    /** The region ids by name, including the names that earlier edits of the plan give. */
    private final Map<String, Integer> regionIds = new HashMap<>();

    EditResolver(Ring ring, JoinCandidates candidates) {
        this.ring = ring;
        this.candidates = candidates;
        ring.regions().all().forEach(region -> regionIds.put(region.name(), region.id()));
    }

    /** The resolved edits so far. */
    List<Edit> edits() {
        return List.copyOf(edits);
    }

    /** Resolves the next edit. Returns a refusal if that is impossible, or else {@code null}. */
    PlanResult.@Nullable Refused add(PlanEdit edit) {
        PlanResult.Refused refused;
        if (edit instanceof PlanEdit.OfRegion regionEdit) {
            refused = addRegionEdit(regionEdit);
        } else if (edit instanceof PlanEdit.OfMember memberEdit) {
            refused = addMemberEdit(memberEdit);
        } else {
            refused = join(((PlanEdit.Join) edit).node());
        }
        return refused == null ? null : new PlanResult.Refused(refused.reason(), edit.text() + ": " + refused.text());
    }

    private PlanResult.@Nullable Refused join(String name) {
        JoiningNode node = candidates.find(name);
        if (node == null) {
            return notJoinCandidate(name);
        }
        joinOnce(node);
        return null;
    }

    /** A node that is added with its region may also be named in a join. */
    private void joinOnce(JoiningNode node) {
        Edit join = new Edit.Join(node);
        if (!edits.contains(join)) {
            edits.add(join);
        }
    }

    private PlanResult.@Nullable Refused addMemberEdit(PlanEdit.OfMember edit) {
        Member member = findMember(edit.node());
        if (member == null) {
            return unknownNode("the ring has no member " + edit.node());
        }
        if (edit instanceof PlanEdit.Replace replace) {
            JoiningNode node = candidates.find(replace.replacement());
            if (node == null) {
                return notJoinCandidate(replace.replacement());
            }
            edits.add(new Edit.Replace(member.index(), node));
        } else if (edit instanceof PlanEdit.SetWeight weight) {
            edits.add(new Edit.SetWeight(member.index(), weight.weight()));
        } else if (edit instanceof PlanEdit.SetZone zone) {
            edits.add(new Edit.SetZone(member.index(), zone.zone()));
        } else {
            edits.add(new Edit.Leave(member.index()));
        }
        return null;
    }

    private PlanResult.@Nullable Refused addRegionEdit(PlanEdit.OfRegion edit) {
        if (!ring.level().allows(FeatureLevel.REGIONS)) {
            return featureLevelTooLow(ring);
        }
        if (edit instanceof PlanEdit.AddRegion add) {
            return addRegion(add);
        }
        Integer id = regionIds.get(edit.region());
        if (id == null) {
            return unknownRegion(ring, edit.region());
        }
        if (edit instanceof PlanEdit.SetReplicas replicas) {
            edits.add(new Edit.SetReplicas(id, replicas.replicas()));
        } else if (edit instanceof PlanEdit.RenameRegion rename) {
            regionIds.putIfAbsent(rename.name(), id);
            edits.add(new Edit.RenameRegion(id, rename.name()));
        } else if (edit instanceof PlanEdit.RemoveRegion remove) {
            edits.add(new Edit.RemoveRegion(id, remove.lost()));
        } else {
            edits.add(new Edit.SetHome(id));
        }
        return null;
    }

    private PlanResult.@Nullable Refused addRegion(PlanEdit.AddRegion add) {
        if (regionIds.containsKey(add.region())) {
            return new PlanResult.Refused(
                    Refusal.Reason.ALREADY_KNOWN.text(),
                    "the cluster already has this region; gramme plan join adds a node to it");
        }
        List<JoiningNode> nodes = candidates.live().stream()
                .filter(node -> node.region().equals(add.region()))
                .sorted(Comparator.comparing(JoiningNode::name))
                .toList();
        if (nodes.isEmpty()) {
            return new PlanResult.Refused(
                    Refusal.Reason.NO_NODES.text(),
                    "no node of this region is waiting to join the ring; start its nodes with node.region: "
                            + add.region() + ", and check that gramme cluster status lists them");
        }
        edits.removeIf(earlier -> earlier instanceof Edit.AddRegion earlierAdd
                && earlierAdd.name().equals(add.region()));
        edits.add(new Edit.AddRegion(add.region(), add.replicas()));
        nodes.forEach(this::joinOnce);
        return null;
    }

    private @Nullable Member findMember(String name) {
        return ring.members().all().stream()
                .filter(member ->
                        member.name().equals(name) || member.id().toString().equals(name))
                .findFirst()
                .orElse(null);
    }

    private PlanResult.Refused notJoinCandidate(String name) {
        return unknownNode(
                findMember(name) != null
                        ? name + " is already a ring member"
                        : "no node " + name
                                + " is waiting to join the ring; gramme cluster status lists the nodes that are");
    }

    private static PlanResult.Refused unknownNode(String text) {
        return new PlanResult.Refused("unknown-node", text);
    }

    static PlanResult.Refused unknownRegion(Ring ring, String name) {
        return new PlanResult.Refused(
                "unknown-region",
                "the cluster has no region " + name + "; "
                        + (ring.regions().isMultiRegion() ? "its regions are " : "its only region is named ")
                        + ring.regions().names());
    }

    static PlanResult.Refused featureLevelTooLow(Ring ring) {
        return new PlanResult.Refused(
                "older-members",
                "regions and changes of N need feature level " + FeatureLevel.REGIONS + ", but the cluster is at level "
                        + ring.level() + "; upgrade all nodes, then run gramme cluster upgrade");
    }
}
