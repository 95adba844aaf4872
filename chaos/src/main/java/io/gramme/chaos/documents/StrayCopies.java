package io.gramme.chaos.documents;

import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Key;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes that fall outside the guarantee to apply a retried patch once: those with a copy that no current
 * owner has, although all are running and the receipts of its other copies may be dropped. Such a copy survives only as
 * a hint, on a former owner or in a backup.
 */
final class StrayCopies {

    /** The age of a change from which its receipts may be dropped, less a margin for clock drift. */
    private static final long DROPPABLE_AGE_NANOS = (PatchReceipts.RETENTION_MILLIS - 2_000) * 1_000_000;

    private final ReplicaInspector replicas;
    private final DocumentClients clients;
    private final Map<Key, Set<Dot>> seenDots = new HashMap<>();

    /** The dot of one entry of each copy, by actor. */
    private final Map<DocumentChange, Map<Long, Dot>> copies = new HashMap<>();

    private final Map<Key, Set<DocumentChange>> duplicated = new HashMap<>();

    StrayCopies(ReplicaInspector replicas, DocumentClients clients) {
        this.replicas = replicas;
        this.clients = clients;
    }

    /** Tracks the copies in a record that a node has sent. */
    void recordCopies(Key key, KeyRecord record) {
        Set<Dot> keyDots = seenDots.computeIfAbsent(key, _ -> new HashSet<>());
        for (Sibling sibling : record.siblings()) {
            Fact fact = keyDots.add(sibling.dot()) ? clients.history(key).fact(factName(sibling.entry())) : null;
            if (fact != null && fact.kind != Fact.Kind.COMMON_ELEMENT) {
                Map<Long, Dot> dots = copies.computeIfAbsent(fact.change, _ -> new HashMap<>());
                dots.putIfAbsent(sibling.dot().actor(), sibling.dot());
                if (fact.change.wasDuplicated()) {
                    duplicated.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(fact.change);
                }
            }
        }
    }

    private static String factName(@Nullable DocumentEntry entry) {
        if (entry instanceof Register register) {
            return name(register.path(), register.json());
        } else if (entry instanceof Element element) {
            return name(element.path(), element.json());
        } else if (entry instanceof PatchReceipt receipt
                && !receipt.increments().isEmpty()) {
            Increment first = receipt.increments().get(0);
            return name(first.path(), Long.toString(first.amount()));
        }
        return "";
    }

    private static String name(List<String> path, String json) {
        return Fact.name(path.isEmpty() ? "" : "/" + String.join("/", path), json);
    }

    /** Examines a key at a moment at which its receipts may have been dropped. */
    void inspect(Key key) {
        List<DocumentChange> oldChanges = duplicated.getOrDefault(key, Set.of()).stream()
                .filter(change -> !change.hasStrayCopy && clients.nowNanos() - change.startNanos >= DROPPABLE_AGE_NANOS)
                .toList();
        Collection<ReplicaInspector.Copy> owners =
                oldChanges.isEmpty() ? List.of() : replicas.copiesOf(key).values();
        if (owners.isEmpty() || owners.size() < replicas.ownerCount(key)) {
            return;
        }
        CausalContext ownersContext = owners.stream()
                .map(ReplicaInspector.Copy::record)
                .filter(Objects::nonNull)
                .map(KeyRecord::context)
                .reduce(CausalContext.EMPTY, CausalContext::union);
        for (DocumentChange change : oldChanges) {
            Collection<Dot> dots = copies.getOrDefault(change, Map.of()).values();
            if (dots.size() > 1
                    && dots.stream().anyMatch(ownersContext::covers)
                    && !dots.stream().allMatch(ownersContext::covers)) {
                change.hasStrayCopy = true;
                clients.count(CoverageEvent.PATCH_COPY_STRAYED);
            }
        }
    }
}
