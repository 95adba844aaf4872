package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.StrongCommand.Kind;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Chooses the calls on strong keys. Each key is mostly used as a register, a counter or a lock, and occasionally as one
 * of the others. The keys have the names of plain keys, from which they must be independent.
 */
public final class StrongWorkload {
    static final int MAX_KEYS = 32;

    private static final int ROLES = 3;
    private static final int LIST_ONE_IN = 25;
    private static final int MAX_BURST = 8;

    private final StrongClients clients;
    private final int keyCount;
    private final int firstRole;
    private final int readPercent;
    private final int deletePercent;
    private final int expiringPercent;
    private final Map<Key, List<Dot>> versions = new HashMap<>();
    private final Map<Key, List<Long>> grants = new HashMap<>();
    private final List<Long> tokens = new ArrayList<>(List.of(1L));
    private int values;

    /** @param random chooses the number of keys and the mix of calls */
    public StrongWorkload(StrongClients clients, Randomness random) {
        this.clients = clients;
        this.keyCount = 2 + random.nextInt(random.nextInt(2) == 0 ? 5 : MAX_KEYS - 1);
        this.firstRole = random.nextInt(ROLES);
        this.readPercent = 15 + random.nextInt(40);
        this.deletePercent = 2 + random.nextInt(25);
        this.expiringPercent = random.nextInt(2) * random.nextInt(40);
    }

    /** Returns one of the keys. The first ones are the most likely to exist. */
    public static Key key(int number) {
        return Key.of(number % 4 == 3 ? Cluster.LWW_BUCKET : "kv", "k" + number).strong();
    }

    /** Begins one client's operation, or occasionally those of several clients on one key. */
    public void step(Randomness random) {
        int number = random.nextInt(keyCount);
        if (random.nextInt(LIST_ONE_IN) == 0) {
            clients.listCheck().list(key(number).bucket(), random.fork("list"), complete -> {});
        }
        int operations = random.nextInt(16) == 0 ? 2 + random.nextInt(MAX_BURST - 1) : 1;
        for (int i = 0; i < operations; i++) {
            startOperation(number, random.fork("turn " + i));
        }
    }

    private void startOperation(int number, Randomness random) {
        Key key = key(number);
        if (chance(random, readPercent)) {
            call(key, random.nextInt(20) == 0 ? ModeledRequest.SETTLE : ModeledRequest.GET, random);
            return;
        }
        switch (random.nextInt(40) == 0 ? random.nextInt(ROLES) : (firstRole + number) % ROLES) {
            case 0 -> useRegister(key, random);
            case 1 -> call(key, chance(random, deletePercent / 2) ? ModeledRequest.DELETE : add(random), random);
            default -> useLock(key, random);
        }
    }

    private ModeledRequest add(Randomness random) {
        return ModeledRequest.add(1, ttlMillis(random));
    }

    private void useRegister(Key key, Randomness random) {
        boolean deletes = chance(random, deletePercent);
        ModeledRequest write = deletes ? ModeledRequest.DELETE : put(random);
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> call(key, ModeledRequest.GET, random, read -> compareAndSwap(key, write, read, random));
            case 3, 4 -> call(key, deletes ? write.ifPresent() : write.ifAbsent(), random);
            case 5 ->
                call(
                        key,
                        versions.containsKey(key) ? write.ifMatch(pickRecent(versions.get(key), random)) : write,
                        random);
            case 6, 7 ->
                call(key, clients.isFenceKnown(key) ? write.fenced(pickRecent(tokens, random)) : write, random);
            default -> call(key, write, random);
        }
    }

    private void compareAndSwap(Key key, ModeledRequest write, StrongResult read, Randomness random) {
        Sibling value = ((StrongResult.Read) read).value();
        call(key, value == null ? write.ifAbsent() : write.ifMatch(value.dot()), random);
    }

    /** Returns a put of a unique value. */
    private ModeledRequest put(Randomness random) {
        int padding = 1 + random.nextInt(random.nextInt(10) == 0 ? 2_000 : 20);
        return ModeledRequest.put("s" + ++values, padding, ttlMillis(random));
    }

    private long ttlMillis(Randomness random) {
        return chance(random, expiringPercent) ? 1 + random.nextInt(random.nextInt(2) == 0 ? 200 : 5_000) : 0;
    }

    private void useLock(Key key, Randomness random) {
        List<Long> granted = grants.computeIfAbsent(key, _ -> new ArrayList<>(List.of(1L)));
        switch (random.nextInt(20)) {
            case 0 -> call(key, ModeledRequest.DELETE, random);
            case 1, 2 -> call(key, ModeledRequest.release(pickRecent(granted, random)), random);
            case 3 -> call(key, ModeledRequest.renew(pickRecent(granted, random), leaseMillis(random)), random);
            default -> acquire(key, granted, random);
        }
    }

    private void acquire(Key key, List<Long> granted, Randomness random) {
        call(key, ModeledRequest.acquire("o" + ++values, leaseMillis(random)), random, result -> {
            if (result instanceof StrongResult.Applied grant) {
                clients.count(CoverageEvent.LOCK_GRANTED);
                granted.add(grant.sumOrToken());
                tokens.add(grant.sumOrToken());
                holdLease(key, grant.sumOrToken(), random);
            }
        });
    }

    /** Holds a lease for a while, and then renews, releases or abandons it. */
    private void holdLease(Key key, long token, Randomness random) {
        int choice = random.nextInt(10);
        int holdMillis = random.nextInt(random.nextInt(12) == 0 ? 6_000 : 100);
        if (choice < 3) {
            clients.schedule(
                    holdMillis,
                    () -> call(key, ModeledRequest.renew(token, leaseMillis(random)), random, result -> {
                        if (result instanceof StrongResult.Applied) {
                            holdLease(key, token, random);
                        }
                    }));
        } else if (choice < 9) {
            clients.schedule(holdMillis, () -> call(key, ModeledRequest.release(token), random));
        }
    }

    private static long leaseMillis(Randomness random) {
        return 1_000L + random.nextInt(1_000);
    }

    private void call(Key key, ModeledRequest request, Randomness random) {
        call(key, request, random, result -> {});
    }

    /** @param onResult is not called if the call fails */
    private void call(Key key, ModeledRequest request, Randomness random, Consumer<StrongResult> onResult) {
        clients.call(key, request, clients.randomBehavior(random), random, result -> {
            if (result instanceof StrongResult.Applied applied
                    && request.command().kind() == Kind.PUT) {
                versions.computeIfAbsent(key, _ -> new ArrayList<>()).add(applied.dot());
            }
            if (result instanceof StrongResult.Refused refused && refused.reason() == StrongResult.Refusal.FENCED) {
                clients.count(CoverageEvent.WRITE_FENCED);
            }
            if (result != null) {
                onResult.accept(result);
            }
        });
    }

    /** Picks one of the last few elements. */
    private static <T> T pickRecent(List<T> list, Randomness random) {
        return list.get(list.size() - 1 - random.nextInt(Math.min(list.size(), 3)));
    }

    private static boolean chance(Randomness random, int percent) {
        return random.nextInt(100) < percent;
    }
}
