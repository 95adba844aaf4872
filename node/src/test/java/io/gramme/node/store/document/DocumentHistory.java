package io.gramme.node.store.document;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.document.DocumentEditor.Applied;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.document.DocumentEditor.Obstacle;
import io.gramme.node.store.document.DocumentEditor.Refused;
import io.gramme.node.store.document.DocumentEditor.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A seeded history of one document on three owners, each with a {@link ReferenceDocument} of what it has seen. */
final class DocumentHistory {
    /** Retries arrive within this time of the first attempt. */
    private static final long RETRY_MILLIS = 60_000;

    /** Documents expire at multiples of this, so that concurrent creations agree. */
    private static final long LIFETIME_MILLIS = 400_000;

    final DocumentReplica.Time time = new DocumentReplica.Time();

    /** Every record that an owner has held. */
    final List<KeyRecord> records = new ArrayList<>();

    /** The events that had an effect. */
    final Set<Event> happened = EnumSet.noneOf(Event.class);

    private final Random random;
    private final Set<Event> events;
    private final List<Owner> owners = new ArrayList<>();
    private final List<Copy> inFlight = new ArrayList<>();
    private final List<Attempt> unanswered = new ArrayList<>();
    private final Deque<PatchTag> idleSenders = new ArrayDeque<>();
    private final List<String> trace = new ArrayList<>();
    private int requests;
    private int folds;
    private long proposedDigest;
    /** The owners that have confirmed the proposed digest, or, once all have, that have not applied it yet. */
    private final List<Owner> agreed = new ArrayList<>();

    private boolean applying;

    /** What a history may contain besides patches and replication. */
    enum Event {
        RETRY,
        CONTEXT,
        CRASH,
        EXPIRY,
        AGEING,
        FOLD,
        /** A fold whose steps alternate with patches, and whose owners hold different versions. */
        BUSY_FOLD,
        TRIM,
        PURGE,
        /** Kinds and expiry times collide. The reference does not apply. */
        COLLISION
    }

    private final class Owner {
        final String name;
        final DocumentReplica replica;
        ReferenceDocument seen = new ReferenceDocument();
        ReferenceDocument synced = new ReferenceDocument();

        /** What the last comparison depended on. */
        List<Object> checked = List.of();

        Owner(int index) {
            name = "ABC".substring(index, index + 1);
            replica = new DocumentReplica(index, time);
            replica.skewMillis = random.nextInt(2_000) - 1_000;
        }

        Copy copy() {
            return new Copy(replica.record(), seen.copy(), folds);
        }

        void receive(Copy copy) {
            replica.receive(copy.record);
            seen.join(copy.seen);
        }

        void receive(Owner other) {
            replica.receive(other.replica);
            seen.join(other.seen);
        }

        void sync() {
            replica.sync();
            synced = seen.copy();
        }
    }

    /** A record that was sent to a replica or read by a client. */
    private record Copy(KeyRecord record, ReferenceDocument seen, int folds) {}

    private record Attempt(
            RandomPatch request,
            @Nullable Copy read,
            @Nullable PatchTag tag,
            long firstMillis,
            long expiryMillis) {}

    DocumentHistory(long seed, Set<Event> events) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.events = events;
        trace.add("seed " + seed + " with " + events);
        for (int i = 0; i < 3; i++) {
            owners.add(new Owner(i));
        }
    }

    /** Runs the steps and then lets the owners converge. After each, it compares every owner with its reference. */
    DocumentHistory run(int steps) {
        try {
            for (int i = 0; i < steps; i++) {
                step();
                check();
            }
            inFlight.forEach(copy -> anyOwner().receive(copy));
            converge();
            check();
            assertThat(owners.stream().map(owner -> owner.replica.get()).distinct())
                    .hasSize(1);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(this + "\n" + failure.getMessage(), failure);
        }
        return this;
    }

    private void step() {
        time.millis += 1 + random.nextInt(500);
        int roll = random.nextInt(100);
        Owner owner = anyOwner();
        if (events.contains(Event.BUSY_FOLD) && random.nextBoolean()) {
            stepOfBusyFold(owner);
        } else if (roll < 36) {
            request(owner, false);
        } else if (roll < 48) {
            retry(owner);
        } else if (roll < 72) {
            replicate(owner);
        } else if (roll < 79 && events.contains(Event.CRASH)) {
            crash(owner);
        } else if (roll < 85) {
            time.millis += random.nextInt(120_000);
            trace.add("time passes until " + time.millis);
        } else if (roll < 88 && events.contains(Event.AGEING)) {
            trace.add(owner.name + " reads all owners");
            owners.forEach(owner::receive);
            forgetCopiesThatNoOwnerHas(owner);
            request(owner, true);
        } else {
            purgeRound();
        }
    }

    private Owner anyOwner() {
        return owners.get(random.nextInt(owners.size()));
    }

    private void request(Owner owner, boolean afterReadOfAll) {
        RandomPatch request = new RandomPatch(random, ++requests, events.contains(Event.COLLISION));
        Copy read = null;
        if (events.contains(Event.CONTEXT) && request.patch.removes() && random.nextInt(3) == 0) {
            Owner source = anyOwner();
            Copy last = inFlight.isEmpty() ? null : inFlight.get(inFlight.size() - 1);
            boolean old = last != null && !isOutsideThePromise(last);
            read = old ? last : source.copy();
            trace.add(old ? "a client reads the last copy" : "a client reads " + source.name);
        }
        PatchTag tag = nextTag();
        Attempt attempt = new Attempt(request, read, tag, time.millis, nextExpiry());
        attempt(owner, attempt, afterReadOfAll);
        if (tag != null && events.contains(Event.RETRY) && random.nextInt(3) == 0) {
            unanswered.add(attempt);
        } else if (tag != null && tag.number() > 0) {
            idleSenders.push(tag);
        }
    }

    /** Folding forgets which adds were copies of each other, so an older context removes only the copy that it covers. */
    private boolean isOutsideThePromise(@Nullable Copy read) {
        return read != null && read.folds < folds && happened.contains(Event.RETRY);
    }

    private @Nullable PatchTag nextTag() {
        int roll = random.nextInt(5);
        if (roll < 2) {
            return roll == 0 ? null : DocumentReplica.id(requests);
        }
        PatchTag last = idleSenders.isEmpty() ? new PatchTag(requests, 0, 0) : idleSenders.pop();
        return new PatchTag(last.sender(), last.number() + 1, requests);
    }

    private long nextExpiry() {
        if (!events.contains(Event.EXPIRY)) {
            return 0;
        }
        if (events.contains(Event.COLLISION)) {
            return random.nextBoolean() ? 0 : time.millis + random.nextInt((int) LIFETIME_MILLIS);
        }
        return (time.millis / LIFETIME_MILLIS + 1) * LIFETIME_MILLIS;
    }

    private void retry(Owner owner) {
        unanswered.removeIf(each -> time.millis - each.firstMillis > RETRY_MILLIS
                || isOutsideThePromise(each.read)
                || (each.expiryMillis != 0 && each.expiryMillis <= time.millis));
        if (!unanswered.isEmpty() && attempt(owner, unanswered.get(random.nextInt(unanswered.size())), false)) {
            happened.add(Event.RETRY);
        }
    }

    private boolean attempt(Owner owner, Attempt attempt, boolean afterReadOfAll) {
        Copy read = attempt.read;
        if (read != null) {
            owner.receive(read);
        }
        RandomPatch request = attempt.request;
        Result result = owner.replica.apply(
                new Edit(
                        request.patch,
                        read == null ? null : read.record.context(),
                        attempt.tag,
                        attempt.expiryMillis,
                        DocumentReplica.MAX_BYTES),
                afterReadOfAll);
        trace.add(owner.name + " " + request + (read == null ? " " : " with context ") + attempt.tag + " " + result);
        if (result instanceof Applied) {
            ReferenceDocument writer = read == null ? owner.seen.copy() : read.seen;
            request.applyTo(owner.seen, writer, owner.replica.lastStamp, attempt.expiryMillis);
            note(Event.CONTEXT, read != null);
            note(Event.AGEING, afterReadOfAll);
        } else if (result instanceof Refused refused && !events.contains(Event.COLLISION)) {
            assertThat(refused.obstacle()).isEqualTo(Obstacle.CONFLICT);
            assertThat(read).isNotNull();
            // A doubled or folded increment changes a counter's shares, but not its value.
            if (!happened.contains(Event.RETRY) && !happened.contains(Event.FOLD)) {
                assertThat(request.cleared).anyMatch(path -> owner.seen.hasUnseenIncrement(read.seen, path));
            }
        }
        note(Event.COLLISION, result instanceof Refused refused && refused.obstacle() == Obstacle.WRONG_TYPE);
        note(Event.EXPIRY, attempt.expiryMillis > LIFETIME_MILLIS + new DocumentReplica.Time().millis);
        return result instanceof Applied;
    }

    private void note(Event event, boolean hasHappened) {
        if (hasHappened) {
            happened.add(event);
        }
    }

    private void replicate(Owner owner) {
        int roll = random.nextInt(4);
        if (roll == 0) {
            trace.add(owner.name + " sends copy " + inFlight.size());
            inFlight.add(owner.copy());
        } else if (roll == 1 && !inFlight.isEmpty()) {
            int index = random.nextInt(inFlight.size());
            trace.add(owner.name + " receives copy " + index);
            owner.receive(inFlight.get(index));
        } else {
            Owner from = anyOwner();
            trace.add(owner.name + " receives from " + from.name);
            owner.receive(from);
        }
    }

    private void crash(Owner owner) {
        boolean clean = random.nextBoolean();
        trace.add(owner.name + (clean ? " restarts" : " crashes"));
        if (clean) {
            owner.sync();
        }
        owner.replica.crash();
        owner.seen = owner.synced.copy();
        note(Event.CRASH, !clean);
    }

    /** A write that survives only away from the owners is outside the promise. */
    private void forgetCopiesThatNoOwnerHas(Owner informed) {
        inFlight.removeIf(copy -> !informed.seen.covers(copy.seen));
    }

    private void converge() {
        trace.add("all converge");
        for (Owner owner : owners) {
            owners.forEach(owner::receive);
        }
        owners.forEach(Owner::sync);
    }

    /** All owners agree on a version, and then some of them apply the round's decision. */
    private void purgeRound() {
        converge();
        if (events.contains(Event.PURGE) && owners.get(0).replica.get().equals(DocumentReplica.ABSENT)) {
            time.millis += random.nextInt(2) * PatchReceipts.KEEP_MILLIS;
        }
        KeyRecord common = owners.get(0).replica.record();
        if (common.siblings().isEmpty()
                || !owners.stream().allMatch(owner -> owner.replica.record().sameVersions(common))) {
            return;
        }
        forgetCopiesThatNoOwnerHas(owners.get(0));
        boolean dead = owners.get(0).replica.get().equals(DocumentReplica.ABSENT)
                && time.millis - HybridClock.millis(common.hlc()) >= PatchReceipts.KEEP_MILLIS;
        if (dead && events.contains(Event.PURGE)) {
            onSomeOwners(Event.PURGE, DocumentReplica::purge);
        } else if (events.contains(Event.TRIM) && random.nextInt(3) == 0 && common.trimmed() != null) {
            onSomeOwners(Event.TRIM, DocumentReplica::trim);
        } else if (events.contains(Event.FOLD)) {
            folds++;
            onSomeOwners(Event.FOLD, replica -> {
                String before = replica.get();
                replica.fold();
                assertThat(replica.get()).as("the view after folding").isEqualTo(before);
            });
        }
    }

    private void stepOfBusyFold(Owner owner) {
        if (random.nextBoolean()) {
            trace.add(owner.name + " receives from all");
            owners.forEach(owner::receive);
        }
        long digest = Folding.digest(owner.replica.record(), time.millis);
        proposedDigest = agreed.isEmpty() ? digest : proposedDigest;
        if (applying) {
            if (agreed.remove(owner)
                    && digest == proposedDigest
                    && owner.replica.record().isDocument()) {
                trace.add(owner.name + " folds");
                folds++;
                owner.replica.fold();
                owner.sync();
                happened.addAll(List.of(Event.FOLD, Event.BUSY_FOLD));
            }
            applying = !agreed.isEmpty();
        } else if (digest != proposedDigest) {
            agreed.clear();
        } else if (!agreed.contains(owner)) {
            trace.add(owner.name + " confirms " + digest);
            owner.sync();
            agreed.add(owner);
            applying = agreed.size() == owners.size();
            ReferenceDocument all = new ReferenceDocument();
            owners.forEach(each -> all.join(each.seen));
            inFlight.removeIf(copy -> applying && !all.covers(copy.seen));
        }
    }

    private void onSomeOwners(Event event, Consumer<DocumentReplica> action) {
        boolean all = random.nextBoolean();
        for (Owner owner : owners) {
            if (all || random.nextBoolean()) {
                trace.add(owner.name + " " + event);
                action.accept(owner.replica);
                happened.add(event);
            }
        }
    }

    private void check() {
        for (Owner owner : owners) {
            KeyRecord record = owner.replica.record();
            List<Object> state = List.of(record, owner.seen.size(), time.millis / LIFETIME_MILLIS);
            if (state.equals(owner.checked)) {
                continue;
            }
            owner.checked = state;
            if (!record.siblings().isEmpty()) {
                records.add(record);
            }
            String view = owner.replica.get();
            if (!events.contains(Event.COLLISION)) {
                compare(owner, view);
            }
        }
    }

    private void compare(Owner owner, String view) {
        Map<String, String> expected = owner.seen.view(time.millis);
        Map<String, String> actual = new TreeMap<>();
        if (!view.equals(DocumentReplica.ABSENT)) {
            collect(owner.seen, "", JsonTree.parse(view), actual);
        }
        if (happened.contains(Event.RETRY)) {
            // A removed counter reads as 0 if the other copy of a doubled increment arrives later.
            actual.entrySet().removeIf(field -> field.getValue().equals("0") && !expected.containsKey(field.getKey()));
        }
        assertThat(actual)
                .as(() -> owner.name + " holds " + owner.replica.record())
                .isEqualTo(expected);
    }

    private static void collect(ReferenceDocument reference, String path, JsonNode node, Map<String, String> fields) {
        if (node.isObject()) {
            node.properties()
                    .forEach(member -> collect(reference, path + "/" + member.getKey(), member.getValue(), fields));
            return;
        }
        for (int i = node.size() - 1; i >= 0; i--) {
            if (reference.contested(path).contains(JsonTree.text(node.get(i)))) {
                ((ArrayNode) node).remove(i);
            }
        }
        fields.put(path, JsonTree.text(node));
    }

    @Override
    public String toString() {
        return String.join("\n", trace);
    }
}
