package io.gramme.spring.cache;

import java.io.File;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes enums and the JDK's value types by what their {@code equals} compares. Thread-safe. */
final class JdkValues {
    /** Types whose {@code toString()} is the same exactly for equal values, in every time zone and locale. */
    private static final Set<Class<?>> IDENTIFIED_BY_TO_STRING = Set.of(
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            BigDecimal.class,
            OptionalInt.class,
            OptionalLong.class,
            UUID.class,
            Currency.class,
            Instant.class,
            Duration.class,
            Period.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetTime.class,
            OffsetDateTime.class,
            Year.class,
            YearMonth.class,
            MonthDay.class,
            File.class,
            Method.class);

    private static final Pattern PERCENT_ESCAPE = Pattern.compile("%\\p{XDigit}{2}");

    /** A type's name and the parts that identify one of its values. */
    record Value(String type, List<@Nullable String> parts) {}

    private JdkValues() {}

    /** Returns the description of a value, or {@code null} if it has none of these types. */
    static @Nullable Value of(Object value) {
        if (IDENTIFIED_BY_TO_STRING.contains(value.getClass())) {
            return value(value.getClass().getSimpleName(), value.toString());
        }
        if (value instanceof Enum<?> constant) {
            return value("Enum", constant.getDeclaringClass().getName(), constant.name());
        }
        // The decimal form of floating-point numbers differs between JDK releases.
        if (value instanceof Double number) {
            return value("Double", Double.toHexString(number));
        }
        if (value instanceof Float number) {
            return value("Float", Float.toHexString(number));
        }
        if (value instanceof Date date) {
            return date(date);
        }
        if (value instanceof ZonedDateTime time) {
            return value(
                    "ZonedDateTime",
                    time.toOffsetDateTime().toString(),
                    time.getZone().getId());
        }
        if (value instanceof ZoneId zone) {
            return value("ZoneId", zone.getId());
        }
        return ofNamedValue(value);
    }

    private static @Nullable Value ofNamedValue(Object value) {
        if (value instanceof Class<?> type) {
            return value("Class", type.getName());
        }
        if (value instanceof Charset charset) {
            return value("Charset", charset.name());
        }
        if (value instanceof InetAddress address) {
            return value("InetAddress", HexFormat.of().formatHex(address.getAddress()));
        }
        if (value instanceof Path path && path.getFileSystem().equals(FileSystems.getDefault())) {
            return value("Path", path.toString());
        }
        if (value instanceof Locale locale) {
            return locale(locale);
        }
        return value instanceof URI uri ? uri(uri) : null;
    }

    /**
     * A {@code java.sql.Date} or {@code Time} equals the {@code Date} of the same millisecond; a timestamp does not.
     */
    @SuppressWarnings("JavaUtilDate")
    private static @Nullable Value date(Date date) {
        // Compared by name, because the java.sql module may be absent.
        return switch (KeyFields.classDeclaringEquals(date.getClass()).getName()) {
            case "java.util.Date" -> value("Date", Long.toString(date.getTime()));
            case "java.sql.Timestamp" -> value("Timestamp", date.toInstant().toString());
            default -> null;
        };
    }

    private static Value locale(Locale locale) {
        List<@Nullable String> parts = new ArrayList<>(
                List.of(locale.getLanguage(), locale.getScript(), locale.getCountry(), locale.getVariant()));
        for (char extension : new TreeSet<>(locale.getExtensionKeys())) {
            parts.add(extension + "-" + locale.getExtension(extension));
        }
        return new Value("Locale", parts);
    }

    /** {@link URI#equals} ignores the letter case of the scheme, the host and percent escapes. */
    private static Value uri(URI uri) {
        boolean hasHost = uri.getHost() != null;
        return value(
                "URI",
                lowerCase(uri.getScheme()),
                normalizeEscapes(hasHost ? uri.getRawUserInfo() : uri.getRawAuthority()),
                lowerCase(uri.getHost()),
                Integer.toString(uri.getPort()),
                normalizeEscapes(uri.isOpaque() ? uri.getRawSchemeSpecificPart() : uri.getRawPath()),
                normalizeEscapes(uri.getRawQuery()),
                normalizeEscapes(uri.getRawFragment()));
    }

    private static @Nullable String lowerCase(@Nullable String text) {
        return text == null ? null : text.toLowerCase(Locale.ROOT);
    }

    private static @Nullable String normalizeEscapes(@Nullable String text) {
        return text == null
                ? null
                : PERCENT_ESCAPE
                        .matcher(text)
                        .replaceAll(escape -> escape.group().toUpperCase(Locale.ROOT));
    }

    private static Value value(String type, @Nullable String... parts) {
        return new Value(type, Arrays.asList(parts));
    }
}
