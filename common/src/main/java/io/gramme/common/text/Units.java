package io.gramme.common.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats amounts with units. Parsing ignores case and spaces and accepts fractions: {@code 2 h},
 * {@code 1.5H}, {@code 64KB}. A kilobyte is always 1024 bytes, as in Redis, Riak and the JVM's flags. For invalid
 * input, every parsing method throws {@link IllegalArgumentException} with the reason.
 */
public final class Units {
    private static final Pattern AMOUNT =
            Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{1,18})?|\\.[0-9]{1,18})([A-Za-z/%\\s]*)");
    private static final Map<String, Long> MILLIS = new LinkedHashMap<>();
    private static final Map<String, Long> BYTES = new LinkedHashMap<>();

    static {
        put(MILLIS, 1L, "ms", "msec", "millis", "millisecond", "milliseconds");
        put(MILLIS, 1_000L, "s", "sec", "second", "seconds");
        put(MILLIS, 60_000L, "m", "min", "minute", "minutes");
        put(MILLIS, 3_600_000L, "h", "hr", "hour", "hours");
        put(MILLIS, 86_400_000L, "d", "day", "days");
        put(BYTES, 1L, "b", "byte", "bytes", "");
        put(BYTES, 1L << 10, "kib", "kb", "k");
        put(BYTES, 1L << 20, "mib", "mb", "m");
        put(BYTES, 1L << 30, "gib", "gb", "g");
        put(BYTES, 1L << 40, "tib", "tb", "t");
    }

    private Units() {}

    private static void put(Map<String, Long> units, long factor, String... names) {
        for (String name : names) {
            units.put(name, factor);
        }
    }

    /** Parses a duration into milliseconds. The unit is required, except for 0. */
    public static long parseMillis(String text) {
        Matcher amount = matchAmount(text);
        String unit = unit(amount);
        if (unit.isEmpty() && new BigDecimal(amount.group(1)).signum() != 0) {
            throw new IllegalArgumentException("the unit is missing");
        }
        return product(amount, unit.isEmpty() ? 1L : factor(MILLIS, unit));
    }

    /** Parses a size into bytes. A bare number means bytes. */
    public static long bytes(String text) {
        Matcher amount = matchAmount(text);
        long factor = factor(BYTES, unit(amount));
        if (factor == 1 && new BigDecimal(amount.group(1)).stripTrailingZeros().scale() > 0) {
            throw new IllegalArgumentException("it is not a whole number of bytes; add a unit such as GiB");
        }
        return product(amount, factor);
    }

    /** Parses a rate in bytes per second: a size with an optional {@code /s}. */
    public static long parseBytesPerSecond(String text) {
        Matcher amount = matchAmount(text);
        String unit = unit(amount).replaceAll("\\s", "");
        String sizeUnit = unit.replaceFirst("/[sS]$", "");
        return product(amount, factor(BYTES, sizeUnit));
    }

    /** Parses a rate per second: a number with an optional {@code /s}. */
    public static long parseCountPerSecond(String text) {
        Matcher amount = matchAmount(text);
        String unit = unit(amount).replaceAll("\\s", "");
        if (!unit.isEmpty() && !unit.equalsIgnoreCase("/s")) {
            throw new IllegalArgumentException("unknown unit \"" + unit + "\", expected /s");
        }
        return product(amount, 1);
    }

    /** Parses a percentage, with an optional sign, into thousandths: {@code 99.95%} is 99,950. */
    public static int parsePercentThousandths(String text) {
        Matcher amount = matchAmount(text);
        String unit = unit(amount);
        BigDecimal exact = new BigDecimal(amount.group(1)).movePointRight(3);
        if (!unit.isEmpty() && !unit.equals("%")) {
            throw new IllegalArgumentException("unknown unit \"" + unit + "\", expected %");
        } else if (exact.stripTrailingZeros().scale() > 0 || exact.compareTo(BigDecimal.valueOf(100_000)) > 0) {
            throw new IllegalArgumentException("expected a percentage up to 100 with at most three decimals");
        }
        return exact.intValueExact();
    }

    /** Formats a percentage in the syntax of {@link #parsePercentThousandths}. */
    public static String formatPercent(int thousandths) {
        return BigDecimal.valueOf(thousandths, 3).stripTrailingZeros().toPlainString() + "%";
    }

    /** Parses a boolean: {@code true}, {@code yes}, {@code on}, {@code 1}, or their opposites. */
    public static boolean parseBoolean(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new IllegalArgumentException("it is neither true nor false");
        };
    }

    /** Formats a duration in the largest unit that gives a whole number, such as {@code 90s}. */
    public static String formatMillis(long millis) {
        if (millis == 0) {
            return "0s";
        }
        return formatInLargestUnit(millis, new String[] {"d", "h", "m", "s", "ms"}, MILLIS);
    }

    /** Formats a size in the largest unit that gives a whole number, such as {@code 64KiB}. */
    public static String formatSize(long bytes) {
        return bytes == 0 ? "0B" : formatInLargestUnit(bytes, new String[] {"TiB", "GiB", "MiB", "KiB", "B"}, BYTES);
    }

    private static String formatInLargestUnit(long amount, String[] names, Map<String, Long> units) {
        for (String name : names) {
            Long factor = units.get(name.toLowerCase(Locale.ROOT));
            if (factor != null && amount % factor == 0) {
                return amount / factor + name;
            }
        }
        throw new IllegalStateException("the list of units has no base unit");
    }

    private static Matcher matchAmount(String text) {
        Matcher amount = AMOUNT.matcher(text.strip());
        if (!amount.matches()) {
            throw new IllegalArgumentException("expected a number with a unit");
        }
        return amount;
    }

    private static String unit(Matcher amount) {
        return amount.group(2).strip();
    }

    private static long factor(Map<String, Long> units, String unit) {
        Long factor = units.get(unit.toLowerCase(Locale.ROOT));
        if (factor == null) {
            throw new IllegalArgumentException("unknown unit \"" + unit + "\"");
        }
        return factor;
    }

    /** Multiplies and rounds down. Rejects a non-zero amount that would round to zero. */
    private static long product(Matcher amount, long factor) {
        BigDecimal exact = new BigDecimal(amount.group(1)).multiply(BigDecimal.valueOf(factor));
        BigDecimal whole = exact.setScale(0, RoundingMode.DOWN);
        if (whole.signum() == 0 && exact.signum() != 0) {
            throw new IllegalArgumentException("it is less than the smallest unit");
        }
        if (whole.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new IllegalArgumentException("it is too large");
        }
        return whole.longValueExact();
    }
}
