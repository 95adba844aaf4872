package io.gramme.node.api.http.exchange;

import io.gramme.common.text.Units;
import io.gramme.node.cluster.buckets.RegionQuorum;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Parses a request's query parameters. Unknown names, repeated names and out-of-range values are errors; only the first
 * error is reported.
 */
public final class Query {
    private static final byte[] EMPTY = {};
    private static final String REGIONS = "regions";

    /** The decoded values by name. Nothing modifies this map or the next after parsing, so views share them. */
    private final Map<String, String> values;

    private final Map<String, byte[]> bytes;
    private @Nullable Problem problem;

    /**
     * Parses a raw query.
     *
     * @param raw the text after the question mark, or {@code null}
     * @param allowedNames the parameter names that the route accepts
     * @param binaryNames the names of the parameters that accept arbitrary bytes, not only UTF-8
     */
    public Query(@Nullable String raw, Set<String> allowedNames, Set<String> binaryNames) {
        this(new LinkedHashMap<>(), new HashMap<>());
        parse(raw, binaryNames);
        checkNames(allowedNames);
    }

    /** Parses a raw query whose route is not known yet; see {@link #allowing}. */
    Query(@Nullable String raw) {
        this(new LinkedHashMap<>(), Map.of());
        parse(raw, Set.of());
    }

    /** Wraps parameters that are already decoded, such as the members of a batch operation. */
    public Query(Map<String, String> decoded) {
        this(decoded, Map.of());
    }

    private Query(Map<String, String> values, Map<String, byte[]> bytes) {
        this.values = values;
        this.bytes = bytes;
    }

    /** Returns a view for a route that accepts these names. The errors that it records remain its own. */
    Query allowing(Set<String> allowedNames) {
        Query view = new Query(values, bytes);
        view.problem = problem;
        view.checkNames(allowedNames);
        return view;
    }

    private void parse(@Nullable String raw, Set<String> binaryNames) {
        for (int from = 0; raw != null && from < raw.length(); ) {
            int end = raw.indexOf('&', from);
            String pair = raw.substring(from, end < 0 ? raw.length() : end);
            if (!pair.isEmpty()) {
                add(pair, binaryNames);
            }
            from += pair.length() + 1;
        }
    }

    /** An unknown name replaces any other error, whose advice would suggest that the route takes the parameter. */
    private void checkNames(Set<String> allowedNames) {
        for (String name : values.keySet()) {
            if (!allowedNames.contains(name)) {
                problem = null;
                recordError(
                        name.equals(REGIONS)
                                ? "the parameter regions does not apply to this route; only a read or write of one plain"
                                        + " key, item or document takes it"
                                : "unknown parameter " + name + "; this route takes "
                                        + String.join(", ", new TreeSet<>(allowedNames)));
                return;
            }
        }
    }

    private void add(String pair, Set<String> binaryNames) {
        int equals = pair.indexOf('=');
        String name = decodeText(equals < 0 ? pair : pair.substring(0, equals));
        String rawValue = equals < 0 ? "" : pair.substring(equals + 1);
        if (name != null && binaryNames.contains(name)) {
            addBytes(name, rawValue);
            return;
        }
        String value = decodeText(rawValue);
        if (name == null || value == null) {
            recordError("the query has a malformed percent-escape or is not valid UTF-8");
        } else if (values.put(name, value) != null) {
            recordError("parameter " + name + " is given twice");
        }
    }

    private void addBytes(String name, String rawValue) {
        byte[] decoded = KvPath.decode(rawValue.replace('+', ' '), 0, rawValue.length());
        if (decoded == null) {
            recordError("the query has a malformed percent-escape");
        } else if (values.put(name, "") != null) {
            recordError("parameter " + name + " is given twice");
        } else {
            bytes.put(name, decoded);
        }
    }

    /** Returns the value of a binary parameter; empty if it is absent. */
    public byte[] bytes(String name) {
        return bytes.getOrDefault(name, EMPTY);
    }

    private static @Nullable String decodeText(String raw) {
        if (needsNoDecoding(raw)) {
            return raw;
        }
        byte[] bytes = KvPath.decode(raw.replace('+', ' '), 0, raw.length());
        return bytes == null ? null : Json.decodeUtf8(bytes);
    }

    /** Whether the text needs no decoding, which is the common case. */
    private static boolean needsNoDecoding(String raw) {
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%' || c == '+' || c > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Records an error, unless there is an earlier one. */
    public void recordError(String detail) {
        if (problem == null) {
            problem = Problem.invalidParameter(detail);
        }
    }

    /** Returns the first error so far, or {@code null}. */
    @Nullable
    public Problem problem() {
        return problem;
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    @Nullable
    public String text(String name, @Nullable String defaultValue) {
        return values.getOrDefault(name, defaultValue);
    }

    /** Returns an integer in a range, or {@code null} if it is absent or invalid. The latter records an error. */
    @Nullable
    public Integer number(String name, int min, int max) {
        String text = values.get(name);
        if (text == null) {
            return null;
        }
        try {
            int number = Integer.parseInt(text.strip());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        recordError(name + "=" + text + " is not a whole number from " + min + " to " + max);
        return null;
    }

    /**
     * Returns the parameter {@code regions}, or {@code null} if it is absent or invalid. The latter records an error.
     */
    public @Nullable RegionQuorum regions() {
        String text = values.get(REGIONS);
        RegionQuorum regions = text == null ? null : RegionQuorum.ofText(text);
        if (text != null && regions == null) {
            recordError("regions=" + text + " is not one of local, majority, each");
        }
        return regions;
    }

    /** Whether a parameter with two values has the one that is not its default. Any third records an error. */
    public boolean selects(String name, String defaultValue, String alternative) {
        String text = values.getOrDefault(name, defaultValue);
        if (!text.equalsIgnoreCase(defaultValue) && !text.equalsIgnoreCase(alternative)) {
            recordError(name + "=" + text + " is neither " + defaultValue + " nor " + alternative);
        }
        return text.equalsIgnoreCase(alternative);
    }

    /** Returns a boolean parsed by {@link Units#parseBoolean}. A bare name is true; an absent one is false. */
    public boolean flag(String name) {
        String text = values.get(name);
        if (text == null || text.isEmpty()) {
            return text != null;
        }
        try {
            return Units.parseBoolean(text);
        } catch (IllegalArgumentException e) {
            recordError(name + "=" + text + " is neither true nor false");
            return false;
        }
    }

    /**
     * Returns a duration in milliseconds, given as a bare number of milliseconds or with a unit.
     *
     * @return {@code null} if it is absent or invalid; the latter records an error
     */
    @Nullable
    public Long millis(String name, long min, long max) {
        String text = values.get(name);
        if (text == null) {
            return null;
        }
        Long millis = Durations.parseMillis(text);
        if (millis == null || millis < min || millis > max) {
            recordError(name + "=" + text + " is not a duration from " + Units.formatMillis(min) + " to "
                    + Units.formatMillis(max) + " (such as 500ms, 2s, 1h)");
            return null;
        }
        return millis;
    }

    /** Returns the parameter {@code timeout}, like {@link #millis}. */
    public @Nullable Long timeoutMillis() {
        return millis("timeout", 1, HttpSettings.MAX_TIMEOUT_MILLIS);
    }

    /**
     * Returns a duration in milliseconds that must be given with a unit, or {@code null} if it is absent or invalid.
     * The latter records an error.
     */
    @Nullable
    public Long ttlMillis(String name, long max) {
        String text = values.get(name);
        Long millis = text == null ? null : Durations.parseTtlMillis(text);
        if (text != null && (millis == null || millis < 1 || millis > max)) {
            recordError(name + "=" + text + " is not a duration with a unit, such as 30s, 1h or 7d, up to 20 years");
            return null;
        }
        return millis;
    }
}
