package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.relay.RelayedWrite;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/** The version that a client's write created, or that an earlier attempt of it did. Turns the quorum into a result. */
final class ClientVersion implements Replication.Subject {
    private final ClientWrite write;
    private final KeyRecord record;
    private final Dot dot;
    private final CausalContext context;
    private final boolean isDuplicate;
    /** Created only in a cluster of several regions. */
    private @Nullable RelayedWrite relayed;

    /** @param context the context to return to the client */
    ClientVersion(ClientWrite write, KeyRecord record, Dot dot, CausalContext context, boolean isDuplicate) {
        this.isDuplicate = isDuplicate;
        this.write = write;
        this.record = record;
        this.dot = dot;
        this.context = context;
    }

    @Override
    public Shard shard() {
        return write.shard();
    }

    @Override
    public ShardStore store() {
        return write.store();
    }

    @Override
    public Key key() {
        return write.key();
    }

    @Override
    public KeyRecord record() {
        return record;
    }

    @Override
    public WriteKind kind() {
        return WriteKind.FOREGROUND;
    }

    @Override
    public RequestTimeline phases() {
        return write.request().timeline();
    }

    @Override
    public long slowAtNanos() {
        return write.slowAtNanos();
    }

    @Override
    public long deadlineNanos() {
        return write.deadlineNanos();
    }

    /** Relays under the newest ring, because a region may have been added while the write was reading a quorum. */
    @Override
    public void onRoute(Route route, ValueBytes wire) {
        Ring newest = shard().ports.views().current().ring();
        if (relayed == null && newest != null && newest.regions().isMultiRegion()) {
            relayed = new RelayedWrite(write.relays(), write.request(), write.regions(), write.deadlineNanos());
        }
        if (relayed != null) {
            boolean outdated = newest != null && newest.epoch().isAfter(route.epoch());
            relayed.send(
                    outdated ? Invariants.checkNotNull(shard().route(route.partition()), "a ring is known") : route,
                    wire.toByteArray());
        }
    }

    @Override
    public void onQuorum(QuorumResult result, Replication.Round round) {
        WriteResult localResult = resultOf(result, round);
        if (relayed != null && localResult instanceof WriteResult.Written written) {
            relayed.complete(written, round.route(), write.onResult());
        } else {
            write.onResult().accept(localResult);
        }
        write.onLocalEnd().run();
    }

    private WriteResult resultOf(QuorumResult result, Replication.Round round) {
        if (result.failure() != null) {
            shard().ports.metrics().quorumMissed(write.request().operation(), Failures.missReasonOf(result));
            return Failures.quorumMissed(result, round.core().replicas(), round.route());
        }
        LiveView view = write.appliedMillis() != 0
                ? DocumentRenderer.view(record, write.appliedMillis())
                : shard().liveView(record, write.bucket());
        boolean returnBody = write.request().options().returnBody();
        // The current ETag would let the client's next condition pass over writes that it has not seen.
        boolean hidesEtag = isDuplicate && !returnBody && !view.isNotFound();
        return new WriteResult.Written(
                dot,
                returnBody ? record.context() : context,
                hidesEtag ? LiveView.etagOf(dot) : view.etag(),
                returnBody ? view : null,
                round.core().achievedQuorum(round.route().epoch()));
    }
}
