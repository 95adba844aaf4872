package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.access.AccessTokenEditor.AccessTokenCreator;
import io.gramme.node.cluster.access.AccessTokenEditor.Done;
import io.gramme.node.cluster.access.AccessTokenEditor.Edited;
import io.gramme.node.cluster.access.AccessTokenEditor.Reason;
import io.gramme.node.cluster.access.AccessTokenEditor.Refused;
import io.gramme.node.cluster.access.AccessTokenHash;
import io.gramme.node.cluster.access.AccessTokenSpec;
import io.gramme.node.cluster.access.AccessTokenTable;
import io.gramme.node.cluster.access.AccessTokenTable.AccessTokenStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The propagation of access tokens to all nodes. */
class TokenSpreadSimTest {
    private static AccessTokenSpec spec(String name, Permission... allow) {
        return new AccessTokenSpec(name, Set.of(allow), List.of(), 0, 0);
    }

    private static List<Edited> create(Process at, String name, Permission... allow) {
        return create(at, name, 0, allow);
    }

    private static List<Edited> create(Process at, String name, long lifetimeMillis, Permission... allow) {
        List<Edited> outcome = new ArrayList<>();
        at.node
                .control()
                .execute(() -> at.node
                        .maps
                        .tokens()
                        .create(
                                AccessTokenHash.of(name),
                                spec(name, allow),
                                lifetimeMillis,
                                new AccessTokenCreator("anyone", () -> true),
                                outcome::add));
        return outcome;
    }

    private static List<Edited> revoke(Process at, String name) {
        List<Edited> outcome = new ArrayList<>();
        at.node.control().execute(() -> at.node.maps.tokens().revoke(name, false, outcome::add));
        return outcome;
    }

    private static Edited ended(SimCluster cluster, List<Edited> outcome) {
        for (int i = 0; i < 6_000 && outcome.isEmpty(); i++) {
            cluster.run(Duration.ofMillis(1));
        }
        assertThat(outcome).hasSize(1);
        return outcome.get(0);
    }

    private static Done done(SimCluster cluster, List<Edited> outcome) {
        Edited edited = ended(cluster, outcome);
        assertThat(edited).isInstanceOf(Done.class);
        return (Done) edited;
    }

    private static AccessTokenTable table(Process process) {
        return process.node.maps.tokens().tables(0).get();
    }

    private static AccessTokenStatus status(Process process, String token) {
        return table(process)
                .check(AccessTokenHash.of(token), process.clock.wallMillis())
                .status();
    }

    private static PurgeScene withRoot(long seed) throws Exception {
        PurgeScene scene = PurgeScene.three(seed);
        assertThat(done(scene.cluster, create(scene.nodes.get(0), "root", Permission.ADMIN))
                        .first())
                .isTrue();
        return scene;
    }

    @Test
    void anEditAppliesOnEveryLiveNodeOnceItIsAcknowledged() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            PurgeScene scene = withRoot(seed);
            assertThat(scene.nodes).noneMatch(node -> table(node).isOpen());
            for (int round = 0; round < 5; round++) {
                String name = "t" + round;
                Done created = done(scene.cluster, create(scene.nodes.get(round % 3), name, Permission.READ));
                assertThat(created.reach().pending()).isEmpty();
                assertThat(scene.nodes).allMatch(node -> status(node, name) == AccessTokenStatus.GOOD);
                done(scene.cluster, revoke(scene.nodes.get((round + 1) % 3), name));
                assertThat(scene.nodes).allMatch(node -> status(node, name) == AccessTokenStatus.REVOKED);
            }
        }
    }

    @Test
    void theFirstTokenMustBeAdminAndTheLastAdminCannotBeRevoked() throws Exception {
        PurgeScene scene = PurgeScene.three(6);
        Process first = scene.nodes.get(0);
        Edited refused = ended(scene.cluster, create(first, "app", Permission.READ, Permission.WRITE));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_ADMIN_LEFT);
        Edited brief = ended(scene.cluster, create(first, "brief", 60_000, Permission.ADMIN));
        assertThat(brief).isInstanceOf(Refused.class);
        assertThat(scene.nodes).allMatch(node -> table(node).isOpen());
        done(scene.cluster, create(first, "root", Permission.ADMIN));
        done(scene.cluster, create(first, "app", Permission.READ));
        assertThat(((Refused) ended(scene.cluster, revoke(first, "root"))).reason())
                .isEqualTo(Reason.NO_ADMIN_LEFT);
        assertThat(((Refused) ended(scene.cluster, revoke(first, "unknown"))).reason())
                .isEqualTo(Reason.UNKNOWN);
        assertThat(((Refused) ended(scene.cluster, create(first, "app", Permission.READ))).reason())
                .isEqualTo(Reason.CONFLICT);
        done(scene.cluster, create(first, "guest", 60_000, Permission.ADMIN));
        assertThat(((Refused) ended(scene.cluster, revoke(first, "root"))).text())
                .contains("root is the last token that allows admin on all buckets and does not expire");
        done(scene.cluster, create(first, "other", Permission.ADMIN));
        done(scene.cluster, revoke(first, "root"));
    }

    /** The node still considers the token valid, while the others have revoked it. */
    @Test
    void aReconnectedNodeRejectsATokenThatWasRevokedMeanwhile() throws Exception {
        for (int seed = 10; seed < 15; seed++) {
            PurgeScene scene = withRoot(seed);
            done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
            scene.cut(2);
            Done revoked = done(scene.cluster, revoke(scene.nodes.get(0), "app"));
            assertThat(revoked.reach().pending()).containsExactly("n3");
            assertThat(status(scene.nodes.get(2), "app")).isEqualTo(AccessTokenStatus.GOOD);
            scene.cluster.net.heal();
            scene.run(Duration.ofSeconds(2));
            assertThat(scene.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
        }
    }

    /** The tokens on its disk are stale, so it accepts none until it has queried its peers. */
    @Test
    void aStartingNodeRejectsATokenThatWasRevokedMeanwhile() throws Exception {
        for (int seed = 20; seed < 25; seed++) {
            PurgeScene scene = withRoot(seed);
            done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
            scene.kill(2);
            done(scene.cluster, revoke(scene.nodes.get(0), "app"));
            Process back = scene.cluster.start(scene.nodes.get(2).spec);
            assertThat(table(back).isBehind()).isTrue();
            for (int i = 0; table(back).isBehind(); i++) {
                assertThat(i).as("it knows within seconds").isLessThan(10_000);
                assertThat(status(back, "app")).as("seed %d", seed).isNotEqualTo(AccessTokenStatus.GOOD);
                scene.run(Duration.ofMillis(1));
            }
            assertThat(status(back, "app")).as("seed %d", seed).isEqualTo(AccessTokenStatus.REVOKED);
            assertThat(status(back, "root")).isEqualTo(AccessTokenStatus.GOOD);
        }
    }

    @Test
    void tokensSurviveACrashOfAllNodesAndApplyOnALoneNode() throws Exception {
        PurgeScene scene = withRoot(30);
        done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
        done(scene.cluster, revoke(scene.nodes.get(0), "app"));
        for (int node = 0; node < 3; node++) {
            scene.kill(node);
        }
        Process alone = scene.cluster.start(scene.nodes.get(1).spec);
        scene.run(Duration.ofSeconds(4));
        assertThat(status(alone, "root")).isEqualTo(AccessTokenStatus.GOOD);
        assertThat(status(alone, "app")).isEqualTo(AccessTokenStatus.REVOKED);
        assertThat(table(alone).isOpen()).isFalse();
    }

    /** One operator revokes a token while another creates one with the same name. The revoked token stays revoked. */
    @Test
    void aConcurrentCreateAndRevokeConvergeOnAllNodes() throws Exception {
        for (int seed = 40; seed < 60; seed++) {
            PurgeScene scene = withRoot(seed);
            done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
            List<Edited> revoked = revoke(scene.nodes.get(1), "app");
            scene.cluster.loop.runFor(Duration.ofNanos(seed % 10 * 60_000));
            List<Edited> created = new ArrayList<>();
            Process other = scene.nodes.get(2);
            other.node
                    .control()
                    .execute(() -> other.node
                            .maps
                            .tokens()
                            .create(
                                    AccessTokenHash.of("again"),
                                    spec("app", Permission.READ),
                                    0,
                                    new AccessTokenCreator("anyone", () -> true),
                                    created::add));
            scene.run(Duration.ofSeconds(3));
            assertThat(revoked).hasSize(1).allMatch(Done.class::isInstance);
            assertThat(created).hasSize(1);
            assertThat(scene.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
            AccessTokenStatus expected =
                    created.get(0) instanceof Done ? AccessTokenStatus.GOOD : AccessTokenStatus.UNKNOWN;
            assertThat(scene.nodes).as("seed %d", seed).allMatch(node -> status(node, "again") == expected);
        }
    }

    /** The response reports that the revocation is still waiting to be stored. */
    @Test
    void aFullDiskKeepsNoRevokedTokenAlive() throws Exception {
        PurgeScene scene = withRoot(62);
        Process full = scene.nodes.get(0);
        done(scene.cluster, create(full, "app", Permission.READ));
        full.spec.files.capacity(64 << 20);
        full.spec.files.setOthersBytes(64 << 20);
        assertThat(done(scene.cluster, revoke(full, "app")).reach().waiting()).isTrue();
        assertThat(status(full, "app")).isEqualTo(AccessTokenStatus.REVOKED);
        Edited refused = ended(scene.cluster, create(full, "more", Permission.READ));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_ROOM);
        full.spec.files.setOthersBytes(0);
        scene.run(Duration.ofSeconds(5));
        assertThat(scene.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
    }

    /** A token that it created would become valid everywhere once the partition heals. */
    @Test
    void aNodeThatIsCutOffRevokesTokensButCreatesNone() throws Exception {
        PurgeScene scene = withRoot(60);
        done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
        scene.cut(2);
        Edited refused = ended(scene.cluster, create(scene.nodes.get(2), "more", Permission.ADMIN));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_MAJORITY);
        done(scene.cluster, create(scene.nodes.get(0), "more", Permission.ADMIN));
        done(scene.cluster, revoke(scene.nodes.get(2), "app"));
        scene.cluster.net.heal();
        scene.run(Duration.ofSeconds(2));
        assertThat(scene.nodes).allMatch(node -> status(node, "app") == AccessTokenStatus.REVOKED);
        assertThat(scene.nodes).allMatch(node -> status(node, "more") == AccessTokenStatus.GOOD);
    }

    /**
     * The node required no token when it was cut off, and is asked to create one before it learns that tokens exist.
     */
    @Test
    void aCallerAdmittedBeforeTheNodeKnewOfTokensCannotCreateOne() throws Exception {
        PurgeScene scene = PurgeScene.three(61);
        scene.cut(2);
        done(scene.cluster, create(scene.nodes.get(0), "root", Permission.ADMIN));
        Process late = scene.nodes.get(2);
        assertThat(table(late).isOpen()).isTrue();
        scene.cluster.net.heal();
        List<Edited> created = new ArrayList<>();
        late.node
                .control()
                .execute(() -> late.node
                        .maps
                        .tokens()
                        .create(
                                AccessTokenHash.of("thief"),
                                spec("thief", Permission.ADMIN),
                                0,
                                new AccessTokenCreator(
                                        "anyone", () -> table(late).isOpen()),
                                created::add));
        assertThat(ended(scene.cluster, created)).isInstanceOf(Refused.class);
        scene.run(Duration.ofSeconds(2));
        assertThat(scene.nodes).allMatch(node -> status(node, "thief") == AccessTokenStatus.UNKNOWN);
    }

    @Test
    void aJoiningNodeIsNotOpenBeforeItHasTheTokens() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingMoves.three(cluster);
            done(cluster, create(nodes.get(0), "root", Permission.ADMIN));
            Process joiningNode = RingMoves.joiningNode(cluster, 4);
            for (int i = 0; status(joiningNode, "root") != AccessTokenStatus.GOOD; i++) {
                assertThat(i).isLessThan(60_000);
                assertThat(joiningNode.ring() != null && table(joiningNode).isOpen())
                        .as("seed %d", seed)
                        .isFalse();
                cluster.run(Duration.ofMillis(1));
            }
        }
    }

    /** Nodes of the first release do not support these tokens. The response names them, and they cause no failure. */
    @Test
    void aNodeOfTheFirstReleaseIsNamed() throws Exception {
        SimCluster cluster = new SimCluster(70);
        List<Integer> ports = PurgeScene.PORTS.subList(0, 3);
        List<Process> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            SimCluster.Spec spec = new SimCluster.Spec("n" + (i + 1), ports.get(i), ports);
            spec.codec = i == 2 ? ReleasedCodec::new : spec.codec;
            nodes.add(cluster.start(spec));
        }
        RingMoves.untilServing(cluster, nodes);
        Done created = done(cluster, create(nodes.get(0), "root", Permission.ADMIN));
        assertThat(created.reach().older()).containsExactly("n3");
        assertThat(created.reach().pending()).isEmpty();
        assertThat(status(nodes.get(1), "root")).isEqualTo(AccessTokenStatus.GOOD);
    }

    @Test
    void aRegionThatIsCutOffRevokesTokensButCreatesNone() {
        RegionScene scene = RegionScene.bootstrap("eu:3,us:3", Duration.ofMillis(200));
        done(scene.cluster, create(scene.process(0), "root", Permission.ADMIN));
        done(scene.cluster, create(scene.process(0), "cart", Permission.READ));
        scene.cut("us");

        done(scene.cluster, revoke(scene.process(3), "cart"));
        assertThat(status(scene.process(5), "cart")).isEqualTo(AccessTokenStatus.REVOKED);
        assertThat(status(scene.process(0), "cart")).isEqualTo(status(scene.process(0), "root"));
        // The other region may have revoked the caller's token.
        assertThat(ended(scene.cluster, create(scene.process(3), "late", Permission.READ)))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.reason()).isEqualTo(Reason.NO_MAJORITY));

        scene.run(Duration.ofMinutes(1));
        scene.heal();
        scene.run(Duration.ofSeconds(15));
        assertThat(scene.cluster.alive()).allMatch(process -> status(process, "cart") == AccessTokenStatus.REVOKED);
    }
}
