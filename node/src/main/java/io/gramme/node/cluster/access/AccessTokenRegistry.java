package io.gramme.node.cluster.access;

import io.gramme.common.text.Redaction;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import io.gramme.node.cluster.access.AccessTokenTable.Line;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import io.gramme.node.cluster.metadata.MetadataReplicator;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensPush;
import io.gramme.node.cluster.transport.AccessTokenMessage.AccessTokensReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's access tokens: those in its configuration, and those created at runtime, which a {@link MetadataMap}
 * stores and replicates. Publishes a {@link AccessTokenTable} to every shard. Confined to the control loop.
 */
public final class AccessTokenRegistry implements AccessTokenEditor {
    /** The gossip announcement kind for tokens. Must never change. */
    private static final int ANNOUNCEMENT = 1;

    /** Maximum stored length of a creator's name, because a certificate's subject can be long. */
    private static final int MAX_CREATOR_LENGTH = 64;

    private final Clock clock;
    private final List<SerialExecutor> loops;
    private final Map<AccessTokenHash, AccessTokenState> configured = new HashMap<>();
    private final List<Page> pages = new ArrayList<>();
    private final MetadataMap<AccessTokenHash, AccessTokenEntry> map;
    /** The runtime state of each token, including its rate limit usage. */
    private Map<AccessTokenHash, AccessTokenState> known = new HashMap<>();

    private boolean behind;

    /** One shard's snapshot. Confined to that shard's event loop. */
    private static final class Page implements Supplier<AccessTokenTable> {
        private AccessTokenTable table;

        Page(AccessTokenTable table) {
            this.table = table;
        }

        @Override
        public AccessTokenTable get() {
            return table;
        }
    }

    /**
     * @param tokens the configured tokens
     * @param stored the cell's contents at startup
     * @param member whether this data directory belongs to a ring member. If it has no cell, it comes from a release
     *     without runtime tokens, and the cluster may have created some since
     */
    public AccessTokenRegistry(MetadataMap.Ports ports, List<Token> tokens, Optional<byte[]> stored, boolean member) {
        this.clock = ports.clock();
        this.loops = ports.loops();
        this.behind = member;
        configure(tokens);
        Optional<byte[]> held =
                stored.isEmpty() && member ? Optional.of(AccessTokenCodec.encode(new TreeMap<>())) : stored;
        map = new MetadataMap<>(ports, new AccessTokenRules(clock, this::publish), held);
        AccessTokenTable first = table(map.entries());
        loops.forEach(loop -> pages.add(new Page(first)));
    }

    /**
     * Replaces the configured tokens. Unchanged tokens keep their rate limit usage.
     *
     * @return {@code false}, with nothing changed, if this would turn authentication off
     */
    public boolean reconfigure(List<Token> tokens) {
        if (tokens.isEmpty() && !configured.isEmpty() && map.entries().isEmpty()) {
            return false;
        }
        configure(tokens);
        publish(map.entries());
        return true;
    }

    private void configure(List<Token> tokens) {
        Map<AccessTokenHash, AccessTokenState> before = new HashMap<>(configured);
        configured.clear();
        for (Token token : tokens) {
            AccessTokenSpec spec = new AccessTokenSpec(
                    token.name(), EnumSet.copyOf(token.allow()), token.buckets(), token.requests(), token.bytes());
            AccessTokenHash hash = AccessTokenHash.ofHex(token.sha256());
            AccessTokenState same = before.get(hash);
            configured.put(hash, same != null && same.spec().equals(spec) ? same : new AccessTokenState(spec, 0));
        }
    }

    /** Returns the snapshots that a shard uses to authorize requests. Read them on that shard's event loop. */
    public Supplier<AccessTokenTable> tables(int shard) {
        return pages.get(shard);
    }

    /** The replicated metadata map of the tokens. */
    public MetadataMap<?, ?> map() {
        return map;
    }

    /** Describes how the map is replicated. While this node may be stale, it accepts only configured tokens. */
    public MetadataReplicator.Kind<?> kind() {
        return new MetadataReplicator.Kind<>(
                ANNOUNCEMENT, AccessTokensPush.class, AccessTokensPush::new, AccessTokensReply::new, this::onBehind);
    }

    private void onBehind(boolean now) {
        if (behind != now) {
            behind = now;
            publish(map.entries());
        }
    }

    private void publish(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        AccessTokenTable table = table(entries);
        for (int shard = 0; shard < pages.size(); shard++) {
            Page page = pages.get(shard);
            loops.get(shard).execute(() -> page.table = table);
        }
    }

    private AccessTokenTable table(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        Map<AccessTokenHash, AccessTokenState> before = known;
        known = new HashMap<>();
        Map<AccessTokenHash, Line> lines = new HashMap<>();
        // If this node knows that the cluster has no runtime tokens, requests need not wait.
        boolean waits = behind && !(entries.isEmpty() && map.isInformed());
        entries.forEach((hash, entry) -> {
            AccessTokenState same = before.get(hash);
            AccessTokenState token = same == null ? new AccessTokenState(entry.spec(), entry.expiresMillis()) : same;
            known.put(hash, token);
            AccessTokenStatus status = status(entry);
            lines.put(
                    hash,
                    new Line(
                            token,
                            waits && status == AccessTokenStatus.GOOD ? AccessTokenStatus.NOT_YET_KNOWN : status));
        });
        configured.forEach((hash, token) -> lines.put(hash, new Line(token, AccessTokenStatus.GOOD)));
        return new AccessTokenTable(lines, lines.isEmpty(), waits);
    }

    private AccessTokenStatus status(AccessTokenEntry entry) {
        if (entry.isRevoked()) {
            return AccessTokenStatus.REVOKED;
        }
        return isConfigured(entry.spec().name()) ? AccessTokenStatus.REPLACED : AccessTokenStatus.GOOD;
    }

    private boolean isConfigured(String name) {
        return configured.values().stream().anyMatch(token -> token.name().equals(name));
    }

    @Override
    public List<Listed> list() {
        long now = clock.wallMillis();
        Stream<Listed> ofFile = configured.values().stream()
                .map(token -> new Listed(token.spec(), true, "", 0, 0, AccessTokenStatus.GOOD, token.lastUsedMillis()));
        Stream<Listed> created = map.entries().entrySet().stream()
                .filter(one -> !one.getValue().isRevoked())
                .map(one -> listed(one.getKey(), one.getValue(), now));
        return Stream.concat(ofFile, created)
                .sorted(Comparator.comparing((Listed one) -> one.spec().name()).thenComparing(Listed::createdMillis))
                .toList();
    }

    private Listed listed(AccessTokenHash hash, AccessTokenEntry entry, long now) {
        AccessTokenState token = known.get(hash);
        return new Listed(
                entry.spec(),
                false,
                entry.createdBy(),
                entry.createdMillis(),
                entry.expiresMillis(),
                entry.isExpired(now) ? AccessTokenStatus.EXPIRED : status(entry),
                token == null ? 0 : token.lastUsedMillis());
    }

    @Override
    public void create(
            AccessTokenHash hash,
            AccessTokenSpec spec,
            long lifetimeMillis,
            AccessTokenCreator maker,
            Consumer<Edited> onEdited) {
        Refused early = validate(spec, lifetimeMillis);
        if (early != null) {
            onEdited.accept(early);
            return;
        }
        map.edit(map.entries(), reach -> {
            if (reach.waiting()) {
                onEdited.accept(
                        new Refused(Reason.NO_ROOM, "this node's disk is full; send the request to another node"));
                return;
            }
            // Authorize the caller against the state just merged from the peers.
            map.whenApplied(() -> {
                Refused late = checkAllowed(reach, maker);
                late = late == null ? validate(spec, lifetimeMillis) : late;
                if (late == null) {
                    make(hash, spec, lifetimeMillis, maker.name(), onEdited);
                } else {
                    onEdited.accept(late);
                }
            });
        });
    }

    private static @Nullable Refused checkAllowed(ReplicationResult reach, AccessTokenCreator maker) {
        if (!reach.majority()) {
            return new Refused(
                    Reason.NO_MAJORITY,
                    "creating a token requires a majority of the nodes; unreachable from this node: "
                            + String.join(", ", reach.pending()));
        }
        return maker.isValid().getAsBoolean()
                ? null
                : new Refused(Reason.CONFLICT, "the caller is no longer authorized, according to other nodes");
    }

    private @Nullable Refused validate(AccessTokenSpec spec, long lifetimeMillis) {
        List<AccessTokenEntry> live = live();
        if (isFirst() && !spec.administers()) {
            return new Refused(
                    Reason.NO_ADMIN_LEFT,
                    "the first token locks out all clients without a token, so it must allow admin on all"
                            + " buckets; create an admin token for yourself first");
        }
        if (isFirst() && lifetimeMillis > 0) {
            return new Refused(
                    Reason.NO_ADMIN_LEFT,
                    "the first token locks out all clients without a token, even after it expires, so it"
                            + " must not expire; create it without expires");
        }
        if (isConfigured(spec.name())
                || live.stream().anyMatch(one -> one.spec().name().equals(spec.name()))) {
            return new Refused(Reason.CONFLICT, "token " + spec.name() + " already exists");
        }
        return live.size() < AccessTokenRules.MAX_LIVE
                ? null
                : new Refused(Reason.CONFLICT, "the limit of " + live.size() + " tokens is reached");
    }

    private boolean isFirst() {
        return configured.isEmpty() && map.entries().isEmpty();
    }

    private List<AccessTokenEntry> live() {
        long now = clock.wallMillis();
        return map.entries().values().stream()
                .filter(entry -> entry.isLive(now))
                .toList();
    }

    private void make(
            AccessTokenHash hash, AccessTokenSpec spec, long lifetimeMillis, String by, Consumer<Edited> onEdited) {
        boolean first = isFirst();
        long now = clock.wallMillis();
        long expires = lifetimeMillis == 0 ? 0 : now + lifetimeMillis;
        String maker = by.substring(0, Math.min(by.length(), MAX_CREATOR_LENGTH));
        SortedMap<AccessTokenHash, AccessTokenEntry> next = map.copy();
        next.put(hash, new AccessTokenEntry(spec, maker, map.stamp(), expires, 0));
        map.edit(AccessTokenRules.bounded(next, now), reach -> {
            AccessTokenEntry entry = map.entries().get(hash);
            onEdited.accept(
                    entry == null || entry.isRevoked()
                            ? new Refused(Reason.CONFLICT, "the token was revoked concurrently")
                            : new Done(first, expires, reach));
        });
    }

    @Override
    public void revoke(String name, boolean force, Consumer<Edited> onEdited) {
        SortedMap<AccessTokenHash, AccessTokenEntry> next = map.copy();
        long stamp = map.stamp();
        next.replaceAll(
                (hash, entry) -> entry.spec().name().equals(name) && !entry.isRevoked() ? entry.revoked(stamp) : entry);
        if (next.equals(map.entries())) {
            String text = isConfigured(name)
                    ? name + " is defined in this node's configuration; remove it from the configuration of every node"
                    : "there is no token " + Redaction.of(name);
            onEdited.accept(new Refused(isConfigured(name) ? Reason.CONFLICT : Reason.UNKNOWN, text));
        } else if (!force && administeredUntil(next) < minAdminExpiry()) {
            onEdited.accept(new Refused(Reason.NO_ADMIN_LEFT, lastAdmin(name, administeredUntil(next) > 0)));
        } else {
            map.edit(next, reach -> onEdited.accept(new Done(false, 0, reach)));
        }
    }

    private static String lastAdmin(String name, boolean othersExpire) {
        return name + " is the last token that allows admin on all buckets"
                + (othersExpire ? " and does not expire" : "")
                + ": without it, no more tokens could be created" + (othersExpire ? " once the others expire" : "")
                + "; create another admin token first";
    }

    /** The admin validity that a revocation must preserve: unlimited, if a non-expiring admin token exists now. */
    private long minAdminExpiry() {
        long until = administeredUntil(map.entries());
        return until == Long.MAX_VALUE ? until : Math.min(until, 1);
    }

    /** The expiry of the last admin token: {@code Long.MAX_VALUE} for never, or 0 if there is no admin token. */
    private long administeredUntil(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        if (configured.values().stream().anyMatch(token -> token.spec().administers())) {
            return Long.MAX_VALUE;
        }
        long now = clock.wallMillis();
        return entries.values().stream()
                .filter(entry -> entry.spec().administers()
                        && entry.isLive(now)
                        && !isConfigured(entry.spec().name()))
                .mapToLong(entry -> entry.expiresMillis() == 0 ? Long.MAX_VALUE : entry.expiresMillis())
                .max()
                .orElse(0);
    }
}
