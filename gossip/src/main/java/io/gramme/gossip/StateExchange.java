package io.gramme.gossip;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Schedules full state exchanges. It periodically runs push-pull with a random live member. In every reconnect cycle,
 * it also contacts one dead member and one absent seed, so that the cluster reunites after a network partition.
 *
 * <p>Unlike memberlist, which uses seeds only at startup, an isolated member retries its seeds every second. The first
 * push-pull also happens within 5 s.
 */
final class StateExchange {
    private static final int PARALLEL_SEEDS = 3;
    /** The deadline of the first push-pull, which catches up on gossip missed while many members start together. */
    private static final int FIRST_PUSH_PULL_MILLIS = 5_000;

    /** The reconnect interval while a member of another region is dead, since replication lags until it is back. */
    private static final int REGION_RETRY_MILLIS = 5_000;

    private final LocalMember local;
    private final MemberTable members;
    private final StateMessages messages;
    /** Remembered ring members that no message has mentioned to this process yet. */
    private final Map<NodeId, Address> remembered = new LinkedHashMap<>();

    private List<Address> seeds = List.of();
    private long nextPushPullMillis = Long.MAX_VALUE;
    private long nextReconnectMillis = Long.MAX_VALUE;

    StateExchange(LocalMember local, MemberTable members, StateMessages messages) {
        this.local = local;
        this.members = members;
        this.messages = messages;
    }

    void onStart(long now, List<RememberedMember> known) {
        for (RememberedMember member : known) {
            if (remembered.size() < Bounds.MAX_MEMBERS
                    && !member.highestMarks().node().equals(local.node())) {
                remembered.put(member.highestMarks().node(), member.peerAddress());
            }
        }
        int maxDelayMillis = Math.min(FIRST_PUSH_PULL_MILLIS, local.config.pushPullMillis());
        nextPushPullMillis = now + 1 + local.random.nextInt(maxDelayMillis);
        nextReconnectMillis = now;
    }

    void setSeeds(List<Address> addresses, long now) {
        seeds = List.copyOf(addresses);
        nextReconnectMillis = Math.min(nextReconnectMillis, now);
    }

    void reconnectNow(long now) {
        nextReconnectMillis = now;
    }

    void onTick(long now) {
        if (nextPushPullMillis <= now) {
            nextPushPullMillis = now + ClusterMath.pushPullMillis(local.config, members.presentCount());
            members.pickRandom(1, member -> member.state == MemberState.ALIVE)
                    .forEach(member -> messages.startExchange(member.meta.peerAddress()));
        }
        if (nextReconnectMillis <= now) {
            reconnect();
            int intervalMillis = reconnectIntervalMillis();
            // Jitter of 10% in each direction keeps the members' cycles from synchronizing.
            nextReconnectMillis =
                    now + intervalMillis - intervalMillis / 10 + local.random.nextInt(intervalMillis / 5 + 1);
        } else if (members.isAlone() || hasDeadRemoteMember()) {
            nextReconnectMillis = Math.min(nextReconnectMillis, now + reconnectIntervalMillis());
        }
    }

    private int reconnectIntervalMillis() {
        if (members.isAlone()) {
            return local.config.seedRetryMillis();
        }
        int configuredMillis = local.config.reconnectMillis();
        return hasDeadRemoteMember() ? Math.min(configuredMillis, REGION_RETRY_MILLIS) : configuredMillis;
    }

    private boolean hasDeadRemoteMember() {
        return local.regions.hasRegions()
                && members.all().stream()
                        .anyMatch(member -> member.state == MemberState.DEAD
                                && members.isRingMember(member.node())
                                && !local.regions.isLocal(member.node()));
    }

    long dueMillis() {
        return Math.min(nextPushPullMillis, nextReconnectMillis);
    }

    private void reconnect() {
        members.pickRandom(1, this::shouldRetry).forEach(member -> messages.startExchange(member.meta.peerAddress()));
        remembered.keySet().removeIf(node -> members.get(node) != null || members.isBanned(node));
        exchangeWithRandom(new ArrayList<>(remembered.values()), 1);
        List<Address> absentSeeds = new ArrayList<>(seeds);
        absentSeeds.remove(local.meta.peerAddress());
        for (Member member : members.all()) {
            if (member.isPresent()) {
                absentSeeds.remove(member.meta.peerAddress());
            }
        }
        exchangeWithRandom(absentSeeds, members.isAlone() ? PARALLEL_SEEDS : 1);
    }

    /** The addresses of the ring members that are dead, have left, or are only remembered. */
    List<Address> absentRingMembers() {
        List<Address> absent = new ArrayList<>();
        remembered.forEach((node, address) -> {
            if (members.get(node) == null && members.isRingMember(node)) {
                absent.add(address);
            }
        });
        members.all().stream()
                .filter(member -> !member.isPresent() && members.isRingMember(member.node()))
                .forEach(member -> absent.add(member.meta.peerAddress()));
        return absent;
    }

    private boolean shouldRetry(Member member) {
        return member.state == MemberState.DEAD
                || (member.state == MemberState.LEFT && members.isRingMember(member.node()));
    }

    private void exchangeWithRandom(List<Address> candidates, int count) {
        for (int remaining = Math.min(count, candidates.size()); remaining > 0; remaining--) {
            messages.startExchange(candidates.remove(local.random.nextInt(candidates.size())));
        }
    }
}
