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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;

@Tag("full")
class CacheKeysTest {
    private record Filter(String[] words) {}

    private static final class PrintedOnly {
        @Override
        public String toString() {
            return "the same for all";
        }
    }

    private static String call(Object... arguments) {
        return CacheKeys.storedKey(new SimpleKey(arguments));
    }

    @Test
    void twoKeysShareAStoredKeyExactlyIfTheyAreEqual() {
        int equalPairs = 0;
        for (int seed = 1; seed <= 5; seed++) {
            List<Object> keys = SampleKeys.generate(seed, 1_500);
            List<ByteBuffer> stored = keys.stream()
                    .map(key -> ByteBuffer.wrap(CacheKeys.storedKey(key).getBytes(StandardCharsets.UTF_8)))
                    .toList();
            for (int i = 0; i < keys.size(); i++) {
                assertThat(stored.get(i).remaining()).isBetween(1, Key.MAX_KEY_BYTES);
                for (int j = 0; j < i; j++) {
                    // Both directions, because a Date equals a Timestamp but not the reverse.
                    boolean equal =
                            keys.get(i).equals(keys.get(j)) && keys.get(j).equals(keys.get(i));
                    if (equal != stored.get(i).equals(stored.get(j))) {
                        fail(
                                "seed %d: equal is %s for %s and %s",
                                seed, equal, CacheKeys.storedKey(keys.get(i)), CacheKeys.storedKey(keys.get(j)));
                    }
                    equalPairs += equal ? 1 : 0;
                }
            }
        }
        assertThat(equalPairs).isGreaterThan(1_000);
    }

    @Test
    void keepsTheStoredKeysOfEarlierReleasesForStringsAndLongs() {
        assertThat(CacheKeys.storedKey("pears")).isEqualTo("pears");
        assertThat(CacheKeys.storedKey("007")).isEqualTo("007");
        assertThat(CacheKeys.storedKey("")).isEqualTo("\\");
        assertThat(CacheKeys.storedKey("\\a")).isEqualTo("\\\\a");
        assertThat(CacheKeys.storedKey("x".repeat(1_025)))
                .isEqualTo("\\sha256 xtjpkFMAh2BGcplJzJXCOFIhJw04kXb3I0_nrADE5DA");
        assertThat(CacheKeys.storedKey(7L)).isEqualTo("7");
        assertThat(CacheKeys.storedKey(SimpleKey.EMPTY)).isEqualTo("SimpleKey []");
        assertThat(call("a, b", 7L, null, "null", "")).isEqualTo("SimpleKey [a\\, b, 7, null, \\null, ]");
    }

    /** Earlier releases double a leading backslash, so none of their keys begins with this prefix. */
    @Test
    void theTypedFormIsStable() {
        assertThat(CacheKeys.storedKey("7")).isEqualTo("\\=\"7\"");
        assertThat(call("pears", 7, LocalDate.EPOCH))
                .isEqualTo("\\=SimpleKey(\"pears\",Integer(\"7\"),LocalDate(\"1970-01-01\"))");
        assertThat(CacheKeys.storedKey(Map.of(DayOfWeek.MONDAY, Set.of("b", "a"))))
                .isEqualTo("\\=Map(Enum(\"java.time.DayOfWeek\",\"MONDAY\")=Set(\"a\",\"b\"))");
        assertThat(CacheKeys.storedKey(new SampleKeys.Entity(new Date(5), null, "ignored")))
                .isEqualTo(
                        "\\=\"io.gramme.spring.cache.SampleKeys$Entity\"(K-IzZPP7esJD77hZyFaeHe-eTnVfLSWjWEQmUffyx1c)");
    }

    @Test
    void doesNotRevealTheFieldsOfApplicationClasses() {
        assertThat(CacheKeys.storedKey(new SampleKeys.Entity("alice", "her password", null)))
                .doesNotContain("password");
    }

    @Test
    void comparesArraysAndStringBuildersInArgumentsByContent() {
        assertThat(CacheKeys.storedKey(new int[] {1, 2}))
                .isEqualTo(CacheKeys.storedKey(new int[] {1, 2}))
                .isNotEqualTo(CacheKeys.storedKey(new int[] {2, 1}));
        assertThat(CacheKeys.storedKey(List.of(new String[] {"a"}, new StringBuilder("b"))))
                .isEqualTo(CacheKeys.storedKey(List.of(new String[] {"a"}, new StringBuilder("b"))))
                .isNotEqualTo(CacheKeys.storedKey(List.of(new String[] {"a"}, new StringBuilder("c"))));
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
            assertThatThrownBy(() -> CacheKeys.storedKey(key))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot use " + key.getClass().getName() + " as a cache key")
                    .hasMessageContaining("@Cacheable(key = ");
        }
    }

    @Test
    void namesThePartOfAKeyThatIsRefused() {
        assertThatThrownBy(() -> CacheKeys.storedKey(new Filter(new String[] {"a"})))
                .hasMessageContaining("cannot use java.lang.String[] in a cache key of type " + Filter.class.getName())
                .hasMessageContaining("compared by identity, unlike a List");
        assertThatThrownBy(() -> CacheKeys.storedKey(new SampleKeys.Entity(new int[] {1}, null, null)))
                .hasMessageContaining("cannot use int[]");
        assertThatThrownBy(() -> call("a", new Object())).hasMessageContaining("cannot use java.lang.Object in");
    }
}
