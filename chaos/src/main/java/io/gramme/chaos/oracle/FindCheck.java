package io.gramme.chaos.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.find.FindRequest;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The index oracle: checks the pages of one walk through a secondary index, which may visit several nodes.
 *
 * <p>Every row must match, follow the previous one, and pass the checks of a read of R owners. The copies of some keys
 * are also inspected before and after each page. If they did not change, they give the terms of all possible reads. A
 * key that has the same term in all reads of all pages must be returned exactly once.
 */
public final class FindCheck {
    private static final long CLOCK_MARGIN_MILLIS = 1_000;

    private final Cluster cluster;
    private final ReadCheck reads;
    private final TermQuery query;
    private final Rules rules;
    private final Map<ValueBytes, List<JsonNode>> termsByValue = new HashMap<>();
    private final Map<Key, List<List<JsonNode>>> returned = new HashMap<>();

    /** The terms of the possible reads of each inspected key whose copies have not changed during a page. */
    private final Map<Key, Set<List<JsonNode>>> possibleTerms = new LinkedHashMap<>();

    private FindResult.@Nullable Row previous;

    /**
     * @param view gives the siblings that a read of a record returns at a time
     * @param needsOneOwnersTerm whether a term may exist only in a merge of several copies, and need not be found then
     * @param clocksMayStep whether a clock may show any time during a page
     * @param rowCheck checks a row against the history of its key
     */
    public record Rules(
            BiFunction<KeyRecord, Long, LiveView> view,
            boolean needsOneOwnersTerm,
            boolean clocksMayStep,
            RowCheck rowCheck) {}

    /** Checks a row like the result of a read. */
    public interface RowCheck {
        /** @param hasTerm selects the values that have the row's term */
        void check(
                ReadCheck.IssuedRead read,
                AchievedQuorum quorum,
                @Nullable LiveView view,
                Predicate<Content> hasTerm,
                Object source);
    }

    /** @param inspected the keys whose copies are inspected */
    public FindCheck(Cluster cluster, ReadCheck reads, TermQuery query, Rules rules, List<Key> inspected) {
        this.cluster = cluster;
        this.reads = reads;
        this.query = query;
        this.rules = rules;
        inspected.forEach(key -> possibleTerms.put(key, new LinkedHashSet<>()));
    }

    /** Call before each request. Returns the check of its page, for the moment at which the coordinator returns it. */
    public Consumer<FindResult.Page> onRequest(RunningNode coordinator, FindRequest request) {
        String bucket = new String(query.index().bucket(), StandardCharsets.UTF_8);
        PaginationCheck scan = new PaginationCheck(
                cluster, reads, new PagedQuery.OfBucket(bucket, "", true), Objects.requireNonNullElse(request.r(), 0));
        scan.onRequest(coordinator);
        Map<Key, @Nullable KeyCopies> before = new LinkedHashMap<>();
        possibleTerms.keySet().forEach(key -> before.put(key, KeyCopies.of(cluster, coordinator, key)));
        return page -> {
            scan.onRequest(coordinator);
            before.forEach((key, copies) -> {
                if (copies != null && copies.equals(KeyCopies.of(cluster, coordinator, key))) {
                    addPossibleTerms(key, copies, scan, page.epoch());
                } else {
                    possibleTerms.remove(key);
                }
            });
            require(page.rows().size() <= request.limit(), () -> "exceeded its limit of " + request.limit());
            require(
                    page.rows().stream()
                                    .map(row -> row.listed().key())
                                    .distinct()
                                    .count()
                            == page.rows().size(),
                    () -> "returned a key twice in one page");
            page.rows().forEach(row -> checkRow(row, request.values(), scan, page.epoch()));
        };
    }

    private void addPossibleTerms(Key key, KeyCopies copies, PaginationCheck scan, Epoch epoch) {
        long earliestMillis = rules.clocksMayStep ? 0 : scan.earliestMillis() - CLOCK_MARGIN_MILLIS;
        long latestMillis = rules.clocksMayStep ? Long.MAX_VALUE : scan.latestMillis() + CLOCK_MARGIN_MILLIS;
        Set<List<JsonNode>> terms = Objects.requireNonNull(possibleTerms.get(key));
        for (KeyRecord read : copies.possibleReads(
                rules.needsOneOwnersTerm ? 1 : scan.quorum(key, epoch).owners())) {
            LongStream.concat(
                            LongStream.of(0),
                            read.siblings().stream()
                                    .mapToLong(version -> version.content().expiryMillis()))
                    .map(millis -> Math.max(earliestMillis, Math.min(millis, latestMillis)))
                    .distinct()
                    .forEach(millis -> terms.add(firstTerm(rules.view.apply(read, millis))));
        }
    }

    private List<JsonNode> firstTerm(LiveView view) {
        return query.first(view.siblings().stream().map(sibling -> firstTerm(sibling.content())));
    }

    private List<JsonNode> firstTerm(Content content) {
        return termsByValue.computeIfAbsent(content.value(), query::firstTerm);
    }

    private void checkRow(FindResult.Row row, boolean values, PaginationCheck scan, Epoch epoch) {
        Key key = row.listed().key();
        LiveView view = row.listed().view();
        List<JsonNode> term = TermQuery.termOf(row);
        String text = "returned " + key + " at " + term;
        List<List<JsonNode>> earlierTerms = returned.computeIfAbsent(key, _ -> new ArrayList<>());
        Set<List<JsonNode>> possible = possibleTerms.get(key);
        FindResult.Row last = previous;
        require(
                Arrays.equals(key.bucket(), query.index().bucket()) && !key.isStrong(),
                () -> text + ", which is not indexed");
        require(
                view == null ? !values : firstTerm(view).equals(term),
                () -> text + ", which is not the first matching term of its values");
        require(!earlierTerms.contains(term), () -> text + " twice");
        require(last == null || mayFollow(last, row), () -> text + " after " + last);
        require(possible == null || possible.contains(term), () -> text + ", but reads of its owners give " + possible);
        rules.rowCheck.check(
                scan.issuedRead(key, epoch),
                scan.quorum(key, epoch),
                view,
                content -> firstTerm(content).equals(term),
                this);
        earlierTerms.add(term);
        previous = row;
    }

    /** Among rows with the same term, the order of a plain key and an item is unspecified. */
    private boolean mayFollow(FindResult.Row first, FindResult.Row second) {
        int byTerm = query.compare(TermQuery.termOf(first), TermQuery.termOf(second));
        Key firstKey = first.listed().key();
        Key secondKey = second.listed().key();
        if (byTerm != 0 || firstKey.isItem() != secondKey.isItem()) {
            return byTerm <= 0;
        }
        int byName = Arrays.compareUnsigned(firstKey.name(), secondKey.name());
        int byKey = byName != 0 ? byName : Arrays.compareUnsigned(firstKey.sort(), secondKey.sort());
        return query.reverse() ? byKey > 0 : byKey < 0;
    }

    /** Call after the last page. Returns the number of keys that the walk had to return. */
    public int checkComplete() {
        possibleTerms.values().removeIf(terms -> terms.size() != 1 || terms.contains(List.of()));
        possibleTerms.forEach((key, terms) -> require(
                returned.containsKey(key),
                () -> "omitted " + key + ", although every read of its owners gives " + terms));
        return possibleTerms.size();
    }

    private void require(boolean condition, Supplier<String> problem) {
        if (!condition) {
            reads.oracle().reportProblem(this + " " + problem.get());
        }
    }

    @Override
    public String toString() {
        return "at " + cluster.simulation().loop().nowNanos() / 1_000_000 + " ms, the walk of " + query;
    }
}
