package io.gramme.node.cluster.membership;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.ClusterMessage.HashKeysReply;
import io.gramme.node.cluster.transport.ClusterMessage.HashKeysRequest;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the hash keys that all replicas share. Initial members derive them from the cluster secret. A node that joins
 * later requests them from the members, because the secret may have been rotated since. Confined to the control loop.
 */
public final class HashKeySource {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final long RETRY_MILLIS = 500;
    /**
     * How many rounds to wait for a member that has the keys if others run an earlier release. That release cannot send
     * its keys, and a member that does not respond may be gone permanently.
     */
    private static final int MAX_UNSUPPORTED_ROUNDS = 5;

    private final ClusterSecret secret;
    private final Transport control;
    private final Timers timers;
    private final Function<Ring, List<NodeId>> otherMembers;
    private Optional<byte[]> stored;
    private @Nullable Search search;
    private boolean stopped;

    /**
     * Starts serving key requests from peers.
     *
     * @param self this node's id
     * @param stored the keys on this node's disk, if any
     */
    public HashKeySource(ClusterSecret secret, Transport control, Timers timers, NodeId self, Optional<byte[]> stored) {
        this.secret = secret;
        this.control = control;
        this.timers = timers;
        this.stored = stored;
        this.otherMembers = ring -> ring.members().all().stream()
                .filter(member -> member.state() != MemberState.LOST)
                .map(Member::id)
                .filter(id -> !id.equals(self))
                .toList();
        control.handle(
                HashKeysRequest.class,
                (request, responder) -> this.stored.ifPresentOrElse(
                        keys -> responder.reply(new HashKeysReply(keys)),
                        () -> responder.refuse(new NotServed(Reason.NOT_READY))));
    }

    /**
     * Passes the cluster's keys to {@code onFound} once, as soon as they are known. Until then, call this with every
     * newer ring, so that the search does not wait for members that have left.
     */
    public void find(Ring ring, Consumer<byte[]> onFound) {
        Search current = search;
        if (current != null) {
            current.ring = ring;
        } else {
            search = new Search(ring, onFound);
            search.query();
        }
    }

    /** Cancels the search. */
    public void stop() {
        stopped = true;
    }

    /** Queries all members repeatedly and uses the first keys that it receives. */
    private final class Search {
        private final boolean amongInitialMembers;
        private final Consumer<byte[]> onFound;
        private Ring ring;
        /** The number of rounds in which a member did not understand the request because it runs an earlier release. */
        private int unsupportedRounds;

        Search(Ring ring, Consumer<byte[]> onFound) {
            this.ring = ring;
            this.onFound = onFound;
            this.amongInitialMembers = ring.epoch().equals(Epoch.FIRST);
        }

        void query() {
            List<NodeId> members = otherMembers.apply(ring);
            if (stored.isPresent()) {
                onFound.accept(stored.get());
            } else if (!secret.isSet() || members.isEmpty()) {
                derive();
            } else {
                ScatterGather.<NodeId, Optional<Reason>>queryEach(
                        members,
                        (member, reply) -> control.request(
                                member,
                                new HashKeysRequest(),
                                TIMEOUT_MILLIS,
                                outcome -> reply.accept(handleOutcome(outcome))),
                        this::onRoundFinished);
            }
        }

        private void derive() {
            complete(secret.treeKey(ring.shape().cluster()));
        }

        private void complete(byte[] keys) {
            if (stored.isEmpty() && !stopped) {
                stored = Optional.of(keys);
                onFound.accept(keys);
            }
        }

        /** Returns the reason for a member's refusal; empty if it sent the keys or did not respond. */
        private Optional<Reason> handleOutcome(PeerOutcome outcome) {
            if (outcome instanceof HashKeysReply reply) {
                complete(reply.keys());
            }
            Optional<Reason> reason =
                    outcome instanceof Failure.Refused refused && refused.refusal() instanceof NotServed notServed
                            ? Optional.of(notServed.reason())
                            : Optional.empty();
            if (amongInitialMembers && reason.equals(Optional.of(Reason.NOT_READY))) {
                // Initial members can derive the keys, so they need not wait for one that is down.
                derive();
            }
            return reason;
        }

        private void onRoundFinished(List<Optional<Reason>> refusals) {
            boolean anyUnsupported = refusals.stream()
                    .anyMatch(refused ->
                            refused.filter(HashKeySource::isUnsupported).isPresent());
            unsupportedRounds += anyUnsupported ? 1 : 0;
            boolean noMemberHasKeys = refusals.stream()
                    .allMatch(refusal -> refusal.filter(reason -> reason == Reason.NOT_READY || isUnsupported(reason))
                            .isPresent());
            if (noMemberHasKeys || unsupportedRounds >= MAX_UNSUPPORTED_ROUNDS) {
                derive();
            } else if (stored.isEmpty() && !stopped) {
                timers.schedule(RETRY_MILLIS, this::query);
            }
        }
    }

    private static boolean isUnsupported(Reason reason) {
        return reason == Reason.UNSUPPORTED || reason == Reason.MALFORMED;
    }
}
