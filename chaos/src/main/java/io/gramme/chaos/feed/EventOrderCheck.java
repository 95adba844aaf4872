package io.gramme.chaos.feed;

import io.gramme.chaos.documents.DocumentClients;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import java.util.List;

/** Checks that the events of one key on one connection never go backwards. */
final class EventOrderCheck {
    private final FeedOracle oracle;
    private CausalContext covered = CausalContext.EMPTY;
    private List<Sibling> lastSiblings = List.of();

    EventOrderCheck(FeedOracle oracle) {
        this.oracle = oracle;
    }

    void add(Change change, Object source) {
        LiveView view = change.view();
        List<Sibling> siblings = view == null ? List.of() : view.siblings();
        // Purges and folds shorten contexts.
        if (view != null && !oracle.conditions.purges() && !view.context().covers(covered)) {
            oracle.reportProblem(source + ": " + change.key() + " went back from " + covered + " to " + view.context());
        }
        if (!DocumentClients.isDocument(change.key())) {
            siblings.forEach(sibling -> checkNotResurrected(change, sibling, source));
            lastSiblings.stream()
                    .filter(before -> !containsVersion(siblings, before))
                    .forEach(before -> oracle.checkRemoved(change.key(), before, source));
        }
        covered = view == null ? covered : covered.union(view.context());
        lastSiblings = siblings;
    }

    /** Whether an event that has not been added yet differs from the last only by the expiry of some of its siblings. */
    boolean isExpiryOfSiblings(Change change) {
        LiveView view = change.view();
        if (view == null || DocumentClients.isDocument(change.key()) || !covered.covers(view.context())) {
            return false;
        }
        List<Sibling> removed = lastSiblings.stream()
                .filter(before -> !containsVersion(view.siblings(), before))
                .toList();
        return !removed.isEmpty()
                && removed.stream().allMatch(sibling -> sibling.content().expiryMillis() != 0);
    }

    /** A value that has expired on a wrong clock reappears when that clock is set back. */
    private void checkNotResurrected(Change change, Sibling sibling, Object source) {
        boolean mayReappear =
                !oracle.conditions.clocksAgree() && sibling.content().expiryMillis() != 0;
        if (covered.covers(sibling.dot()) && !containsVersion(lastSiblings, sibling) && !mayReappear) {
            oracle.reportProblem(source + ": " + change.key() + " went back to the version " + sibling.dot());
        }
    }

    /** The copies of a retried write merge into one version, under the smallest of their dots. */
    private static boolean containsVersion(List<Sibling> siblings, Sibling version) {
        return siblings.stream()
                .anyMatch(other -> other.dot().equals(version.dot())
                        || (other.request() != null && other.request().equals(version.request())));
    }
}
