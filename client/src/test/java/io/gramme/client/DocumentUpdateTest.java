package io.gramme.client;

import static io.gramme.client.ScriptedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.gramme.client.VirtualWire.ScriptedResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conditional writes and updates of documents. JSON is written with single quotes. */
class DocumentUpdateTest {
    private static final ScriptedResult WRITTEN = ScriptedResult.response(1, 204, Map.of(), "");
    private static final ScriptedResult NOT_FOUND = ScriptedResult.response(1, 404, Map.of(), "");
    private static final ScriptedResult LOST = ScriptedResult.response(1, 504, Map.of(), "");
    private static final ScriptedResult CHANGED = problem(412, "precondition-failed");

    private final AtomicInteger calls = new AtomicInteger();
    private ScriptedCluster cluster;

    record Post(String title, long views, List<String> tags) {}

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static ScriptedResult stored(String etag, String json) {
        return ScriptedResult.response(1, 200, Map.of("etag", etag), json.replace('\'', '"'));
    }

    private Documents<String, Post> posts(ScriptedResult... script) {
        cluster = ScriptedCluster.blocking(script);
        return cluster.client.documents("posts", Post.class);
    }

    private Post view(Post post) {
        calls.incrementAndGet();
        return new Post(post.title, post.views + 1, post.tags);
    }

    private Post update(ScriptedResult... script) {
        return await(asyncPosts(script).update("42", () -> new Post("New", 0, List.of()), this::view));
    }

    private AsyncDocuments<String, Post> asyncPosts(ScriptedResult... script) {
        cluster = new ScriptedCluster(script);
        return cluster.client.documents("posts", Post.class).async();
    }

    private <T> T await(CompletableFuture<T> future) {
        assertThat(cluster.wire.run(future)).isDone();
        try {
            return future.join();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    private static ScriptedResult inMergeBucket(String etag, String json, String... headers) {
        Map<String, String> all = new HashMap<>(Map.of("etag", etag, "gramme-document", "true"));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        return ScriptedResult.response(1, 200, all, json.replace('\'', '"'));
    }

    private Post updateThroughBucket(WriteOptions options, ScriptedResult... script) {
        cluster = new ScriptedCluster(script);
        AsyncBucket<String, Post> bucket = cluster.client
                .bucket("posts", Codec.utf8(), Codec.json(Post.class))
                .async();
        return await(bucket.update("42", () -> new Post("New", 0, List.of()), this::view, options));
    }

    @Test
    void aBucketsUpdateInAMergeBucketWritesOnlyTheChangedFields() {
        Post updated = updateThroughBucket(
                WriteOptions.defaults().rejectingSiblings(),
                inMergeBucket("e1", "{'title':'old','views':1}"),
                CHANGED,
                inMergeBucket("e2", "{'title':'new','views':1}"),
                WRITTEN);
        assertThat(updated.title).isEqualTo("new");
        assertThat(cluster.request(3).method()).isEqualTo("PATCH");
        assertThat(cluster.request(3).headers()).containsEntry("If-Match", "e2");
        assertThat(cluster.request(3).body()).isEqualTo(bytes("{'renew':true,'merge':{'views':2}}"));
    }

    @Test
    void aBucketsUpdateCreatesADocumentOnlyIfItIsStillAbsent() {
        ScriptedResult absent =
                ScriptedResult.response(1, 404, Map.of("gramme-document", "true"), "{\"type\":\"key-not-found\"}");
        updateThroughBucket(WriteOptions.defaults(), absent, WRITTEN);
        assertThat(cluster.request(1).headers()).containsEntry("If-None-Match", "*");
    }

    @Test
    void aBucketsUpdateRestartsTheSameTtlsAsAPut() {
        ScriptedResult withOwnTtl = inMergeBucket("e", "{}", "gramme-expires", "x", "gramme-ttl", "9000ms");
        byte[] renewal = bytes("{'renew':true,'merge':{'views':1}}");
        updateThroughBucket(WriteOptions.defaults(), inMergeBucket("e", "{}", "gramme-expires", "x"), WRITTEN);
        assertThat(cluster.request(1).body()).isEqualTo(renewal);
        updateThroughBucket(WriteOptions.defaults().withTtl(Duration.ofHours(1)), withOwnTtl, WRITTEN);
        assertThat(cluster.request(1).body()).isEqualTo(renewal);
        updateThroughBucket(WriteOptions.defaults(), withOwnTtl, WRITTEN);
        assertThat(cluster.request(1).body()).isEqualTo(bytes("{'merge':{'views':1}}"));
    }

    @Test
    void aBucketsUpdateGivesADocumentWithoutExpiryTheBucketsTtl() {
        updateThroughBucket(WriteOptions.defaults(), inMergeBucket("e", "{}"), WRITTEN);

        assertThat(cluster.request(1).body()).isEqualTo(bytes("{'renew':true,'merge':{'views':1}}"));
        assertThat(cluster.request(1).target()).doesNotContain("ttl");
    }

    @Test
    void aBucketsUpdateSendsItsContextAndStartsAgainIfACounterHasChanged() {
        updateThroughBucket(
                WriteOptions.defaults(),
                inMergeBucket("e", "{}", "gramme-context", "c1"),
                problem(409, "conflict"),
                inMergeBucket("e", "{}", "gramme-context", "c2"),
                WRITTEN);

        assertThat(cluster.request(3).headers()).containsEntry("Gramme-Context", "c2");
    }

    @ParameterizedTest
    @CsvSource({"400, invalid-patch", "409, older-members", "409, wrong-type", "413, value-too-large"})
    void aBucketsUpdatePutsConditionallyIfThePatchIsUnsupported(int status, String type) {
        updateThroughBucket(WriteOptions.defaults(), inMergeBucket("e", "{'other':1}"), problem(status, type), WRITTEN);
        assertThat(cluster.request(2).method()).isEqualTo("PUT");
        assertThat(cluster.request(2).headers()).containsEntry("If-Match", "e");
        assertThat(new String(cluster.request(2).body(), StandardCharsets.UTF_8))
                .contains("\"other\":1");
    }

    @Test
    void aPatchRejectsSiblingsOnlyIfItHasAContext() {
        AsyncDocuments<String, Post> posts = asyncPosts(WRITTEN, WRITTEN);
        WriteOptions rejecting = WriteOptions.defaults().rejectingSiblings();
        await(posts.patch("42", Patch.inc("/views", 1), rejecting));
        await(posts.patch("42", Patch.inc("/views", 1), new Context("c"), rejecting));
        assertThat(cluster.request(0).target()).doesNotContain("siblings");
        assertThat(cluster.request(1).target()).contains("siblings=reject");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':1,'u':1}         | {'a':1,'b':0}       | {'b':0,'a':1}         | {}
            {'o':{'x':1,'u':1}}   | {'o':{'x':1,'y':0}} | {'o':{'x':2.50,'y':0}} | {'merge':{'o':{'x':2.50}}}
            {'o':{'x':1},'a':1}   | {'o':{'x':1},'a':1} | {'o':{}}              | {'merge':{'a':null,'o':{'x':null}}}
            {'o':'x'}             | {'o':{'x':1}}       | {'o':{'x':1,'y':2}}   | {'merge':{'o':{'x':1,'y':2}}}
            {'l':[{'x':1,'u':1}]} | {'l':[{'x':1}]}     | {'l':[2,{'x':1}]}     | {'merge':{'l':[2,{'x':1,'u':1}]}}
            {'a/b':1}             | {'a/b':1}           | {'a/b':null}          | {'merge':{'a/b':null},'replace':{'/a~1b':null}}
            1                     | 1                   | 2                     | {'merge':2}
            """)
    void theDifferenceNamesOnlyChangedFields(String stored, String before, String after, String patch) {
        assertThat(JsonDiff.patch(bytes(stored), bytes(before), bytes(after), json -> bytes(before))
                        .json()
                        .replace('"', '\''))
                .isEqualTo(patch);
    }

    @Test
    void writesOnlyTheChangedFieldsAndStartsAgainIfTheDocumentHasChanged() {
        Post post =
                update(stored("e1", "{'views':1}"), CHANGED, stored("e2", "{'title':'Hi','views':5,'x':1}"), WRITTEN);

        assertThat(post).isEqualTo(new Post("Hi", 6, null));
        assertThat(cluster.request(3).body()).isEqualTo(bytes("{'merge':{'views':6}}"));
        assertThat(cluster.request(3).headers()).containsEntry("If-Match", "e2");
    }

    @Test
    void neverAppliesTheFunctionAgainAfterAnUnknownOutcome() {
        for (ScriptedResult read : List.of(stored("e1", "{'views':1}"), NOT_FOUND)) {
            calls.set(0);
            assertThatThrownBy(() -> update(read, LOST, CHANGED, stored("e2", "{'views':2}"), WRITTEN))
                    .isInstanceOfSatisfying(
                            PreconditionFailedException.class,
                            failure -> assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN));
            assertThat(calls).hasValue(1);
        }
    }

    @Test
    void givesUpAfterTheLastTry() {
        ScriptedResult[] script = new ScriptedResult[2 * UpdateLoop.MAX_TRIES];
        for (int i = 0; i < script.length; i++) {
            script[i] = i % 2 == 0 ? stored("e", "{}") : CHANGED;
        }

        assertThatThrownBy(() -> update(script)).isInstanceOf(PreconditionFailedException.class);
        assertThat(calls).hasValue(UpdateLoop.MAX_TRIES);
    }

    @Test
    void createsAnAbsentDocumentOnlyIfItHasAnInitialValue() {
        assertThat(update(NOT_FOUND, WRITTEN)).isEqualTo(new Post("New", 1, List.of()));
        assertThat(cluster.request(1).headers()).containsEntry("If-None-Match", "*");

        assertThat(await(asyncPosts(stored("e1", "{}"), CHANGED, NOT_FOUND).updateIfExists("42", this::view)))
                .isEmpty();
    }

    @Test
    void anUnchangedDocumentIsWrittenOnlyToRenewItsTtl() {
        Documents<String, Post> posts = posts(stored("e1", "{}"), stored("e1", "{}"), WRITTEN);

        posts.updateIfExists("42", post -> post);
        posts.updateIfExists("42", post -> post, WriteOptions.defaults().renewingTtl());

        assertThat(cluster.request(2).body()).isEqualTo(bytes("{'renew':true}"));
    }

    @Test
    void conditionsAndRenewalsReachSingleRequestsAndBatches() {
        String results = "{\"results\":[{\"status\":204},{\"status\":204},{\"status\":204}]}";
        Documents<String, Post> posts = posts(WRITTEN, WRITTEN, ScriptedResult.response(1, 200, Map.of(), results));
        WriteOptions sliding = WriteOptions.defaults()
                .withTtl(Duration.ofSeconds(1))
                .renewingTtl()
                .ifExists();
        Post post = new Post("Hi", 0, List.of());

        posts.patch("42", Patch.inc("/views", 1), sliding);
        posts.delete("42", Context.none(), WriteOptions.defaults().ifMatch("e1"));
        Batch batch = cluster.client.batch();
        batch.patch(posts, "42", Patch.inc("/views", 1), sliding);
        batch.create(posts, "43", post, WriteOptions.defaults());
        batch.put(
                cluster.client.bucket("b", Codec.utf8(), Codec.utf8()),
                "k",
                "v",
                Context.none(),
                WriteOptions.defaults().ifMatch("e2"));
        batch.send();

        assertThat(cluster.request(0).body()).isEqualTo(bytes("{'renew':true,'inc':{'/views':1}}"));
        assertThat(cluster.request(0).headers()).containsEntry("If-Match", "*");
        assertThat(cluster.request(1).headers()).containsEntry("If-Match", "e1");
        assertThat(new String(cluster.request(2).body(), StandardCharsets.UTF_8).replace('"', '\''))
                .contains("'ttl':'1000ms','ifMatch':'*','patch':{'renew':true,", "'ifNoneMatch':'*'", "'ifMatch':'e2'");
        assertThatThrownBy(() -> posts.updateIfExists("42", this::view, sliding))
                .hasMessageContaining("condition");
    }

    record User(
            @JsonAlias("username") String name,
            @JsonAlias("years") int age) {}

    @Test
    void anUpdateRemovesTheAliasOfAChangedFieldAndNothingElse() {
        cluster = new ScriptedCluster(stored("e", "{'other':'old','username':'old','years':3}"), WRITTEN);

        await(cluster.client
                .documents("users", User.class)
                .async()
                .updateIfExists("u", user -> new User("new", user.age)));

        assertThat(cluster.request(1).body()).isEqualTo(bytes("{'merge':{'name':'new','username':null}}"));

        cluster = new ScriptedCluster(stored("e", "{'name':'a','years':0}"), WRITTEN);
        await(cluster.client.documents("users", User.class).async().updateIfExists("u", user -> new User("a", 5)));
        assertThat(cluster.request(1).body()).isEqualTo(bytes("{'merge':{'age':5,'years':null}}"));
    }

    @Test
    void siblingsPointToTheMissingSettingOfTheBucket() {
        String sibling = "{'contentType':'application/json','lastModified':'2026-01-01T00:00:00Z','value':{}}";
        String body = "{'siblings':[" + sibling + "," + sibling + "]}";
        ScriptedResult siblings = ScriptedResult.response(1, 300, Map.of(), body.replace('\'', '"'));

        assertThatThrownBy(() -> posts(siblings).get("42"))
                .isInstanceOf(SiblingsException.class)
                .hasMessageContaining("siblings=merge");
    }
}
