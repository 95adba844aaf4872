package io.gramme.node.replication.strong;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.replication.strong.ProposalOutcome.Decided;
import io.gramme.node.replication.strong.ProposalOutcome.Undecided;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ContentCodec;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The wire format of a forwarded attempt and its outcome.
 *
 * <pre>
 * proposal = kind | flags | fingerprint (8) | since | ttl | number (8) | fence | n ETag* | content | [start by (8)]
 * verdict  = 0 obstacle open | 1 value | 2 actor (8) version number (8) | 3 refusal value | 4 since
 *          | 5 actor (8) version number (8) owner | 6 since | 7 timestamp fence token deleted value
 * value    = 0 | 1 actor (8) version content
 * </pre>
 */
final class ProposalCodec {
    private static final int REPEAT = 1;
    private static final int IF_ABSENT = 2;
    /** Needs {@link io.gramme.ring.FeatureLevel#OVERSIZE_PUTS}. */
    private static final int RESTORE = 4;

    /** Needs {@link io.gramme.ring.FeatureLevel#DEADLINES}. */
    private static final int START_TIME = 8;

    private static final int MAX_TAGS = 64;
    private static final int MAX_TAG_BYTES = 256;

    private static final int UNDECIDED = 0;
    private static final int READ = 1;
    private static final int APPLIED = 2;
    private static final int REFUSED = 3;
    private static final int TOO_LATE = 4;
    private static final int APPLIED_WITH_OWNER = 5;
    /** Needs {@link io.gramme.ring.FeatureLevel#UNMARKED_COPIES}. */
    private static final int TOO_LATE_UNKNOWN = 6;

    /** The result of a feed's read, which only nodes at feature level 5 request. */
    private static final int STATE = 7;

    private ProposalCodec() {}

    /** @param startByMillis the time on the receiver's clock from which it must not create a version, or 0 for none */
    static byte[] encode(Proposal proposal, long startByMillis) {
        StrongCommand command = proposal.command();
        ByteSink sink = new ByteSink(128 + command.content().value().length());
        sink.fixed8(command.kind().code());
        sink.fixed8((proposal.repeat() ? REPEAT : 0)
                | (command.conditions().ifNoneMatchAny() ? IF_ABSENT : 0)
                | (command.restore() ? RESTORE : 0)
                | (startByMillis != 0 ? START_TIME : 0));
        sink.fixed64(proposal.fingerprint()).varint(proposal.since());
        sink.varint(command.ttlMillis()).fixed64(command.amountOrToken()).varint(command.fencingToken());
        sink.varint(command.conditions().ifMatch().size());
        command.conditions().ifMatch().forEach(sink::text);
        ContentCodec.write(command.content(), 0, sink);
        return (startByMillis == 0 ? sink : sink.fixed64(startByMillis)).toByteArray();
    }

    /** A decoded attempt, with its start time or 0. */
    record Forwarded(Proposal proposal, long startByMillis) {}

    static Forwarded decodeProposal(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        StrongCommand.Kind kind = readEnum(StrongCommand.Kind.values(), StrongCommand.Kind::code, source);
        int flags = source.boundedInt(REPEAT | IF_ABSENT | RESTORE | START_TIME);
        long fingerprint = source.fixed64();
        long since = source.varint();
        long ttlMillis = source.varint();
        long number = source.fixed64();
        long fence = source.varint();
        List<String> tags = new ArrayList<>();
        for (int remaining = source.boundedInt(MAX_TAGS); remaining > 0; remaining--) {
            tags.add(source.text(MAX_TAG_BYTES));
        }
        Content content = ContentCodec.read(false, 0, source);
        long startByMillis = (flags & START_TIME) == 0 ? 0 : source.fixed64();
        source.requireEnd();
        Preconditions conditions = new Preconditions(tags, (flags & IF_ABSENT) != 0, false);
        StrongCommand command =
                new StrongCommand(kind, content, ttlMillis, number, conditions, fence, (flags & RESTORE) != 0);
        return new Forwarded(new Proposal(command, fingerprint, since, (flags & REPEAT) != 0), startByMillis);
    }

    static byte[] encode(ProposalOutcome outcome) {
        ByteSink sink = new ByteSink(64);
        if (outcome instanceof Undecided undecided) {
            return sink.fixed8(UNDECIDED)
                    .fixed8(undecided.cause().code())
                    .fixed8(undecided.mayBeApplied() ? 1 : 0)
                    .toByteArray();
        }
        StrongResult result = ((Decided) outcome).result();
        if (result instanceof StrongResult.Read read) {
            writeValue(read.value(), sink.fixed8(READ));
        } else if (result instanceof StrongResult.State state) {
            Sibling version = state.version();
            sink.fixed8(STATE).varint(state.timestamp()).varint(state.fence()).varint(state.lockToken());
            writeValue(version, sink.fixed8(version != null && version.content().tombstone() ? 1 : 0));
        } else if (result instanceof StrongResult.Applied applied) {
            sink.fixed8(applied.owner().isEmpty() ? APPLIED : APPLIED_WITH_OWNER)
                    .fixed64(applied.dot().actor())
                    .varint(applied.version())
                    .fixed64(applied.sumOrToken());
            if (!applied.owner().isEmpty()) {
                sink.text(applied.owner());
            }
        } else if (result instanceof StrongResult.Refused refused) {
            writeValue(
                    refused.current(),
                    sink.fixed8(REFUSED).fixed8(refused.reason().code()));
        } else {
            StrongResult.OutsideReceiptWindow tooLate = (StrongResult.OutsideReceiptWindow) result;
            sink.fixed8(tooLate.outcome() == Outcome.NONE ? TOO_LATE : TOO_LATE_UNKNOWN)
                    .varint(tooLate.since());
        }
        return sink.toByteArray();
    }

    static ProposalOutcome decodeOutcome(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        ProposalOutcome outcome = switch (source.boundedInt(STATE)) {
            case UNDECIDED -> new Undecided(readEnum(Cause.values(), Cause::code, source), source.boundedInt(1) == 1);
            case READ -> new Decided(new StrongResult.Read(readValue(source)));
            case STATE -> new Decided(readState(source));
            case APPLIED -> new Decided(new StrongResult.Applied(readDot(source), source.fixed64()));
            case APPLIED_WITH_OWNER ->
                new Decided(new StrongResult.Applied(
                        readDot(source), source.fixed64(), source.text(Leases.MAX_OWNER_BYTES)));
            case REFUSED ->
                new Decided(new StrongResult.Refused(
                        readEnum(StrongResult.Refusal.values(), StrongResult.Refusal::code, source),
                        readValue(source)));
            case TOO_LATE -> new Decided(new StrongResult.OutsideReceiptWindow(source.varint(), Outcome.NONE));
            default -> new Decided(new StrongResult.OutsideReceiptWindow(source.varint(), Outcome.UNKNOWN));
        };
        source.requireEnd();
        return outcome;
    }

    private static StrongResult.State readState(ByteSource source) throws MalformedRecordException {
        long timestamp = source.varint();
        long fence = source.varint();
        long lockToken = source.varint();
        return new StrongResult.State(readVersion(source.boundedInt(1) == 1, source), timestamp, fence, lockToken);
    }

    static void writeValue(@Nullable Sibling value, ByteSink sink) {
        sink.fixed8(value == null ? 0 : 1);
        if (value != null) {
            sink.fixed64(value.dot().actor()).varint(value.hlc());
            ContentCodec.write(value.content(), value.hlc(), sink);
        }
    }

    static @Nullable Sibling readValue(ByteSource source) throws MalformedRecordException {
        return readVersion(false, source);
    }

    private static @Nullable Sibling readVersion(boolean tombstone, ByteSource source) throws MalformedRecordException {
        if (source.boundedInt(1) == 0) {
            return null;
        }
        Dot dot = readDot(source);
        return new Sibling(dot, dot.counter(), ContentCodec.read(tombstone, dot.counter(), source), null, List.of());
    }

    private static Dot readDot(ByteSource source) throws MalformedRecordException {
        long actor = source.fixed64();
        long version = source.varint();
        if (version < 1) {
            throw new MalformedRecordException("version " + version);
        }
        return new Dot(actor, version);
    }

    static <E> E readEnum(E[] values, ToIntFunction<E> codeOf, ByteSource source) throws MalformedRecordException {
        int code = source.fixed8();
        for (E candidate : values) {
            if (codeOf.applyAsInt(candidate) == code) {
                return candidate;
            }
        }
        throw new MalformedRecordException("unknown code " + code);
    }
}
