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
    private static final byte[] NOTHING = {};
    private static final String REGIONS = "regions";

    private final Map<String, String> values = new LinkedHashMap<>();
    private final Set<String> bytesNames;
    private final Map<String, byte[]> bytes;
    private @Nullable Problem problem;

    /**
     * Parses a raw query.
     *
     * @param raw the text after the question mark, or {@code null}
     * @param known the parameter names that the route accepts
     */
    public Query(@Nullable String raw, Set<String> known) {
        this(raw, known, Set.of());
    }

    /** @param bytesOf the names of the parameters that accept arbitrary bytes, not only UTF-8 */
    public Query(@Nullable String raw, Set<String> known, Set<String> bytesOf) {
        this.bytesNames = bytesOf;
        this.bytes = bytesOf.isEmpty() ? Map.of() : new HashMap<>();
        if (raw == null || raw.isEmpty()) {
            return;
        }
        for (String pair : raw.split("&", -1)) {
            if (!pair.isEmpty()) {
                add(pair, known);
            }
        }
    }

    /** Wraps parameters that are already decoded, such as the members of a batch operation. */
    public Query(Map<String, String> decoded) {
        this.bytesNames = Set.of();
        this.bytes = Map.of();
        values.putAll(decoded);
    }

    private void add(String pair, Set<String> known) {
        int equals = pair.indexOf('=');
        String name = text(equals < 0 ? pair : pair.substring(0, equals));
        String rest = equals < 0 ? "" : pair.substring(equals + 1);
        if (name != null && bytesNames.contains(name) && known.contains(name)) {
            addBytes(name, rest);
            return;
        }
        String value = text(rest);
        if (name == null || value == null) {
            fault("the query has a malformed percent-escape or is not valid UTF-8");
        } else if (name.equals(REGIONS) && !known.contains(name)) {
            fault("the parameter regions does not apply to this route; only a read or write of one plain key, item or"
                    + " document takes it");
        } else if (!known.contains(name)) {
            fault("unknown parameter " + name + "; this route takes " + String.join(", ", new TreeSet<>(known)));
        } else if (values.put(name, value) != null) {
            fault("parameter " + name + " is given twice");
        }
    }

    private void addBytes(String name, String rest) {
        byte[] decoded = KvPath.decode(rest.replace('+', ' '), 0, rest.length());
        if (decoded == null) {
            fault("the query has a malformed percent-escape");
        } else if (values.put(name, "") != null) {
            fault("parameter " + name + " is given twice");
        } else {
            bytes.put(name, decoded);
        }
    }

    /** Returns the value of a binary parameter; empty if it is absent. */
    public byte[] bytes(String name) {
        return bytes.getOrDefault(name, NOTHING);
    }

    private static @Nullable String text(String raw) {
        if (isPlain(raw)) {
            return raw;
        }
        byte[] bytes = KvPath.decode(raw.replace('+', ' '), 0, raw.length());
        return bytes == null ? null : Json.text(bytes);
    }

    /** Whether the text needs no decoding, which is the common case. */
    private static boolean isPlain(String raw) {
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            if (c == '%' || c == '+' || c > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Records an error, unless there is an earlier one. */
    public void fault(String detail) {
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
    public String text(String name, @Nullable String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    /** Returns an integer in a range, or {@code null} if it is absent or invalid. The latter records an error. */
    @Nullable
    public Integer number(String name, int from, int to) {
        String text = values.get(name);
        if (text == null) {
            return null;
        }
        try {
            int number = Integer.parseInt(text.strip());
            if (number >= from && number <= to) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Reported below.
        }
        fault(name + "=" + text + " is not a whole number from " + from + " to " + to);
        return null;
    }

    /** Returns the parameter {@code regions}, or {@code null} if it is absent or invalid. The latter records an error. */
    public @Nullable RegionQuorum regions() {
        String text = values.get(REGIONS);
        RegionQuorum regions = text == null ? null : RegionQuorum.ofText(text);
        if (text != null && regions == null) {
            fault("regions=" + text + " is not one of local, majority, each");
        }
        return regions;
    }

    /** Returns a boolean parsed by {@link Units#parseBoolean}. A bare name is true; an absent one is false. */
    public boolean flag(String name) {
        String text = values.get(name);
        if (text == null || text.isEmpty()) {
            return text != null;
        }
        try {
            return Units.parseBoolean(text);
        } catch (IllegalArgumentException neither) {
            fault(name + "=" + text + " is neither true nor false");
            return false;
        }
    }

    /**
     * Returns a duration in milliseconds, given as a bare number of milliseconds or with a unit.
     *
     * @return {@code null} if it is absent or invalid; the latter records an error
     */
    @Nullable
    public Long millis(String name, long from, long to) {
        String text = values.get(name);
        if (text == null) {
            return null;
        }
        Long millis = Durations.millis(text);
        if (millis == null || millis < from || millis > to) {
            fault(name + "=" + text + " is not a duration from " + Units.time(from) + " to " + Units.time(to)
                    + " (such as 500ms, 2s, 1h)");
            return null;
        }
        return millis;
    }

    /**
     * Returns a duration in milliseconds that must be given with a unit, or {@code null} if it is absent or invalid.
     * The latter records an error.
     */
    @Nullable
    public Long lifetime(String name, long to) {
        String text = values.get(name);
        Long millis = text == null ? null : Durations.lifetime(text);
        if (text != null && (millis == null || millis < 1 || millis > to)) {
            fault(name + "=" + text + " is not a duration with a unit, such as 30s, 1h or 7d, up to 20 years");
            return null;
        }
        return millis;
    }
}
