package io.gramme.node.base.config;

import io.gramme.common.text.Redaction;
import io.gramme.common.text.Suggestions;
import io.gramme.common.text.Units;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.ring.Region;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/** The types of setting values, each with its allowed range. */
final class ValueTypes {
    /** The mask that is displayed in place of a secret. */
    static final String SECRET_MASK = Redaction.MASK;

    private ValueTypes() {}

    static ValueType<Duration> duration(String min, String max) {
        long from = Units.parseMillis(min);
        long to = Units.parseMillis(max);
        String expected = "a duration from " + min + " to " + max + " (ms, s, m, h, d)";
        return new ValueType<>(expected, text -> Duration.ofMillis(inRange(Units.parseMillis(text), from, to)));
    }

    /** Also accepts {@code false}, because YAML 1.1 tools rewrite {@code off} to it. */
    static ValueType<Optional<Duration>> durationOrOff(String min, String max) {
        ValueType<Duration> duration = duration(min, max);
        return new ValueType<>(
                "off, or " + duration.expected(),
                text -> text.matches("(?i)|off|false")
                        ? Optional.empty()
                        : Optional.of(duration.parser().apply(text)));
    }

    static ValueType<Long> size(String min, String max) {
        long from = Units.bytes(min);
        long to = Units.bytes(max);
        String expected = "a size from " + min + " to " + max + " (B, KiB, MiB, GiB, TiB)";
        return new ValueType<>(expected, text -> inRange(Units.bytes(text), from, to));
    }

    static ValueType<Long> rate(String min, String max) {
        long from = Units.parseBytesPerSecond(min);
        long to = Units.parseBytesPerSecond(max);
        String expected = "a rate from " + min + " to " + max + " (B/s, KiB/s, MiB/s, GiB/s)";
        return new ValueType<>(expected, text -> inRange(Units.parseBytesPerSecond(text), from, to));
    }

    /** A percentage, with or without the percent sign. */
    static ValueType<Integer> percent(int min, int max) {
        ValueType<Integer> number = integer(min, max);
        String expected = "a percentage from " + min + "% to " + max + "%";
        return new ValueType<>(expected, text -> number.parser().apply(text.replaceFirst("\\s*%$", "")));
    }

    static ValueType<Integer> integer(int min, int max) {
        return new ValueType<>("a whole number from " + min + " to " + max, text -> {
            if (!text.matches("-?[0-9]{1,10}")) {
                throw ValueType.invalid("");
            }
            return (int) inRange(Long.parseLong(text), min, max);
        });
    }

    /** A number, or a keyword that requests a value derived elsewhere. */
    static ValueType<OptionalInt> keywordOr(String keyword, ValueType<Integer> number) {
        return new ValueType<>(
                keyword + ", or " + number.expected(),
                text -> text.equalsIgnoreCase(keyword)
                        ? OptionalInt.empty()
                        : OptionalInt.of(number.parser().apply(text)));
    }

    static ValueType<Integer> powerOfTwo(int min, int max) {
        return new ValueType<>("a power of two from " + min + " to " + max, text -> {
            int number = integer(min, max).parser().apply(text);
            if (Integer.bitCount(number) != 1) {
                throw ValueType.invalid("the nearest are " + Integer.highestOneBit(number) + " and "
                        + Math.min(max, Integer.highestOneBit(number) * 2));
            }
            return number;
        });
    }

    static ValueType<Double> decimal(String min, String max) {
        return new ValueType<>("a number from " + min + " to " + max, text -> {
            if (!text.matches("[0-9]{1,9}(\\.[0-9]{1,9})?")) {
                throw ValueType.invalid("");
            }
            BigDecimal number = new BigDecimal(text);
            if (number.compareTo(new BigDecimal(min)) < 0 || number.compareTo(new BigDecimal(max)) > 0) {
                throw ValueType.invalid("");
            }
            return number.doubleValue();
        });
    }

    static ValueType<Boolean> bool() {
        return new ValueType<>("true or false", text -> {
            try {
                return Units.parseBoolean(text);
            } catch (IllegalArgumentException e) {
                throw ValueType.invalid("");
            }
        });
    }

    static <E extends Enum<E>> ValueType<E> choice(Class<E> type, Function<E, String> text) {
        Map<String, E> choices = new LinkedHashMap<>();
        for (E choice : type.getEnumConstants()) {
            choices.put(text.apply(choice), choice);
        }
        String expected = "one of " + String.join(", ", choices.keySet());
        return new ValueType<>(expected, word -> {
            E choice = choices.get(word.toLowerCase(Locale.ROOT));
            if (choice == null) {
                throw ValueType.invalid(Suggestions.didYouMean(word, choices.keySet()));
            }
            return choice;
        });
    }

    /** Also accepts booleans, because YAML 1.1 tools rewrite {@code off} as {@code false}. */
    static ValueType<TlsMode> tlsMode() {
        ValueType<TlsMode> modes = choice(TlsMode.class, TlsMode::text);
        return new ValueType<>(modes.expected(), text -> {
            try {
                return Units.parseBoolean(text) ? TlsMode.ON : TlsMode.OFF;
            } catch (IllegalArgumentException e) {
                return modes.parser().apply(text);
            }
        });
    }

    static ValueType<String> name(int maxLength) {
        String expected = "1 to " + maxLength + " letters, digits, '.', '_' or '-', beginning with a letter or digit";
        return new ValueType<>(expected, text -> {
            if (text.length() > maxLength || !text.matches("[A-Za-z0-9][A-Za-z0-9._-]*")) {
                throw ValueType.invalid("");
            }
            return text;
        });
    }

    /** The name of a region, in any letter case, or empty. */
    static ValueType<String> region() {
        return new ValueType<>("1 to 24 letters, digits or '-', beginning with a letter or digit, or empty", text -> {
            try {
                return text.isEmpty() ? text : Region.parseName(text);
            } catch (IllegalArgumentException e) {
                throw ValueType.invalid("");
            }
        });
    }

    static ValueType<String> path() {
        return new ValueType<>("a path of 1 to 4096 characters", text -> {
            if (text.isBlank() || text.length() > 4_096 || text.indexOf('\0') >= 0) {
                throw ValueType.invalid("");
            }
            return text;
        });
    }

    static ValueType<Address> address() {
        return new ValueType<>("host:port", Address::parse);
    }

    static ValueType<Optional<String>> host() {
        return new ValueType<>("a host name or address without port, or empty", text -> {
            if (!text.isEmpty()) {
                Address.checkHost(text);
            }
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        });
    }

    static ValueType<Optional<URI>> url() {
        return new ValueType<>("a URL such as http://collector:4318, or empty", text -> {
            if (text.isEmpty()) {
                return Optional.empty();
            }
            URI url = uri(text);
            boolean http = "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
            if (!http || url.getHost() == null) {
                throw ValueType.invalid("it must begin with http:// or https:// and include a host");
            }
            if (url.getPort() == 0 || url.getPort() > 65_535) {
                throw ValueType.invalid("the port must be from 1 to 65535");
            }
            if (url.getRawUserInfo() != null || url.getRawQuery() != null) {
                throw ValueType.invalid("credentials or a query in the URL would be exposed in the settings and logs;"
                        + " use your own collector to add them");
            }
            return Optional.of(url);
        });
    }

    private static URI uri(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            // The exception's message repeats the URL, with any password in it.
            throw ValueType.invalid(e.getReason().toLowerCase(Locale.ROOT));
        }
    }

    static ValueType<Optional<Secret>> secret(int minLength) {
        return new ValueType<>("a secret of at least " + minLength + " characters, or empty", text -> {
            if (text.equals(SECRET_MASK)) {
                throw ValueType.invalid("this is only the mask that is displayed in place of a secret");
            }
            if (!text.isEmpty() && text.length() < minLength) {
                throw ValueType.invalid("it has " + text.length());
            }
            return text.isEmpty() ? Optional.empty() : Optional.of(new Secret(text));
        });
    }

    static ValueType<Optional<String>> optionalPath() {
        return optional("a path", path().parser());
    }

    static ValueType<Optional<Long>> optionalSize(String min, String max) {
        ValueType<Long> size = size(min, max);
        return optional(size.expected(), size.parser());
    }

    private static <T> ValueType<Optional<T>> optional(String expected, Function<String, T> parser) {
        return new ValueType<>(
                expected + ", or empty", text -> text.isEmpty() ? Optional.empty() : Optional.of(parser.apply(text)));
    }

    static <T> ValueType<List<T>> list(ValueType<T> element, int max) {
        String expected = "a list of at most " + max + " distinct entries, each " + element.expected();
        return new ValueType<>(expected, text -> {
            List<T> values = new ArrayList<>();
            for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
                T value = parseElement(element, part.strip());
                if (values.contains(value)) {
                    throw ValueType.invalid("\"" + part.strip() + "\" is listed twice");
                }
                values.add(value);
            }
            if (values.size() > max) {
                throw ValueType.invalid("there are " + values.size());
            }
            return List.copyOf(values);
        });
    }

    private static <T> T parseElement(ValueType<T> type, String text) {
        try {
            return type.parser().apply(text);
        } catch (IllegalArgumentException e) {
            throw ValueType.invalid("\"" + text + "\" is invalid: " + e.getMessage());
        }
    }

    private static long inRange(long value, long min, long max) {
        if (value < min || value > max) {
            throw ValueType.invalid("");
        }
        return value;
    }
}
