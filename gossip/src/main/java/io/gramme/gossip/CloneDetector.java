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
    private static final int MAX_CONFLICTS = 64;
    private static final long ALARM_INTERVAL_MILLIS = 30_000;

    private final LocalMember local;
    private final MemberTable members;
    private final Prober prober;
    private final Disseminator disseminator;
    private final Map<NodeId, Conflict> conflicts = new LinkedHashMap<>();

    private static final class Conflict {
        ProcessId newProcess;
        Address address;
        /** The sequence number of the outstanding ping to the known process, or 0. */
        long pingSequence;

        long lastAlarmMillis = Long.MIN_VALUE / 2;

        Conflict(ProcessId newProcess, Address address) {
            this.newProcess = newProcess;
            this.address = address;
        }
    }

    CloneDetector(LocalMember local, MemberTable members, Prober prober, Disseminator disseminator) {
        this.local = local;
        this.members = members;
        this.prober = prober;
        this.disseminator = disseminator;
    }

    /** Handles a new process that claims the identity of a known member. */
    void onClaim(Member known, ProcessId newProcess, Address address, long now) {
        Conflict conflict = conflicts.computeIfAbsent(known.node(), node -> new Conflict(newProcess, address));
        boolean pingInFlight = conflict.newProcess.equals(newProcess) && prober.isInFlight(conflict.pingSequence);
        conflict.newProcess = newProcess;
        conflict.address = address;
        if (conflicts.size() > MAX_CONFLICTS) {
            conflicts.remove(conflicts.keySet().iterator().next());
        }
        if (!known.isPresent()) {
            sendVerdict(known.process, conflict, Effect.CloneVerdict.RESTORED, now);
        } else if (!pingInFlight) {
            conflict.pingSequence = prober.verifyIdentity(known, now);
        }
    }

    /** Handles an ack. The known process keeps its identity if the ping was sent after the conflict arose. */
    void onAck(long sequence, ProcessId responder, long now) {
        Conflict conflict = conflicts.get(responder.node());
        Member known = members.get(responder.node());
        if (conflict != null && conflict.pingSequence == sequence && known != null && responder.equals(known.process)) {
            conflict.pingSequence = 0;
            // The new process itself responds if it has raised its boot counter meanwhile, as after a restore.
            if (responder.nonce() != conflict.newProcess.nonce()) {
                sendVerdict(responder, conflict, Effect.CloneVerdict.REFUSED, now);
            }
        }
    }

    /** Refuses a new process that claims this process's own identity. */
    void refuseOwnClone(ProcessId newProcess, Address address) {
        disseminator.send(address, new Message.Refusal(newProcess, local.process, Effect.CloneVerdict.REFUSED), null);
    }

    private void sendVerdict(ProcessId known, Conflict conflict, Effect.CloneVerdict verdict, long now) {
        disseminator.send(conflict.address, new Message.Refusal(conflict.newProcess, known, verdict), null);
        if (now - conflict.lastAlarmMillis >= ALARM_INTERVAL_MILLIS) {
            conflict.lastAlarmMillis = now;
            local.outbox.add(new Effect.IdentityConflict(known, conflict.newProcess, verdict));
        }
    }
}
