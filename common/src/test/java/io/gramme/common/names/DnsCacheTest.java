package io.gramme.common.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DnsCacheTest {
    private static final String NAME = "n2.example";

    private final DnsCache cache = new DnsCache();

    private void lookUp(long now, String... addresses) {
        assertThat(cache.beginLookup(NAME, now)).isTrue();
        cache.onResolved(NAME, List.of(addresses));
    }

    @Test
    void looksUpAnUnknownNameAtOnceAndOnlyOnceAtATime() {
        assertThat(cache.addresses(NAME)).isEmpty();
        assertThat(cache.beginLookup(NAME, 0)).isTrue();
        assertThat(cache.beginLookup(NAME, 5_000)).isFalse();
        assertThat(cache.isLookupPending(NAME)).isTrue();
        cache.onResolved(NAME, List.of("10.0.0.1"));
        assertThat(cache.addresses(NAME)).containsExactly("10.0.0.1");
        assertThat(cache.isLookupPending(NAME)).isFalse();
    }

    @Test
    void refreshesAnEntryBeforeItExpiresAndServesItMeanwhile() {
        lookUp(0, "10.0.0.1");
        assertThat(cache.beginLookup(NAME, DnsCache.REFRESH_AGE_MILLIS - 1)).isFalse();
        assertThat(cache.beginLookup(NAME, DnsCache.REFRESH_AGE_MILLIS)).isTrue();
        assertThat(cache.addresses(NAME)).containsExactly("10.0.0.1");
    }

    @Test
    void repeatsALookupSoonAfterAFailureButLimitsTheRate() {
        lookUp(0, "10.0.0.1");
        cache.markSuspect(NAME, "10.0.0.1");
        assertThat(cache.beginLookup(NAME, DnsCache.MIN_LOOKUP_INTERVAL_MILLIS - 1))
                .isFalse();
        lookUp(DnsCache.MIN_LOOKUP_INTERVAL_MILLIS, "10.0.0.2");
        assertThat(cache.addresses(NAME)).containsExactly("10.0.0.2");
        assertThat(cache.beginLookup(NAME, 2 * DnsCache.MIN_LOOKUP_INTERVAL_MILLIS))
                .isFalse();
    }

    @Test
    void keepsCachedAddressesWhileLookupsFindNothing() {
        lookUp(0, "10.0.0.1");
        lookUp(DnsCache.REFRESH_AGE_MILLIS);
        assertThat(cache.addresses(NAME)).containsExactly("10.0.0.1");
        lookUp(DnsCache.REFRESH_AGE_MILLIS + DnsCache.MIN_LOOKUP_INTERVAL_MILLIS, "10.0.0.3");
        assertThat(cache.addresses(NAME)).containsExactly("10.0.0.3");
    }

    @Test
    void triesTheNextAddressAndKeepsTheOneThatResponded() {
        lookUp(0, "::1", "127.0.0.1", "127.0.0.2");
        cache.markSuspect(NAME, "::1");
        assertThat(cache.addresses(NAME)).containsExactly("127.0.0.1", "127.0.0.2", "::1");
        cache.markReachable(NAME, "127.0.0.2");
        lookUp(DnsCache.MIN_LOOKUP_INTERVAL_MILLIS, "::1", "127.0.0.9", "127.0.0.2");
        assertThat(cache.addresses(NAME)).containsExactly("127.0.0.2", "127.0.0.9", "::1");
    }

    @Test
    void usesASuggestedAddressForTenMinutesWhileTheRecordIsOutdated() {
        lookUp(0, "10.0.0.1");
        cache.suggest(NAME, "10.0.1.1", 0);
        cache.markReachable(NAME, "10.0.1.1");

        for (long now = 30_000; now < 600_000; now += 30_000) {
            lookUp(now, "10.0.0.1");
            assertThat(cache.addresses(NAME)).as("after %d ms", now).startsWith("10.0.1.1");
        }
        lookUp(600_000, "10.0.0.1");
        assertThat(cache.addresses(NAME)).containsExactly("10.0.0.1");
    }

    @Test
    void holdsABoundedNumberOfNamesAndAddresses() {
        for (int i = 0; i <= DnsCache.MAX_NAMES; i++) {
            cache.beginLookup("n" + i, 0);
            cache.onResolved("n" + i, List.of("10.0.0.1"));
        }
        assertThat(cache.addresses("n" + DnsCache.MAX_NAMES)).isNotEmpty();
        assertThat(cache.addresses("n0")).isEmpty();
        String[] addresses = new String[50];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = "10.0.1." + i;
        }
        lookUp(0, addresses);
        assertThat(cache.addresses(NAME)).hasSize(DnsCache.MAX_ADDRESSES);
    }

    @Test
    void distinguishesAddressesFromNames() {
        assertThat(List.of("10.0.0.1", "::1", "fe80::1%eth0")).allMatch(DnsCache::isIpLiteral);
        assertThat(List.of("n1", "1.example", "10.0.0.1.nip", "")).noneMatch(DnsCache::isIpLiteral);
    }
}
