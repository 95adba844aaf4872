package io.gramme.chaos.system.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * One list of a bucket whose keys are numbered. Each page is requested from another node than the one that issued its
 * cursor. A failed request is not retried. Not thread-safe.
 */
final class PagedList {
    static final String BUCKET = "listed";

    private static final String PREFIX = "key-";

    private final RealCluster cluster;
    private final BitSet seen = new BitSet();
    private final BitSet repeated = new BitSet();
    private String cursor = "";
    private String previousKey = "";
    private boolean ended;
    private int pages;
    private int partialPages;
    private int listedKeys;
    private int outOfOrderKeys;

    PagedList(RealCluster cluster) {
        this.cluster = cluster;
    }

    static String key(int number) {
        return PREFIX + number;
    }

    /** Returns an independent list that continues at this one's cursor. */
    PagedList fork() {
        PagedList fork = new PagedList(cluster);
        fork.seen.or(seen);
        fork.repeated.or(repeated);
        fork.cursor = cursor;
        fork.previousKey = previousKey;
        fork.ended = ended;
        fork.pages = pages;
        fork.partialPages = partialPages;
        fork.listedKeys = listedKeys;
        fork.outOfOrderKeys = outOfOrderKeys;
        return fork;
    }

    /** Reads pages until the list has returned this many keys in total, or has ended. */
    PagedList advanceTo(int keyCount) {
        while (!ended && listedKeys < keyCount) {
            readPage();
        }
        return this;
    }

    private void readPage() {
        RealNode node = cluster.nodes().get(pages++ % cluster.nodes().size());
        String target = "/v1/kv/" + BUCKET + "?limit=1000&timeout=15s" + (cursor.isEmpty() ? "" : "&cursor=" + cursor);
        RawAnswer response = cluster.exchange(node, RawRequest.of("GET", target, Map.of()));
        if (response.status() != 200) {
            throw new AssertionError(node.name() + " responded to " + target + " with " + Responses.describe(response));
        }
        partialPages += "full".equals(response.header("Gramme-Coverage")) ? 0 : 1;
        JsonNode page = Responses.json(response);
        page.path("keys").forEach(entry -> add(entry.path("key").asText()));
        cursor = page.path("cursor").asText("");
        ended = cursor.isEmpty();
    }

    private void add(String key) {
        int number = Integer.parseInt(key.substring(PREFIX.length()));
        (seen.get(number) ? repeated : seen).set(number);
        outOfOrderKeys += key.compareTo(previousKey) < 0 ? 1 : 0;
        previousKey = key;
        listedKeys++;
    }

    /**
     * Counts the keys that sort before their predecessor. In hash order that is every second key; in name order it is
     * at most the first key of each partition.
     */
    int outOfOrderKeys() {
        return outOfOrderKeys;
    }

    /**
     * Describes what is wrong with the list, if anything.
     *
     * @param required the keys that existed throughout the list
     * @param allowed the keys that existed at any time during the list
     */
    List<String> violations(BitSet required, BitSet allowed) {
        List<String> violations = new ArrayList<>();
        addViolation("missing", without(required, seen), violations);
        addViolation("listed although they do not exist", without(seen, allowed), violations);
        addViolation("listed more than once", repeated, violations);
        if (partialPages > 0) {
            violations.add(partialPages + " pages lack full coverage");
        }
        return violations;
    }

    private static BitSet without(BitSet keys, BitSet excluded) {
        BitSet rest = (BitSet) keys.clone();
        rest.andNot(excluded);
        return rest;
    }

    private static void addViolation(String problem, BitSet keys, List<String> violations) {
        if (!keys.isEmpty()) {
            violations.add(keys.cardinality() + " keys are " + problem + ", such as " + key(keys.nextSetBit(0)));
        }
    }

    @Override
    public String toString() {
        return listedKeys + " keys in " + pages + " pages, " + outOfOrderKeys + " of them out of name order";
    }
}
