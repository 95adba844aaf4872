package io.gramme.examples.sdk;

import io.gramme.client.Batch;
import io.gramme.client.Codec;
import io.gramme.client.Documents;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Patch;
import io.gramme.client.Range;
import io.gramme.client.Sets;
import io.gramme.client.Versioned;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The source of the snippets in the guide to documents. Its buckets need {@code siblings: merge}. */
public final class DocumentsTour {
    private final GrammeClient gramme;
    private final Documents<String, Post> posts;

    /** A field that the document lacks is {@code null} or 0. */
    public record Post(String title, long views, List<String> tags) {}

    public DocumentsTour(GrammeClient gramme) {
        Documents<String, Post> posts = gramme.documents("posts", Post.class);
        this.gramme = gramme;
        this.posts = posts;
    }

    /** Counts a view of the home page and returns the count. */
    public long count() {
        long views = gramme.counters("hits").add("home", 1);
        return views;
    }

    /** Changes a set and returns its elements. */
    public Set<String> follow() {
        Sets<String, String> follows = gramme.sets("follows");
        follows.add("alice", "bob");
        follows.remove("alice", "carol");
        Set<String> followed = follows.get("alice");
        return followed;
    }

    /** Patches a post and reads it. */
    public Post patch() {
        posts.patch("42", Patch.inc("/views", 1).add("/tags", "java").set("/title", "Hello"));
        Post post = posts.get("42").orElseThrow().value();
        return post;
    }

    /** Counts a reaction, whose name may contain any characters. */
    public void react(String reaction) {
        posts.patch("42", Patch.inc(Patch.path("reactions", reaction), 1));
    }

    /** Removes the tags that a read showed. */
    public void clearTags() {
        Versioned<Post> shown = posts.get("42").orElseThrow();
        posts.patch("42", Patch.unset("/tags"), shown.context(), WriteOptions.defaults());
    }

    /** Changes the title, and keeps concurrent changes of other fields. */
    public void emphasize() {
        posts.updateIfExists("42", post -> new Post(post.title() + "!", post.views(), post.tags()));
    }

    /** Counts a request in the given minute, and returns the count. */
    public long countInMinute(String minute) {
        WriteOptions expiring = WriteOptions.defaults().withTtl(Duration.ofHours(1));
        return gramme.counters("hits").add("home:" + minute, 1, expiring);
    }

    /** Counts a vote and returns the votes for each answer. */
    public Map<String, Long> vote(String answer) {
        gramme.counters("polls").items("lunch", Codec.utf8()).add(answer, 1);
        Map<String, Long> votes = new TreeMap<>();
        gramme.bucket("polls", Codec.utf8(), Codec.decimal()).items("lunch", Codec.utf8()).stream(Range.all())
                .forEach(item -> votes.put(item.sort(), item.value()));
        return votes;
    }

    /** Sends two patches in one request. */
    public void batch() {
        Batch batch = gramme.batch();
        CompletableFuture<WriteResult> hit = batch.add(gramme.counters("hits"), "home", 1);
        CompletableFuture<WriteResult> view = batch.patch(posts, "42", Patch.inc("/views", 1));
        batch.send();
        CompletableFuture.allOf(hit, view).join();
    }

    /** Counts an event once, even if the first call fails with an unknown outcome. */
    public void countOnce(String eventId) {
        WriteOptions once = WriteOptions.defaults().withRequestId(eventId);
        try {
            gramme.counters("hits").add("signups", 1, once);
        } catch (GrammeException failed) {
            if (!failed.retryable()) {
                throw failed;
            }
            gramme.counters("hits").add("signups", 1, once);
        }
    }
}
