package io.gramme.chaos.system.storm;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * The clients of one seed: a load that has crashed or blocked nodes before, three random crowds, and one client for
 * each kind of request. The seed decides the requests, but not their timing.
 */
record Mix(List<Group> groups) {
    static final int SMALL = 1_000;
    static final int MEDIUM = 60_000;
    static final int LARGE = 1_000_000;
    static final int LARGEST = 8 << 20;
    static final int ALL_NODES = 0;
    private static final int CROWDS = 3;

    enum Kind {
        PUT,
        SIBLINGS,
        GET,
        PUT_BATCH,
        GET_BATCH,
        LONG_BATCH,
        PATCH,
        STRONG,
        LIST,
        RANGE,
        FIND,
        WATCH,
        FEED,
        HEADERS
    }

    enum Protocol {
        HTTP,
        CHUNKED,
        STREAM
    }

    enum Pace {
        FAST,
        /** Takes about three seconds for an upload, and reads about 150 kB/s. */
        SLOW,
        /** Stops before the last byte of an upload, and never reads. */
        HUNG
    }

    /** @param depth how many requests a client sends before it reads their responses */
    record Style(Protocol protocol, Pace pace, int depth) {}

    /** Identical clients, which connect to the node with this number or spread over {@link #ALL_NODES}. */
    record Group(int clients, Kind kind, int valueBytes, Style style, int node) {
        @Override
        public String toString() {
            return "%d %s %s %s %dB x%d @%s"
                    .formatted(
                            clients,
                            style.pace,
                            style.protocol,
                            kind,
                            valueBytes,
                            style.depth,
                            node == ALL_NODES ? "all" : "n" + node)
                    .toLowerCase(Locale.ROOT);
        }
    }

    static Mix of(long seed, int maxValueBytes) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Group> groups = new ArrayList<>(List.of(knownLoad(seed, 1 + random.nextInt(3))));
        for (int i = 0; i < CROWDS; i++) {
            groups.add(draw(random, pick(random, List.of(Kind.values())), 16 << random.nextInt(4), maxValueBytes));
        }
        for (Kind kind : Kind.values()) {
            groups.add(draw(random, kind, 1, maxValueBytes));
        }
        // Small writes have the best chance of an acknowledgement, without which nothing could be lost.
        groups.add(new Group(3, Kind.PUT, SMALL, new Style(Protocol.HTTP, Pace.FAST, 8), ALL_NODES));
        return new Mix(groups);
    }

    /** The number of loads is odd, so that each meets all four clusters. */
    private static Group knownLoad(long seed, int node) {
        Style fast = new Style(Protocol.HTTP, Pace.FAST, 1);
        Style hung = new Style(Protocol.HTTP, Pace.HUNG, 1);
        List<Group> loads = List.of(
                new Group(600, Kind.PUT, LARGE, hung, node),
                new Group(300, Kind.PUT, LARGE, new Style(Protocol.HTTP, Pace.SLOW, 1), node),
                new Group(600, Kind.PUT, LARGE, fast, node),
                new Group(64, Kind.PUT_BATCH, LARGE, fast, ALL_NODES),
                new Group(100, Kind.GET, MEDIUM, new Style(Protocol.STREAM, Pace.FAST, 256), node),
                new Group(3, Kind.LONG_BATCH, LARGE, fast, ALL_NODES),
                new Group(16, Kind.LIST, MEDIUM, hung, node),
                new Group(20, Kind.GET, MEDIUM, new Style(Protocol.STREAM, Pace.HUNG, 256), node),
                new Group(300, Kind.PATCH, LARGE, fast, node));
        return loads.get(Math.floorMod(seed, loads.size()));
    }

    private static Group draw(SplittableRandom random, Kind kind, int clients, int maxValueBytes) {
        Protocol protocol = kind == Kind.FEED ? Protocol.HTTP : pick(random, List.of(Protocol.values()));
        Pace pace = pick(random, List.of(Pace.FAST, Pace.FAST, Pace.SLOW, Pace.HUNG));
        int depth = switch (kind) {
            case FEED, WATCH, PUT_BATCH, LONG_BATCH -> 1;
            case GET -> pick(random, List.of(1, 16, 256));
            default -> pick(random, List.of(1, 1, 8));
        };
        int valueBytes = pick(random, List.of(SMALL, MEDIUM, LARGE, maxValueBytes));
        return new Group(clients, kind, valueBytes, new Style(protocol, pace, depth), random.nextInt(4));
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Omits the clients that every mix has. */
    @Override
    public String toString() {
        return groups.stream().limit(1 + CROWDS).map(Group::toString).collect(Collectors.joining(", "));
    }
}
