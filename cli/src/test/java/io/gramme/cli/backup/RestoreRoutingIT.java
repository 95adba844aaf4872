package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.cli.FakeNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.output.Json;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes to which a restore sends its batches. Of four fake members, the second is dead. */
@Timeout(60)
class RestoreRoutingIT {
    private static final String BATCH = "POST /v1/batch";
    private static final String ROWS = "[[0,2,3],[1,3,0],[2,3,0],[3,0,1]]";

    @TempDir
    Path dir;

    private final List<FakeCluster> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        List<String> members = new ArrayList<>();
        for (int index = 0; index < 4; index++) {
            FakeCluster node = new FakeCluster("ours");
            nodes.add(node);
            node.on(BATCH, "{\"results\":[{\"status\":204}]}");
            members.add(FakeCluster.member(node.node.address())
                    .replace("{", "{\"index\":" + index + ",")
                    .replace("alive", index == 1 ? "dead" : "alive"));
        }
        nodes.get(0).on("GET /v1/ring", "{\"members\":%s,\"rows\":%s}".formatted(members, ROWS));
    }

    @AfterEach
    void stop() {
        nodes.forEach(FakeCluster::close);
        System.clearProperty("gramme.dir");
    }

    private static String keyIn(int partition) {
        return IntStream.range(0, 1_000)
                .mapToObj(number -> "k" + number)
                .filter(name -> new Partitions(4).of(Key.of("b", name)) == partition)
                .findFirst()
                .orElseThrow();
    }

    private void restore(int... partitions) throws IOException {
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream());
        CliContext cli = new CliContext(discarded, discarded);
        cli.endpoints.add(nodes.get(0).node.address());
        BatchNodes members = new LiveCluster(cli).batchNodes();
        try (RestoreWriter writer =
                new RestoreWriter(members::send, members::firstOwner, cli.console(), () -> partitions.length)) {
            for (int partition : partitions) {
                writer.add(
                        (ArrayNode) Json.read("[{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"%s\",\"text\":\"v\"}]"
                                .formatted(keyIn(partition))),
                        1);
            }
            writer.finish();
        }
    }

    private List<String> keysSentTo(int member) throws IOException {
        List<String> keys = new ArrayList<>();
        for (FakeNode.Request request : nodes.get(member).requests(BATCH)) {
            keys.addAll(Json.read(request.body()).findValuesAsText("key"));
        }
        return keys;
    }

    @Test
    void sendsEachKeyToItsFirstLiveOwner() throws IOException {
        restore(0, 1, 2);

        assertThat(keysSentTo(0)).containsExactly(keyIn(0));
        assertThat(keysSentTo(1)).isEmpty();
        assertThat(keysSentTo(2)).containsExactly(keyIn(2));
        assertThat(keysSentTo(3)).containsExactly(keyIn(1));
    }

    @Test
    void repeatsAFailedWriteOnTheNextNode() throws IOException {
        nodes.get(2).on(BATCH, "{\"results\":[{\"status\":503}]}");
        restore(2);

        assertThat(keysSentTo(2)).containsExactly(keyIn(2));
        assertThat(keysSentTo(3)).containsExactly(keyIn(2));
        assertThat(keysSentTo(0)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "3, 0"})
    void sendsTheBatchOfAnOwnerThatHasStoppedToTheNextNode(int owner, int next) throws IOException {
        nodes.get(owner).close();
        restore(owner);

        assertThat(keysSentTo(next)).containsExactly(keyIn(owner));
    }
}
