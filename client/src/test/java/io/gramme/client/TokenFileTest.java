package io.gramme.client;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {
    private Path file;

    @BeforeEach
    void writeToken(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("token"), "old");
    }

    private static String tokenAfterASecond(ScriptedCluster cluster) {
        StrongResponses.advance(cluster, 1000);
        cluster.responses.add(ScriptedCluster.ok("v"));
        cluster.wire.run(cluster.bucket.async().get("k")).join();
        return cluster.request(cluster.requests().size() - 1).headers().get("Authorization");
    }

    @Test
    void followsTheFileAndKeepsTheLastTokenWhileItIsUnusable() throws IOException {
        ScriptedCluster cluster = new ScriptedCluster(builder -> builder.tokenFile(file));
        assertThat(tokenAfterASecond(cluster)).isEqualTo("Bearer old");
        Files.writeString(file, "\uFEFFnew\r\n");
        assertThat(tokenAfterASecond(cluster)).isEqualTo("Bearer new");
        for (String unusable : new String[] {"", "two words"}) {
            Files.writeString(file, unusable);
            assertThat(tokenAfterASecond(cluster)).isEqualTo("Bearer new");
        }
        Files.delete(file);
        assertThat(tokenAfterASecond(cluster)).isEqualTo("Bearer new");
    }

    @Test
    void aTokenThatIsSetLaterOverridesTheFile() {
        assertThat(tokenAfterASecond(
                        new ScriptedCluster(builder -> builder.tokenFile(file).token("direct"))))
                .isEqualTo("Bearer direct");
    }

    @Test
    void aFeedWhoseTokenIsRevokedContinuesWithTheNewOne() throws IOException {
        FeedCluster cluster = new FeedCluster(builder -> builder.tokenFile(file));
        FeedReader<String, String> reader =
                new FeedReader<>(cluster.bucket.async(), From.now(), ChangeOptions.defaults(), () -> {});
        reader.start();
        cluster.advance(ofSeconds(1));
        cluster.lastResponse().send(FeedCluster.cursorLine("c0"));
        Files.writeString(file, "new");
        cluster.advance(ofSeconds(1));
        cluster.lastResponse()
                .send("{\"type\":\"error\",\"problem\":" + FeedCluster.problem(401, "unauthorized") + "}\n");
        cluster.advance(ofSeconds(1));

        assertThat(reader.fatalFailure()).isNull();
        assertThat(cluster.lastResponse().request.headers()).containsEntry("Authorization", "Bearer new");
        cluster.lastResponse().reject(401, "unauthorized");
        assertThat(reader.fatalFailure()).isInstanceOf(AuthException.class);
    }
}
