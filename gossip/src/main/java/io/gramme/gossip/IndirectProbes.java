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
    private static final int MAX_RELAYED = 1_024;

    private final LocalMember local;
    private final Disseminator disseminator;
    private final Map<Long, RelayedProbe> relayed = new LinkedHashMap<>();

    private static final class RelayedProbe {
        final Address requester;
        final long sequence;
        final long nackAtMillis;
        final long expiresAtMillis;
        boolean nacked;

        RelayedProbe(Address requester, long sequence, long nackAtMillis, long expiresAtMillis) {
            this.requester = requester;
            this.sequence = sequence;
            this.nackAtMillis = nackAtMillis;
            this.expiresAtMillis = expiresAtMillis;
        }
    }

    IndirectProbes(LocalMember local, Disseminator disseminator) {
        this.local = local;
        this.disseminator = disseminator;
    }

    void onIndirectPing(Address requester, Message.IndirectPing request, long now) {
        if (!local.healthy || relayed.size() >= MAX_RELAYED) {
            return;
        }
        long localSequence = local.nextSequence();
        long nackAtMillis = now + local.config.probeTimeoutMillis() * 4L / 5;
        relayed.put(
                localSequence,
                new RelayedProbe(
                        requester, request.sequence(), nackAtMillis, now + local.config.probeIntervalMillis()));
        disseminator.send(
                request.address(), new Message.Ping(localSequence, request.target(), request.bootCounter()), null);
    }

    /** Relays an ack. Returns false if the sequence number does not belong to an indirect probe. */
    boolean onAck(long sequence, ProcessId responder) {
        RelayedProbe probe = relayed.remove(sequence);
        if (probe == null) {
            return false;
        }
        disseminator.send(probe.requester, new Message.IndirectAck(probe.sequence, responder), null);
        return true;
    }

    void onTick(long now) {
        for (Map.Entry<Long, RelayedProbe> entry : new ArrayList<>(relayed.entrySet())) {
            RelayedProbe probe = entry.getValue();
            if (!probe.nacked && probe.nackAtMillis <= now) {
                probe.nacked = true;
                disseminator.send(probe.requester, new Message.Nack(probe.sequence), null);
            }
            if (probe.expiresAtMillis <= now) {
                relayed.remove(entry.getKey());
            }
        }
    }

    long dueMillis() {
        long earliestMillis = Long.MAX_VALUE;
        for (RelayedProbe probe : relayed.values()) {
            earliestMillis = Math.min(earliestMillis, probe.nacked ? probe.expiresAtMillis : probe.nackAtMillis);
        }
        return earliestMillis;
    }

    void onLocalPause() {
        relayed.clear();
    }
}
