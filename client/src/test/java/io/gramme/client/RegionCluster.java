package io.gramme.client;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client of the regions eu, us and ap on virtual time. Their nodes are eu1 to eu3 and so on. Any other host that
 * starts with a region's name, such as eu-balancer, is in that region but is not listed in the ring.
 */
final class RegionCluster {
    static final class FakeRegion {
        final int id;
        final String hostPrefix;
        String name;
        String state = "serving";
        int aliveNodes = 3;
        boolean drained;
        /** By node, towards every other region. */
        final Map<String, Integer> lagSeconds = new HashMap<>();
        /** Replaces the response to a request, unless it returns {@code null}. */
        Function<SentRequest, @Nullable ScriptedResult> fault = sent -> null;

        FakeRegion(int id, String name) {
            this.id = id;
            this.hostPrefix = name;
            this.name = name;
        }
    }

    final Map<String, FakeRegion> regionsByName = new LinkedHashMap<>();
    final FakeRegion eu = add("eu");
    final FakeRegion us = add("us");
    final FakeRegion ap = add("ap");
    final List<String> regionChanges = new ArrayList<>();
    final FeedCluster feeds;
    final GrammeClient client;
    final Bucket<String, String> bucket;

    RegionCluster(String endpoints, UnaryOperator<GrammeClient.Builder> settings) {
        feeds = new FeedCluster(builder -> {
            builder.replaceEndpoints(endpoints);
            return settings.apply(builder.listener(new ClientListener() {
                @Override
                public void onRegionChanged(String from, String to) {
                    regionChanges.add(from + ">" + to);
                }
            }));
        });
        feeds.script = this::respond;
        client = feeds.client;
        bucket = feeds.bucket;
    }

    private FakeRegion add(String name) {
        FakeRegion region = new FakeRegion(regionsByName.size(), name);
        regionsByName.put(name, region);
        return region;
    }

    static boolean isRingRequest(SentRequest sent) {
        return sent.request().target().startsWith(RegionNodes.RING_PATH);
    }

    static String region(SentRequest sent) {
        return sent.node().getHost().substring(0, 2);
    }

    static ScriptedResult problem(int status, String type) {
        return ScriptedResult.response(1, status, Map.of(), "{\"type\":\"x/" + type + "\",\"outcome\":\"none\"}");
    }

    private ScriptedResult respond(SentRequest sent) {
        FakeRegion region = regionsByName.get(region(sent));
        ScriptedResult fault = region == null ? ScriptedResult.refused() : region.fault.apply(sent);
        if (fault != null) {
            return fault;
        }
        // The other regions respond sooner than eu, so a client that trusts the first response guesses wrongly.
        long millis = region == eu ? 5 : 1;
        if (isRingRequest(sent)) {
            return ScriptedResult.response(
                    millis, 200, Map.of(), ring(region, sent.node().getHost()));
        }
        if (!region.state.equals("serving") || region.drained) {
            return problem(503, region.drained ? "draining" : "region-not-serving");
        }
        if (region.aliveNodes < 2) {
            return problem(503, "quorum-failed");
        }
        Map<String, String> headers = Map.of("gramme-context", "c-" + region.hostPrefix, "gramme-ring-epoch", "1");
        return ScriptedResult.response(
                millis, sent.request().method().equals("GET") ? 200 : 204, headers, region.hostPrefix);
    }

    private String ring(FakeRegion local, String node) {
        StringJoiner members = new StringJoiner(",");
        int firstIndex = 3 * local.id;
        for (int i = 0; i < 3; i++) {
            members.add("{'index':%d,'data':'%s%d:7070','state':'%s','conditions':[%s]}"
                    .formatted(
                            firstIndex + i,
                            local.hostPrefix,
                            i + 1,
                            i < local.aliveNodes ? "alive" : "dead",
                            local.drained ? "'draining'" : ""));
        }
        StringJoiner regionsJson = new StringJoiner(",");
        for (FakeRegion region : regionsByName.values()) {
            regionsJson.add(
                    ("{'id':%d,'name':'%s','state':'%s','n':3,'home':%b,'endpoints':['http://@1:7070','http://@2:7070','http://@3:7070']%s}")
                            .replace("@", region.hostPrefix)
                            .formatted(
                                    region.id,
                                    region.name,
                                    region.state,
                                    region == eu,
                                    region == local ? "" : ",'lagSeconds':" + local.lagSeconds.getOrDefault(node, 0)));
        }
        // The replica sets differ in length, as they do while N changes.
        String rows = "[%d,%d],".formatted(firstIndex, firstIndex + 1).repeat(15)
                + "[%d,%d,%d]".formatted(firstIndex, firstIndex + 1, firstIndex + 2);
        return "{'epoch':'1','partitions':16,'rows':[%s],'members':[%s],'region':'%s','regions':[%s]}"
                .formatted(rows, members, local.name, regionsJson)
                .replace('\'', '"');
    }

    /** Reads a key, and returns the region that served it or the type of the failure. */
    String read() {
        return valueOrFailureType(
                bucket.async().get("k").thenApply(found -> found.orElseThrow().value()));
    }

    String valueOrFailureType(CompletableFuture<String> request) {
        return feeds.wire
                .run(request.exceptionally(failure ->
                        ((GrammeException) Bucket.cause(failure)).failure().type()))
                .join();
    }

    /** Keeps reading for a time, and returns the last result. */
    String readFor(Duration duration) {
        long endNanos = feeds.nanos() + duration.toNanos();
        while (feeds.nanos() < endNanos) {
            read();
            feeds.advance(Duration.ofMillis(100));
        }
        return read();
    }

    List<String> regionsOfRequests() {
        return feeds.wire.dataRequests().stream()
                .map(RegionCluster::region)
                .distinct()
                .toList();
    }
}
