package io.gramme.node.cluster.access;

import io.gramme.common.text.Redaction;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import io.gramme.node.cluster.access.AccessTokenTable.Entry;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's access tokens: those in its configuration, and those created at runtime, which a {@link
 * MetadataMap} stores and replicates. Publishes a {@link AccessTokenTable} to every shard. Confined to the control
 * loop.
 */
public final class AccessTokenRegistry implements AccessTokenEditor {
    /** The gossip announcement kind for tokens. Must never change. */
    private static final int ANNOUNCEMENT_KIND = 1;

    /** Maximum stored length of a creator's name, because a certificate's subject can be long. */
    private static final int MAX_CREATOR_LENGTH = 64;

    private final Clock clock;
    private final List<SerialExecutor> loops;
    private final Map<AccessTokenHash, AccessTokenState> configured = new HashMap<>();
    private final List<ShardSnapshot> snapshots = new ArrayList<>();
    private final MetadataMap<AccessTokenHash, AccessTokenEntry> map;
    /** The runtime state of each token, including its rate limit usage. */
    private Map<AccessTokenHash, AccessTokenState> states = new HashMap<>();

    private boolean stale;

    /** One shard's snapshot. Confined to that shard's event loop. */
    private static final class ShardSnapshot implements Supplier<AccessTokenTable> {
        private AccessTokenTable table;

        ShardSnapshot(AccessTokenTable table) {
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
     * @param isRingMember whether this data directory belongs to a ring member. If it has no cell, it comes from a
     *     release without runtime tokens, and the cluster may have created some since
     */
    public AccessTokenRegistry(
            MetadataMap.Ports ports, List<Token> tokens, Optional<byte[]> stored, boolean isRingMember) {
        this.clock = ports.clock();
        this.loops = ports.loops();
        this.stale = isRingMember;
        configure(tokens);
        Optional<byte[]> initialContent =
                stored.isEmpty() && isRingMember ? Optional.of(AccessTokenCodec.encode(new TreeMap<>())) : stored;
        map = new MetadataMap<>(ports, new AccessTokenRules(clock, this::publish), initialContent);
        AccessTokenTable initialTable = table(map.entries());
        loops.forEach(loop -> snapshots.add(new ShardSnapshot(initialTable)));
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
        Map<AccessTokenHash, AccessTokenState> previous = new HashMap<>(configured);
        configured.clear();
        for (Token token : tokens) {
            AccessTokenSpec spec = new AccessTokenSpec(
                    token.name(),
                    EnumSet.copyOf(token.permissions()),
                    token.buckets(),
                    token.requestsPerSecond(),
                    token.bytes(),
                    token.chargesWork());
            AccessTokenHash hash = AccessTokenHash.ofHex(token.sha256());
            AccessTokenState existing = previous.get(hash);
            configured.put(
                    hash, existing != null && existing.spec().equals(spec) ? existing : new AccessTokenState(spec, 0));
        }
    }

    /** Returns the snapshots that a shard uses to authorize requests. Read them on that shard's event loop. */
    public Supplier<AccessTokenTable> tables(int shard) {
        return snapshots.get(shard);
    }

    /** The replicated metadata map of the tokens. */
    public MetadataMap<?, ?> map() {
        return map;
    }

    /** Describes how the map is replicated. While this node may be stale, it accepts only configured tokens. */
    public MetadataReplicator.Kind<?> replicationKind() {
        return new MetadataReplicator.Kind<>(
                ANNOUNCEMENT_KIND,
                AccessTokensPush.class,
                AccessTokensPush::new,
                AccessTokensReply::new,
                this::onStaleChanged);
    }

    private void onStaleChanged(boolean isStale) {
        if (stale != isStale) {
            stale = isStale;
            publish(map.entries());
        }
    }

    private void publish(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        AccessTokenTable table = table(entries);
        for (int shard = 0; shard < snapshots.size(); shard++) {
            ShardSnapshot snapshot = snapshots.get(shard);
            loops.get(shard).execute(() -> snapshot.table = table);
        }
    }

    private AccessTokenTable table(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        Map<AccessTokenHash, AccessTokenState> previous = states;
        states = new HashMap<>();
        Map<AccessTokenHash, Entry> tableEntries = new HashMap<>();
        // If this node knows that the cluster has no runtime tokens, requests need not wait.
        boolean awaitsPeers = stale && !(entries.isEmpty() && map.isInitialized());
        entries.forEach((hash, entry) -> {
            AccessTokenState existing = previous.get(hash);
            AccessTokenState token =
                    existing == null ? new AccessTokenState(entry.spec(), entry.expiresMillis()) : existing;
            states.put(hash, token);
            AccessTokenStatus status = status(entry);
            tableEntries.put(
                    hash,
                    new Entry(
                            token,
                            awaitsPeers && status == AccessTokenStatus.VALID
                                    ? AccessTokenStatus.NOT_YET_KNOWN
                                    : status));
        });
        configured.forEach((hash, token) -> tableEntries.put(hash, new Entry(token, AccessTokenStatus.VALID)));
        return new AccessTokenTable(tableEntries, tableEntries.isEmpty(), awaitsPeers);
    }

    private AccessTokenStatus status(AccessTokenEntry entry) {
        if (entry.isRevoked()) {
            return AccessTokenStatus.REVOKED;
        }
        return isConfigured(entry.spec().name()) ? AccessTokenStatus.REPLACED : AccessTokenStatus.VALID;
    }

    private boolean isConfigured(String name) {
        return configured.values().stream().anyMatch(token -> token.name().equals(name));
    }

    @Override
    public List<ListedToken> list() {
        long now = clock.wallMillis();
        Stream<ListedToken> fromConfig = configured.entrySet().stream()
                .map(token -> new ListedToken(
                        token.getKey(),
                        token.getValue().spec(),
                        true,
                        "",
                        0,
                        0,
                        AccessTokenStatus.VALID,
                        token.getValue().lastUsedMillis()));
        Stream<ListedToken> created = map.entries().entrySet().stream()
                .filter(stored -> !stored.getValue().isRevoked())
                .map(entry -> toListedToken(entry.getKey(), entry.getValue(), now));
        return Stream.concat(fromConfig, created)
                .sorted(Comparator.comparing(
                                (ListedToken listed) -> listed.spec().name())
                        .thenComparingLong(ListedToken::createdMillis))
                .toList();
    }

    private ListedToken toListedToken(AccessTokenHash hash, AccessTokenEntry entry, long now) {
        AccessTokenState token = states.get(hash);
        return new ListedToken(
                hash,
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
            AccessTokenCreator creator,
            Consumer<EditResult> onEdited) {
        Refused earlyRefusal = validate(spec, lifetimeMillis);
        if (earlyRefusal != null) {
            onEdited.accept(earlyRefusal);
            return;
        }
        withMajority(creator, onEdited, () -> {
            Refused refusal = validate(spec, lifetimeMillis);
            if (refusal == null) {
                addToken(hash, spec, lifetimeMillis, creator, onEdited);
            } else {
                onEdited.accept(refusal);
            }
        });
    }

    /** Runs an edit once the copies of a majority are merged, if they still authorize the caller. */
    private void withMajority(AccessTokenCreator creator, Consumer<EditResult> onEdited, Runnable edit) {
        map.exchange(replication -> {
            if (replication.diskFull()) {
                onEdited.accept(
                        new Refused(Reason.DISK_FULL, "this node's disk is full; send the request to another node"));
                return;
            }
            // Authorize the caller against the state just merged from the peers.
            map.whenApplied(() -> {
                Refused refusal = checkAllowed(replication, creator);
                if (refusal == null) {
                    edit.run();
                } else {
                    onEdited.accept(refusal);
                }
            });
        });
    }

    private static @Nullable Refused checkAllowed(ReplicationResult replication, AccessTokenCreator creator) {
        if (!replication.majorityMerged()) {
            return new Refused(
                    Reason.NO_MAJORITY,
                    "creating a token requires a majority of the nodes; unreachable from this node: "
                            + String.join(", ", replication.pending()));
        }
        return creator.isValid().getAsBoolean()
                ? null
                : new Refused(Reason.CONFLICT, "the caller is no longer authorized, according to other nodes");
    }

    private @Nullable Refused validate(AccessTokenSpec spec, long lifetimeMillis) {
        List<AccessTokenEntry> live = liveTokens();
        if (hasNoTokens() && !spec.isClusterAdmin()) {
            return new Refused(
                    Reason.NO_ADMIN_LEFT,
                    "the first token locks out all clients without a token, so it must allow admin on all"
                            + " buckets; create an admin token for yourself first");
        }
        if (hasNoTokens() && lifetimeMillis > 0) {
            return new Refused(
                    Reason.NO_ADMIN_LEFT,
                    "the first token locks out all clients without a token, even after it expires, so it"
                            + " must not expire; create it without expires");
        }
        if (isConfigured(spec.name())
                || live.stream().anyMatch(entry -> entry.spec().name().equals(spec.name()))) {
            return new Refused(Reason.CONFLICT, "token " + spec.name() + " already exists");
        }
        return live.size() < AccessTokenRules.MAX_LIVE
                ? null
                : new Refused(Reason.CONFLICT, "the limit of " + live.size() + " tokens is reached");
    }

    private boolean hasNoTokens() {
        return configured.isEmpty() && map.entries().isEmpty();
    }

    private List<AccessTokenEntry> liveTokens() {
        long now = clock.wallMillis();
        return map.entries().values().stream()
                .filter(entry -> entry.isLive(now))
                .toList();
    }

    private void addToken(
            AccessTokenHash hash,
            AccessTokenSpec spec,
            long lifetimeMillis,
            AccessTokenCreator creator,
            Consumer<EditResult> onEdited) {
        boolean firstToken = hasNoTokens();
        long now = clock.wallMillis();
        long expiresMillis = lifetimeMillis == 0 ? 0 : now + lifetimeMillis;
        String storedCreator =
                creator.name().substring(0, Math.min(creator.name().length(), MAX_CREATOR_LENGTH));
        SortedMap<AccessTokenHash, AccessTokenEntry> next = map.copy();
        next.put(hash, new AccessTokenEntry(spec, storedCreator, map.nextTimestamp(), expiresMillis, 0));
        edit(AccessTokenRules.evictExcess(next, now), creator.deadline(), onEdited, replication -> {
            AccessTokenEntry entry = map.entries().get(hash);
            return entry == null || entry.isRevoked()
                    ? new Refused(Reason.CONFLICT, "the token was revoked concurrently")
                    : new Applied(firstToken, expiresMillis, replication);
        });
    }

    private void edit(
            SortedMap<AccessTokenHash, AccessTokenEntry> next,
            Deadline deadline,
            Consumer<EditResult> onEdited,
            Function<ReplicationResult, EditResult> toResult) {
        map.edit(next, deadline, replication -> {
            if (replication.late()) {
                onEdited.accept(new Refused(Reason.LATE, deadline.describeExpiry()));
            } else if (replication.diskFull()) {
                onEdited.accept(new Refused(
                        Reason.NOT_SAVED,
                        "this node's disk is full, so the change reaches no other node, and is lost if this one"
                                + " restarts before it has space; send the request to another node"));
            } else {
                onEdited.accept(toResult.apply(replication));
            }
        });
    }

    @Override
    public byte[] export() {
        return AccessTokenCodec.encode(map.entries());
    }

    @Override
    public void merge(byte[] exported, AccessTokenCreator caller, Consumer<EditResult> onEdited) {
        SortedMap<AccessTokenHash, AccessTokenEntry> saved = AccessTokenMerge.decode(exported);
        withMajority(caller, onEdited, () -> {
            long now = clock.wallMillis();
            AccessTokenMerge merge = new AccessTokenMerge(map.entries(), saved, takenNames(saved), now);
            boolean firstToken = hasNoTokens() && !merge.entries.isEmpty();
            Refused refusal = validateMerge(merge.entries, firstToken);
            if (refusal == null) {
                edit(
                        AccessTokenRules.evictExcess(merge.entries, now),
                        caller.deadline(),
                        onEdited,
                        replication -> new Merged(merge, new Applied(firstToken, 0, replication)));
            } else {
                onEdited.accept(refusal);
            }
        });
    }

    /** A token that the backup revokes gives up its name, which its successor in the backup may have. */
    private Set<String> takenNames(SortedMap<AccessTokenHash, AccessTokenEntry> saved) {
        long now = clock.wallMillis();
        Stream<String> created = map.entries().entrySet().stream()
                .filter(own -> own.getValue().isLive(now)
                        && !saved.getOrDefault(own.getKey(), own.getValue()).isRevoked())
                .map(own -> own.getValue().spec().name());
        return Stream.concat(created, configured.values().stream().map(AccessTokenState::name))
                .collect(Collectors.toSet());
    }

    private @Nullable Refused validateMerge(SortedMap<AccessTokenHash, AccessTokenEntry> next, boolean firstToken) {
        if (lastAdminExpiry(next) < (firstToken ? Long.MAX_VALUE : minAdminExpiry())) {
            return new Refused(
                    Reason.NO_ADMIN_LEFT,
                    "with the backup's tokens, the cluster would have no token that allows admin on all buckets and"
                            + " does not expire; create one with gramme token create first");
        }
        long now = clock.wallMillis();
        long live = next.values().stream().filter(entry -> entry.isLive(now)).count();
        return live <= AccessTokenRules.MAX_LIVE
                ? null
                : new Refused(
                        Reason.CONFLICT,
                        "the cluster would have " + live + " tokens, but the limit is " + AccessTokenRules.MAX_LIVE
                                + "; revoke some first");
    }

    @Override
    public void revoke(String name, boolean force, Deadline deadline, Consumer<EditResult> onEdited) {
        SortedMap<AccessTokenHash, AccessTokenEntry> next = map.copy();
        long timestamp = map.nextTimestamp();
        next.replaceAll((hash, entry) ->
                entry.spec().name().equals(name) && !entry.isRevoked() ? entry.withRevocation(timestamp) : entry);
        if (next.equals(map.entries())) {
            String message = isConfigured(name)
                    ? name + " is defined in this node's configuration; remove it from the configuration of every node"
                    : "there is no token " + Redaction.redact(name)
                            + " on this node; gramme token list also shows those in other nodes' configurations";
            Refused refused = new Refused(isConfigured(name) ? Reason.CONFLICT : Reason.UNKNOWN, message);
            if (next.values().stream().anyMatch(entry -> entry.spec().name().equals(name))) {
                // The earlier revocation may still be waiting for disk space.
                edit(next, deadline, onEdited, replication -> refused);
            } else {
                onEdited.accept(refused);
            }
        } else if (!force && lastAdminExpiry(next) < minAdminExpiry()) {
            onEdited.accept(new Refused(Reason.NO_ADMIN_LEFT, lastAdminMessage(name, lastAdminExpiry(next) > 0)));
        } else {
            edit(next, deadline, onEdited, replication -> new Applied(false, 0, replication));
        }
    }

    private static String lastAdminMessage(String name, boolean othersExpire) {
        return name + " is the last token that allows admin on all buckets"
                + (othersExpire ? " and does not expire" : "")
                + ": without it, no more tokens could be created" + (othersExpire ? " once the others expire" : "")
                + "; create another admin token first";
    }

    /** The admin validity that a revocation must preserve: unlimited, if a non-expiring admin token exists now. */
    private long minAdminExpiry() {
        long expiryMillis = lastAdminExpiry(map.entries());
        return expiryMillis == Long.MAX_VALUE ? expiryMillis : Math.min(expiryMillis, 1);
    }

    /** The expiry of the last admin token: {@code Long.MAX_VALUE} for never, or 0 if there is no admin token. */
    private long lastAdminExpiry(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        if (configured.values().stream().anyMatch(token -> token.spec().isClusterAdmin())) {
            return Long.MAX_VALUE;
        }
        long now = clock.wallMillis();
        return entries.values().stream()
                .filter(entry -> entry.spec().isClusterAdmin()
                        && entry.isLive(now)
                        && !isConfigured(entry.spec().name()))
                .mapToLong(entry -> entry.expiresMillis() == 0 ? Long.MAX_VALUE : entry.expiresMillis())
                .max()
                .orElse(0);
    }
}
