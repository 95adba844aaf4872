package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.BucketMessage.SettingsPush;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of a bucket's settings on both sides of a cut. */
class BucketMergeTest {
    private static final String BUCKET = "/v1/buckets/b";

    private SimHttpCluster cluster;

    private void changeSettings(int node, String method, String settings) {
        assertThat(cluster.data(node)
                        .send(method, BUCKET, DocumentClient.json(settings))
                        .status())
                .isIn(200, 201, 204);
        cluster.run(Duration.ofSeconds(1));
    }

    /** The last node changes the settings later, without having received the first node's patch. */
    private void changeConcurrently(String patch, String laterMethod, String laterSettings) {
        cluster.nodes().stop(2);
        changeSettings(0, "PATCH", patch);
        cluster.nodes().stop(0);
        cluster.nodes().stop(1);
        cluster.startWithoutWaiting(2);
        cluster.run(Duration.ofSeconds(5));
        changeSettings(2, laterMethod, laterSettings);
        cluster.startNodes(0, 1);
        // A node that has missed the gossip gets the settings in the next periodic exchange.
        cluster.run(Duration.ofSeconds(30));
    }

    private void assertSettings(String... expected) {
        for (int node = 0; node < 3; node++) {
            assertThat(DocumentClient.of(cluster, node).read(BUCKET)).contains(expected);
        }
    }

    @Test
    void changesOfDifferentSettingsAreBothKept() {
        cluster = SimHttpCluster.start(3);
        changeSettings(0, "PATCH", "{'ttl':'1m'}");
        changeConcurrently("{'ttl':null,'writeRegions':'each'}", "PATCH", "{'r':1}");
        assertSettings("'ttl':null", "'writeRegions':'each'", "'r':1");
    }

    @Test
    void aLaterPatchWinsEvenIfItsNodeAlreadyHadTheValue() {
        cluster = SimHttpCluster.start(3);
        changeSettings(0, "PATCH", "{'w':3}");
        changeConcurrently("{'ttl':'1m','w':1,'r':1}", "PATCH", "{'ttl':null,'w':3}");
        assertSettings("'ttl':null", "'w':3", "'r':1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE"})
    void aLaterReplacementOrResetAppliesToAllSettings(String method) {
        cluster = SimHttpCluster.start(3);
        changeSettings(0, "PATCH", "{'siblings':'lww'}");
        changeConcurrently("{'ttl':'1m'}", method, method.equals("PUT") ? "{}" : "");
        assertSettings("'ttl':null", "'siblings':'lww'");
    }

    @Test
    void aLaterResetWinsEvenIfItsNodeHadNoSettingsForTheBucket() {
        cluster = SimHttpCluster.start(3);
        changeConcurrently("{'ttl':'1m','siblings':'lww'}", "DELETE", "");
        assertSettings("'ttl':null");
    }

    @Test
    void keepsTheOldFormatAtLevel4AndMergesOldEntriesPerSettingAfterTheUpgrade() {
        cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 3, Map.of());
        Set<Integer> formats = new HashSet<>();
        cluster.nodes().intercept((node, message) -> {
            if (message instanceof SettingsPush push) {
                formats.add((int) push.body()[0]);
            }
            return message;
        });
        changeSettings(0, "PATCH", "{'ttl':'1m'}");
        changeConcurrently("{'pr':1}", "PATCH", "{'w':3}");
        assertSettings("'ttl':'60000ms'", "'w':3", "'pr':null");
        assertThat(formats).containsExactly(1);

        for (int node = 0; node < 3; node++) {
            cluster.nodes().stop(node);
            cluster.nodes().setMaxLevel(node, FeatureLevel.SUPPORTED);
            cluster.startNodes(node);
        }
        new SimHttpClient(cluster.admin(0)).expect(200, "POST /v1/admin/upgrade");
        cluster.run(Duration.ofSeconds(5));
        changeConcurrently("{'ttl':null}", "PATCH", "{'r':1}");
        assertSettings("'ttl':null", "'w':3", "'r':1");
        assertThat(formats).contains(2);
    }
}
