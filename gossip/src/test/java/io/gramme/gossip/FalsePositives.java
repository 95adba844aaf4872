package io.gramme.gossip;

import java.util.HashSet;
import java.util.Set;

/** Counts healthy members that another member declared dead. Slow members are not counted. */
final class FalsePositives implements SimNetwork.Observer {
    final Set<SimNode> faulty = new HashSet<>();
    boolean slowMemberDeclaredDead;
    int suspicions;
    int deaths;

    @Override
    public void changed(long now, SimNode observer, Effect.MemberChanged change) {
        MemberView after = change.after();
        boolean subjectIsFaulty = faulty.stream().anyMatch(node -> node.id.equals(after.node()));
        boolean stateUnchanged = change.before() != null && change.before().state() == after.state();
        if (subjectIsFaulty || faulty.contains(observer) || stateUnchanged) {
            return;
        }
        suspicions += after.state() == MemberState.SUSPECT ? 1 : 0;
        deaths += after.state() == MemberState.DEAD ? 1 : 0;
    }
}
