package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.documents.ChangeCall.Behavior;
import io.gramme.chaos.documents.ChangeCall.RetryMode;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the reads and changes of documents: a hot key, a plain key, items, an expiring key, a set and counters. */
public final class DocumentWorkload {
    private static final Key HOT = Key.of(DocumentClients.BUCKET, "hot");
    private static final Key EXPIRING = Key.of(DocumentClients.BUCKET, "expiring");
    private static final Key ROOT_SET = Key.of(DocumentClients.BUCKET, "set");
    private static final Key PLAIN = Key.of(DocumentClients.BUCKET, "d");
    private static final List<Key> ITEMS = List.of(PLAIN.item("a/%"), PLAIN.item("b"));
    private static final List<Key> OBJECTS = List.of(HOT, PLAIN, ITEMS.get(0), ITEMS.get(1), EXPIRING);
    private static final List<String> PARENTS = List.of("", "/a", "/a/b");
    private static final String COMMON_ELEMENT = "common";

    /** More than the receipts that make a record worth a read from all owners, or a fold. */
    private static final int BURST_SIZE = 40;

    private final DocumentClients clients;
    private final RetryPatterns patterns;
    private final boolean clearsEnabled;
    private final int counterCount;
    private final int removalPercent;
    private final boolean replacesHotKey;
    private final boolean renews;
    private final List<RetryMode> retryModes = new ArrayList<>(List.of(RetryMode.values()));

    /** The number of increments so far, by key and counter. */
    private final Map<String, Integer> increments = new HashMap<>();

    /** The numbers of the changes that have added elements, by key and set. */
    private final Map<String, List<Integer>> elements = new HashMap<>();

    private int rootIncrements;
    /** The number of steps until the flood of receipts; negative if there is none. */
    private int stepsToFlood;

    /** @param random chooses the mix of operations */
    public DocumentWorkload(DocumentClients clients, Randomness random) {
        this.clients = clients;
        this.counterCount = 1 + random.nextInt(12);
        this.removalPercent = 4 + random.nextInt(30);
        this.replacesHotKey = random.nextInt(3) == 0;
        this.renews = clients.isAtLevel5() && random.nextInt(2) == 0;
        this.patterns = new RetryPatterns(clients);
        this.clearsEnabled = random.nextInt(4) != 0;
        this.stepsToFlood = random.nextInt(8) == 0 ? random.nextInt(60) : -1;
        retryModes.addAll(
                Collections.nCopies(2, random.nextInt(2) == 0 ? RetryMode.SEQUENCE : RetryMode.IDEMPOTENCY_KEY));
    }

    /** Returns a document whose record usually has fields or elements. */
    public static Key anyObject(Randomness random) {
        return pick(OBJECTS, random);
    }

    /** Puts a plain JSON value, which patches will convert. Call it before the merge bucket is created. */
    public void putPlainValue(int machine, Randomness random) {
        PatchBuilder patch = clients.newChange(random.nextInt(2) == 0 ? PLAIN : pick(ITEMS, random), null);
        PARENTS.forEach(parent -> patch.set(parent + "/field"));
        patch.replace();
        DocumentChange change = patch.change;
        change.wrotePlainValue = true;
        WriteRequest request = new WriteRequest(
                change.key,
                patch.mutation(0, false),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                change.requestId(),
                Deadline.after(Cluster.BUDGET_MILLIS));
        Call<WriteResult> call =
                clients.cluster().node(machine).write(request, clients.registerAttempt(change, request, machine));
        clients.cluster().runUntil(Duration.ofMillis(Cluster.BUDGET_MILLIS), call::isDone);
        clients.count(CoverageEvent.DOCUMENT_BEGAN_PLAIN);
    }

    /** Begins one client's action. */
    public void step(Randomness random) {
        int choice = random.nextInt(40);
        if (stepsToFlood-- == 0 && clients.isAtLevel5()) {
            patterns.floodReceipts(random);
        } else if (choice < 2 && clients.isAtLevel5()) {
            patterns.sendCrossedRetries(random);
        } else if (choice < 5) {
            listOrClear(clearsEnabled && choice == 4, random);
        } else if (choice < 7 && renews) {
            addAndRenew(random);
        } else {
            startOperations(random);
        }
    }

    /** Adds an element, renews its document, and reads it after the original expiry. */
    private void addAndRenew(Randomness random) {
        PatchBuilder addition = clients.newChange(EXPIRING, null);
        add(addition, "/tags", random);
        clients.write(addition, expiryMillis(addition), Behavior.immediateRetry(RetryMode.SEQUENCE), random);
        clients.after(100 + random.nextInt(400), () -> {
            PatchBuilder renewal = clients.newChange(EXPIRING, null);
            renewal.renew(expiryMillis(renewal) + 2 * DocumentHistory.EXPIRY_STEP_MILLIS);
            send(renewal, pick(retryModes, random), random);
        });
        clients.after(DocumentHistory.EXPIRY_STEP_MILLIS + 1_500, () -> {
            if (!clients.isStopped()) {
                clients.read(EXPIRING, random, view -> {});
            }
        });
    }

    /** Lists or clears some documents. Other clients increment one of them during a clear. */
    private void listOrClear(boolean clear, Randomness random) {
        int machine = clients.anyMachine(random);
        if (!clients.isUsable(machine)
                || !clients.cluster().node(machine).node().isReady()) {
            return;
        }
        PagedQuery query = random.nextInt(2) == 0
                ? new PagedQuery.OfCollection(
                        PLAIN, "", pick(List.of("", "b"), random), "", !clear && random.nextInt(2) == 0)
                : new PagedQuery.OfBucket(
                        DocumentClients.BUCKET,
                        pick(List.of("d", "e", !clear || replacesHotKey ? "" : "d"), random),
                        true);
        DocumentScan scan = new DocumentScan(clients, query, machine);
        if (!clear) {
            scan.read();
            return;
        }
        Key contendedKey = pick(OBJECTS.stream().filter(query::selects).toList(), random);
        for (int i = 0; i < 6; i++) {
            Randomness forked = random.fork("increment " + i);
            clients.after(random.nextInt(2 << i), () -> {
                PatchBuilder patch = clients.newChange(contendedKey, null);
                increment(patch, 0);
                clients.write(patch, expiryMillis(patch), Behavior.immediateRetry(RetryMode.SEQUENCE), forked);
            });
        }
        scan.clear();
    }

    /** Begins one client's operation, or occasionally those of several clients on one key. */
    private void startOperations(Randomness random) {
        int choice = random.nextInt(10);
        Key key = choice == 0 ? ROOT_SET : choice == 1 ? rootCounter() : choice < 5 ? HOT : pick(OBJECTS, random);
        for (int remaining = random.nextInt(20) == 0 ? 2 + random.nextInt(6) : 1; remaining > 0; remaining--) {
            startOperation(key, random.fork("turn " + remaining));
        }
    }

    /** Sends many patches to the hot key within a moment, most of which leave a receipt that no sender releases. */
    public void sendPatchBurst(Randomness random) {
        for (int i = 0; i < BURST_SIZE; i++) {
            Randomness forked = random.fork("patch " + i);
            RetryMode retryMode = forked.nextInt(8) == 0 ? RetryMode.SEQUENCE : RetryMode.IDEMPOTENCY_KEY;
            clients.after(random.nextInt(20), () -> {
                PatchBuilder patch = clients.newChange(HOT, null);
                addContent(patch, forked);
                send(patch, retryMode, forked);
            });
        }
    }

    /** Increments all of a document's current counters, or removes something, to overlap a purge or a fold of it. */
    void racePurgeOrFold(Key key, Randomness random) {
        if (key.equals(RetryPatterns.CROSSED_KEY)) {
            patterns.sendCrossedRetries(random);
            return;
        } else if (!OBJECTS.contains(key) || random.nextInt(4) == 0) {
            startOperation(key, random);
            return;
        }
        PatchBuilder patch = clients.newChange(key, null);
        if (random.nextInt(4) == 0) {
            patch.unset(counterPath(key, random.nextInt(counterCount), 0));
        } else {
            IntStream.range(0, counterCount).forEach(counter -> increment(patch, counter));
        }
        send(patch, RetryMode.SEQUENCE, random);
    }

    /** Increments a counter of each object. Returns a supplier of the keys that lack an acknowledgement. */
    public Supplier<List<Key>> sendProbePatches(Predicate<Key> selected, Randomness random) {
        List<DocumentChange> probes = new ArrayList<>();
        for (Key key : OBJECTS.stream().filter(selected).toList()) {
            PatchBuilder patch = clients.newChange(key, null);
            increment(patch, 0);
            probes.add(patch.change);
            clients.write(patch, expiryMillis(patch), Behavior.immediateRetry(RetryMode.SEQUENCE), random);
        }
        return () -> probes.stream()
                .filter(probe -> probe.acks.isEmpty())
                .map(probe -> probe.key)
                .toList();
    }

    private void startOperation(Key key, Randomness random) {
        if (random.nextInt(5) == 0) {
            boolean conditional = random.nextInt(3) == 0;
            clients.read(key, random, view -> {
                if (conditional) {
                    clients.after(random.nextInt(200), () -> changeIfUnchanged(key, view, random));
                }
            });
        } else if (random.nextInt(100) >= removalPercent) {
            PatchBuilder patch = clients.newChange(key, null);
            addContent(patch, random);
            send(patch, pick(retryModes, random), random);
        } else if (random.nextInt(2) == 0) {
            sendRemoval(key, null, random);
        } else {
            int pauseMillis = random.nextInt(4) == 0 ? random.nextInt(2_000) : 0;
            clients.read(key, random, view -> clients.after(pauseMillis, () -> sendRemoval(key, view, random)));
        }
    }

    private void changeIfUnchanged(Key key, DocumentView read, Randomness random) {
        PatchBuilder patch = clients.newChange(key, null);
        patch.change.conditionView = read;
        if (read.etag() != null && !key.equals(HOT) && random.nextInt(6) == 0) {
            patch.replace();
        } else {
            addContent(patch, random);
        }
        send(patch, pick(retryModes, random), random);
    }

    private void addContent(PatchBuilder patch, Randomness random) {
        Key key = patch.change.key;
        if (key.equals(ROOT_SET)) {
            add(patch, "", random);
        } else if (!OBJECTS.contains(key)) {
            incrementRootCounter(patch);
        } else {
            patch.change.usesPaths = clients.isAtLevel5() && random.nextInt(2) == 0;
            if (renews && key.equals(EXPIRING) && random.nextInt(3) == 0) {
                patch.renew(expiryMillis(patch) + DocumentHistory.EXPIRY_STEP_MILLIS * random.nextInt(4));
            }
            int operationMask = random.nextInt(2) == 0 ? 1 : 1 + random.nextInt(7);
            if ((operationMask & 1) != 0) {
                increment(patch, random.nextInt(counterCount));
            }
            if ((operationMask & 2) != 0) {
                add(patch, pick(PARENTS, random) + "/tags", random);
            }
            if ((operationMask & 4) != 0 && random.nextInt(2) == 0) {
                patch.set(pick(PARENTS, random) + "/field");
            } else if (operationMask == 4) {
                increment(patch, 0);
                patch.makeInvalid();
            }
        }
    }

    private void sendRemoval(Key key, @Nullable DocumentView base, Randomness random) {
        PatchBuilder patch =
                clients.newChange(key, base == null || base.context().isEmpty() ? null : base);
        boolean mayReplace = replacesHotKey || !key.equals(HOT);
        int choice = random.nextInt(mayReplace ? 12 : 9);
        if (key.equals(ROOT_SET) && choice < 11) {
            remove(patch, "", random);
        } else if (!OBJECTS.contains(key) || choice > 9) {
            patch.replace();
        } else if (choice == 9) {
            patch.set("/field");
            patch.replace();
        } else {
            removeFromObject(patch, choice, random);
        }
        send(patch, pick(retryModes, random), random);
    }

    private void removeFromObject(PatchBuilder patch, int choice, Randomness random) {
        String path = counterPath(patch.change.key, random.nextInt(counterCount), random.nextInt(4) / 3);
        String parent = pick(PARENTS, random);
        patch.change.usesPaths = clients.isAtLevel5() && random.nextInt(2) == 0;
        switch (choice) {
            case 0, 1 -> patch.unset(path);
            case 2 -> patch.setToZero(path);
            case 3 -> patch.unset(pick(List.of(parent + "/field", parent + "/tags", "/a/b"), random));
            case 4 -> setOrReplace(patch, parent, random);
            default -> remove(patch, parent + "/tags", random);
        }
        if (random.nextInt(4) == 0) {
            increment(patch, random.nextInt(counterCount));
        }
    }

    private static void setOrReplace(PatchBuilder patch, String parent, Randomness random) {
        if (patch.change.usesPaths && !parent.isEmpty() && random.nextInt(2) == 0) {
            patch.replaceObject(parent);
        } else {
            patch.set(parent + "/field");
        }
    }

    /** Returns the path of a counter, which changes whenever its digits are exhausted. */
    private String counterPath(Key key, int counter, int generationsBack) {
        int generation = increments.getOrDefault(key + " " + counter, 0) / Fact.MAX_INCREMENTS;
        return PARENTS.get(counter % PARENTS.size()) + "/n" + counter + "-" + Math.max(0, generation - generationsBack);
    }

    private void increment(PatchBuilder patch, int counter) {
        String path = counterPath(patch.change.key, counter, 0);
        int before = increments.merge(patch.change.key + " " + counter, 1, Integer::sum) - 1;
        patch.increment(path, (counter % 4 == 3 ? -1 : 1) * amount(before));
    }

    private Key rootCounter() {
        return Key.of(DocumentClients.BUCKET, "counter" + rootIncrements / Fact.MAX_INCREMENTS);
    }

    /** A counter whose digits are used up is incremented by zero. */
    private void incrementRootCounter(PatchBuilder patch) {
        if (patch.change.key.equals(rootCounter())) {
            patch.increment("", amount(rootIncrements++));
        } else {
            patch.increment("", 0);
            patch.change.facts.clear();
        }
    }

    private static long amount(int incrementsBefore) {
        return 1L << (2 * (incrementsBefore % Fact.MAX_INCREMENTS));
    }

    private void add(PatchBuilder patch, String path, Randomness random) {
        if (random.nextInt(5) == 0) {
            patch.add(path, COMMON_ELEMENT, Fact.Kind.COMMON_ELEMENT);
        } else {
            patch.add(path, "e" + patch.change.number, Fact.Kind.ELEMENT);
            addedElements(patch, path).add(patch.change.number);
        }
    }

    /** Removes one of the last few elements, which the remover may not have seen. */
    private void remove(PatchBuilder patch, String path, Randomness random) {
        List<Integer> addedElements = addedElements(patch, path);
        if (addedElements.isEmpty() || random.nextInt(12) == 0) {
            patch.remove(path, COMMON_ELEMENT);
        } else {
            patch.remove(
                    path,
                    "e"
                            + addedElements.get(
                                    addedElements.size() - 1 - random.nextInt(Math.min(addedElements.size(), 4))));
        }
    }

    private List<Integer> addedElements(PatchBuilder patch, String path) {
        return elements.computeIfAbsent(patch.change.key + " " + path, _ -> new ArrayList<>());
    }

    private void send(PatchBuilder patch, RetryMode retryMode, Randomness random) {
        clients.write(patch, expiryMillis(patch), Behavior.random(retryMode, random), random);
    }

    private static long expiryMillis(PatchBuilder patch) {
        if (patch.change.renewedExpiryMillis != 0) {
            return patch.change.renewedExpiryMillis;
        }
        return patch.change.key.equals(EXPIRING)
                ? DocumentHistory.nextExpiryMillis(patch.change.wallMillis + 1_000)
                : 0;
    }

    private static <T> T pick(List<T> choices, Randomness random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
