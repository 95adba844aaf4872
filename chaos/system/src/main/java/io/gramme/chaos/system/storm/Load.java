package io.gramme.chaos.system.storm;

import static io.gramme.chaos.system.storm.Mix.LARGE;
import static io.gramme.chaos.system.storm.Mix.MEDIUM;
import static io.gramme.chaos.system.storm.Mix.SMALL;
import static io.gramme.chaos.system.storm.Mix.pick;
import static io.gramme.chaos.system.storm.Route.ANY;
import static io.gramme.chaos.system.storm.Route.JSON;
import static io.gramme.chaos.system.storm.Route.NDJSON;
import static io.gramme.chaos.system.storm.Route.NONE;

import io.gramme.chaos.system.storm.Application.Language;
import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.chaos.system.storm.Mix.Pace;
import io.gramme.chaos.system.storm.Mix.Protocol;
import io.gramme.chaos.system.storm.Mix.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A finite amount of honest work, which a build either completes or does not. */
record Load(String name, int nodes, Access access, List<Crowd> crowds) {
    /** Bounds the bytes of a random crowd. */
    private static final int CROWD_BYTES = 200_000_000;
    /** Bounds the time for which a random client's link is busy. */
    private static final int LINK_SECONDS = 15;

    private static final int MAX_ROUNDS = 100;
    private static final List<String> SINGLES =
            List.of("put putItem putStrong putHeaders post patch get getItem getStrong".split(" "));
    private static final List<String> BATCHES = List.of("batch", "getBatch");
    private static final List<String> SCANS = List.of("list", "listStrong", "range", "find", "changes");

    enum Access {
        PLAIN,
        TLS,
        PROXY
    }

    /** The known loads that are short and depend on no duration. Each has exhausted a node with 512 MiB. */
    static List<Load> shortForm() {
        String query = "timeout=60s&encoding=base64";
        Group lines = group(3, Route.of("batch", JSON, NDJSON).as("getBatch"), LARGE, Style.PLAIN);
        Group array = group(1, Mix.BATCH.as("getBatch"), LARGE, Style.PLAIN);
        Transfers secured = new Transfers(array, 1, query).withRows(Dataset.FILES);
        return List.of(
                plain("pipelines-behind-watches", new Leavers(800, 150_000)),
                plain("ndjson-batches", new Transfers(lines, 4, query).withRows(Dataset.FILES)),
                new Load("batch-over-tls", 1, Access.TLS, List.of(secured)));
    }

    /** Loads that a release has failed to complete. */
    static List<Load> known() {
        String usual = "timeout=2s";
        Group bulk = group(3, Mix.BATCH, LARGE, steady(Protocol.HTTP, 600_000));
        Group quiet = group(1, Route.of("putItem", ANY, NONE), 30_000, Style.PLAIN);
        Group phones = group(60, Mix.PUT, LARGE, steady(Protocol.HTTP, 200_000));
        Group downloads = group(16, Mix.LIST, LARGE, steady(Protocol.HTTP, 700_000));
        Group chunked = group(100, Mix.PUT, 29_000, steady(Protocol.CHUNKED, 14_500));
        Group loader = group(1, Mix.PUT, SMALL, new Style(Protocol.HTTP, Pace.FAST, 40));
        List<Load> loads = new ArrayList<>(shortForm());
        loads.addAll(List.of(
                plain(
                        "quiet-bucket",
                        new Transfers(bulk, 1, "timeout=30s").withRows(16),
                        new Transfers(quiet, 10, usual).spreadOver(2).withPatience(2)),
                plain("slow-uploads", new Transfers(phones, 3, usual).spreadOver(5)),
                plain(
                        "slow-downloads",
                        new Transfers(downloads, 1, "prefix=1&encoding=base64&timeout=30s").spreadOver(6)),
                plain("chunked-uploads", new Transfers(chunked, 1, usual).withPatience(0)),
                plain("busy-pipeline", new Transfers(loader, 5_000, usual))));
        return loads;
    }

    private static Load plain(String name, Crowd... crowds) {
        return new Load(name, 1, Access.PLAIN, List.of(crowds));
    }

    private static Group group(int clients, Route route, int valueBytes, Style style) {
        return new Group(clients, route, valueBytes, style, 1);
    }

    private static Style steady(Protocol protocol, int bytesPerSecond) {
        return new Style(protocol, Pace.STEADY, 1, bytesPerSecond);
    }

    /**
     * Draws a crowd each of single requests, batches and scans, and an application. Any 18 consecutive seeds combine
     * each size of cluster with each access and each language.
     */
    static Load of(long seed, int maxValueBytes) {
        SplittableRandom random = new SplittableRandom(seed);
        Access access = List.of(Access.values()).get((int) (seed % 3));
        List<Integer> sizes = List.of(SMALL, MEDIUM, LARGE, maxValueBytes);
        List<Crowd> crowds = new ArrayList<>();
        for (List<String> names : List.of(SINGLES, BATCHES, SCANS)) {
            Route route = Mix.pickRoute(random, names);
            while (!canSucceed(route, access)) {
                route = Mix.pickRoute(random, names);
            }
            // Only these sizes select a bucket whose content is the same for every build.
            crowds.add(draw(random, route, pick(random, names.equals(SCANS) ? List.of(MEDIUM, LARGE) : sizes)));
        }
        int valueBytes = pick(random, sizes);
        int workers = Math.min(pick(random, List.of(4, 32)), 30_000_000 / valueBytes);
        crowds.add(new Application(List.of(Language.values()).get((int) (seed / 3 % 3)), workers, valueBytes));
        return new Load("seed " + seed, seed % 2 == 0 ? 3 : 1, access, crowds);
    }

    /** Blind writes soon reach the limit on siblings, and HAProxy has a lower limit on headers than a node. */
    private static boolean canSucceed(Route route, Access access) {
        boolean addsSiblings =
                route.method().equals("PUT") && route.responseType().equals(Route.SIBLINGS);
        return !addsSiblings && !(access == Access.PROXY && route.name().equals("putHeaders"));
    }

    private static Transfers draw(SplittableRandom random, Route route, int valueBytes) {
        int batchBytes = route.name().equals("batch") ? Workload.MAX_BATCH_VALUE_BYTES : 34_000_000;
        int maxRows = Math.min(Workload.MAX_BATCH_ROWS, batchBytes / valueBytes);
        int rows = route.isBatch() ? pick(random, List.of(maxRows, 1 + random.nextInt(maxRows))) : 1;
        int bytes = roundBytes(route, valueBytes) * rows;
        int clients = Math.min(pick(random, List.of(1, 4, 16, 60, 200)), CROWD_BYTES / bytes);
        int rounds = Math.min(MAX_ROUNDS / rows + 1, CROWD_BYTES / bytes / clients);
        Pace pace = pick(random, List.of(Pace.FAST, Pace.STEADY));
        int rate = Math.max(pick(random, List.of(20_000, 200_000, 700_000, 5_000_000)), bytes / LINK_SECONDS + 1);
        if (pace == Pace.STEADY) {
            rounds = Math.min(rounds, rate * LINK_SECONDS / bytes);
        }
        // A client that writes a pipeline before it reads would block itself if both directions carried values.
        boolean isOneWay = route.name().startsWith("get")
                ? !route.isBatch()
                : route.responseType().equals(NONE);
        int depth = isOneWay ? pick(random, List.of(1, 8, 40)) : 1;
        Protocol protocol = route.needsHttp() ? Protocol.HTTP : pick(random, List.of(Protocol.values()));
        String query = route.isFeed() ? "follow=false" : "timeout=60s";
        if (!SINGLES.contains(route.name()) && random.nextBoolean()) {
            query += "&encoding=base64";
        }
        Group group = new Group(clients, route, valueBytes, new Style(protocol, pace, depth, rate), Mix.ALL_NODES);
        return new Transfers(group, rounds, query).withRows(rows).spreadOver(random.nextInt(3));
    }

    /** Estimates the bytes that one request moves, or one row of a batch, or all pages of a scan. */
    private static int roundBytes(Route route, int valueBytes) {
        return switch (route.name()) {
            case "list", "changes" -> valueBytes * (valueBytes == LARGE ? Dataset.FILES : Dataset.PAGES);
            case "find" -> Dataset.PAGES * MEDIUM;
            case "range", "listStrong" -> Dataset.ITEMS * LARGE;
            case "patch" -> LARGE;
            case "putHeaders" -> MEDIUM;
            default -> route.responseType().equals(Route.SIBLINGS) ? Dataset.FORKS * LARGE : valueBytes;
        };
    }
}
