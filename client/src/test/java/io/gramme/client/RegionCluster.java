package io.gramme.client;

import io.gramme.client.VirtualWire.Fate;
import io.gramme.client.VirtualWire.Sent;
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
    static final class Site {
        final int id;
        final String prefix;
        String name;
        String state = "serving";
        int alive = 3;
        boolean drained;
        /** By node, towards every other region. */
        final Map<String, Integer> lagSeconds = new HashMap<>();
        /** Replaces the response to a request, unless it returns {@code null}. */
        Function<Sent, @Nullable Fate> fault = sent -> null;

        Site(int id, String name) {
            this.id = id;
            this.prefix = name;
            this.name = name;
        }
    }

    final Map<String, Site> sites = new LinkedHashMap<>();
    final Site eu = add("eu");
    final Site us = add("us");
    final Site ap = add("ap");
    final List<String> changes = new ArrayList<>();
    final FeedCluster feeds;
    final GrammeClient client;
    final Bucket<String, String> bucket;

    RegionCluster(String endpoints, UnaryOperator<GrammeClient.Builder> settings) {
        feeds = new FeedCluster(builder -> {
            builder.endpoints(endpoints);
            return settings.apply(builder.listener(new ClientListener() {
                @Override
                public void onRegionChanged(String from, String to) {
                    changes.add(from + ">" + to);
                }
            }));
        });
        feeds.script = this::respond;
        client = feeds.client;
        bucket = feeds.bucket;
    }

    private Site add(String name) {
        Site site = new Site(sites.size(), name);
        sites.put(name, site);
        return site;
    }

    static boolean isRing(Sent sent) {
        return sent.request().target().startsWith(Nodes.RING);
    }

    static String region(Sent sent) {
        return sent.node().getHost().substring(0, 2);
    }

    static Fate problem(int status, String type) {
        return Fate.response(1, status, Map.of(), "{\"type\":\"x/" + type + "\",\"outcome\":\"none\"}");
    }

    private Fate respond(Sent sent) {
        Site site = sites.get(region(sent));
        Fate fault = site == null ? Fate.refused() : site.fault.apply(sent);
        if (fault != null) {
            return fault;
        }
        // The other regions respond sooner than eu, so a client that trusts the first response guesses wrongly.
        long millis = site == eu ? 5 : 1;
        if (isRing(sent)) {
            return Fate.response(millis, 200, Map.of(), ring(site, sent.node().getHost()));
        }
        if (!site.state.equals("serving") || site.drained) {
            return problem(503, site.drained ? "draining" : "region-not-serving");
        }
        if (site.alive < 2) {
            return problem(503, "quorum-failed");
        }
        Map<String, String> headers = Map.of("gramme-context", "c-" + site.prefix, "gramme-ring-epoch", "1");
        return Fate.response(millis, sent.request().method().equals("GET") ? 200 : 204, headers, site.prefix);
    }

    private String ring(Site local, String node) {
        StringJoiner members = new StringJoiner(",");
        int first = 3 * local.id;
        for (int i = 0; i < 3; i++) {
            members.add("{'index':%d,'data':'%s%d:7070','state':'%s','conditions':[%s]}"
                    .formatted(
                            first + i,
                            local.prefix,
                            i + 1,
                            i < local.alive ? "alive" : "dead",
                            local.drained ? "'draining'" : ""));
        }
        StringJoiner regions = new StringJoiner(",");
        for (Site site : sites.values()) {
            regions.add(
                    ("{'id':%d,'name':'%s','state':'%s','n':3,'home':%b,'endpoints':['http://@1:7070','http://@2:7070','http://@3:7070']%s}")
                            .replace("@", site.prefix)
                            .formatted(
                                    site.id,
                                    site.name,
                                    site.state,
                                    site == eu,
                                    site == local ? "" : ",'lagSeconds':" + local.lagSeconds.getOrDefault(node, 0)));
        }
        // The replica sets differ in length, as they do while N changes.
        String rows =
                "[%d,%d],".formatted(first, first + 1).repeat(15) + "[%d,%d,%d]".formatted(first, first + 1, first + 2);
        return "{'epoch':'1','partitions':16,'rows':[%s],'members':[%s],'region':'%s','regions':[%s]}"
                .formatted(rows, members, local.name, regions)
                .replace('\'', '"');
    }

    /** Reads a key, and returns the region that served it or the type of the failure. */
    String read() {
        return result(
                bucket.async().get("k").thenApply(found -> found.orElseThrow().value()));
    }

    String result(CompletableFuture<String> request) {
        return feeds.time
                .run(request.exceptionally(failure ->
                        ((GrammeException) Bucket.cause(failure)).failure().type()))
                .join();
    }

    /** Keeps reading for a time, and returns the last result. */
    String readFor(Duration time) {
        long end = feeds.nanos() + time.toNanos();
        while (feeds.nanos() < end) {
            read();
            feeds.pass(Duration.ofMillis(100));
        }
        return read();
    }

    List<String> regionsOfRequests() {
        return feeds.time.data().stream().map(RegionCluster::region).distinct().toList();
    }
}
