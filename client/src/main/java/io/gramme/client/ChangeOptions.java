package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The options of a change feed. Start with {@link #defaults()} and override individual settings. Immutable. */
public final class ChangeOptions {
    private static final Duration MIN_HEARTBEAT = Duration.ofSeconds(1);
    private static final Duration MAX_HEARTBEAT = Duration.ofSeconds(60);
    private static final ChangeOptions DEFAULTS =
            new ChangeOptions("", 1, 1, Duration.ofSeconds(5), Set.of(Flag.FOLLOW));

    private final String encodedPrefix;
    private final int part;
    private final int parts;
    private final Duration heartbeat;
    private final Set<Flag> flags;

    private enum Flag {
        FOLLOW,
        STRONG
    }

    private ChangeOptions(String encodedPrefix, int part, int parts, Duration heartbeat, Set<Flag> flags) {
        this.encodedPrefix = encodedPrefix;
        this.part = part;
        this.parts = parts;
        this.heartbeat = heartbeat;
        this.flags = flags;
    }

    /** Returns the options that follow the whole bucket indefinitely, with a heartbeat of five seconds. */
    public static ChangeOptions defaults() {
        return DEFAULTS;
    }

    /** Calls {@link #withPrefix(byte[])} with the text encoded as UTF-8. */
    public ChangeOptions withPrefix(String prefix) {
        return withPrefix(Paths.nameBytes(requireNonNull(prefix, "the prefix is null")));
    }

    /**
     * Returns a copy that selects the plain keys that start with the given bytes, and the items of the collections
     * whose key does. An empty prefix selects every key.
     */
    public ChangeOptions withPrefix(byte[] prefix) {
        String encoded = Paths.encodeBytes(requireNonNull(prefix, "the prefix is null"));
        return new ChangeOptions(encoded, part, parts, heartbeat, flags);
    }

    /**
     * Returns a copy that selects one share of the keys, so that several consumers can divide the work. Every key
     * belongs to exactly one part, and each part has its own cursors.
     *
     * @param part from 1 to {@code parts}
     * @param parts at most the cluster's number of partitions
     */
    public ChangeOptions withPart(int part, int parts) {
        if (part < 1 || part > parts) {
            throw new IllegalArgumentException("there is no part " + part + " of " + parts
                    + ": parts are numbered from 1 to their count, as in withPart(2, 8)");
        }
        return new ChangeOptions(encodedPrefix, part, parts, heartbeat, flags);
    }

    /**
     * Returns a copy with another interval between the empty pages of an idle feed. The client moves to another node
     * when it has received nothing for three intervals.
     *
     * @param interval from 1 to 60 seconds
     */
    public ChangeOptions withHeartbeat(Duration interval) {
        requireNonNull(interval, "the heartbeat is null");
        if (interval.compareTo(MIN_HEARTBEAT) < 0 || interval.compareTo(MAX_HEARTBEAT) > 0) {
            throw new IllegalArgumentException("the heartbeat " + interval + " is out of range: use 1 to 60 seconds");
        }
        return new ChangeOptions(encodedPrefix, part, parts, interval, flags);
    }

    /**
     * Returns a copy that waits for further changes (the default), or that ends the feed after the first page that is
     * {@linkplain ChangePage#caughtUp() caught up}.
     */
    public ChangeOptions withFollow(boolean follow) {
        return with(Flag.FOLLOW, follow);
    }

    /**
     * Returns a copy that also delivers the bucket's {@linkplain Change#isStrong strong keys}, or that omits them (the
     * default). A lock is reported as a deleted key. A cursor is valid only with the setting that it was issued for.
     * Strong keys in feeds need feature level 5.
     */
    public ChangeOptions withStrong(boolean strong) {
        return with(Flag.STRONG, strong);
    }

    private ChangeOptions with(Flag flag, boolean enabled) {
        Set<Flag> changed = EnumSet.noneOf(Flag.class);
        changed.addAll(flags);
        if (enabled) {
            changed.add(flag);
        } else {
            changed.remove(flag);
        }
        return new ChangeOptions(encodedPrefix, part, parts, heartbeat, changed);
    }

    Duration heartbeat() {
        return heartbeat;
    }

    boolean follows() {
        return flags.contains(Flag.FOLLOW);
    }

    String toQueryString() {
        return "heartbeat=" + heartbeat.toMillis() + "ms"
                + (encodedPrefix.isEmpty() ? "" : "&prefix=" + encodedPrefix)
                + (parts == 1 ? "" : "&part=" + part + "/" + parts)
                + (flags.contains(Flag.STRONG) ? "&strong=true" : "")
                + (follows() ? "" : "&follow=false");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChangeOptions options && toQueryString().equals(options.toQueryString());
    }

    @Override
    public int hashCode() {
        return toQueryString().hashCode();
    }

    @Override
    public String toString() {
        return "ChangeOptions[" + toQueryString() + "]";
    }
}
