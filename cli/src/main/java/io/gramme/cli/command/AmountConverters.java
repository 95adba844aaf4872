package io.gramme.cli.command;

import io.gramme.common.text.Units;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converters for options that take a duration, size, rate or percentage, parsed by {@link Units}. */
public final class AmountConverters {
    private AmountConverters() {}

    private static TypeConversionException invalid(String text, String expected, IllegalArgumentException cause) {
        return new TypeConversionException("'" + text + "' is not a valid " + expected + ": " + cause.getMessage());
    }

    /** A duration, normalized so that older nodes can parse it too: {@code 2 H} becomes {@code 2h}. */
    public static final class Time implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                return Units.formatMillis(Units.parseMillis(text));
            } catch (IllegalArgumentException cause) {
                throw invalid(text, "duration, such as 500ms, 2s or 1m", cause);
            }
        }
    }

    /** A duration in seconds, given as a bare number or with a unit. */
    public static final class Seconds implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                return Units.parseMillis(text.matches("[0-9.]+") ? text + "s" : text) / 1000.0;
            } catch (IllegalArgumentException cause) {
                throw invalid(text, "duration, such as 30 or 5m", cause);
            }
        }
    }

    /** A size in bytes, given as a bare number or with a unit. */
    public static final class Bytes implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            try {
                return (int) Math.min(Integer.MAX_VALUE, Units.bytes(text));
            } catch (IllegalArgumentException cause) {
                throw invalid(text, "size, such as 1000 or 64KiB", cause);
            }
        }
    }

    /** A rate per second, with or without {@code /s}. It may be a fraction. */
    public static final class Rate implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                return Double.valueOf(text.replaceFirst("/\\s*[sS]$", ""));
            } catch (NumberFormatException cause) {
                throw new TypeConversionException("'" + text + "' is not a valid rate, such as 100/s");
            }
        }
    }

    /** A whole rate per second, with or without {@code /s}. */
    public static final class WholeRate implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            try {
                return (int) Math.min(Integer.MAX_VALUE, Units.parseCountPerSecond(text));
            } catch (IllegalArgumentException cause) {
                throw invalid(text, "rate, such as 100/s", cause);
            }
        }
    }

    /** A whole percentage, with or without the percent sign. */
    public static final class Percent implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return Integer.valueOf(text.replaceFirst("\\s*%$", ""));
        }
    }
}
