package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.agent.AgentPorts.FeedListener;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.agent.Home;
import io.gramme.backup.agent.Page;
import io.gramme.cli.ClosedPort;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the agent's polls and feeds find a node of their cluster. Probes run inline, so they end before their poll. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClusterLinkIT {
    @TempDir
    Path state;

    private FakeCluster first;
    private FakeCluster second;
    private ClusterLink link;

    @BeforeEach
    void start() throws IOException {
        first = new FakeCluster("ours");
        second = new FakeCluster("ours");
        link = linkTo(first, null, Runnable::run);
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private ClusterLink linkTo(FakeCluster endpoint, String tokenFile, Executor probes) {
        TargetCluster target = new TargetCluster(List.of(uri(endpoint)), null, Credentials.NONE);
        return new ClusterLink(target, tokenFile, state, Duration.ofHours(1), probes);
    }

    private static URI uri(FakeCluster cluster) {
        return TargetCluster.parseAddress(cluster.node.address());
    }

    /** Reads on this thread until the feed ends, or has delivered the requested pages. */
    private List<String> read(int requestedPages, int attempt) {
        List<String> calls = new ArrayList<>();
        FeedReader[] reader = new FeedReader[1];
        FeedListener listener = new FeedListener() {
            @Override
            public void onPage(Page page) {
                calls.add("page "
                        + page.entries().stream()
                                .map(entry -> entry.line().length)
                                .toList());
                if (calls.size() < requestedPages) {
                    reader[0].requestPage();
                } else {
                    reader[0].close();
                }
            }

            @Override
            public void onFailure(String reason) {
                calls.add("failure " + reason);
            }

            @Override
            public void onRefused(String reason) {
                calls.add("refused " + reason);
            }
        };
        reader[0] = new FeedReader(link, new FeedTarget(1, 1, "C", attempt), listener, Runnable::run);
        reader[0].requestPage();
        reader[0].run();
        return calls;
    }

    @Test
    void aRestartedAgentFindsItsClusterAfterItsEndpointWasReplaced() {
        first.setMembers(first.node.address(), second.node.address());
        link.fetchSource();
        first.refuse("GET /v1/ring", 503, "starting");

        assertThat(linkTo(first, null, Runnable::run)
                        .fetchSource()
                        .path("cluster")
                        .asText())
                .isEqualTo("ours");
    }

    @Test
    void aRestartedAgentRefusesAnotherClusterAtARecordedAddress() {
        first.setMembers(first.node.address(), second.node.address());
        link.fetchSource();
        first.refuse("GET /v1/ring", 503, "starting");
        second.become("theirs");

        assertThatThrownBy(linkTo(first, null, Runnable::run)::fetchSource).hasMessageContaining("starting");
        assertThat(second.requests("GET")).isEmpty();
    }

    @Test
    void opensNoFeedAtAnEndpointThatHasLeftTheRing() {
        link.fetchSource();
        first.setMembers(second.node.address());
        IntStream.range(0, ClusterLink.POLLS_PER_RING).forEach(poll -> link.fetchSource());

        assertThat(link.feedAddresses(new FeedTarget(1, 1, "C", 0))).containsExactly(uri(second));
    }

    @Test
    void pollsAndReportsMoveOnFromANodeOfAnotherCluster() {
        first.setMembers(first.node.address(), ClosedPort.ADDRESS, second.node.address());
        link.fetchSource();
        first.become("theirs");

        assertThat(link.fetchSource().path("cluster").asText()).isEqualTo("ours");
        link.report(BackupRoutes.PROGRESS, Json.object());

        assertThat(first.requests("PUT")).isEmpty();
        assertThat(second.requests("PUT")).hasSize(1);
    }

    @Test
    void pollsAndReportsMoveOnFromANodeThatIsCutOffFromTheHomeRegion() {
        first.setMembers(first.node.address(), second.node.address());
        link.fetchSource();
        first.on("GET /v1/admin/backup/source", "{\"cluster\":\"ours\",\"homeUnreachable\":true}");

        assertThat(link.fetchSource().has("homeUnreachable")).isFalse();
        link.report(BackupRoutes.PROGRESS, Json.object());

        assertThat(second.requests("PUT")).hasSize(1);
    }

    @Test
    void neverAdoptsAnotherClusterAtAnAdvertisedAdminAddress() {
        first.setMembers(second.node.address());
        second.become("theirs");

        assertThatThrownBy(link::fetchSource).hasMessageContaining("belongs to another cluster (theirs)");
    }

    @Test
    void findsTheMembersAgainAfterAllTheirAddressesHaveChanged() {
        first.setMembers(ClosedPort.ADDRESS);
        assertThatThrownBy(link::fetchSource).hasMessageContaining("--admin");
        first.setMembers(second.node.address());
        link.fetchSource();
        second.node.dropConnectionOn("GET /v1/admin/backup/source");
        first.setMembers(first.node.address());

        assertThatThrownBy(link::fetchSource).hasMessageContaining("dropped the connection");
        assertThat(link.fetchSource().path("cluster").asText()).isEqualTo("ours");
    }

    @Test
    void refusesANodeWhoseRingIsOlderThanTheBackup() {
        link.note(new Home(2, 1, 0));

        assertThatThrownBy(link::fetchSource).hasMessageContaining("has an older ring than the backup");
    }

    private static String remoteMember(String address, String state) {
        return FakeCluster.member(address).replace("\"alive\"", "\"%s\",\"region\":\"other\"".formatted(state));
    }

    /** Makes the node a region's only member. Its ring shows the other node's region in the given state. */
    private static void setRegion(FakeCluster node, int region, int epoch, String other, String otherState) {
        String remote = remoteMember(other, otherState);
        node.on("GET /v1/ring", """
                {"cluster":"ours","epoch":"%d","region":"own","regions":[{"id":%d,"name":"own","home":true}],
                 "members":[%s],"remoteMembers":[%s]}
                """.formatted(epoch, region, FakeCluster.member(node.node.address()), remote));
        node.on(
                "GET /v1/admin/backup/source",
                "{\"cluster\":\"ours\",\"term\":1,\"ring\":%d,\"home\":%d}".formatted(epoch, region));
    }

    @Test
    void pollsAndFeedsLeaveAHomeRegionThatWasDroppedWhileItWasCutOff() {
        setRegion(first, 0, 7, second.node.address(), "alive");
        assertThat(link.fetchSource().path("home").asInt()).isZero();
        assertThat(second.requests("GET")).as("probes of a live region").isEmpty();
        setRegion(first, 0, 7, second.node.address(), "dead");
        setRegion(second, 1, 8, first.node.address(), "dead");

        for (int poll = 1; poll < ClusterLink.POLLS_PER_RING; poll++) {
            link.fetchSource();
        }
        assertThat(link.fetchSource().path("home").asInt()).isEqualTo(1);
        assertThat(read(1, 0)).containsExactly("page []");
        assertThat(first.requests("GET /v1/changes")).isEmpty();
        assertThat(second.requests("GET /v1/changes")).hasSize(1);
    }

    @Test
    void pollsLeaveAFormerHomeRegionOfWhichTheAgentHasLearned() {
        setRegion(first, 0, 7, second.node.address(), "alive");
        setRegion(second, 1, 8, first.node.address(), "dead");
        link.fetchSource();
        link.note(new Home(1, 8, 1));

        assertThat(link.fetchSource().path("home").asInt()).isEqualTo(1);
    }

    @Test
    void pollsDoNotWaitForARegionThatHangs() throws IOException {
        link = linkTo(first, null, ClusterLink::startProbeThread);
        try (ServerSocket hanging = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            setRegion(first, 0, 7, "127.0.0.1:" + hanging.getLocalPort(), "dead");

            assertThat(link.fetchSource().path("ring").asInt()).isEqualTo(7);

            try (Socket probe = hanging.accept()) {
                // The probe still waits for its response, so its connection is open after the request.
                probe.setSoTimeout(100);
                assertThatThrownBy(probe.getInputStream()::readAllBytes).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    @Test
    void feedsTryAHomeRegionThatTheEndpointConsidersDead() {
        first.on("GET /v1/ring", """
                {"cluster":"ours","region":"own","regions":[{"name":"other","home":true}],"remoteMembers":[%s]}
                """.formatted(remoteMember(second.node.address(), "dead")));
        link.fetchSource();

        assertThat(link.feedAddresses(new FeedTarget(1, 1, "C", 0))).containsExactly(uri(second), uri(first));
    }

    @Test
    void usesARenewedToken(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("token"), "\uFEFFold\r\n");
        link = linkTo(first, file.toString(), Runnable::run);
        link.fetchSource();
        Files.writeString(file, "new\n");
        link.fetchSource();
        Files.delete(file);
        link.fetchSource();

        assertThat(first.requests("GET /v1/admin/backup/source"))
                .extracting(request -> request.headers().get("Authorization"))
                .containsExactly("Bearer old", "Bearer new", "Bearer new");
    }

    @Test
    void spreadsPartsAndAttemptsOverTheLiveMembersOfTheHomeRegion() {
        first.on("GET /v1/ring", """
                {"cluster":"ours","region":"us","regions":[{"name":"eu","home":true},{"name":"us"}],"members":[%s],
                 "remoteMembers":[{"region":"eu","state":"alive","data":"127.0.0.1:1","admin":"%2$s"},
                                  {"region":"eu","state":"dead","data":"127.0.0.1:2","admin":"%2$s"},
                                  {"region":"eu","state":"alive","data":"127.0.0.1:3","admin":"%2$s"}]}
                """.formatted(FakeCluster.member(first.node.address()), first.node.address()));
        link.fetchSource();

        assertThat(IntStream.of(1, 2).map(part -> firstPort(part, 1))).containsExactlyInAnyOrder(1, 3);
        assertThat(IntStream.of(1, 2).map(attempt -> firstPort(1, attempt))).containsExactlyInAnyOrder(1, 3);
    }

    private int firstPort(int part, int attempt) {
        return link.feedAddresses(new FeedTarget(part, 2, null, attempt)).get(0).getPort();
    }

    @Test
    void readsThroughTheConfiguredEndpointIfNoMemberIsReachable() {
        first.on("GET /v1/ring", """
                {"cluster":"ours","members":[{"state":"alive","data":"%s","admin":"%s"}]}
                """.formatted(ClosedPort.ADDRESS, first.node.address()));
        link.fetchSource();

        assertThat(read(1, 1)).containsExactly("page []");
    }

    @Test
    void assemblesLongLinesAndDropsAnUnfinishedPage() {
        String longLine = FakeCluster.value("long", "x".repeat(200_000));
        String shortLine = FakeCluster.value("short", "y");
        first.on("GET /v1/changes", shortLine + longLine + shortLine + first.cursor() + shortLine);

        assertThat(read(2, 1))
                .containsExactly(
                        "page " + List.of(shortLine.length() - 1, longLine.length() - 1, shortLine.length() - 1),
                        "failure " + uri(first) + ": the node closed the feed");
    }

    @Test
    void deliversOnlyTheRequestedPages() {
        first.setFeed(first.cursor().repeat(5));

        assertThat(read(2, 1)).containsExactly("page []", "page []");
    }

    @Test
    void endsAFeedWhoseLineExceedsTheLimit() {
        first.on("GET /v1/changes", "x".repeat(FeedReader.MAX_PAGE_BYTES + 1));

        assertThat(read(1, 1)).singleElement().asString().contains("a page of the feed exceeds");
    }

    @Test
    void onlyItsOwnClusterCanRefuseACursor() {
        link.fetchSource();
        first.refuse("GET /v1/changes", 410, "cursor-too-old");
        assertThat(read(1, 1)).containsExactly("refused cursor-too-old");

        first.node.on("GET /v1/changes", 400, Map.of("Content-Type", "application/json"), "{\"from\":\"a proxy\"}");
        assertThat(read(1, 1)).singleElement().asString().startsWith("failure");

        first.become("theirs");
        first.refuse("GET /v1/changes", 400, "invalid-parameter");
        assertThat(read(1, 1)).singleElement().asString().startsWith("failure").contains("another cluster");
    }
}
