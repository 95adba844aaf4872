package io.gramme.gossip;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Resolves conflicts between two processes with the same node id, caused by a copied or restored disk or by a node that
 * moved. The known process is pinged. If it acknowledges that specific ping, both are running, and only the new process
 * is refused. If the known process is dead, a new process with the same boot counter is notified that its disk counts
 * as restored, and returns with a higher counter. A new process with a higher boot counter is then accepted.
 */
final class CloneDetector {
    private static final int MAX_CASES = 64;
    private static final long QUIET_MILLIS = 30_000;

    private final Local local;
    private final MemberTable members;
    private final Prober prober;
    private final Disseminator disseminator;
    private final Map<NodeId, Case> cases = new LinkedHashMap<>();

    private static final class Case {
        ProcessId joiningNode;
        Address address;
        /** The sequence number of the outstanding ping to the known process, or 0. */
        long pinged;

        long alarmedMillis = Long.MIN_VALUE / 2;

        Case(ProcessId joiningNode, Address address) {
            this.joiningNode = joiningNode;
            this.address = address;
        }
    }

    CloneDetector(Local local, MemberTable members, Prober prober, Disseminator disseminator) {
        this.local = local;
        this.members = members;
        this.prober = prober;
        this.disseminator = disseminator;
    }

    /** Handles a new process that claims the identity of a known member. */
    void onClaim(Member known, ProcessId joiningNode, Address address, long now) {
        Case open = cases.computeIfAbsent(known.node(), node -> new Case(joiningNode, address));
        boolean pingInFlight = open.joiningNode.equals(joiningNode) && prober.isInFlight(open.pinged);
        open.joiningNode = joiningNode;
        open.address = address;
        if (cases.size() > MAX_CASES) {
            cases.remove(cases.keySet().iterator().next());
        }
        if (!known.isPresent()) {
            settle(known.process, open, Effect.Verdict.RESTORED, now);
        } else if (!pingInFlight) {
            open.pinged = prober.verify(known, now);
        }
    }

    /** Handles an ack. The known process keeps its identity if the ping was sent after the conflict arose. */
    void onAck(long sequence, ProcessId responder, long now) {
        Case open = cases.get(responder.node());
        Member known = members.get(responder.node());
        if (open != null && open.pinged == sequence && known != null && responder.equals(known.process)) {
            open.pinged = 0;
            // The new process itself responds if it has raised its boot counter meanwhile, as after a restore.
            if (responder.nonce() != open.joiningNode.nonce()) {
                settle(responder, open, Effect.Verdict.REFUSED, now);
            }
        }
    }

    /** Refuses a new process that claims this process's own identity. */
    void refuseOwnClone(ProcessId joiningNode, Address address) {
        disseminator.send(address, new Message.Refusal(joiningNode, local.process, Effect.Verdict.REFUSED), null);
    }

    private void settle(ProcessId known, Case open, Effect.Verdict verdict, long now) {
        disseminator.send(open.address, new Message.Refusal(open.joiningNode, known, verdict), null);
        if (now - open.alarmedMillis >= QUIET_MILLIS) {
            open.alarmedMillis = now;
            local.outbox.add(new Effect.IdentityConflict(known, open.joiningNode, verdict));
        }
    }
}
