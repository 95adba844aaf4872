package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Counters that one patch has created are independent afterwards. */
class SeveralCountersTest {
    private static final String POST_PATH = "/v1/kv/posts/42";
    private static final String INCREMENT_BOTH = "{'inc':{'/views':7,'/likes':3}}";

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @Test
    void removingOneLeavesTheOtherUnchanged() {
        node(0).withMergeBucket().patch(204, POST_PATH, INCREMENT_BOTH);

        node(1).patch(204, POST_PATH, "{'merge':{'likes':null}}");

        assertThat(node(2).read(POST_PATH)).isEqualTo("{'views':7}");
    }

    @Test
    void aPatchThatTwoOwnersAppliedCountsOnceInEach() {
        node(0).withMergeBucket();
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        node(0).patch(204, POST_PATH + "?w=1", INCREMENT_BOTH, "Idempotency-Key", "repeated");
        cluster.nodes().stop(0);
        cluster.startNodes(1, 2);
        node(1).patch(204, POST_PATH, INCREMENT_BOTH, "Idempotency-Key", "repeated");
        cluster.startNodes(0);

        assertThat(node(2).read(POST_PATH + "?r=3")).isEqualTo("{'likes':3,'views':7}");
    }

    private DocumentClient node(int node) {
        return DocumentClient.of(cluster, node);
    }
}
