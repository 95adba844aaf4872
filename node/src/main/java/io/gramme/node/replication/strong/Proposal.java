package io.gramme.node.replication.strong;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.RequestTag;
import io.gramme.node.store.causality.SipHash;

/**
 * One attempt of a request, as a proposer receives it.
 *
 * @param fingerprint identifies a change in all its attempts
 * @param since the change is applied only under a greater version
 * @param repeat whether another attempt may have been applied, or may still be
 */
record Proposal(StrongCommand command, long fingerprint, long since, boolean repeat) {
    /** A fixed key, because every node must compute the same fingerprint. */
    private static final SipHash HASH = SipHash.withKey(0x4772616d6d650003L, 0x7265636569707473L);

    /**
     * Equal ids with different commands are different requests. The TTL is left out, because its default may change.
     */
    static long fingerprint(RequestId id, StrongCommand command) {
        ByteSink sink = new ByteSink(64).fixed64(id.high()).fixed64(id.low());
        sink.fixed64(RequestTag.of(id, command.content()).valueHash())
                .fixed8(command.kind().code());
        sink.fixed64(command.amountOrToken())
                .varint(command.fencingToken())
                .fixed8(command.conditions().ifNoneMatchAny() ? 1 : 0);
        command.conditions().ifMatch().forEach(sink::text);
        byte[] bytes = sink.toByteArray();
        return HASH.of(bytes, 0, bytes.length);
    }

    Proposal asRepeat() {
        return new Proposal(command, fingerprint, since, true);
    }

    Proposal withSince(long version) {
        return new Proposal(command, fingerprint, version, repeat);
    }
}
