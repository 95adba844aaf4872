package io.gramme.node.replication.region;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.repair.AntiEntropy;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Confirms the end of push rounds. A round skips the records that the gateway already holds, but the gateway may be the
 * only node of its region that does. It therefore first completes an anti-entropy exchange with enough other owners:
 * a majority, or all of them while the region is filling. Confined to the shard's event loop.
 */
final class PushConfirmations {
    /** Leaves half of the exchanges that can be requested to operators. */
    private static final int MAX_CONCURRENT = AntiEntropy.MAX_REQUESTED_EXCHANGES / 2;

    static final int MAX_WAITING = 64;
    private static final long RETRY_MILLIS = 500;
    /** Outlasts the time for which an owner refuses exchanges after one with a third owner. */
    private static final int MAX_ATTEMPTS = 14;

    private final RegionPorts ports;
    private final AntiEntropy antiEntropy;
    /** By partition, the requests that wait for a check that begins after their arrival. */
    private final Map<Integer, List<Responder>> waiting = new LinkedHashMap<>();

    private final Set<Integer> running = new HashSet<>();
    private boolean stopped;

    PushConfirmations(RegionPorts ports, AntiEntropy antiEntropy) {
        this.ports = ports;
        this.antiEntropy = antiEntropy;
    }

    void add(int partition, Responder responder) {
        List<Responder> requests = waiting.computeIfAbsent(partition, _ -> new ArrayList<>());
        if (requests.size() >= MAX_WAITING) {
            responder.refuse(new NotServed(Refusal.Reason.BUSY));
            return;
        }
        requests.add(responder);
        startChecks();
    }

    void stop() {
        stopped = true;
    }

    private void startChecks() {
        for (int partition : List.copyOf(waiting.keySet())) {
            Ring ring = ports.views().current().ring();
            if (!stopped && ring != null && running.size() < MAX_CONCURRENT && running.add(partition)) {
                List<Responder> requests = Invariants.checkNotNull(waiting.remove(partition), "no request is waiting");
                new Check(ring, partition, requests).advance();
            }
        }
    }

    /** The exchanges of one partition, one at a time. */
    private final class Check {
        private final Ring ring;
        private final int partition;
        private final List<Responder> responders;
        private final List<Integer> unconfirmed = new ArrayList<>();
        private int exchangesNeeded;
        private int attempts;

        Check(Ring ring, int partition, List<Responder> responders) {
            this.ring = ring;
            this.partition = partition;
            this.responders = responders;
            int self = ports.views().current().selfIndex();
            Arrays.stream(ring.current(partition).toArray())
                    .filter(owner -> owner != self && !ring.isLost(owner))
                    .forEach(unconfirmed::add);
            this.exchangesNeeded =
                    ring.region().state() == RegionState.FILLING ? unconfirmed.size() : (unconfirmed.size() + 1) / 2;
        }

        void advance() {
            ClusterView view = ports.views().current();
            Ring currentRing = view.ring();
            List<Integer> reachable = unconfirmed.stream()
                    .filter(owner -> view.peer(owner).reachable())
                    .toList();
            boolean moved = currentRing == null
                    || currentRing.changedAt(partition) > ring.epoch().packed()
                    || !currentRing.isOwner(partition, view.selfIndex());
            if (stopped || moved || attempts >= MAX_ATTEMPTS || reachable.size() < exchangesNeeded) {
                end(false);
            } else if (exchangesNeeded == 0) {
                end(true);
            } else {
                exchange(reachable.get(attempts % reachable.size()));
            }
        }

        private void exchange(Integer owner) {
            antiEntropy.exchange(partition, owner, Task.REPAIR, result -> {
                if (result.complete()) {
                    unconfirmed.remove(/* element */ owner);
                    exchangesNeeded--;
                } else {
                    attempts++;
                }
                ports.timers().schedule(result.complete() ? 0 : RETRY_MILLIS, this::advance);
            });
        }

        private void end(boolean confirmed) {
            running.remove(partition);
            for (Responder responder : responders) {
                if (confirmed) {
                    responder.reply(new RoundAck(0));
                } else {
                    responder.refuse(new NotServed(Refusal.Reason.NOT_READY));
                }
            }
            ports.timers().schedule(0, PushConfirmations.this::startChecks);
        }
    }
}
