package io.gramme.chaos.strong;

import io.gramme.history.StrongCall;
import io.gramme.history.StrongReply;
import io.gramme.history.StrongReply.Status;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** One request in two forms: as a node executes it, and as the checker's model sees it. */
record ModeledRequest(StrongCommand command, StrongCall call) {
    static final ModeledRequest GET = new ModeledRequest(StrongCommand.GET, StrongCall.get());
    static final ModeledRequest SETTLE = new ModeledRequest(StrongCommand.SETTLE, StrongCall.get());
    static final ModeledRequest DELETE = new ModeledRequest(StrongCommand.DELETE, StrongCall.delete());

    /** Follows the unique name in a value. The history omits it. */
    private static final char PADDING = '.';

    static ModeledRequest put(String name, int paddingLength, long ttlMillis) {
        ValueBytes value = ValueBytes.of(name + String.valueOf(PADDING).repeat(paddingLength));
        return new ModeledRequest(
                StrongCommand.put(Content.value(value, "text/plain", 0), ttlMillis), StrongCall.put(name));
    }

    static ModeledRequest add(long amount, long ttlMillis) {
        return new ModeledRequest(StrongCommand.add(amount, ttlMillis), StrongCall.add(amount));
    }

    static ModeledRequest acquire(String owner, long ttlMillis) {
        return new ModeledRequest(StrongCommand.acquire(owner, ttlMillis), StrongCall.acquire(owner, StrongCall.NEVER));
    }

    static ModeledRequest renew(long token, long ttlMillis) {
        return new ModeledRequest(StrongCommand.renew(token, ttlMillis), StrongCall.renew(token, StrongCall.NEVER));
    }

    static ModeledRequest release(long token) {
        return new ModeledRequest(StrongCommand.release(token), StrongCall.release(token));
    }

    ModeledRequest ifAbsent() {
        return new ModeledRequest(
                command.withConditions(new Preconditions(List.of(), true, false), 0), call.ifAbsent());
    }

    ModeledRequest ifPresent() {
        return new ModeledRequest(
                command.withConditions(new Preconditions(List.of("*"), false, false), 0), call.ifPresent());
    }

    ModeledRequest ifMatch(Dot version) {
        Preconditions match = new Preconditions(List.of(LiveView.etagOf(version)), false, false);
        return new ModeledRequest(command.withConditions(match, 0), call.ifVersion(version.counter()));
    }

    ModeledRequest fenced(long token) {
        return new ModeledRequest(command.withConditions(command.conditions(), token), call.withFencingToken(token));
    }

    /** The time for which the server keeps the value or lease, or 0 if it does not expire. */
    long lifetimeMillis() {
        return command.ttlMillis() + (isLease() ? Leases.GRACE_MILLIS : 0);
    }

    boolean isLease() {
        return command.kind() == StrongCommand.Kind.ACQUIRE || command.kind() == StrongCommand.Kind.RENEW;
    }

    /** Translates a read, a change or a refusal for the model. */
    StrongReply reply(StrongResult result) {
        if (result instanceof StrongResult.Applied applied) {
            return switch (command.kind()) {
                case ADD -> StrongReply.value(Long.toString(applied.sumOrToken()), applied.version());
                case ACQUIRE -> StrongReply.applied(applied.sumOrToken());
                default -> StrongReply.applied(applied.version());
            };
        }
        if (result instanceof StrongResult.Read read) {
            Sibling value = read.value();
            if (value == null) {
                return StrongReply.absent();
            }
            return Leases.isLease(value.content())
                    ? lockHeld(value.content())
                    : StrongReply.value(withoutPadding(value.content()), value.hlc());
        }
        return refusal((StrongResult.Refused) result);
    }

    /** A refusal from a receipt describes the key as it is now, which may meet the condition that it exists. */
    private StrongReply refusal(StrongResult.Refused refused) {
        Status status = Status.valueOf(refused.reason().name());
        Sibling current = refused.current();
        if (current != null && status == Status.LOCK_HELD && Leases.isLease(current.content())) {
            return lockHeld(current.content());
        }
        return current != null && status == Status.PRECONDITION_FAILED && call.expected() != StrongCall.PRESENT
                ? StrongReply.versionMismatch(current.hlc())
                : StrongReply.refused(status);
    }

    private static StrongReply lockHeld(Content lease) {
        return StrongReply.lockHeld(Leases.owner(lease), Leases.token(lease));
    }

    private static String withoutPadding(Content content) {
        String text = new String(content.value().toByteArray(), StandardCharsets.UTF_8);
        int paddingIndex = text.indexOf(PADDING);
        return paddingIndex < 0 ? text : text.substring(0, paddingIndex);
    }
}
