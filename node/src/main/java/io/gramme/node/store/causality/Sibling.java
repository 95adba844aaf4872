package io.gramme.node.store.causality;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key.
 *
 * @param dot the version's identifier; the smallest, if retries produced several
 * @param hlc the timestamp issued with the dot
 * @param content the value or tombstone
 * @param request the request id and value hash, if the client sent an id
 * @param aliases the other dots of the same write, in ascending order; a context that covers any of them covers this
 *     version
 * @param entry the part of a document that this version holds, in which case the content has only times
 * @param mayHaveTwin whether another attempt of the write may have got its own dot on a node that the coordinator could
 *     not see. The record then remembers the request until no such twin can appear
 * @param basisHlc 0, unless the write had the condition that the key has a value. It is then the {@link #receivedHlc}
 *     of the newest write without such a condition that this one builds on. The version is ordered directly after that
 *     write, so a delete with a later timestamp removes it, even without having seen it
 */
public record Sibling(
        Dot dot,
        long hlc,
        Content content,
        @Nullable RequestTag request,
        List<Dot> aliases,
        @Nullable DocumentEntry entry,
        boolean mayHaveTwin,
        long basisHlc) {
    /** @throws IllegalArgumentException for aliases without a request, or not above the dot */
    public Sibling {
        aliases = List.copyOf(aliases);
        if (!aliases.isEmpty() && (request == null || aliases.get(0).compareTo(dot) <= 0)) {
            throw new IllegalArgumentException("aliases " + aliases + " of " + dot + " without a request or below it");
        }
    }

    /** A version without guards. */
    public Sibling(
            Dot dot,
            long hlc,
            Content content,
            @Nullable RequestTag request,
            List<Dot> aliases,
            @Nullable DocumentEntry entry) {
        this(dot, hlc, content, request, aliases, entry, false, 0);
    }

    /** A version that is not part of a document. */
    public Sibling(Dot dot, long hlc, Content content, @Nullable RequestTag request, List<Dot> aliases) {
        this(dot, hlc, content, request, aliases, null);
    }

    /** A part of a document. Only entries that hold a value expire. */
    public static Sibling of(Dot dot, long hlc, DocumentEntry entry, long nowMillis, long expiryMillis) {
        Content content = entry.isValue()
                ? new Content(false, ValueBytes.EMPTY, "", Content.NO_METADATA, nowMillis, expiryMillis, false)
                : Content.deletion(nowMillis);
        return new Sibling(dot, hlc, content, null, List.of(), entry);
    }

    /** Returns this entry with another expiry, which wins a merge against the current one. */
    public Sibling renewed(long nowMillis, long expiryMillis) {
        return entry == null || !entry.isValue()
                ? this
                : of(dot, hlc, entry, Math.max(nowMillis, content.lastModifiedMillis() + 1), expiryMillis)
                        .guarded(mayHaveTwin, basisHlc);
    }

    /** Returns this version with the given {@link #mayHaveTwin} and {@link #basisHlc}. */
    public Sibling guarded(boolean hasPossibleTwin, long newBasisHlc) {
        return hasPossibleTwin == mayHaveTwin && newBasisHlc == basisHlc
                ? this
                : new Sibling(dot, hlc, content, request, aliases, entry, hasPossibleTwin, newBasisHlc);
    }

    /**
     * The time at which a plain write's request arrived, but no later than its timestamp. An attempt that waits behind a
     * cut can get its timestamp after the client has retried it elsewhere, and has gone on to delete the key.
     */
    public long receivedHlc() {
        long receivedMillis = content.lastModifiedMillis();
        return entry == null && receivedMillis < HybridClock.millis(hlc)
                ? Math.max(1, HybridClock.of(receivedMillis))
                : hlc;
    }

    /** Whether a concurrent delete, of which a record has the mark, removes this version. */
    public boolean isOverriddenBy(RecordMarks marks) {
        return basisHlc != 0 && basisHlc < marks.deletedHlc();
    }

    /** Returns this entry with the times of another copy of it, if that copy was {@link #renewed} later. */
    Sibling withRenewalOf(Sibling copy) {
        int order = Long.compare(copy.content.lastModifiedMillis(), content.lastModifiedMillis());
        boolean isLater = order > 0 || (order == 0 && copy.content.expiryMillis() > content.expiryMillis());
        return isLater
                        && entry != null
                        && copy.entry != null
                        && hlc == copy.hlc
                        && entry.isValue() == copy.entry.isValue()
                ? new Sibling(dot, hlc, copy.content, request, aliases, entry, mayHaveTwin, basisHlc)
                : this;
    }

    long revision() {
        return entry == null ? 0 : entry.revision();
    }

    /** Whether {@code candidate} is this version's dot or one of its aliases. */
    boolean hasDotOrAlias(Dot candidate) {
        return dot.equals(candidate) || (!aliases.isEmpty() && aliases.contains(candidate));
    }

    /** Whether a context covers the dot or an alias. */
    public boolean isCoveredBy(CausalContext context) {
        if (context.covers(dot)) {
            return true;
        }
        for (int i = 0; i < aliases.size(); i++) {
            if (context.covers(aliases.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Combines two copies of one write into the version with the smaller dot, with all other dots as aliases. */
    Sibling collapse(Sibling other) {
        Sibling smaller = dot.compareTo(other.dot) <= 0 ? this : other;
        TreeSet<Dot> dots = new TreeSet<>(aliases);
        dots.addAll(other.aliases);
        dots.add(dot);
        dots.add(other.dot);
        dots.remove(smaller.dot);
        List<Dot> mergedAliases = List.copyOf(dots);
        Sibling collapsed = smaller.aliases.equals(mergedAliases)
                ? smaller
                : new Sibling(smaller.dot, smaller.hlc, smaller.content, smaller.request, mergedAliases);
        return collapsed.guarded(mayHaveTwin || other.mayHaveTwin, smaller.basisHlc);
    }

    Sibling asEmptied() {
        return new Sibling(dot, hlc, content.asEmptied(), request, aliases, null, mayHaveTwin, basisHlc);
    }

    /** The LWW order: by timestamp, then by dot. */
    public static int byTimestamp(Sibling first, Sibling second) {
        int byTimestamp = Long.compare(first.hlc, second.hlc);
        return byTimestamp != 0 ? byTimestamp : first.dot.compareTo(second.dot);
    }

    /** Whether both hold the same write. If they do not but share a dot, that dot was issued twice. */
    boolean isSameWrite(Sibling other) {
        return hlc == other.hlc
                && java.util.Objects.equals(request, other.request)
                && (entry != null || content.isSameOrEmptied(other.content))
                && java.util.Objects.equals(entry, other.entry);
    }
}
