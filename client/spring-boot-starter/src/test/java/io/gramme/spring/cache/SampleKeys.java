package io.gramme.spring.cache;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.cache.interceptor.SimpleKey;

/** Generates cache keys from a small set of values that are easily confused, so that many keys are equal or similar. */
final class SampleKeys {
    private static final String LONG_TEXT = "x".repeat(1_100);

    private static final List<Object> TEXTS = List.of(
            "",
            "a",
            "A",
            "b",
            "a, b",
            "a,b",
            "\"a\"",
            "a\",\"b",
            "\\",
            "\\\\",
            "\\null",
            "null",
            "1",
            "01",
            "-0",
            "1.0",
            "true",
            "[]",
            "[a]",
            "SimpleKey []",
            "SimpleKey [a]",
            "\\=Integer(\"1\")",
            "?",
            "\ud800",
            "\udc00",
            "\\ud800",
            "\ud800\udc00",
            "MONDAY",
            "I",
            LONG_TEXT,
            LONG_TEXT + "?",
            LONG_TEXT + "\ud800");

    private static final List<Object> NUMBERS = List.of(
            1,
            1L,
            -1L,
            0L,
            Long.MIN_VALUE,
            (short) 1,
            (byte) 1,
            '1',
            '\ud800',
            '?',
            1.0,
            1.0f,
            0.0,
            -0.0,
            Double.NaN,
            2e23,
            true,
            BigInteger.ONE,
            BigDecimal.ONE,
            new BigDecimal("1.0"),
            new BigDecimal("1.00"),
            BigDecimal.TEN,
            new BigDecimal("1E+1"));

    private static final List<Object> OTHERS = List.of(
            new Date(100),
            new Date(900),
            new java.sql.Date(100),
            new java.sql.Time(900),
            new Timestamp(100),
            Timestamp.from(Instant.ofEpochMilli(100).plusNanos(1)),
            Instant.ofEpochMilli(100),
            LocalDate.EPOCH,
            Instant.EPOCH.atZone(ZoneId.of("UTC")),
            Instant.EPOCH.atZone(ZoneId.of("Z")),
            Instant.EPOCH.atZone(ZoneId.of("Z")).toOffsetDateTime(),
            Duration.ofDays(1),
            Period.ofDays(1),
            DayOfWeek.MONDAY,
            Shift.MONDAY,
            Shift.DAYS,
            TimeUnit.DAYS,
            new UUID(0, 1),
            new UUID(0, 1).toString(),
            Locale.US,
            new Locale("en_US"),
            Locale.forLanguageTag("en-US-u-nu-thai"),
            String.class,
            Path.of("a"),
            StandardCharsets.UTF_8,
            URI.create("http://EXAMPLE.invalid/a%2f"),
            URI.create("HTTP://example.invalid/a%2F"),
            URI.create("http://example.invalid/A%2F"),
            URI.create("http://example.invalid/a%2F?"),
            URI.create("a:b"),
            URI.create("a:/b"));

    enum Shift {
        MONDAY,
        DAYS {
            @Override
            public String toString() {
                return "MONDAY";
            }
        }
    }

    record Pair(Object left, Object right) {}

    /** A record that compares its array by content. */
    record Words(String[] all) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Words words && Arrays.equals(all, words.all);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(all);
        }
    }

    /** A class whose {@code toString} omits a field that {@code equals} compares, and shows one that it ignores. */
    static class Entity {
        private final Object id;
        private final Object tenant;
        private final Object note;

        Entity(Object id, Object tenant, Object note) {
            this.id = id;
            this.tenant = tenant;
            this.note = note;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Entity entity
                    && Objects.equals(id, entity.id)
                    && Objects.equals(tenant, entity.tenant);
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, tenant);
        }

        @Override
        public String toString() {
            return id + " " + note;
        }
    }

    /** A class that ignores letter case and scale, and computes a compared field lazily. */
    static final class Quote {
        private final String symbol;
        private final BigDecimal amount;
        private String normalized;

        Quote(String symbol, BigDecimal amount) {
            this.symbol = symbol;
            this.amount = amount;
        }

        private String normalized() {
            if (normalized == null) {
                normalized = symbol.toUpperCase(Locale.ROOT);
            }
            return normalized;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Quote quote
                    && normalized().equals(quote.normalized())
                    && amount.compareTo(quote.amount) == 0;
        }

        @Override
        public int hashCode() {
            return normalized().hashCode();
        }
    }

    private final Random random;

    private SampleKeys(long seed) {
        this.random = new Random(seed);
    }

    /** Returns the same keys in every JVM. */
    static List<Object> generate(long seed, int count) {
        SampleKeys samples = new SampleKeys(seed);
        List<Object> keys = new ArrayList<>();
        Stream.of(TEXTS, NUMBERS, OTHERS).forEach(keys::addAll);
        while (keys.size() < count) {
            keys.add(samples.composite(2));
        }
        return keys;
    }

    /** Prints the stored keys, for comparison with another JVM. */
    public static void main(String[] arguments) {
        storedKeys().forEach(System.out::println);
    }

    /** Returns the stored keys of a fixed sample, in ASCII. */
    static List<String> storedKeys() {
        return generate(1, 3_000).stream()
                .map(key -> java.net.URLEncoder.encode(CacheKeys.storedKey(key), StandardCharsets.UTF_8))
                .toList();
    }

    private Object part(int depth) {
        return switch (random.nextInt(depth > 0 ? 10 : 8)) {
            case 0 -> null;
            case 1, 2, 3 -> pick(List.of("", "a", "b", 1L));
            case 4, 5 -> pick(TEXTS);
            case 6 -> pick(NUMBERS);
            case 7 -> pick(OTHERS);
            default -> composite(depth - 1);
        };
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private List<Object> parts(int depth) {
        return Stream.generate(() -> part(depth)).limit(random.nextInt(4)).toList();
    }

    private Object composite(int depth) {
        boolean variant = random.nextBoolean();
        return switch (random.nextInt(11)) {
            case 0 -> variant ? new LinkedList<>(parts(depth)) : parts(depth);
            case 1 -> set(parts(depth));
            case 2 -> map(parts(depth), variant ? new HashMap<>() : new LinkedHashMap<>());
            case 3 -> Optional.ofNullable(part(depth));
            case 4 -> new Pair(part(depth), part(depth));
            case 5 ->
                new Words(parts(0).stream()
                        .map(part -> part instanceof String text ? text : null)
                        .toArray(String[]::new));
            case 6 ->
                variant ? new Entity(part(depth), part(0), new Object()) : new Entity(part(depth), part(0), "") {};
            case 7 -> new Quote(pick(List.of("a", "A", "b")), new BigDecimal(pick(List.of("1", "1.0", "2"))));
            case 8 ->
                new SimpleKey(new Object[] {
                    pick(List.of(
                            new int[] {1},
                            new long[] {1},
                            new Object[] {1},
                            new Integer[] {1},
                            parts(depth).toArray()))
                });
            default -> new SimpleKey(parts(depth).toArray());
        };
    }

    private Set<Object> set(List<Object> parts) {
        return switch (random.nextInt(3)) {
            // The order of this set differs between JVM runs.
            case 0 -> Set.copyOf(parts.stream().filter(Objects::nonNull).toList());
            case 1 -> new HashSet<>(parts);
            default -> Collections.unmodifiableSet(new LinkedHashSet<>(parts));
        };
    }

    private Map<Object, Object> map(List<Object> keys, Map<Object, Object> map) {
        keys.forEach(key -> map.put(key, part(0)));
        return map;
    }
}
