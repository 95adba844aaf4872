package io.gramme.chaos.everyday;

import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Several writers read a key, and overwrite it on the condition that it is unchanged or still absent. No acknowledged
 * update is lost: each is among the final values, or those were built on it.
 */
final class ConditionalUpdates {
    private static final int ROUNDS = 5;

    private final Client client;
    private final Key key;
    private final Map<String, Update> updates = new LinkedHashMap<>();
    private int pending;

    /** @param read the values that its condition names */
    private record Update(RetriedWrite write, List<String> read) {}

    ConditionalUpdates(Client client) {
        this.client = client;
        this.key = client.newKey(client.anyKind());
    }

    void start() {
        client.checkFinally(key, this::check);
        race(0, new Preconditions(List.of(), true, false), List.of());
    }

    private void race(int round, Preconditions condition, List<String> read) {
        for (int machine : List.of(client.victim, client.anyMachine(), client.anyMachine())) {
            String label = "u" + updates.size();
            RetriedWrite write = client.put(key, label).withCondition(condition);
            updates.put(Client.json(label), new Update(write, read));
            pending++;
            write.send(machine, () -> {
                if (--pending == 0 && round + 1 < ROUNDS) {
                    readAndRace(round + 1);
                }
            });
        }
    }

    private void readAndRace(int round) {
        client.get(client.machineOtherThan(client.victim), key, result -> {
            if (result instanceof ReadResult.Found found) {
                LiveView view = found.view();
                race(round, new Preconditions(List.of(view.etag()), false, false), Client.values(view));
            }
        });
    }

    private void check(LiveView view) {
        Set<String> kept = new HashSet<>();
        Client.values(view).forEach(value -> addAncestors(value, kept));
        updates.forEach((value, update) -> {
            if (update.write.isAcknowledged() && !kept.contains(value)) {
                client.reportProblem(
                        key,
                        "has " + Client.values(view) + ", which is not built on the acknowledged conditional put of "
                                + value + " over " + update.read);
            } else if (!update.write.mayHaveApplied() && kept.contains(value)) {
                client.reportProblem(key, "is built on the refused conditional put of " + value);
            }
        });
    }

    private void addAncestors(String value, Set<String> ancestors) {
        Update update = updates.get(value);
        if (ancestors.add(value) && update != null) {
            update.read.forEach(read -> addAncestors(read, ancestors));
        }
    }
}
