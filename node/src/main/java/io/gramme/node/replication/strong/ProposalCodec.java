package io.gramme.node.replication.strong;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.strong.Verdict.Decided;
import io.gramme.node.replication.strong.Verdict.Obstacle;
import io.gramme.node.replication.strong.Verdict.Undecided;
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
 * The wire format of a forwarded attempt and its verdict.
 *
 * <pre>
 * proposal = kind | flags | fingerprint (8) | since | ttl | number (8) | fence | n ETag* | content
 * verdict  = 0 obstacle open | 1 value | 2 actor (8) version number (8) | 3 refusal value | 4 since
 *          | 5 actor (8) version number (8) owner
 * value    = 0 | 1 actor (8) version content
 * </pre>
 */
final class ProposalCodec {
    private static final int REPEAT = 1;
    private static final int IF_ABSENT = 2;
    private static final int MAX_TAGS = 64;
    private static final int MAX_TAG_BYTES = 256;

    private static final int UNDECIDED = 0;
    private static final int READ = 1;
    private static final int APPLIED = 2;
    private static final int REFUSED = 3;
    private static final int TOO_LATE = 4;
    private static final int APPLIED_WITH_OWNER = 5;

    private ProposalCodec() {}

    static byte[] encode(Proposal proposal) {
        StrongCommand command = proposal.command();
        ByteSink sink = new ByteSink(128 + command.content().value().length());
        sink.raw(command.kind().code());
        sink.raw((proposal.repeat() ? REPEAT : 0) | (command.conditions().ifNoneMatchAny() ? IF_ABSENT : 0));
        sink.fixed64(proposal.fingerprint()).varint(proposal.since());
        sink.varint(command.ttlMillis()).fixed64(command.number()).varint(command.fence());
        sink.varint(command.conditions().ifMatch().size());
        command.conditions().ifMatch().forEach(sink::text);
        ContentCodec.write(command.content(), 0, sink);
        return sink.toByteArray();
    }

    static Proposal decodeProposal(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        StrongCommand.Kind kind = constant(StrongCommand.Kind.values(), StrongCommand.Kind::code, source);
        int flags = source.upTo(REPEAT | IF_ABSENT);
        long fingerprint = source.fixed64();
        long since = source.varint();
        long ttlMillis = source.varint();
        long number = source.fixed64();
        long fence = source.varint();
        List<String> tags = new ArrayList<>();
        for (int left = source.upTo(MAX_TAGS); left > 0; left--) {
            tags.add(source.text(MAX_TAG_BYTES));
        }
        Content content = ContentCodec.read(false, 0, source);
        source.end();
        Preconditions conditions = new Preconditions(tags, (flags & IF_ABSENT) != 0, false);
        StrongCommand command = new StrongCommand(kind, content, ttlMillis, number, conditions, fence);
        return new Proposal(command, fingerprint, since, (flags & REPEAT) != 0);
    }

    static byte[] encode(Verdict verdict) {
        ByteSink sink = new ByteSink(64);
        if (verdict instanceof Undecided undecided) {
            return sink.raw(UNDECIDED)
                    .raw(undecided.obstacle().code())
                    .raw(undecided.open() ? 1 : 0)
                    .toByteArray();
        }
        StrongResult result = ((Decided) verdict).result();
        if (result instanceof StrongResult.Read read) {
            writeValue(read.value(), sink.raw(READ));
        } else if (result instanceof StrongResult.Applied applied) {
            sink.raw(applied.owner().isEmpty() ? APPLIED : APPLIED_WITH_OWNER)
                    .fixed64(applied.dot().actor())
                    .varint(applied.version())
                    .fixed64(applied.number());
            if (!applied.owner().isEmpty()) {
                sink.text(applied.owner());
            }
        } else if (result instanceof StrongResult.Refused refused) {
            writeValue(refused.current(), sink.raw(REFUSED).raw(refused.reason().code()));
        } else {
            sink.raw(TOO_LATE).varint(((StrongResult.TooLate) result).since());
        }
        return sink.toByteArray();
    }

    static Verdict decodeVerdict(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        Verdict verdict = switch (source.upTo(APPLIED_WITH_OWNER)) {
            case UNDECIDED -> new Undecided(constant(Obstacle.values(), Obstacle::code, source), source.upTo(1) == 1);
            case READ -> new Decided(new StrongResult.Read(readValue(source)));
            case APPLIED -> new Decided(new StrongResult.Applied(readDot(source), source.fixed64()));
            case APPLIED_WITH_OWNER ->
                new Decided(new StrongResult.Applied(
                        readDot(source), source.fixed64(), source.text(Leases.MAX_OWNER_BYTES)));
            case REFUSED ->
                new Decided(new StrongResult.Refused(
                        constant(StrongResult.Refusal.values(), StrongResult.Refusal::code, source),
                        readValue(source)));
            default -> new Decided(new StrongResult.TooLate(source.varint(), Outcome.UNKNOWN));
        };
        source.end();
        return verdict;
    }

    static void writeValue(@Nullable Sibling value, ByteSink sink) {
        sink.raw(value == null ? 0 : 1);
        if (value != null) {
            sink.fixed64(value.dot().actor()).varint(value.hlc());
            ContentCodec.write(value.content(), value.hlc(), sink);
        }
    }

    static @Nullable Sibling readValue(ByteSource source) throws MalformedRecordException {
        if (source.upTo(1) == 0) {
            return null;
        }
        Dot dot = readDot(source);
        return new Sibling(dot, dot.counter(), ContentCodec.read(false, dot.counter(), source), null, List.of());
    }

    private static Dot readDot(ByteSource source) throws MalformedRecordException {
        long actor = source.fixed64();
        long version = source.varint();
        if (version < 1) {
            throw new MalformedRecordException("version " + version);
        }
        return new Dot(actor, version);
    }

    static <E> E constant(E[] all, ToIntFunction<E> codeOf, ByteSource source) throws MalformedRecordException {
        int code = source.raw();
        for (E each : all) {
            if (codeOf.applyAsInt(each) == code) {
                return each;
            }
        }
        throw new MalformedRecordException("unknown code " + code);
    }
}
