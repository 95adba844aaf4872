package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.cluster.access.AccessTokenEditor.AccessTokenCreator;
import io.gramme.node.cluster.access.AccessTokenEditor.Applied;
import io.gramme.node.cluster.access.AccessTokenEditor.EditResult;
import io.gramme.node.cluster.access.AccessTokenEditor.Merged;
import io.gramme.node.cluster.access.AccessTokenEditor.Reason;
import io.gramme.node.cluster.access.AccessTokenEditor.Refused;
import io.gramme.node.cluster.access.AccessTokenHash;
import io.gramme.node.cluster.access.AccessTokenRegistry;
import io.gramme.node.cluster.access.AccessTokenSpec;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The propagation of access tokens to all nodes. */
@Tag("full")
class TokenSpreadSimTest {
    private static AccessTokenSpec spec(String name, Permission... permissions) {
        return new AccessTokenSpec(name, Set.of(permissions), List.of(), 0, 0);
    }

    private static List<EditResult> create(Process process, String name, Permission... permissions) {
        return create(process, name, 0, permissions);
    }

    private static List<EditResult> create(
            Process process, String name, long lifetimeMillis, Permission... permissions) {
        List<EditResult> results = new ArrayList<>();
        process.node
                .control()
                .execute(() -> process.node
                        .metadataMaps
                        .tokens()
                        .create(
                                AccessTokenHash.of(name),
                                spec(name, permissions),
                                lifetimeMillis,
                                new AccessTokenCreator("anyone", () -> true, Deadline.NONE),
                                results::add));
        return results;
    }

    private static List<EditResult> revoke(Process process, String name) {
        List<EditResult> results = new ArrayList<>();
        process.node
                .control()
                .execute(() -> process.node.metadataMaps.tokens().revoke(name, false, Deadline.NONE, results::add));
        return results;
    }

    private static EditResult awaitResult(SimCluster cluster, List<EditResult> results) {
        for (int i = 0; i < 6_000 && results.isEmpty(); i++) {
            cluster.run(Duration.ofMillis(1));
        }
        assertThat(results).hasSize(1);
        return results.get(0);
    }

    private static Applied awaitApplied(SimCluster cluster, List<EditResult> results) {
        EditResult result = awaitResult(cluster, results);
        assertThat(result).isInstanceOf(Applied.class);
        return (Applied) result;
    }

    private static AccessTokenTable table(Process process) {
        return process.node.metadataMaps.tokens().tables(0).get();
    }

    private static AccessTokenStatus status(Process process, String token) {
        return table(process)
                .check(AccessTokenHash.of(token), process.clock.wallMillis())
                .status();
    }

    private static PurgeFixture clusterWithRootToken(long seed) throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(seed);
        assertThat(awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "root", Permission.ADMIN))
                        .firstToken())
                .isTrue();
        return fixture;
    }

    @Test
    void anEditAppliesOnEveryLiveNodeOnceItIsAcknowledged() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            PurgeFixture fixture = clusterWithRootToken(seed);
            assertThat(fixture.nodes).noneMatch(node -> table(node).allowsAnonymous());
            for (int round = 0; round < 5; round++) {
                String name = "t" + round;
                Applied created =
                        awaitApplied(fixture.cluster, create(fixture.nodes.get(round % 3), name, Permission.READ));
                assertThat(created.replication().pending()).isEmpty();
                assertThat(fixture.nodes).allMatch(node -> status(node, name) == AccessTokenStatus.VALID);
                awaitApplied(fixture.cluster, revoke(fixture.nodes.get((round + 1) % 3), name));
                assertThat(fixture.nodes).allMatch(node -> status(node, name) == AccessTokenStatus.REVOKED);
            }
        }
    }

    @Test
    void configuredTokensAreNeitherExportedNorReplacedByAMerge() throws Exception {
        PurgeFixture source = clusterWithRootToken(1);
        awaitApplied(source.cluster, create(source.nodes.get(0), "app", Permission.READ));
        byte[] exported = source.nodes.get(0).node.metadataMaps.tokens().export();
        PurgeFixture target = PurgeFixture.threeNodes(2);
        Node node = target.nodes.get(0).node;
        AccessTokenRegistry tokens = node.metadataMaps.tokens();
        byte[] empty = tokens.export();
        Token configured = new Token("root", "0".repeat(64), List.of(Permission.ADMIN), List.of());
        node.control().execute(() -> tokens.reconfigure(List.of(configured)));
        target.cluster.run(Duration.ofSeconds(1));
        assertThat(tokens.export()).isEqualTo(empty);

        List<EditResult> results = new ArrayList<>();
        node.control()
                .execute(() -> tokens.merge(
                        exported, new AccessTokenCreator("root", () -> true, Deadline.NONE), results::add));
        Merged merged = (Merged) awaitResult(target.cluster, results);
        assertThat(merged.merge().added()).containsExactly("app");
        assertThat(merged.merge().skipped()).containsOnlyKeys("root");
    }

    @Test
    void theFirstTokenMustBeAdminAndTheLastAdminCannotBeRevoked() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(6);
        Process first = fixture.nodes.get(0);
        EditResult refused = awaitResult(fixture.cluster, create(first, "app", Permission.READ, Permission.WRITE));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_ADMIN_LEFT);
        EditResult expiringAdmin = awaitResult(fixture.cluster, create(first, "brief", 60_000, Permission.ADMIN));
        assertThat(expiringAdmin).isInstanceOf(Refused.class);
        assertThat(fixture.nodes).allMatch(node -> table(node).allowsAnonymous());
        awaitApplied(fixture.cluster, create(first, "root", Permission.ADMIN));
        awaitApplied(fixture.cluster, create(first, "app", Permission.READ));
        assertThat(((Refused) awaitResult(fixture.cluster, revoke(first, "root"))).reason())
                .isEqualTo(Reason.NO_ADMIN_LEFT);
        assertThat(((Refused) awaitResult(fixture.cluster, revoke(first, "unknown"))).reason())
                .isEqualTo(Reason.UNKNOWN);
        assertThat(((Refused) awaitResult(fixture.cluster, create(first, "app", Permission.READ))).reason())
                .isEqualTo(Reason.CONFLICT);
        awaitApplied(fixture.cluster, create(first, "guest", 60_000, Permission.ADMIN));
        assertThat(((Refused) awaitResult(fixture.cluster, revoke(first, "root"))).message())
                .contains("root is the last token that allows admin on all buckets and does not expire");
        awaitApplied(fixture.cluster, create(first, "other", Permission.ADMIN));
        awaitApplied(fixture.cluster, revoke(first, "root"));
    }

    /** The node still considers the token valid, while the others have revoked it. */
    @Test
    void aReconnectedNodeRejectsATokenThatWasRevokedMeanwhile() throws Exception {
        for (int seed = 10; seed < 15; seed++) {
            PurgeFixture fixture = clusterWithRootToken(seed);
            awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "app", Permission.READ));
            fixture.isolate(2);
            Applied revoked = awaitApplied(fixture.cluster, revoke(fixture.nodes.get(0), "app"));
            assertThat(revoked.replication().pending()).containsExactly("n3");
            assertThat(status(fixture.nodes.get(2), "app")).isEqualTo(AccessTokenStatus.VALID);
            fixture.cluster.net.heal();
            fixture.run(Duration.ofSeconds(2));
            assertThat(fixture.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
        }
    }

    /** The tokens on its disk are stale, so it accepts none until it has queried its peers. */
    @Test
    void aStartingNodeRejectsATokenThatWasRevokedMeanwhile() throws Exception {
        for (int seed = 20; seed < 25; seed++) {
            PurgeFixture fixture = clusterWithRootToken(seed);
            awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "app", Permission.READ));
            fixture.kill(2);
            awaitApplied(fixture.cluster, revoke(fixture.nodes.get(0), "app"));
            Process restarted = fixture.cluster.start(fixture.nodes.get(2).spec);
            assertThat(table(restarted).isStale()).isTrue();
            for (int i = 0; table(restarted).isStale(); i++) {
                assertThat(i).as("it receives the tokens within seconds").isLessThan(10_000);
                assertThat(status(restarted, "app")).as("seed %d", seed).isNotEqualTo(AccessTokenStatus.VALID);
                fixture.run(Duration.ofMillis(1));
            }
            assertThat(status(restarted, "app")).as("seed %d", seed).isEqualTo(AccessTokenStatus.REVOKED);
            assertThat(status(restarted, "root")).isEqualTo(AccessTokenStatus.VALID);
        }
    }

    @Test
    void tokensSurviveACrashOfAllNodesAndApplyOnALoneNode() throws Exception {
        PurgeFixture fixture = clusterWithRootToken(30);
        awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "app", Permission.READ));
        awaitApplied(fixture.cluster, revoke(fixture.nodes.get(0), "app"));
        for (int node = 0; node < 3; node++) {
            fixture.kill(node);
        }
        Process loneNode = fixture.cluster.start(fixture.nodes.get(1).spec);
        fixture.run(Duration.ofSeconds(4));
        assertThat(status(loneNode, "root")).isEqualTo(AccessTokenStatus.VALID);
        assertThat(status(loneNode, "app")).isEqualTo(AccessTokenStatus.REVOKED);
        assertThat(table(loneNode).allowsAnonymous()).isFalse();
    }

    /** One operator revokes a token while another creates one with the same name. The revoked token stays revoked. */
    @Test
    void aConcurrentCreateAndRevokeConvergeOnAllNodes() throws Exception {
        for (int seed = 40; seed < 60; seed++) {
            PurgeFixture fixture = clusterWithRootToken(seed);
            awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "app", Permission.READ));
            List<EditResult> revoked = revoke(fixture.nodes.get(1), "app");
            fixture.cluster.loop.runFor(Duration.ofNanos(seed % 10 * 60_000));
            List<EditResult> created = new ArrayList<>();
            Process other = fixture.nodes.get(2);
            other.node
                    .control()
                    .execute(() -> other.node
                            .metadataMaps
                            .tokens()
                            .create(
                                    AccessTokenHash.of("again"),
                                    spec("app", Permission.READ),
                                    0,
                                    new AccessTokenCreator("anyone", () -> true, Deadline.NONE),
                                    created::add));
            fixture.run(Duration.ofSeconds(3));
            assertThat(revoked).hasSize(1).allMatch(Applied.class::isInstance);
            assertThat(created).hasSize(1);
            assertThat(fixture.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
            AccessTokenStatus expected =
                    created.get(0) instanceof Applied ? AccessTokenStatus.VALID : AccessTokenStatus.UNKNOWN;
            assertThat(fixture.nodes).as("seed %d", seed).allMatch(node -> status(node, "again") == expected);
        }
    }

    /** It is no success, because a restart would undo it. */
    @Test
    void aRevocationAppliesOnANodeWithAFullDisk() throws Exception {
        PurgeFixture fixture = clusterWithRootToken(62);
        Process fullNode = fixture.nodes.get(0);
        awaitApplied(fixture.cluster, create(fullNode, "app", Permission.READ));
        fullNode.spec.files.setCapacity(64 << 20);
        fullNode.spec.files.setOtherUsageBytes(64 << 20);
        for (int attempt = 0; attempt < 2; attempt++) {
            EditResult unsaved = awaitResult(fixture.cluster, revoke(fullNode, "app"));
            assertThat(((Refused) unsaved).reason()).isEqualTo(Reason.NOT_SAVED);
        }
        assertThat(status(fullNode, "app")).isEqualTo(AccessTokenStatus.REVOKED);
        EditResult refused = awaitResult(fixture.cluster, create(fullNode, "more", Permission.READ));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.DISK_FULL);
        fullNode.spec.files.setOtherUsageBytes(0);
        fixture.run(Duration.ofSeconds(5));
        assertThat(fixture.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
    }

    /** A token that it created would become valid everywhere once the partition heals. */
    @Test
    void aNodeThatIsCutOffRevokesTokensButCreatesNone() throws Exception {
        PurgeFixture fixture = clusterWithRootToken(60);
        awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "app", Permission.READ));
        fixture.isolate(2);
        EditResult refused = awaitResult(fixture.cluster, create(fixture.nodes.get(2), "more", Permission.ADMIN));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_MAJORITY);
        awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "more", Permission.ADMIN));
        awaitApplied(fixture.cluster, revoke(fixture.nodes.get(2), "app"));
        fixture.cluster.net.heal();
        fixture.run(Duration.ofSeconds(2));
        assertThat(fixture.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
        assertThat(fixture.nodes).allMatch(node -> status(node, "more") == AccessTokenStatus.VALID);
    }

    /**
     * The node required no token when it was cut off, and is asked to create one before it learns that tokens exist.
     */
    @Test
    void aCallerAdmittedBeforeTheNodeKnewOfTokensCannotCreateOne() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(61);
        fixture.isolate(2);
        awaitApplied(fixture.cluster, create(fixture.nodes.get(0), "root", Permission.ADMIN));
        Process staleNode = fixture.nodes.get(2);
        assertThat(table(staleNode).allowsAnonymous()).isTrue();
        fixture.cluster.net.heal();
        List<EditResult> created = new ArrayList<>();
        staleNode
                .node
                .control()
                .execute(() -> staleNode
                        .node
                        .metadataMaps
                        .tokens()
                        .create(
                                AccessTokenHash.of("thief"),
                                spec("thief", Permission.ADMIN),
                                0,
                                new AccessTokenCreator(
                                        "anyone", () -> table(staleNode).allowsAnonymous(), Deadline.NONE),
                                created::add));
        assertThat(awaitResult(fixture.cluster, created)).isInstanceOf(Refused.class);
        fixture.run(Duration.ofSeconds(2));
        assertThat(fixture.nodes).allMatch(node -> status(node, "thief") == AccessTokenStatus.UNKNOWN);
    }

    @Test
    void aJoiningNodeAllowsNoAnonymousAccessBeforeItHasTheTokens() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
            awaitApplied(cluster, create(nodes.get(0), "root", Permission.ADMIN));
            Process joiningNode = RingChangeFixture.startJoiningNode(cluster, 4);
            for (int i = 0; status(joiningNode, "root") != AccessTokenStatus.VALID; i++) {
                assertThat(i).isLessThan(60_000);
                assertThat(joiningNode.ring() != null && table(joiningNode).allowsAnonymous())
                        .as("seed %d", seed)
                        .isFalse();
                cluster.run(Duration.ofMillis(1));
            }
        }
    }

    /** Nodes of the first release do not support these tokens. The response names them, and they cause no failure. */
    @Test
    void theResultListsANodeOfTheFirstRelease() throws Exception {
        SimCluster cluster = new SimCluster(70);
        List<Integer> ports = PurgeFixture.PORTS.subList(0, 3);
        List<Process> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            SimCluster.Spec spec = new SimCluster.Spec("n" + (i + 1), ports.get(i), ports);
            spec.codec = i == 2 ? ReleasedCodec::new : spec.codec;
            nodes.add(cluster.start(spec));
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        Applied created = awaitApplied(cluster, create(nodes.get(0), "root", Permission.ADMIN));
        assertThat(created.replication().unsupported()).containsExactly("n3");
        assertThat(created.replication().pending()).isEmpty();
        assertThat(status(nodes.get(1), "root")).isEqualTo(AccessTokenStatus.VALID);
    }

    @Test
    void aRegionThatIsCutOffRevokesTokensButCreatesNone() {
        RegionFixture fixture = RegionFixture.bootstrap("eu:3,us:3", Duration.ofMillis(200));
        awaitApplied(fixture.cluster, create(fixture.process(0), "root", Permission.ADMIN));
        awaitApplied(fixture.cluster, create(fixture.process(0), "cart", Permission.READ));
        fixture.cut("us");

        awaitApplied(fixture.cluster, revoke(fixture.process(3), "cart"));
        assertThat(status(fixture.process(5), "cart")).isEqualTo(AccessTokenStatus.REVOKED);
        assertThat(status(fixture.process(0), "cart")).isEqualTo(status(fixture.process(0), "root"));
        // The other region may have revoked the caller's token.
        assertThat(awaitResult(fixture.cluster, create(fixture.process(3), "late", Permission.READ)))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.reason()).isEqualTo(Reason.NO_MAJORITY));

        fixture.run(Duration.ofMinutes(1));
        fixture.heal();
        fixture.run(Duration.ofSeconds(15));
        assertThat(fixture.cluster.alive()).allMatch(process -> status(process, "cart") == AccessTokenStatus.REVOKED);
    }
}
