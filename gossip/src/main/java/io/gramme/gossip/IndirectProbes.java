package io.gramme.gossip;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Performs pings on behalf of other members (SWIM §3.1, ping-req) and relays the acks. If no ack arrives within four
 * fifths of the probe timeout, the requester receives a nack before its own deadline. The nack shows that at least this
 * helper is reachable (Lifeguard §IV-A).
 */
final class IndirectProbes {
    private static final int MOST = 1_024;

    private final Local local;
    private final Disseminator spreader;
    private final Map<Long, RelayedProbe> errands = new LinkedHashMap<>();

    private static final class RelayedProbe {
        final Address asker;
        final long sequence;
        final long nackAtMillis;
        final long endsAtMillis;
        boolean nacked;

        RelayedProbe(Address asker, long sequence, long nackAtMillis, long endsAtMillis) {
            this.asker = asker;
            this.sequence = sequence;
            this.nackAtMillis = nackAtMillis;
            this.endsAtMillis = endsAtMillis;
        }
    }

    IndirectProbes(Local local, Disseminator spreader) {
        this.local = local;
        this.spreader = spreader;
    }

    void onIndirectPing(Address asker, Message.IndirectPing ask, long now) {
        if (!local.able || errands.size() >= MOST) {
            return;
        }
        long own = local.nextSequence();
        long nackAt = now + local.config.probeTimeoutMillis() * 4L / 5;
        errands.put(own, new RelayedProbe(asker, ask.sequence(), nackAt, now + local.config.probeIntervalMillis()));
        spreader.send(ask.address(), new Message.Ping(own, ask.target(), ask.bootCounter()), null);
    }

    /** Relays an ack. Returns false if the sequence number does not belong to an indirect probe. */
    boolean onAck(long sequence, ProcessId answered) {
        RelayedProbe errand = errands.remove(sequence);
        if (errand == null) {
            return false;
        }
        spreader.send(errand.asker, new Message.IndirectAck(errand.sequence, answered), null);
        return true;
    }

    void onTick(long now) {
        for (Map.Entry<Long, RelayedProbe> entry : new ArrayList<>(errands.entrySet())) {
            RelayedProbe errand = entry.getValue();
            if (!errand.nacked && errand.nackAtMillis <= now) {
                errand.nacked = true;
                spreader.send(errand.asker, new Message.Nack(errand.sequence), null);
            }
            if (errand.endsAtMillis <= now) {
                errands.remove(entry.getKey());
            }
        }
    }

    long dueMillis() {
        long due = Long.MAX_VALUE;
        for (RelayedProbe errand : errands.values()) {
            due = Math.min(due, errand.nacked ? errand.endsAtMillis : errand.nackAtMillis);
        }
        return due;
    }

    void excuse() {
        errands.clear();
    }
}
