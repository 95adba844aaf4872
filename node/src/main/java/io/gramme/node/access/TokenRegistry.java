package io.gramme.node.access;

import io.gramme.node.access.TokenBook.Line;
import io.gramme.node.access.TokenBook.Standing;
import io.gramme.node.config.GrammeConfig.Token;
import io.gramme.node.runtime.Clock;
import io.gramme.node.runtime.SerialExecutor;
import io.gramme.node.spread.Spread;
import io.gramme.node.spread.SpreadMap;
import io.gramme.node.spread.SpreadMap.Reach;
import io.gramme.node.transport.TokenMessage.TokensPush;
import io.gramme.node.transport.TokenMessage.TokensReply;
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
 * Holds this node's access tokens: those in its configuration, and those created at runtime, which a {@link SpreadMap}
 * stores and replicates. Publishes a {@link TokenBook} to every shard. Confined to the control loop.
 */
public final class TokenRegistry implements TokenEditor {
    /** The gossip announcement kind for tokens. Must never change. */
    private static final int ANNOUNCEMENT = 1;

    /** Maximum stored length of a creator's name, because a certificate's subject can be long. */
    private static final int MOST_MAKER = 64;

    private final Clock clock;
    private final List<SerialExecutor> loops;
    private final Map<TokenHash, KnownToken> configured = new HashMap<>();
    private final List<Page> pages = new ArrayList<>();
    private final SpreadMap<TokenHash, TokenEntry> map;
    /** The runtime state of each token, including its rate limit usage. */
    private Map<TokenHash, KnownToken> known = new HashMap<>();

    private boolean behind;

    /** One shard's snapshot. Confined to that shard's event loop. */
    private static final class Page implements Supplier<TokenBook> {
        private TokenBook book;

        Page(TokenBook book) {
            this.book = book;
        }

        @Override
        public TokenBook get() {
            return book;
        }
    }

    /**
     * @param tokens the configured tokens
     * @param stored the cell's contents at startup
     * @param member whether this data directory belongs to a ring member. If it has no cell, it comes from a release
     *     without runtime tokens, and the cluster may have created some since
     */
    public TokenRegistry(SpreadMap.Ports ports, List<Token> tokens, Optional<byte[]> stored, boolean member) {
        this.clock = ports.clock();
        this.loops = ports.loops();
        this.behind = member;
        for (Token token : tokens) {
            TokenTerms terms = new TokenTerms(
                    token.name(), EnumSet.copyOf(token.allow()), token.buckets(), token.requests(), token.bytes());
            configured.put(TokenHash.ofHex(token.sha256()), new KnownToken(terms, 0));
        }
        Optional<byte[]> held = stored.isEmpty() && member ? Optional.of(TokenCodec.encode(new TreeMap<>())) : stored;
        map = new SpreadMap<>(ports, new TokenRules(clock, this::publish), held);
        TokenBook first = book(map.entries());
        loops.forEach(loop -> pages.add(new Page(first)));
    }

    /** Returns the snapshots that a shard uses to authorize requests. Read them on that shard's event loop. */
    public Supplier<TokenBook> books(int shard) {
        return pages.get(shard);
    }

    /** The replicated metadata map of the tokens. */
    public SpreadMap<?, ?> map() {
        return map;
    }

    /** Describes how the map is replicated. While this node may be stale, it accepts only configured tokens. */
    public Spread.Kind<?> kind() {
        return new Spread.Kind<>(ANNOUNCEMENT, TokensPush.class, TokensPush::new, TokensReply::new, this::onBehind);
    }

    private void onBehind(boolean now) {
        if (behind != now) {
            behind = now;
            publish(map.entries());
        }
    }

    private void publish(SortedMap<TokenHash, TokenEntry> entries) {
        TokenBook book = book(entries);
        for (int shard = 0; shard < pages.size(); shard++) {
            Page page = pages.get(shard);
            loops.get(shard).execute(() -> page.book = book);
        }
    }

    private TokenBook book(SortedMap<TokenHash, TokenEntry> entries) {
        Map<TokenHash, KnownToken> before = known;
        known = new HashMap<>();
        Map<TokenHash, Line> lines = new HashMap<>();
        // If this node knows that the cluster has no runtime tokens, requests need not wait.
        boolean waits = behind && !(entries.isEmpty() && map.isInformed());
        entries.forEach((hash, entry) -> {
            KnownToken same = before.get(hash);
            KnownToken token = same == null ? new KnownToken(entry.terms(), entry.expiresMillis()) : same;
            known.put(hash, token);
            Standing standing = standing(entry);
            lines.put(hash, new Line(token, waits && standing == Standing.GOOD ? Standing.NOT_YET_KNOWN : standing));
        });
        configured.forEach((hash, token) -> lines.put(hash, new Line(token, Standing.GOOD)));
        return new TokenBook(lines, lines.isEmpty(), waits);
    }

    private Standing standing(TokenEntry entry) {
        if (entry.isRevoked()) {
            return Standing.REVOKED;
        }
        return isConfigured(entry.terms().name()) ? Standing.REPLACED : Standing.GOOD;
    }

    private boolean isConfigured(String name) {
        return configured.values().stream().anyMatch(token -> token.name().equals(name));
    }

    @Override
    public List<Listed> list() {
        long now = clock.wallMillis();
        Stream<Listed> ofFile = configured.values().stream()
                .map(token -> new Listed(token.terms(), true, "", 0, 0, Standing.GOOD, token.lastUsedMillis()));
        Stream<Listed> made = map.entries().entrySet().stream()
                .filter(one -> !one.getValue().isRevoked())
                .map(one -> listed(one.getKey(), one.getValue(), now));
        return Stream.concat(ofFile, made)
                .sorted(Comparator.comparing((Listed one) -> one.terms().name()).thenComparing(Listed::createdMillis))
                .toList();
    }

    private Listed listed(TokenHash hash, TokenEntry entry, long now) {
        KnownToken token = known.get(hash);
        return new Listed(
                entry.terms(),
                false,
                entry.createdBy(),
                entry.createdMillis(),
                entry.expiresMillis(),
                entry.isExpired(now) ? Standing.EXPIRED : standing(entry),
                token == null ? 0 : token.lastUsedMillis());
    }

    @Override
    public void create(TokenHash hash, TokenTerms terms, long lifetimeMillis, Maker maker, Consumer<Edited> onEdited) {
        Refused early = obstacle(terms, lifetimeMillis);
        if (early != null) {
            onEdited.accept(early);
            return;
        }
        map.edit(map.entries(), reach -> {
            if (reach.waiting()) {
                onEdited.accept(new Refused(Reason.NO_ROOM, "this node's disk is full; send the request to another node"));
                return;
            }
            // Authorize the caller against the state just merged from the peers.
            map.whenInForce(() -> {
                Refused late = barred(reach, maker);
                late = late == null ? obstacle(terms, lifetimeMillis) : late;
                if (late == null) {
                    make(hash, terms, lifetimeMillis, maker.name(), onEdited);
                } else {
                    onEdited.accept(late);
                }
            });
        });
    }

    private static @Nullable Refused barred(Reach reach, Maker maker) {
        if (!reach.majority()) {
            return new Refused(
                    Reason.NO_MAJORITY,
                    "creating a token requires a majority of the nodes; unreachable from this node: "
                            + String.join(", ", reach.pending()));
        }
        return maker.isGood().getAsBoolean()
                ? null
                : new Refused(Reason.CONFLICT, "the caller is no longer authorized, according to other nodes");
    }

    private @Nullable Refused obstacle(TokenTerms terms, long lifetimeMillis) {
        List<TokenEntry> live = live();
        if (isFirst() && !terms.administers()) {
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
        if (isConfigured(terms.name())
                || live.stream().anyMatch(one -> one.terms().name().equals(terms.name()))) {
            return new Refused(Reason.CONFLICT, "token " + terms.name() + " already exists");
        }
        return live.size() < TokenRules.MOST_LIVE
                ? null
                : new Refused(Reason.CONFLICT, "the limit of " + live.size() + " tokens is reached");
    }

    private boolean isFirst() {
        return configured.isEmpty() && map.entries().isEmpty();
    }

    private List<TokenEntry> live() {
        long now = clock.wallMillis();
        return map.entries().values().stream()
                .filter(entry -> entry.isLive(now))
                .toList();
    }

    private void make(TokenHash hash, TokenTerms terms, long lifetimeMillis, String by, Consumer<Edited> onEdited) {
        boolean first = isFirst();
        long now = clock.wallMillis();
        long expires = lifetimeMillis == 0 ? 0 : now + lifetimeMillis;
        String maker = by.substring(0, Math.min(by.length(), MOST_MAKER));
        SortedMap<TokenHash, TokenEntry> next = map.copy();
        next.put(hash, new TokenEntry(terms, maker, map.stamp(), expires, 0));
        map.edit(TokenRules.bounded(next, now), reach -> {
            TokenEntry made = map.entries().get(hash);
            onEdited.accept(
                    made == null || made.isRevoked()
                            ? new Refused(Reason.CONFLICT, "the token was revoked concurrently")
                            : new Done(first, expires, reach));
        });
    }

    @Override
    public void revoke(String name, boolean force, Consumer<Edited> onEdited) {
        SortedMap<TokenHash, TokenEntry> next = map.copy();
        long stamp = map.stamp();
        next.replaceAll((hash, entry) ->
                entry.terms().name().equals(name) && !entry.isRevoked() ? entry.revoked(stamp) : entry);
        if (next.equals(map.entries())) {
            String text = isConfigured(name)
                    ? name + " is defined in this node's configuration; remove it from the configuration of every node"
                    : "there is no token " + name;
            onEdited.accept(new Refused(isConfigured(name) ? Reason.CONFLICT : Reason.UNKNOWN, text));
        } else if (!force && administeredUntil(next) < leastAdministered()) {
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
    private long leastAdministered() {
        long until = administeredUntil(map.entries());
        return until == Long.MAX_VALUE ? until : Math.min(until, 1);
    }

    /** The expiry of the last admin token: {@code Long.MAX_VALUE} for never, or 0 if there is no admin token. */
    private long administeredUntil(SortedMap<TokenHash, TokenEntry> entries) {
        if (configured.values().stream().anyMatch(token -> token.terms().administers())) {
            return Long.MAX_VALUE;
        }
        long now = clock.wallMillis();
        return entries.values().stream()
                .filter(entry -> entry.terms().administers()
                        && entry.isLive(now)
                        && !isConfigured(entry.terms().name()))
                .mapToLong(entry -> entry.expiresMillis() == 0 ? Long.MAX_VALUE : entry.expiresMillis())
                .max()
                .orElse(0);
    }
}
