package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.ProvisionalNames;
import io.gramme.ring.Refusal;
import io.gramme.ring.Refusal.Reason;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Applies a plan's edits to the members in order, until one is refused. */
final class MemberEditor {
    private final int region;
    private Members members;
    private final Map<Integer, Integer> replaced = new TreeMap<>();

    /** @param region the id of the region that joining nodes enter */
    MemberEditor(Members members, int region) {
        this.region = region;
        this.members = members;
    }

    /** The members after all edits, with provisional names resolved. */
    Members members() {
        return ProvisionalNames.resolve(members);
    }

    /** Maps the index of each replacement node to the member that it replaces. */
    Map<Integer, Integer> replacedByNewNode() {
        return replaced;
    }

    /** Applies an edit. Returns a refusal if it is invalid, or else {@code null}. */
    @Nullable
    Refusal apply(Edit edit) {
        try {
            return applyOrThrow(edit);
        } catch (IllegalArgumentException e) {
            return new Refusal(Reason.INVALID_VALUE, String.valueOf(e.getMessage()));
        }
    }

    private @Nullable Refusal applyOrThrow(Edit edit) {
        if (edit instanceof Edit.Join join) {
            return join(join.joiningNode());
        }
        if (edit instanceof Edit.Replace replace) {
            int index = members.nextIndex();
            Refusal refusal = join(replace.joiningNode());
            replaced.put(index, replace.node());
            return refusal != null ? refusal : leave(replace.node());
        }
        if (edit instanceof Edit.Leave leave) {
            return leave(leave.node());
        }
        if (edit instanceof Edit.SetWeight weight) {
            return change(weight.node(), member -> member.withWeight(weight.weight()));
        }
        return edit instanceof Edit.SetZone zone ? change(zone.node(), member -> member.withZone(zone.zone())) : null;
    }

    private @Nullable Refusal join(JoiningNode joiningNode) {
        if (members.byId(joiningNode.id()).isPresent()) {
            return new Refusal(Reason.ALREADY_KNOWN, "node " + joiningNode.id() + " is already a ring member");
        }
        if (members.hasDeparted(joiningNode.id())) {
            return new Refusal(
                    Reason.ALREADY_KNOWN,
                    "node " + joiningNode.id() + " has left this ring; it can rejoin only with a new data directory");
        }
        if (members.byName(joiningNode.name()).isPresent()) {
            return new Refusal(
                    Reason.ALREADY_KNOWN,
                    "the name " + joiningNode.name() + " belongs to node "
                            + members.byName(joiningNode.name()).get().index());
        }
        if (members.nextIndex() >= Member.MAX_INDICES) {
            return new Refusal(Reason.NO_INDEX_LEFT, "all " + Member.MAX_INDICES + " node indices have been used");
        }
        members = members.with(List.of(joiningNode.toMember(members.nextIndex()).withRegion(region)));
        return null;
    }

    /** A leave of a lost member is accepted and has no effect, because every plan moves its partitions. */
    private @Nullable Refusal leave(int node) {
        Member member = members.at(node);
        if (member != null && member.state() == MemberState.LOST) {
            return null;
        }
        return change(node, leaving -> leaving.withState(MemberState.LEAVING));
    }

    private @Nullable Refusal change(int node, UnaryOperator<Member> update) {
        Member member = members.at(node);
        if (member == null) {
            return new Refusal(Reason.UNKNOWN_MEMBER, "node " + node + " is not a member");
        }
        if (!member.isActive()) {
            return new Refusal(
                    Reason.UNKNOWN_MEMBER,
                    member.state() == MemberState.LEAVING
                            ? member.name() + " is already leaving"
                            : member.name() + " was declared lost");
        }
        members = members.with(List.of(update.apply(member)));
        return null;
    }
}
