package io.gramme.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.gramme.ring.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;

class CacheKeysTest {
    private record Filter(String[] words) {}

    private static final class PrintedOnly {
        @Override
        public String toString() {
            return "the same for all";
        }
    }

    private static String call(Object... arguments) {
        return CacheKeys.text(new SimpleKey(arguments));
    }

    @Test
    void twoKeysShareAStoredKeyExactlyIfTheyAreEqual() {
        int equalPairs = 0;
        for (int seed = 1; seed <= 5; seed++) {
            List<Object> keys = SampleKeys.generate(seed, 1_500);
            List<ByteBuffer> stored = keys.stream()
                    .map(key -> ByteBuffer.wrap(CacheKeys.text(key).getBytes(StandardCharsets.UTF_8)))
                    .toList();
            for (int one = 0; one < keys.size(); one++) {
                assertThat(stored.get(one).remaining()).isBetween(1, Key.MAX_KEY_BYTES);
                for (int other = 0; other < one; other++) {
                    // Both directions, because a Date equals a Timestamp but not the reverse.
                    boolean equal = keys.get(one).equals(keys.get(other))
                            && keys.get(other).equals(keys.get(one));
                    if (equal != stored.get(one).equals(stored.get(other))) {
                        fail(
                                "seed %d: equal is %s for %s and %s",
                                seed, equal, CacheKeys.text(keys.get(one)), CacheKeys.text(keys.get(other)));
                    }
                    equalPairs += equal ? 1 : 0;
                }
            }
        }
        assertThat(equalPairs).isGreaterThan(1_000);
    }

    @Test
    void keepsTheStoredKeysOfEarlierReleasesForStringsAndLongs() {
        assertThat(CacheKeys.text("pears")).isEqualTo("pears");
        assertThat(CacheKeys.text("007")).isEqualTo("007");
        assertThat(CacheKeys.text("")).isEqualTo("\\");
        assertThat(CacheKeys.text("\\a")).isEqualTo("\\\\a");
        assertThat(CacheKeys.text("x".repeat(1_025))).isEqualTo("\\sha256 xtjpkFMAh2BGcplJzJXCOFIhJw04kXb3I0_nrADE5DA");
        assertThat(CacheKeys.text(7L)).isEqualTo("7");
        assertThat(CacheKeys.text(SimpleKey.EMPTY)).isEqualTo("SimpleKey []");
        assertThat(call("a, b", 7L, null, "null", "")).isEqualTo("SimpleKey [a\\, b, 7, null, \\null, ]");
    }

    /** Earlier releases double a leading backslash, so none of their keys begins with this prefix. */
    @Test
    void theTypedFormIsStable() {
        assertThat(CacheKeys.text("7")).isEqualTo("\\=\"7\"");
        assertThat(call("pears", 7, LocalDate.EPOCH))
                .isEqualTo("\\=SimpleKey(\"pears\",Integer(\"7\"),LocalDate(\"1970-01-01\"))");
        assertThat(CacheKeys.text(Map.of(DayOfWeek.MONDAY, Set.of("b", "a"))))
                .isEqualTo("\\=Map(Enum(\"java.time.DayOfWeek\",\"MONDAY\")=Set(\"a\",\"b\"))");
        assertThat(CacheKeys.text(new SampleKeys.Entity(new Date(5), null, "ignored")))
                .isEqualTo(
                        "\\=\"io.gramme.spring.cache.SampleKeys$Entity\"(K-IzZPP7esJD77hZyFaeHe-eTnVfLSWjWEQmUffyx1c)");
    }

    @Test
    void doesNotRevealTheFieldsOfApplicationClasses() {
        assertThat(CacheKeys.text(new SampleKeys.Entity("alice", "her password", null)))
                .doesNotContain("password");
    }

    @Test
    void comparesArraysAndStringBuildersInArgumentsByContent() {
        assertThat(CacheKeys.text(new int[] {1, 2}))
                .isEqualTo(CacheKeys.text(new int[] {1, 2}))
                .isNotEqualTo(CacheKeys.text(new int[] {2, 1}));
        assertThat(CacheKeys.text(List.of(new String[] {"a"}, new StringBuilder("b"))))
                .isEqualTo(CacheKeys.text(List.of(new String[] {"a"}, new StringBuilder("b"))))
                .isNotEqualTo(CacheKeys.text(List.of(new String[] {"a"}, new StringBuilder("c"))));
    }

    @Test
    void refusesKeysThatCannotBeComparedAcrossProcesses() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        for (Object key : List.of(
                new Object(),
                new PrintedOnly(),
                new ArrayDeque<>(),
                new IdentityHashMap<>(),
                new GregorianCalendar(2020, 1, 1),
                cycle)) {
            assertThatThrownBy(() -> CacheKeys.text(key))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot use " + key.getClass().getName() + " as a cache key")
                    .hasMessageContaining("@Cacheable(key = ");
        }
    }

    @Test
    void namesThePartOfAKeyThatIsRefused() {
        assertThatThrownBy(() -> CacheKeys.text(new Filter(new String[] {"a"})))
                .hasMessageContaining("cannot use java.lang.String[] in a cache key of type " + Filter.class.getName())
                .hasMessageContaining("compared by identity, unlike a List");
        assertThatThrownBy(() -> CacheKeys.text(new SampleKeys.Entity(new int[] {1}, null, null)))
                .hasMessageContaining("cannot use int[]");
        assertThatThrownBy(() -> call("a", new Object())).hasMessageContaining("cannot use java.lang.Object in");
    }
}
