package io.gramme.node.store.document;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.document.DocumentEditor.Applied;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.document.DocumentEditor.Reason;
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
    private static final long RETRY_WINDOW_MILLIS = 60_000;

    /** Documents expire at multiples of this, so that concurrent creations agree. */
    private static final long TTL_MILLIS = 400_000;

    final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();

    /** Every record that an owner has held. */
    final List<KeyRecord> records = new ArrayList<>();

    /** The events that had an effect. */
    final Set<Event> occurredEvents = EnumSet.noneOf(Event.class);

    private final Random random;
    private final Set<Event> enabledEvents;
    private final List<Owner> owners = new ArrayList<>();
    private final List<Copy> inFlight = new ArrayList<>();
    private final List<Attempt> retryable = new ArrayList<>();
    private final Deque<PatchTag> idleSenders = new ArrayDeque<>();
    private final List<String> trace = new ArrayList<>();
    private int requestCount;
    private int foldCount;
    private long proposedDigest;
    /** The owners that have confirmed the proposed digest, or, once all have, that have not applied it yet. */
    private final List<Owner> confirmedOwners = new ArrayList<>();

    private boolean applying;

    /** What a history may contain besides patches and replication. */
    enum Event {
        RETRY,
        PATCH_WITH_CONTEXT,
        CRASH,
        EXPIRY,
        PATCH_AFTER_FULL_READ,
        FOLD,
        /** A fold whose steps alternate with patches, and whose owners hold different versions. */
        FOLD_DURING_PATCHES,
        TRIM_VERSION_VECTOR,
        PURGE,
        /** Kinds and expiry times collide. The reference does not apply. */
        COLLISION
    }

    private final class Owner {
        final String name;
        final DocumentReplica replica;
        ReferenceDocument reference = new ReferenceDocument();
        ReferenceDocument syncedReference = new ReferenceDocument();

        /** What the last comparison depended on. */
        List<Object> lastCheckedState = List.of();

        Owner(int index) {
            name = "ABC".substring(index, index + 1);
            replica = new DocumentReplica(index, clock);
            replica.skewMillis = random.nextInt(2_000) - 1_000;
        }

        Copy copy() {
            return new Copy(replica.record(), reference.copy(), foldCount);
        }

        void receive(Copy copy) {
            replica.receive(copy.record);
            reference.merge(copy.reference);
        }

        void receive(Owner other) {
            replica.receive(other.replica);
            reference.merge(other.reference);
        }

        void sync() {
            replica.sync();
            syncedReference = reference.copy();
        }
    }

    /** A record that was sent to a replica or read by a client. */
    private record Copy(KeyRecord record, ReferenceDocument reference, int foldCount) {}

    private record Attempt(
            RandomPatch request,
            @Nullable Copy read,
            @Nullable PatchTag tag,
            long firstAttemptMillis,
            long expiryMillis) {}

    DocumentHistory(long seed, Set<Event> enabledEvents) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.enabledEvents = enabledEvents;
        trace.add("seed " + seed + " with " + enabledEvents);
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
            inFlight.forEach(copy -> randomOwner().receive(copy));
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
        clock.millis += 1 + random.nextInt(500);
        int roll = random.nextInt(100);
        Owner owner = randomOwner();
        if (enabledEvents.contains(Event.FOLD_DURING_PATCHES) && random.nextBoolean()) {
            stepOfBusyFold(owner);
        } else if (roll < 36) {
            request(owner, false);
        } else if (roll < 48) {
            retry(owner);
        } else if (roll < 72) {
            replicate(owner);
        } else if (roll < 79 && enabledEvents.contains(Event.CRASH)) {
            crash(owner);
        } else if (roll < 85) {
            clock.millis += random.nextInt(120_000);
            trace.add("time passes until " + clock.millis);
        } else if (roll < 88 && enabledEvents.contains(Event.PATCH_AFTER_FULL_READ)) {
            trace.add(owner.name + " reads all owners");
            owners.forEach(owner::receive);
            dropUncoveredCopies(owner);
            request(owner, true);
        } else {
            purgeRound();
        }
    }

    private Owner randomOwner() {
        return owners.get(random.nextInt(owners.size()));
    }

    private void request(Owner owner, boolean afterReadOfAll) {
        RandomPatch request = new RandomPatch(random, ++requestCount, enabledEvents.contains(Event.COLLISION));
        Copy read = null;
        if (enabledEvents.contains(Event.PATCH_WITH_CONTEXT) && request.patch.canRemove() && random.nextInt(3) == 0) {
            Owner source = randomOwner();
            Copy last = inFlight.isEmpty() ? null : inFlight.get(inFlight.size() - 1);
            boolean useLastCopy = last != null && !isOutsideGuarantee(last);
            read = useLastCopy ? last : source.copy();
            trace.add(useLastCopy ? "a client reads the last copy" : "a client reads " + source.name);
        }
        PatchTag tag = nextTag();
        Attempt attempt = new Attempt(request, read, tag, clock.millis, nextExpiry());
        attempt(owner, attempt, afterReadOfAll);
        if (tag != null && enabledEvents.contains(Event.RETRY) && random.nextInt(3) == 0) {
            retryable.add(attempt);
        } else if (tag != null && tag.number() > 0) {
            idleSenders.push(tag);
        }
    }

    /**
     * Folding forgets which adds were copies of each other, so an older context removes only the copy that it covers.
     */
    private boolean isOutsideGuarantee(@Nullable Copy read) {
        return read != null && read.foldCount < foldCount && occurredEvents.contains(Event.RETRY);
    }

    private @Nullable PatchTag nextTag() {
        int roll = random.nextInt(5);
        if (roll < 2) {
            return roll == 0 ? null : DocumentReplica.idTag(requestCount);
        }
        PatchTag last = idleSenders.isEmpty() ? new PatchTag(requestCount, 0, 0) : idleSenders.pop();
        return new PatchTag(last.sender(), last.number() + 1, requestCount);
    }

    private long nextExpiry() {
        if (!enabledEvents.contains(Event.EXPIRY)) {
            return 0;
        }
        if (enabledEvents.contains(Event.COLLISION)) {
            return random.nextBoolean() ? 0 : clock.millis + random.nextInt((int) TTL_MILLIS);
        }
        return (clock.millis / TTL_MILLIS + 1) * TTL_MILLIS;
    }

    private void retry(Owner owner) {
        retryable.removeIf(each -> clock.millis - each.firstAttemptMillis > RETRY_WINDOW_MILLIS
                || isOutsideGuarantee(each.read)
                || (each.expiryMillis != 0 && each.expiryMillis <= clock.millis));
        if (!retryable.isEmpty() && attempt(owner, retryable.get(random.nextInt(retryable.size())), false)) {
            occurredEvents.add(Event.RETRY);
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
            ReferenceDocument writer = read == null ? owner.reference.copy() : read.reference;
            request.applyTo(owner.reference, writer, owner.replica.lastTimestamp, attempt.expiryMillis);
            recordIf(Event.PATCH_WITH_CONTEXT, read != null);
            recordIf(Event.PATCH_AFTER_FULL_READ, afterReadOfAll);
        } else if (result instanceof Refused refused && !enabledEvents.contains(Event.COLLISION)) {
            assertThat(refused.reason()).isIn(Reason.CONFLICT, Reason.OLD_SEQUENCE);
            assertThat(read).isNotNull();
            // A doubled or folded increment changes a counter's shares, but not its value.
            if (!occurredEvents.contains(Event.RETRY) && !occurredEvents.contains(Event.FOLD)) {
                assertThat(request.clearedPaths)
                        .anyMatch(path -> owner.reference.hasUnseenIncrement(read.reference, path));
            }
        }
        recordIf(Event.COLLISION, result instanceof Refused refused && refused.reason() == Reason.WRONG_TYPE);
        recordIf(Event.EXPIRY, attempt.expiryMillis > TTL_MILLIS + new DocumentReplica.SharedClock().millis);
        return result instanceof Applied;
    }

    private void recordIf(Event event, boolean condition) {
        if (condition) {
            occurredEvents.add(event);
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
            Owner from = randomOwner();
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
        owner.reference = owner.syncedReference.copy();
        recordIf(Event.CRASH, !clean);
    }

    /** A write that survives only away from the owners is outside the guarantee. */
    private void dropUncoveredCopies(Owner upToDateOwner) {
        inFlight.removeIf(copy -> !upToDateOwner.reference.covers(copy.reference));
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
        if (enabledEvents.contains(Event.PURGE) && owners.get(0).replica.get().equals(DocumentReplica.ABSENT)) {
            clock.millis += random.nextInt(2) * PatchReceipts.RETENTION_MILLIS;
        }
        KeyRecord common = owners.get(0).replica.record();
        if (common.siblings().isEmpty()
                || !owners.stream().allMatch(owner -> owner.replica.record().hasSameVersions(common))) {
            return;
        }
        dropUncoveredCopies(owners.get(0));
        boolean purgeable = owners.get(0).replica.get().equals(DocumentReplica.ABSENT)
                && clock.millis - HybridClock.millis(common.hlc()) >= PatchReceipts.RETENTION_MILLIS;
        if (purgeable && enabledEvents.contains(Event.PURGE)) {
            onSomeOwners(Event.PURGE, DocumentReplica::purge);
        } else if (enabledEvents.contains(Event.TRIM_VERSION_VECTOR)
                && random.nextInt(3) == 0
                && common.trimmed() != null) {
            onSomeOwners(Event.TRIM_VERSION_VECTOR, DocumentReplica::trim);
        } else if (enabledEvents.contains(Event.FOLD)) {
            foldCount++;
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
        long digest = Folding.digest(owner.replica.record(), clock.millis);
        proposedDigest = confirmedOwners.isEmpty() ? digest : proposedDigest;
        if (applying) {
            if (confirmedOwners.remove(owner)
                    && digest == proposedDigest
                    && owner.replica.record().isDocument()) {
                trace.add(owner.name + " folds");
                foldCount++;
                owner.replica.fold();
                owner.sync();
                occurredEvents.addAll(List.of(Event.FOLD, Event.FOLD_DURING_PATCHES));
            }
            applying = !confirmedOwners.isEmpty();
        } else if (digest != proposedDigest) {
            confirmedOwners.clear();
        } else if (!confirmedOwners.contains(owner)) {
            trace.add(owner.name + " confirms " + digest);
            owner.sync();
            confirmedOwners.add(owner);
            applying = confirmedOwners.size() == owners.size();
            ReferenceDocument joined = new ReferenceDocument();
            owners.forEach(each -> joined.merge(each.reference));
            inFlight.removeIf(copy -> applying && !joined.covers(copy.reference));
        }
    }

    private void onSomeOwners(Event event, Consumer<DocumentReplica> action) {
        boolean allOwners = random.nextBoolean();
        for (Owner owner : owners) {
            if (allOwners || random.nextBoolean()) {
                trace.add(owner.name + " " + event);
                action.accept(owner.replica);
                occurredEvents.add(event);
            }
        }
    }

    private void check() {
        for (Owner owner : owners) {
            KeyRecord record = owner.replica.record();
            List<Object> state = List.of(record, owner.reference.size(), clock.millis / TTL_MILLIS);
            if (state.equals(owner.lastCheckedState)) {
                continue;
            }
            owner.lastCheckedState = state;
            if (!record.siblings().isEmpty()) {
                records.add(record);
            }
            String view = owner.replica.get();
            if (!enabledEvents.contains(Event.COLLISION)) {
                compare(owner, view);
            }
        }
    }

    private void compare(Owner owner, String view) {
        Map<String, String> expected = owner.reference.view(clock.millis);
        Map<String, String> actual = new TreeMap<>();
        if (!view.equals(DocumentReplica.ABSENT)) {
            collect(owner.reference, "", JsonTree.parse(view), actual);
        }
        if (occurredEvents.contains(Event.RETRY)) {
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
            if (reference.contestedElements(path).contains(JsonTree.text(node.get(i)))) {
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
