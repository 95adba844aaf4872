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
    private static final int SETTLING_MILLIS = 5_000;

    /** The reconnect interval while a member of another region is dead, since replication lags until it is back. */
    private static final int REGION_RETRY_MILLIS = 5_000;

    private final Local local;
    private final MemberTable members;
    private final StateMessages messages;
    /** Remembered ring members that no message has mentioned to this process yet. */
    private final Map<NodeId, Address> remembered = new LinkedHashMap<>();

    private List<Address> seeds = List.of();
    private long pushPullMillis = Long.MAX_VALUE;
    private long reconnectMillis = Long.MAX_VALUE;

    StateExchange(Local local, MemberTable members, StateMessages messages) {
        this.local = local;
        this.members = members;
        this.messages = messages;
    }

    void onStart(long now, List<RememberedMember> known) {
        for (RememberedMember one : known) {
            if (remembered.size() < Bounds.MEMBERS && !one.greatest().node().equals(local.node())) {
                remembered.put(one.greatest().node(), one.peer());
            }
        }
        int settling = Math.min(SETTLING_MILLIS, local.config.pushPullMillis());
        pushPullMillis = now + 1 + local.random.nextInt(settling);
        reconnectMillis = now;
    }

    void seeds(List<Address> addresses, long now) {
        seeds = List.copyOf(addresses);
        reconnectMillis = Math.min(reconnectMillis, now);
    }

    void reconnectNow(long now) {
        reconnectMillis = now;
    }

    void onTick(long now) {
        if (pushPullMillis <= now) {
            pushPullMillis = now + ClusterMath.pushPullMillis(local.config, members.size());
            members.pick(1, member -> member.state == MemberState.ALIVE)
                    .forEach(member -> messages.exchange(member.meta.peer()));
        }
        if (reconnectMillis <= now) {
            reconnect();
            int interval = reconnectIntervalMillis();
            // Jitter of 10% in each direction keeps the members' cycles from synchronizing.
            reconnectMillis = now + interval - interval / 10 + local.random.nextInt(interval / 5 + 1);
        } else if (members.isAlone() || missesAnotherRegion()) {
            reconnectMillis = Math.min(reconnectMillis, now + reconnectIntervalMillis());
        }
    }

    private int reconnectIntervalMillis() {
        if (members.isAlone()) {
            return local.config.seedRetryMillis();
        }
        int configured = local.config.reconnectMillis();
        return missesAnotherRegion() ? Math.min(configured, REGION_RETRY_MILLIS) : configured;
    }

    private boolean missesAnotherRegion() {
        return local.regions.hasRegions()
                && members.all().stream()
                        .anyMatch(member -> member.state == MemberState.DEAD
                                && members.isRingMember(member.node())
                                && !local.regions.isLocal(member.node()));
    }

    long dueMillis() {
        return Math.min(pushPullMillis, reconnectMillis);
    }

    private void reconnect() {
        members.pick(1, this::shouldRetry).forEach(member -> messages.exchange(member.meta.peer()));
        remembered.keySet().removeIf(node -> members.get(node) != null || members.isBanned(node));
        tryRandom(new ArrayList<>(remembered.values()), 1);
        List<Address> absent = new ArrayList<>(seeds);
        absent.remove(local.meta.peer());
        for (Member member : members.all()) {
            if (member.isPresent()) {
                absent.remove(member.meta.peer());
            }
        }
        tryRandom(absent, members.isAlone() ? PARALLEL_SEEDS : 1);
    }

    private boolean shouldRetry(Member member) {
        return member.state == MemberState.DEAD
                || (member.state == MemberState.LEFT && members.isRingMember(member.node()));
    }

    private void tryRandom(List<Address> candidates, int count) {
        for (int left = Math.min(count, candidates.size()); left > 0; left--) {
            messages.exchange(candidates.remove(local.random.nextInt(candidates.size())));
        }
    }
}
