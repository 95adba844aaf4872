package io.gramme.chaos.everyday;

import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.ring.Key;
import java.util.List;

/**
 * Renews a session on the condition that it exists, while a logout deletes it without a context. Once the delete has
 * been acknowledged, no renewal survives.
 */
final class Logout {
    private static final String RENEWED = "renewed";
    private static final Preconditions EXISTS = new Preconditions(List.of("*"), false, false);
    private static final int RENEWALS = 4;

    private final Client client;
    private final BucketKind kind;
    private final Key key;

    Logout(Client client) {
        this.client = client;
        this.kind = client.anyKind();
        this.key = client.newKey(kind);
    }

    void start() {
        RetriedWrite login = client.put(key, "login");
        login.send(client.machineOtherThan(client.victim), () -> {
            if (login.isAcknowledged()) {
                renew(client.victim, RENEWALS);
                renew(client.anyMachine(), RENEWALS);
                // Timestamps of different nodes are ordered only from one millisecond to the next.
                client.after(2L + client.random.nextInt(10), () -> logOut(login));
            }
        });
    }

    private void renew(int machine, int remaining) {
        RetriedWrite renewal = kind == BucketKind.MERGE
                ? client.patch(key, "{\"set\":{\"/" + RENEWED + "\":" + remaining + "}}", 0)
                : client.put(key, RENEWED + remaining);
        renewal.withCondition(EXISTS).send(machine, () -> {
            if (renewal.isAcknowledged() && remaining > 1) {
                renew(machine, remaining - 1);
            }
        });
    }

    private void logOut(RetriedWrite login) {
        long startNanos = client.nowNanos();
        RetriedWrite logout = client.delete(key, null);
        logout.send(client.anyMachine(), () -> {
            boolean sawLogin = login.isOnMajority() && !client.faults().wasSplitSince(startNanos);
            client.checkFinally(key, view -> {
                List<String> values = Client.values(view);
                if (logout.isAcknowledged() && values.stream().anyMatch(value -> sawLogin || value.contains(RENEWED))) {
                    client.reportProblem(key, "has " + values + " after its acknowledged logout");
                }
            });
        });
    }
}
