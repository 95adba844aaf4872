package io.gramme.node.replication.strong;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Receipt;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.causality.ValueBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies requests in order to a strong key's record, and builds the record that follows it. The results hold only once
 * that record is chosen or, if nothing changed, once the base is confirmed. Pure, apart from the clock that it is
 * given.
 */
final class ProposalBatch {
    /** The longest text that can be a 64-bit number with some white space. */
    private static final int MAX_NUMBER_BYTES = 64;

    private static final String NUMBER_TYPE = "text/plain";

    private final StrongState baseState;
    private final StrongBallot ballot;
    private final HybridClock clock;
    private final long nowMillis;
    private final List<Receipt> receipts = new ArrayList<>();
    private @Nullable Sibling version;
    private long timestamp;
    private long fence;
    private boolean changed;
    private boolean addsData;
    private BiPredicate<List<Content>, List<Content>> quota = (replaced, left) -> false;
    /** The time until the lease ends, if the value is one. */
    private long leaseMillis;

    /**
     * First deletes an expired value, so that a value that was reported as gone is gone under any clock.
     *
     * @param remainingMillis the time until the base's value or lease ends
     */
    ProposalBatch(KeyRecord base, StrongBallot ballot, HybridClock clock, long nowMillis, long remainingMillis) {
        this.baseState = StrongState.of(base);
        this.ballot = ballot;
        this.clock = clock;
        this.nowMillis = nowMillis;
        this.version = base.siblings().isEmpty() ? null : base.siblings().get(0);
        this.timestamp = base.hlc();
        this.fence = baseState.highestFencingToken();
        this.leaseMillis = remainingMillis;
        if (remainingMillis <= 0) {
            store(implicitTombstone(), nextTimestamp(0));
        }
    }

    /** Whether a record proves that no attempt of a change has been decided in its history. */
    static boolean isProvenUndecided(Proposal proposal, KeyRecord record) {
        Receipts baseReceipts = StrongState.of(record).receipts();
        return proposal.since() >= baseReceipts.horizon()
                && Receipts.find(baseReceipts.list(), proposal.fingerprint()) == null;
    }

    /** Sets the test whether the quota refuses to replace some values with others. */
    void setQuota(BiPredicate<List<Content>, List<Content>> refuses) {
        quota = refuses;
    }

    /** Whether the record after this batch has a receipt for the change. */
    boolean hasReceipt(Proposal proposal) {
        return findReceipt(proposal) != null;
    }

    private @Nullable Receipt findReceipt(Proposal proposal) {
        Receipt inBatch = Receipts.find(receipts, proposal.fingerprint());
        return inBatch != null ? inBatch : Receipts.find(baseState.receipts().list(), proposal.fingerprint());
    }

    /** @param isNew whether the caller knows that no other attempt of the change has been decided */
    StrongResult apply(Proposal proposal, boolean isNew) {
        StrongCommand command = proposal.command();
        if (!command.isChange()) {
            changed |= !command.isGet();
            return command.isForFeed() ? state() : new StrongResult.Read(value());
        }
        Receipt existing = isNew ? null : findReceipt(proposal);
        if (existing != null) {
            return resultOf(command, existing);
        }
        long maxTimestamp = Math.max(timestamp, HybridClock.of(nowMillis + HybridClock.FAR_AHEAD_MILLIS));
        if ((!isNew && proposal.since() < baseState.receipts().horizon()) || proposal.since() > maxTimestamp) {
            // Not from the clock of versions, which another key may have moved beyond what this one accepts.
            return new StrongResult.OutsideReceiptWindow(
                    Math.max(timestamp, HybridClock.of(nowMillis)), Outcome.UNKNOWN);
        }
        Refusal refusal = checkRefusal(command);
        if (refusal == null && exceedsQuota(command)) {
            refusal = Refusal.QUOTA_EXCEEDED;
        }
        if (refusal != null && !proposal.repeat()) {
            return refused(refusal);
        }
        // A refused repeat leaves a receipt too, or an earlier attempt could still be applied.
        long newTimestamp = nextTimestamp(proposal.since());
        long number = refusal == null ? applyChange(command, newTimestamp) : 0;
        if (refusal != null && value() == null) {
            // The age of a tombstone decides when it is purged, with its receipts.
            store(implicitTombstone(), newTimestamp);
        }
        Receipt receipt = new Receipt(
                proposal.fingerprint(), newTimestamp, actor(), refusal == null ? 0 : refusal.code(), number);
        receipts.add(receipt);
        changed = true;
        return resultOf(command, receipt);
    }

    private StrongResult.State state() {
        long lockToken = Math.max(highestToken(baseState.receipts().list()), highestToken(receipts));
        return version == null ? absentState() : new StrongResult.State(version, timestamp, fence, lockToken);
    }

    /** Only a key that once had a record has a ballot. The timestamp of any other is merely the purge horizon. */
    private StrongResult.State absentState() {
        return new StrongResult.State(null, baseState.ballot().equals(StrongBallot.NONE) ? 0 : timestamp, 0, 0);
    }

    /** Returns a feed's result for a stored record that needs no change. */
    static StrongResult.State stateOf(KeyRecord record) {
        StrongState state = StrongState.of(record);
        return new StrongResult.State(
                record.siblings().get(0),
                record.hlc(),
                state.highestFencingToken(),
                highestToken(state.receipts().list()));
    }

    /**
     * A receipt does not distinguish a token from a sum, but a token is the timestamp of this or an earlier version. A
     * sum of that magnitude is harmless, because it is below the cluster's clock too.
     */
    private static long highestToken(List<Receipt> list) {
        long highest = 0;
        for (Receipt receipt : list) {
            if (receipt.sumOrToken() <= receipt.version() && receipt.sumOrToken() > receipt.version() / 2) {
                highest = Math.max(highest, receipt.sumOrToken());
            }
        }
        return highest;
    }

    /** A sum may gain a digit, and a released lock may be taken again until its tombstone is purged. */
    private boolean exceedsQuota(StrongCommand command) {
        Sibling value = value();
        List<Content> replaced = value == null ? List.of() : List.of(value.content());
        return switch (command.kind()) {
            case PUT -> quota.test(replaced, List.of(command.content()));
            case ADD -> quota.test(replaced, replaced);
            case ACQUIRE -> !wasWritten() && quota.test(replaced, replaced);
            default -> false;
        };
    }

    /** The tombstone of a key that never had a value has no time of a last write. */
    private boolean wasWritten() {
        return version != null && version.content().lastModifiedMillis() != 0;
    }

    private @Nullable Refusal checkRefusal(StrongCommand command) {
        Sibling value = value();
        boolean leased = value != null && Leases.isLease(value.content());
        return switch (command.kind()) {
            case ACQUIRE -> value == null ? null : leased ? Refusal.LOCK_HELD : Refusal.CONFLICT;
            case RENEW, RELEASE ->
                value != null && leased && Leases.token(value.content()) == command.amountOrToken()
                        ? null
                        : Refusal.LOCK_LOST;
            default -> writeRefusal(command, leased);
        };
    }

    private @Nullable Refusal writeRefusal(StrongCommand command, boolean leased) {
        if (command.fencingToken() != 0 && command.fencingToken() < fence && !command.restore()) {
            return Refusal.FENCED;
        } else if (!meetsConditions(command.conditions())) {
            return Refusal.PRECONDITION_FAILED;
        } else if (leased && command.kind() != StrongCommand.Kind.DELETE) {
            return Refusal.CONFLICT;
        }
        return command.kind() == StrongCommand.Kind.ADD
                        && sum(command.amountOrToken()).isEmpty()
                ? Refusal.NOT_A_NUMBER
                : null;
    }

    private boolean meetsConditions(Preconditions conditions) {
        Sibling value = value();
        List<String> tags = conditions.ifMatch();
        if (value == null) {
            return tags.isEmpty();
        }
        return !conditions.ifNoneMatchAny()
                && (tags.isEmpty() || tags.contains("*") || tags.contains(LiveView.etagOf(value.dot())));
    }

    /** Empty if the value is not a decimal number, or the sum overflows. Files often add a BOM and a line end. */
    private OptionalLong sum(long amount) {
        Sibling value = value();
        if (value == null) {
            return OptionalLong.of(amount);
        }
        ValueBytes bytes = value.content().value();
        if (bytes.length() > MAX_NUMBER_BYTES) {
            return OptionalLong.empty();
        }
        String text = new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.UTF_8);
        try {
            String digits = (text.startsWith("\uFEFF") ? text.substring(1) : text).strip();
            return OptionalLong.of(Math.addExact(Long.parseLong(digits), amount));
        } catch (NumberFormatException | ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    /** Applies a command that is not refused. Returns the sum or the token, or 0. */
    private long applyChange(StrongCommand command, long newTimestamp) {
        Sibling value = value();
        long ttlEndMillis = command.ttlMillis() == 0 ? 0 : nowMillis + command.ttlMillis();
        long expiryMillis = command.restore() ? command.content().expiryMillis() : ttlEndMillis;
        fence = Math.max(fence, command.fencingToken());
        long number = 0;
        switch (command.kind()) {
            case PUT -> store(contentOf(command.content(), command.content().value(), expiryMillis), newTimestamp);
            case ADD -> {
                number = sum(command.amountOrToken()).orElseThrow();
                ValueBytes digits = ValueBytes.of(Long.toString(number));
                store(
                        value == null
                                ? Content.value(digits, NUMBER_TYPE, nowMillis).expiringAt(expiryMillis)
                                : contentOf(
                                        value.content(), digits, value.content().expiryMillis()),
                        newTimestamp);
            }
            case ACQUIRE, RENEW -> {
                number = value == null ? newTimestamp : command.amountOrToken();
                ValueBytes owner = (value == null ? command.content() : value.content()).value();
                // A delayed renewal with a shorter TTL must not end a lease that its holder counts on.
                leaseMillis = Math.max(command.ttlMillis() + Leases.GRACE_MILLIS, value == null ? 0 : leaseMillis);
                boolean isNewLease = value == null || addsData;
                store(Leases.of(owner, number, nowMillis).expiringAt(nowMillis + leaseMillis), newTimestamp);
                addsData = isNewLease;
            }
            // A key that never existed must not pass for a released lock.
            default -> store(wasWritten() ? Content.deletion(nowMillis) : implicitTombstone(), newTimestamp);
        }
        return number;
    }

    private Content contentOf(Content template, ValueBytes bytes, long expiryMillis) {
        return new Content(false, bytes, template.contentType(), template.metadata(), nowMillis, expiryMillis, false);
    }

    /** No client has deleted the key, so it keeps the time of its last write, by which a restore spares keys. */
    private Content implicitTombstone() {
        return Content.deletion(version == null ? 0 : version.content().lastModifiedMillis());
    }

    private void store(Content content, long newTimestamp) {
        version = new Sibling(new Dot(actor(), newTimestamp), newTimestamp, content, null, List.of());
        changed = true;
        addsData = !content.tombstone();
    }

    /** Part of every dot, so that two proposers never create the same ETag. */
    private long actor() {
        return Actor.of(ballot.node(), 0, ballot.nonce() & (Actor.NUMBER_LIMIT - 1));
    }

    private long nextTimestamp(long floor) {
        timestamp = clock.nextTimestamp(nowMillis, Math.max(timestamp, floor)).hlc();
        return timestamp;
    }

    private @Nullable Sibling value() {
        return version == null || version.content().tombstone() ? null : version;
    }

    /** Returns the result that a receipt records. */
    StrongResult resultOf(StrongCommand command, Receipt receipt) {
        for (Refusal refusal : receipt.resultCode() == 0 ? List.<Refusal>of() : List.of(Refusal.values())) {
            if (refusal.code() == receipt.resultCode()) {
                return refused(refusal);
            }
        }
        Sibling lease = command.kind() == StrongCommand.Kind.RENEW ? value() : null;
        String owner =
                lease != null && isHeldUnder(lease, command.amountOrToken()) ? Leases.owner(lease.content()) : "";
        return new StrongResult.Applied(new Dot(receipt.actor(), receipt.version()), receipt.sumOrToken(), owner);
    }

    private static boolean isHeldUnder(Sibling value, long token) {
        return Leases.isLease(value.content()) && Leases.token(value.content()) == token;
    }

    private StrongResult refused(Refusal reason) {
        Sibling value = value();
        if (value == null || Leases.isLease(value.content())) {
            return new StrongResult.Refused(reason, value);
        }
        Content emptyContent =
                Content.value(ValueBytes.EMPTY, "", value.content().lastModifiedMillis());
        return new StrongResult.Refused(reason, new Sibling(value.dot(), value.hlc(), emptyContent, null, List.of()));
    }

    /** Whether the results need a new record. */
    boolean isChanged() {
        return changed;
    }

    /** Whether the new record has a new value. A renewed lease only replaces itself, so full disks accept it. */
    boolean addsData() {
        return addsData;
    }

    /** Builds the new record. If nothing changed, it is the same version at a new position. */
    KeyRecord buildRecord() {
        if (version == null) {
            store(implicitTombstone(), nextTimestamp(0));
        }
        StrongState state = new StrongState(ballot, fence, baseState.receipts().with(receipts, nowMillis));
        return state.toRecord(Invariants.checkNotNull(version, "a version was just stored"), nextTimestamp(0));
    }
}
