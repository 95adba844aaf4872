package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.storm.Route.ANY;
import static io.gramme.chaos.system.storm.Route.JSON;
import static io.gramme.chaos.system.storm.Route.NONE;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The clients of one seed: a load that has crashed or blocked nodes before, four random crowds, and one client for
 * each route. The seed decides the requests, but not their timing.
 */
record Mix(List<Group> groups) {
    static final int SMALL = 1_000;
    static final int MEDIUM = 60_000;
    static final int LARGE = 1_000_000;
    static final int LARGEST = 8 << 20;
    static final int ALL_NODES = 0;
    static final Route PUT = Route.of("put", ANY, NONE);
    static final Route GET = Route.of("get", NONE, ANY);
    static final Route BATCH = Route.of("batch", JSON, JSON);
    static final Route LIST = Route.of("list", NONE, JSON);
    private static final Route LONG_BATCH = BATCH.as("longBatch");
    private static final Route PATCH = Route.of("patch", "application/vnd.gramme.patch+json", NONE);

    /** The documented routes, and the uses of them that need memory in other ways. */
    static final List<Route> ROUTES = Stream.of(
                    Route.DOCUMENTED.stream(),
                    Route.DOCUMENTED.stream().filter(Route::isBatch).map(batch -> batch.as("getBatch")),
                    Stream.of(PUT.as("putSibling"), PUT.as("putHeaders"), GET.as("watch"), LONG_BATCH))
            .flatMap(routes -> routes)
            .toList();

    /** The names of the routes that move the most bytes. All crowds but one use these. */
    private static final List<String> HEAVY = List.of(
            "put putSibling putHeaders putStrong patch get watch batch getBatch longBatch list range find changes"
                    .split(" "));

    private static final int CROWDS = 4;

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
        HUNG,
        /** Sends and reads at the style's rate, and abandons an upload that the node has already refused. */
        STEADY
    }

    /**
     * How a client uses its connection.
     *
     * @param depth how many requests a client sends before it reads their responses
     * @param bytesPerSecond the rate of a {@link Pace#STEADY} client
     */
    record Style(Protocol protocol, Pace pace, int depth, int bytesPerSecond) {
        static final Style PLAIN = new Style(Protocol.HTTP, Pace.FAST, 1);

        Style(Protocol protocol, Pace pace, int depth) {
            this(protocol, pace, depth, 0);
        }
    }

    /** Identical clients, which connect to the node with this number or spread over {@link #ALL_NODES}. */
    record Group(int clients, Route route, int valueBytes, Style style, int node) {
        @Override
        public String toString() {
            return "%d %s %s %s %dB x%d @%s"
                    .formatted(
                            clients,
                            style.pace == Pace.STEADY ? style.bytesPerSecond + "B/s" : style.pace,
                            style.protocol,
                            route,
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
            Route route = i == 0 ? pick(random, ROUTES) : pickRoute(random, HEAVY);
            groups.add(draw(random, route, 16 << random.nextInt(4), maxValueBytes));
        }
        for (Route route : ROUTES) {
            groups.add(draw(random, route, 1, maxValueBytes));
        }
        // Small writes have the best chance of an acknowledgement, without which nothing could be lost.
        groups.add(new Group(3, PUT, SMALL, new Style(Protocol.HTTP, Pace.FAST, 8), ALL_NODES));
        return new Mix(groups);
    }

    /** The number of loads is odd, so that each meets all four clusters. */
    private static Group knownLoad(long seed, int node) {
        Style fast = Style.PLAIN;
        Style hung = new Style(Protocol.HTTP, Pace.HUNG, 1);
        List<Group> loads = List.of(
                new Group(600, PUT, LARGE, hung, node),
                new Group(300, PUT, LARGE, new Style(Protocol.HTTP, Pace.SLOW, 1), node),
                new Group(600, PUT, LARGE, fast, node),
                new Group(64, BATCH, LARGE, fast, ALL_NODES),
                new Group(100, GET, MEDIUM, new Style(Protocol.STREAM, Pace.FAST, 256), node),
                new Group(3, LONG_BATCH, LARGE, fast, ALL_NODES),
                new Group(16, LIST, MEDIUM, hung, node),
                new Group(20, GET, MEDIUM, new Style(Protocol.STREAM, Pace.HUNG, 256), node),
                new Group(300, PATCH, LARGE, fast, node));
        return loads.get(Math.floorMod(seed, loads.size()));
    }

    private static Group draw(SplittableRandom random, Route route, int clients, int maxValueBytes) {
        Protocol protocol = route.needsHttp() ? Protocol.HTTP : pick(random, List.of(Protocol.values()));
        Pace pace = pick(random, List.of(Pace.FAST, Pace.FAST, Pace.SLOW, Pace.HUNG));
        int depth = switch (route.name()) {
            case "changes", "clusterChanges", "watch", "batch", "longBatch" -> 1;
            case "get" -> pick(random, List.of(1, 16, 256));
            default -> pick(random, List.of(1, 1, 8));
        };
        int valueBytes = pick(random, List.of(SMALL, MEDIUM, LARGE, maxValueBytes));
        return new Group(clients, route, valueBytes, new Style(protocol, pace, depth), random.nextInt(4));
    }

    /** Picks a name, and then one of its combinations of media types. */
    static Route pickRoute(SplittableRandom random, List<String> names) {
        String name = pick(random, names);
        return pick(
                random,
                ROUTES.stream()
                        .filter(route ->
                                route.name().equals(name) && !route.method().equals("HEAD"))
                        .toList());
    }

    static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Omits the clients that every mix has. */
    @Override
    public String toString() {
        return groups.stream().limit(1 + CROWDS).map(Group::toString).collect(Collectors.joining(", "));
    }
}
