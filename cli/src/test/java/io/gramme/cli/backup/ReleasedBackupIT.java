package io.gramme.cli.backup;

import static io.gramme.cli.backup.BackupOperator.assertExit;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.DirectoryStore;
import io.gramme.cli.ReleasedBackup;
import io.gramme.cli.command.ExitCodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ReleasedBackupIT {
    @TempDir
    Path dir;

    /** Makes the fake node the original one, five seconds after a commit. */
    private static void continueAfter(Commit last, FakeCluster cluster, Path location) {
        String state = "\"cluster\":\"%s\",\"term\":%d,\"ring\":%d,\"home\":%d"
                .formatted(last.cluster(), last.term(), last.ring(), last.home());
        cluster.become(last.cluster());
        cluster.on(
                "GET /v1/ring", "{%s,\"members\":[%s]}".formatted(state, FakeCluster.member(cluster.node.address())));
        cluster.on("GET /v1/admin/backup/source", """
                {%1$s,"time":%2$d,"members":1,"partitions":1,"buckets":[],"tokens":{},"requiredLocation":"%3$s",
                 "backup":{"state":"on","location":"%3$s","complete":%4$d}}
                """.formatted(
                        state, last.at() + 5_000, location, last.lastMark().complete()));
        cluster.on(
                "GET /v1/changes",
                FakeCluster.value("dave", "dates").replace("\"b\"", "\"cart\"")
                        + """
                {"type":"cursor","cursor":"C",%1$s,"at":%2$d,"complete":%2$d,"copying":false}
                """.formatted(state, last.at() + 5_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.5.0", "0.6.0", "0.7.0", "0.8.0"})
    void restoresAndContinuesInItsGenerationAndUnderItsName(String release) throws Exception {
        ReleasedBackup.unpack(release, dir);
        try (BackupOperator operator = new BackupOperator(dir)) {
            Repository repository =
                    Repository.open(new DirectoryStore(operator.store), KeyFile.read(operator.key), Runnable::run);
            String generation = repository.generations().first();
            Commit last = repository.lastCommit(generation);
            continueAfter(last, operator.cluster, operator.store);

            assertExit(
                    operator.backup(
                            "start", operator.store, "--key-file", operator.key, "--keep=forever", "--no-agent", "-y"),
                    ExitCodes.OK,
                    "keep: forever");
            assertThat(operator.cluster.requests("PUT").get(0).body()).contains(operator.store + "\"");
            operator.runAgentUntil(operator::hasCommitted);

            assertThat(repository.generations()).containsExactly(generation);
            assertThat(operator.cluster.requests("GET /v1/changes").get(0).line())
                    .contains(last.parts().get(0).cursor());
            assertExit(operator.backup("verify"), ExitCodes.OK, "the backup is intact");
            assertThat(operator.backup("export", "cart", "--latest").out())
                    .contains("apples", "plums", "cherries", "dates");
        }
    }
}
