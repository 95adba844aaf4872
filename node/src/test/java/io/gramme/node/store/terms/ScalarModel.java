package io.gramme.node.store.terms;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The naive order of scalars, and seeded scalars that crowd around the lengths at which entries are truncated. */
final class ScalarModel {
    private static final List<Integer> CODE_POINTS =
            List.of(0, 1, (int) 'a', (int) 'b', 0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff);

    private ScalarModel() {}

    static IndexSpec index(String... fields) {
        return new IndexSpec("b".getBytes(UTF_8), List.of(fields));
    }

    static Scalar number(String literal) {
        return new Scalar(Scalar.Type.NUMBER, literal);
    }

    static int compare(Scalar first, Scalar second) {
        if (first.type() != second.type()) {
            return first.type().compareTo(second.type());
        }
        return first.type() == Scalar.Type.NUMBER
                ? new BigDecimal(first.text()).compareTo(new BigDecimal(second.text()))
                : Arrays.compareUnsigned(
                        first.text().getBytes(UTF_8), second.text().getBytes(UTF_8));
    }

    static Scalar random(Random random) {
        return random(
                random, Scalar.Type.values()[List.of(0, 1, 2, 2, 2, 3, 3, 3).get(random.nextInt(8))]);
    }

    static Scalar random(Random random, Scalar.Type type) {
        return switch (type) {
            case NULL -> Scalar.NULL;
            case BOOLEAN -> new Scalar(type, String.valueOf(random.nextBoolean()));
            case NUMBER -> number(randomNumber(random));
            case STRING -> Scalar.string(randomString(random));
        };
    }

    private static String randomNumber(Random random) {
        String zeros = "0".repeat(random.nextBoolean() ? random.nextInt(2) : 34 + random.nextInt(5));
        String fraction =
                "." + zeros + random.nextInt(3) + List.of("", "0", "9").get(random.nextInt(3));
        List<String> exponents = List.of("e0", "E+1", "e-1", "e-02", "e9", "e10", "e-10", "e-11", "e999999999");
        return (random.nextBoolean() ? "-" : "")
                + List.of("0", "1", "1", "10", "9").get(random.nextInt(5))
                + (random.nextInt(4) == 0 ? "" : fraction)
                + (random.nextInt(3) == 0 ? exponents.get(random.nextInt(exponents.size())) : "");
    }

    private static String randomString(Random random) {
        StringBuilder text = new StringBuilder("a".repeat(random.nextBoolean() ? 0 : 125 + random.nextInt(4)));
        for (int remaining = random.nextInt(4); remaining > 0; remaining--) {
            text.appendCodePoint(CODE_POINTS.get(random.nextInt(CODE_POINTS.size())));
        }
        return text.toString();
    }

    static String json(Scalar scalar) {
        if (scalar.type() != Scalar.Type.STRING) {
            return scalar.text();
        }
        StringBuilder out = new StringBuilder("\"");
        scalar.text().chars().forEach(c -> out.append(c < ' ' ? "\\u000" + c : String.valueOf((char) c)));
        return out.append('"').toString();
    }
}
