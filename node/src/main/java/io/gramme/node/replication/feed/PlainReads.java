package io.gramme.node.replication.feed;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A feed's reads of keys that are not strong. Confined to the feed's event loop.
 *
 * <p>Siblings that together exceed the largest record of most owners never reach a majority, and would stop the feed until a client
 * resolves them. The feed therefore delivers the merge of all owners for such a key. A later majority may lack some of
 * those versions, so its read counts only if it covers them. Their holder may never return, so the connection then
 * ends after a few reads: only a new one may go backwards.
 */
final class PlainReads {
    private static final RequestFailure NOT_COVERED = RequestFailure.of(
            RequestFailure.Reason.QUORUM_FAILED,
            Outcome.NONE,
            "the owners of an oversized key lack a version that the feed has delivered; resume from the last cursor");

    private final FeedPorts ports;
    private final Feed feed;

    /** The contexts read from unresolved keys. The disks bound their number, because each exceeds a whole record. */
    private final Map<Key, CausalContext> oversized = new HashMap<>();

    PlainReads(FeedPorts ports, Feed feed) {
        this.ports = ports;
        this.feed = feed;
    }

    /** @param isStalled whether earlier reads have failed or missed a version, possibly because the key is oversized */
    void read(Key key, boolean isStalled, Consumer<StateRead.Result> onResult) {
        if (!isStalled) {
            readMajority(key, onResult, () -> onResult.accept(new StateRead.Failed(NOT_COVERED)));
            return;
        }
        execute(key, true, result -> {
            if (result instanceof StateRead.Read read && goesBackwards(key, read)) {
                feed.fail(NOT_COVERED);
            } else if (result instanceof StateRead.Read read && read.isOversized()) {
                oversized.put(key, read.state().context());
                onResult.accept(read);
            } else {
                readMajority(key, onResult, () -> feed.fail(NOT_COVERED));
            }
        });
    }

    private void readMajority(Key key, Consumer<StateRead.Result> onResult, Runnable onBackwards) {
        execute(key, false, result -> {
            if (result instanceof StateRead.Read read) {
                if (goesBackwards(key, read)) {
                    onBackwards.run();
                    return;
                }
                oversized.remove(key);
            }
            onResult.accept(result);
        });
    }

    private boolean goesBackwards(Key key, StateRead.Read read) {
        CausalContext earlier = oversized.get(key);
        return earlier != null && !read.state().context().covers(earlier);
    }

    private void execute(Key key, boolean fromAllOwners, Consumer<StateRead.Result> onResult) {
        ports.coordinator()
                .execute(new StateRead(key, fromAllOwners, KeyReads.DEADLINE, new RequestTimeline()), onResult);
    }
}
