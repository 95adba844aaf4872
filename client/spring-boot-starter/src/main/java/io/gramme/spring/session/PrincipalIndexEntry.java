package io.gramme.spring.session;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Records in a session that it has an entry in the {@link PrincipalIndex}, so that most writes need not touch the
 * index. A receipt stays true until the session ends, because entries are only ever extended.
 *
 * @param collection the key of the principal's collection
 * @param until the time in epoch milliseconds before which the entry does not expire
 */
record PrincipalIndexEntry(String collection, long until) {
    private static final Comparator<@Nullable PrincipalIndexEntry> ORDER = Comparator.nullsFirst(
            Comparator.comparingLong(PrincipalIndexEntry::until).thenComparing(PrincipalIndexEntry::collection));

    /** Returns the receipt that lasts longer. Ties are broken deterministically. */
    static @Nullable PrincipalIndexEntry later(
            @Nullable PrincipalIndexEntry first, @Nullable PrincipalIndexEntry second) {
        return ORDER.compare(first, second) >= 0 ? first : second;
    }
}
