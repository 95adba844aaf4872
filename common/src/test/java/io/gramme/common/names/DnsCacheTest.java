package io.gramme.common.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DnsCacheTest {
    private static final String NAME = "n2.example";

    private final DnsCache book = new DnsCache();

    private void lookUp(long now, String... found) {
        assertThat(book.beginLookup(NAME, now)).isTrue();
        book.found(NAME, List.of(found));
    }

    @Test
    void looksUpAnUnknownNameAtOnceAndOnlyOnceAtATime() {
        assertThat(book.addresses(NAME)).isEmpty();
        assertThat(book.beginLookup(NAME, 0)).isTrue();
        assertThat(book.beginLookup(NAME, 5_000)).isFalse();
        assertThat(book.isLookedUp(NAME)).isTrue();
        book.found(NAME, List.of("10.0.0.1"));
        assertThat(book.addresses(NAME)).containsExactly("10.0.0.1");
        assertThat(book.isLookedUp(NAME)).isFalse();
    }

    @Test
    void asksAgainBeforeAnAnswerIsTooOldAndServesItMeanwhile() {
        lookUp(0, "10.0.0.1");
        assertThat(book.beginLookup(NAME, DnsCache.FRESH_MILLIS - 1)).isFalse();
        assertThat(book.beginLookup(NAME, DnsCache.FRESH_MILLIS)).isTrue();
        assertThat(book.addresses(NAME)).containsExactly("10.0.0.1");
    }

    @Test
    void asksAgainSoonAfterAFailureButNotAllTheTime() {
        lookUp(0, "10.0.0.1");
        book.doubt(NAME, "10.0.0.1");
        assertThat(book.beginLookup(NAME, DnsCache.SPACING_MILLIS - 1)).isFalse();
        lookUp(DnsCache.SPACING_MILLIS, "10.0.0.2");
        assertThat(book.addresses(NAME)).containsExactly("10.0.0.2");
        assertThat(book.beginLookup(NAME, 2 * DnsCache.SPACING_MILLIS)).isFalse();
    }

    @Test
    void keepsWhatItKnowsWhileTheNameServiceFindsNothing() {
        lookUp(0, "10.0.0.1");
        lookUp(DnsCache.FRESH_MILLIS);
        assertThat(book.addresses(NAME)).containsExactly("10.0.0.1");
        lookUp(DnsCache.FRESH_MILLIS + DnsCache.SPACING_MILLIS, "10.0.0.3");
        assertThat(book.addresses(NAME)).containsExactly("10.0.0.3");
    }

    @Test
    void triesTheNextOfSeveralAddressesAndStaysWithWhatAnswered() {
        lookUp(0, "::1", "127.0.0.1", "127.0.0.2");
        book.doubt(NAME, "::1");
        assertThat(book.addresses(NAME)).containsExactly("127.0.0.1", "127.0.0.2", "::1");
        book.reached(NAME, "127.0.0.2");
        lookUp(DnsCache.SPACING_MILLIS, "::1", "127.0.0.9", "127.0.0.2");
        assertThat(book.addresses(NAME)).containsExactly("127.0.0.2", "127.0.0.9", "::1");
    }

    @Test
    void holdsABoundedNumberOfNamesAndAddresses() {
        for (int i = 0; i <= DnsCache.MOST_NAMES; i++) {
            book.beginLookup("n" + i, 0);
            book.found("n" + i, List.of("10.0.0.1"));
        }
        assertThat(book.addresses("n" + DnsCache.MOST_NAMES)).isNotEmpty();
        assertThat(book.addresses("n0")).isEmpty();
        String[] many = new String[50];
        for (int i = 0; i < many.length; i++) {
            many[i] = "10.0.1." + i;
        }
        lookUp(0, many);
        assertThat(book.addresses(NAME)).hasSize(DnsCache.MOST_ADDRESSES);
    }

    @Test
    void tellsAddressesFromNames() {
        assertThat(List.of("10.0.0.1", "::1", "fe80::1%eth0")).allMatch(DnsCache::isAddress);
        assertThat(List.of("n1", "1.example", "10.0.0.1.nip", "")).noneMatch(DnsCache::isAddress);
    }
}
