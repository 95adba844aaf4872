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

/** Tokens on their way to all nodes. */
class TokenSpreadSimTest {
    private static AccessTokenSpec terms(String name, Permission... allow) {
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
                                terms(name, allow),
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

    private static AccessTokenTable book(Process process) {
        return process.node.maps.tokens().books(0).get();
    }

    private static AccessTokenStatus standing(Process process, String token) {
        return book(process)
                .judge(AccessTokenHash.of(token), process.clock.wallMillis())
                .standing();
    }

    private static PurgeScene withRoot(long seed) throws Exception {
        PurgeScene scene = PurgeScene.three(seed);
        assertThat(done(scene.cluster, create(scene.nodes.get(0), "root", Permission.ADMIN))
                        .first())
                .isTrue();
        return scene;
    }

    @Test
    void anAnswerSaysThatEveryLiveNodeGoesByIt() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            PurgeScene scene = withRoot(seed);
            assertThat(scene.nodes).noneMatch(node -> book(node).isOpen());
            for (int round = 0; round < 5; round++) {
                String name = "t" + round;
                Done made = done(scene.cluster, create(scene.nodes.get(round % 3), name, Permission.READ));
                assertThat(made.reach().pending()).isEmpty();
                assertThat(scene.nodes).allMatch(node -> standing(node, name) == AccessTokenStatus.GOOD);
                done(scene.cluster, revoke(scene.nodes.get((round + 1) % 3), name));
                assertThat(scene.nodes).allMatch(node -> standing(node, name) == AccessTokenStatus.REVOKED);
            }
        }
    }

    @Test
    void theFirstMustAdministerAndTheLastThatDoesStays() throws Exception {
        PurgeScene scene = PurgeScene.three(6);
        Process first = scene.nodes.get(0);
        Edited refused = ended(scene.cluster, create(first, "app", Permission.READ, Permission.WRITE));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_ADMIN_LEFT);
        Edited brief = ended(scene.cluster, create(first, "brief", 60_000, Permission.ADMIN));
        assertThat(brief).isInstanceOf(Refused.class);
        assertThat(scene.nodes).allMatch(node -> book(node).isOpen());
        done(scene.cluster, create(first, "root", Permission.ADMIN));
        done(scene.cluster, create(first, "app", Permission.READ));
        assertThat(((Refused) ended(scene.cluster, revoke(first, "root"))).reason())
                .isEqualTo(Reason.NO_ADMIN_LEFT);
        assertThat(((Refused) ended(scene.cluster, revoke(first, "nobody"))).reason())
                .isEqualTo(Reason.UNKNOWN);
        assertThat(((Refused) ended(scene.cluster, create(first, "app", Permission.READ))).reason())
                .isEqualTo(Reason.CONFLICT);
        done(scene.cluster, create(first, "guest", 60_000, Permission.ADMIN));
        assertThat(((Refused) ended(scene.cluster, revoke(first, "root"))).text())
                .contains("root is the last token that allows admin on all buckets and does not expire");
        done(scene.cluster, create(first, "other", Permission.ADMIN));
        done(scene.cluster, revoke(first, "root"));
    }

    /** It holds the token for good, and others hold that it is revoked. */
    @Test
    void aNodeThatSleptTakesARevokedTokenNoMoreWhenItIsBack() throws Exception {
        for (int seed = 10; seed < 15; seed++) {
            PurgeScene scene = withRoot(seed);
            done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
            scene.cut(2);
            Done revoked = done(scene.cluster, revoke(scene.nodes.get(0), "app"));
            assertThat(revoked.reach().pending()).containsExactly("n3");
            assertThat(standing(scene.nodes.get(2), "app")).isEqualTo(AccessTokenStatus.GOOD);
            scene.cluster.net.heal();
            scene.run(Duration.ofSeconds(2));
            assertThat(scene.nodes).allMatch(node -> standing(node, "app") == AccessTokenStatus.REVOKED);
        }
    }

    /** Its disk has the tokens of yesterday, so it takes none before it has asked. */
    @Test
    void aNodeThatStartsTakesNoTokenThatWasRevokedMeanwhile() throws Exception {
        for (int seed = 20; seed < 25; seed++) {
            PurgeScene scene = withRoot(seed);
            done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
            scene.kill(2);
            done(scene.cluster, revoke(scene.nodes.get(0), "app"));
            Process back = scene.cluster.start(scene.nodes.get(2).spec);
            assertThat(book(back).isBehind()).isTrue();
            for (int i = 0; book(back).isBehind(); i++) {
                assertThat(i).as("it knows within seconds").isLessThan(10_000);
                assertThat(standing(back, "app")).as("seed %d", seed).isNotEqualTo(AccessTokenStatus.GOOD);
                scene.run(Duration.ofMillis(1));
            }
            assertThat(standing(back, "app")).as("seed %d", seed).isEqualTo(AccessTokenStatus.REVOKED);
            assertThat(standing(back, "root")).isEqualTo(AccessTokenStatus.GOOD);
        }
    }

    @Test
    void tokensOutliveACrashOfAllNodesAndOneThatIsAloneGoesByThem() throws Exception {
        PurgeScene scene = withRoot(30);
        done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
        done(scene.cluster, revoke(scene.nodes.get(0), "app"));
        for (int node = 0; node < 3; node++) {
            scene.kill(node);
        }
        Process alone = scene.cluster.start(scene.nodes.get(1).spec);
        scene.run(Duration.ofSeconds(4));
        assertThat(standing(alone, "root")).isEqualTo(AccessTokenStatus.GOOD);
        assertThat(standing(alone, "app")).isEqualTo(AccessTokenStatus.REVOKED);
        assertThat(book(alone).isOpen()).isFalse();
    }

    /** Somebody revokes a token while another one makes one of the same name: what was revoked stays so. */
    @Test
    void whatIsMadeAndRevokedAtOnceIsSoEverywhere() throws Exception {
        for (int seed = 40; seed < 60; seed++) {
            PurgeScene scene = withRoot(seed);
            done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
            List<Edited> revoked = revoke(scene.nodes.get(1), "app");
            scene.cluster.loop.runFor(Duration.ofNanos(seed % 10 * 60_000));
            List<Edited> made = new ArrayList<>();
            Process other = scene.nodes.get(2);
            other.node
                    .control()
                    .execute(() -> other.node
                            .maps
                            .tokens()
                            .create(
                                    AccessTokenHash.of("again"),
                                    terms("app", Permission.READ),
                                    0,
                                    new AccessTokenCreator("anyone", () -> true),
                                    made::add));
            scene.run(Duration.ofSeconds(3));
            assertThat(revoked).hasSize(1).allMatch(Done.class::isInstance);
            assertThat(made).hasSize(1);
            assertThat(scene.nodes).allMatch(node -> standing(node, "app") == AccessTokenStatus.REVOKED);
            AccessTokenStatus wanted = made.get(0) instanceof Done ? AccessTokenStatus.GOOD : AccessTokenStatus.UNKNOWN;
            assertThat(scene.nodes).as("seed %d", seed).allMatch(node -> standing(node, "again") == wanted);
        }
    }

    /** The answer says that others have to wait for it. */
    @Test
    void aFullDiskKeepsNoRevokedTokenAlive() throws Exception {
        PurgeScene scene = withRoot(62);
        Process full = scene.nodes.get(0);
        done(scene.cluster, create(full, "app", Permission.READ));
        full.spec.files.capacity(64 << 20);
        full.spec.files.takenByOthers(64 << 20);
        assertThat(done(scene.cluster, revoke(full, "app")).reach().waiting()).isTrue();
        assertThat(standing(full, "app")).isEqualTo(AccessTokenStatus.REVOKED);
        Edited refused = ended(scene.cluster, create(full, "more", Permission.READ));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_ROOM);
        full.spec.files.takenByOthers(0);
        scene.run(Duration.ofSeconds(5));
        assertThat(scene.nodes).allMatch(node -> standing(node, "app") == AccessTokenStatus.REVOKED);
    }

    /** What it let in would be let in everywhere once it is back. */
    @Test
    void aNodeThatIsCutOffRevokesTokensAndMakesNone() throws Exception {
        PurgeScene scene = withRoot(60);
        done(scene.cluster, create(scene.nodes.get(0), "app", Permission.READ));
        scene.cut(2);
        Edited refused = ended(scene.cluster, create(scene.nodes.get(2), "more", Permission.ADMIN));
        assertThat(((Refused) refused).reason()).isEqualTo(Reason.NO_MAJORITY);
        done(scene.cluster, create(scene.nodes.get(0), "more", Permission.ADMIN));
        done(scene.cluster, revoke(scene.nodes.get(2), "app"));
        scene.cluster.net.heal();
        scene.run(Duration.ofSeconds(2));
        assertThat(scene.nodes).allMatch(node -> standing(node, "app") == AccessTokenStatus.REVOKED);
        assertThat(scene.nodes).allMatch(node -> standing(node, "more") == AccessTokenStatus.GOOD);
    }

    /** It was open when it went away, and is asked for a token before it has heard that there are some. */
    @Test
    void whoIsLetInByANodeThatKnewOfNoTokenMakesNone() throws Exception {
        PurgeScene scene = PurgeScene.three(61);
        scene.cut(2);
        done(scene.cluster, create(scene.nodes.get(0), "root", Permission.ADMIN));
        Process late = scene.nodes.get(2);
        assertThat(book(late).isOpen()).isTrue();
        scene.cluster.net.heal();
        List<Edited> made = new ArrayList<>();
        late.node
                .control()
                .execute(() -> late.node
                        .maps
                        .tokens()
                        .create(
                                AccessTokenHash.of("thief"),
                                terms("thief", Permission.ADMIN),
                                0,
                                new AccessTokenCreator(
                                        "anyone", () -> book(late).isOpen()),
                                made::add));
        assertThat(ended(scene.cluster, made)).isInstanceOf(Refused.class);
        scene.run(Duration.ofSeconds(2));
        assertThat(scene.nodes).allMatch(node -> standing(node, "thief") == AccessTokenStatus.UNKNOWN);
    }

    @Test
    void aNewcomerIsOpenToNobodyBeforeItKnowsTheTokens() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingMoves.three(cluster);
            done(cluster, create(nodes.get(0), "root", Permission.ADMIN));
            Process joiningNode = RingMoves.joiningNode(cluster, 4);
            for (int i = 0; standing(joiningNode, "root") != AccessTokenStatus.GOOD; i++) {
                assertThat(i).isLessThan(60_000);
                assertThat(joiningNode.ring() != null && book(joiningNode).isOpen())
                        .as("seed %d", seed)
                        .isFalse();
                cluster.run(Duration.ofMillis(1));
            }
        }
    }

    /** Nodes of the first release know no such tokens; the answer says so, and they disturb nothing. */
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
        Done made = done(cluster, create(nodes.get(0), "root", Permission.ADMIN));
        assertThat(made.reach().older()).containsExactly("n3");
        assertThat(made.reach().pending()).isEmpty();
        assertThat(standing(nodes.get(1), "root")).isEqualTo(AccessTokenStatus.GOOD);
    }

    @Test
    void aRegionThatIsCutOffRevokesTokensButCreatesNone() {
        RegionScene scene = RegionScene.found("eu:3,us:3", Duration.ofMillis(200));
        done(scene.cluster, create(scene.process(0), "root", Permission.ADMIN));
        done(scene.cluster, create(scene.process(0), "cart", Permission.READ));
        scene.cut("us");

        done(scene.cluster, revoke(scene.process(3), "cart"));
        assertThat(standing(scene.process(5), "cart")).isEqualTo(AccessTokenStatus.REVOKED);
        assertThat(standing(scene.process(0), "cart")).isEqualTo(standing(scene.process(0), "root"));
        // The other region may have revoked the caller's token.
        assertThat(ended(scene.cluster, create(scene.process(3), "late", Permission.READ)))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.reason()).isEqualTo(Reason.NO_MAJORITY));

        scene.run(Duration.ofMinutes(1));
        scene.heal();
        scene.run(Duration.ofSeconds(15));
        assertThat(scene.cluster.alive()).allMatch(process -> standing(process, "cart") == AccessTokenStatus.REVOKED);
    }
}
