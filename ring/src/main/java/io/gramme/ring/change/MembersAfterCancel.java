package io.gramme.ring.change;

import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.ProvisionalNames;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;

/** Computes member states after all moves are cancelled: a member that owns partitions is active, unless lost. */
final class MembersAfterCancel {
    private MembersAfterCancel() {}

    static Members of(Ring ring) {
        List<Member> changed = new ArrayList<>();
        for (Region region : ring.regions().all()) {
            if (region.ownership().movingCount() > 0) {
                int[] owned = region.ownership().current().loads(Member.MAX_INDICES);
                int[] targeted = region.ownership().targets().loads(Member.MAX_INDICES);
                for (Member member : ring.members().inRegion(region.id())) {
                    changed.add(revertState(member, owned[member.index()], targeted[member.index()]));
                }
            }
        }
        return ProvisionalNames.resolve(ring.members().with(changed));
    }

    private static Member revertState(Member member, int owned, int targeted) {
        return switch (member.state()) {
            case SEATED -> owned == 0 && targeted > 0 ? member.withState(MemberState.LEAVING) : member;
            case LEAVING -> owned > 0 ? member.withState(MemberState.SEATED) : member;
            case LOST -> member;
        };
    }
}
