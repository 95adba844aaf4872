package io.gramme.bench.scale;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Gives each number an order in JSON, with a random customer id, an address, and lines from a catalogue in which a few
 * products are popular. All words are invented. Immutable.
 */
final class OrderGenerator {
    /** The mean sizes of an order without lines, and of a line. */
    private static final int BASE_BYTES = 270;

    private static final int LINE_BYTES = 102;
    private static final long FIRST_EPOCH_SECOND = 1_770_000_000;
    private static final int SECONDS_PER_ORDER = 17;
    private static final int CITIES = 300;
    private static final String CONSONANTS = "bcdfghklmnprstvw";
    private static final List<String> ENDINGS = List.of("a", "e", "i", "o", "u", "an", "er", "il", "on");
    private static final List<String> STATUSES = List.of("new", "paid", "paid", "shipped", "shipped", "returned");

    private final int lineCount;
    private final List<String> words;
    private final List<ObjectNode> products;

    OrderGenerator(int approximateBytes) {
        SplittableRandom random = new SplittableRandom(-1);
        this.lineCount = Math.max(0, Math.round((approximateBytes - BASE_BYTES) / (float) LINE_BYTES));
        this.words = Stream.generate(() -> inventWord(random)).limit(5_000).toList();
        this.products =
                Stream.generate(() -> inventProduct(random)).limit(20_000).toList();
    }

    static String key(int number) {
        return String.format(Locale.ROOT, "order-%08d", number);
    }

    byte[] of(int number) {
        SplittableRandom random = new SplittableRandom(number);
        String name = capitalize(word(random)) + " " + capitalize(word(random));
        long second = FIRST_EPOCH_SECOND + (long) number * SECONDS_PER_ORDER + random.nextInt(SECONDS_PER_ORDER);
        ObjectNode order = JsonNodeFactory.instance
                .objectNode()
                .put("id", key(number))
                .put("customerId", new UUID(random.nextLong(), random.nextLong()).toString())
                .put("createdAt", Instant.ofEpochSecond(second).toString())
                .put("status", STATUSES.get(random.nextInt(STATUSES.size())))
                .put("email", name.replace(' ', '.').toLowerCase(Locale.ROOT) + "@example.org");
        order.putObject("address")
                .put("name", name)
                .put("street", capitalize(word(random)) + " Street " + random.nextInt(1, 201))
                .put("city", capitalize(words.get(random.nextInt(CITIES))))
                .put("postcode", Integer.toString(random.nextInt(1_000, 10_000)));
        ArrayNode lines = order.putArray("lines");
        for (int i = 0; i < lineCount; i++) {
            lines.add(skewed(products, random, 3)
                    .deepCopy()
                    .put("quantity", random.nextInt(1, 5))
                    .put("currency", "EUR"));
        }
        return order.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String inventWord(SplittableRandom random) {
        StringBuilder word = new StringBuilder();
        for (int syllables = random.nextInt(2, 4); syllables > 0; syllables--) {
            word.append(CONSONANTS.charAt(random.nextInt(CONSONANTS.length())))
                    .append(ENDINGS.get(random.nextInt(ENDINGS.size())));
        }
        return word.toString();
    }

    private ObjectNode inventProduct(SplittableRandom random) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("sku", String.format(Locale.ROOT, "SKU-%07d", random.nextInt(10_000_000)))
                .put("title", capitalize(word(random)) + " " + word(random) + " " + word(random))
                .put("unitPrice", random.nextInt(100, 20_000) / 100.0);
    }

    private String word(SplittableRandom random) {
        return skewed(words, random, 2);
    }

    private static <T> T skewed(List<T> choices, SplittableRandom random, int exponent) {
        return choices.get((int) (choices.size() * Math.pow(random.nextDouble(), exponent)));
    }

    private static String capitalize(String word) {
        return Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }
}
