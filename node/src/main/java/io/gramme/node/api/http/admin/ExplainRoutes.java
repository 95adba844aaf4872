package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.Explanation.Replica;
import io.gramme.node.replication.coordinator.Explanation.Role;
import io.gramme.node.replication.coordinator.KeyReplicaState;
import io.gramme.node.replication.coordinator.KeyReplicaState.Copy;
import io.gramme.node.replication.coordinator.KeyReplicaState.Version;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.SiblingTag;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.node.store.document.EntryCounts;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Instant;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code /v1/admin/explain/{bucket}/{key}}: shows each replica's state for a key. */
public final class ExplainRoutes implements AdminRoutes {
    private static final String PREFIX = "/v1/admin/explain/";
    private static final Set<String> PARAMETERS = Set.of("timeout", "sort", "strong");

    private final Supplier<@Nullable Coordinator> coordinator;
    private final AdminServices services;

    public ExplainRoutes(Supplier<@Nullable Coordinator> coordinator, AdminServices services) {
        this.coordinator = coordinator;
        this.services = services;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", PREFIX, this::explain);
    }

    private void explain(HttpExchange exchange) {
        Query query = new Query(exchange.query(), PARAMETERS, Set.of("sort"));
        KvPath path = KvPath.withSort(KvPath.parse(exchange.path(), PREFIX), query);
        Ring ring = services.views().current().ring();
        Long timeoutMillis = query.millis("timeout", 1, HttpSettings.MAX_TIMEOUT_MILLIS);
        boolean strong = query.flag("strong");
        Coordinator activeCoordinator = coordinator.get();
        if (path instanceof KvPath.Invalid invalid) {
            exchange.problem(invalid.problem());
        } else if (!(path instanceof KvPath.OfKey keyPath)) {
            exchange.problem(Problem.invalidParameter("a key is missing: " + PREFIX + "{bucket}/{key}"));
        } else if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (strong && keyPath.key().isItem()) {
            exchange.problem(Problem.invalidParameter("a strong key has no sort key; omit either sort or strong"));
        } else if (activeCoordinator == null || ring == null) {
            exchange.problem(Problem.noRing());
        } else if (keyPath.key().isItem() && !ring.level().allows(FeatureLevel.COLLECTIONS)) {
            exchange.problem(Problem.of(UnavailableFeature.collections(ring)));
        } else if (strong && !ring.hasStrongKeys()) {
            exchange.problem(Problem.of(UnavailableFeature.strongKeys(ring)));
        } else {
            Key key = strong ? keyPath.key().strong() : keyPath.key();
            int budgetMillis =
                    timeoutMillis == null ? services.settings().requestTimeoutMillis() : timeoutMillis.intValue();
            activeCoordinator.explain(
                    key, budgetMillis, exchange.withErrorResponse(explanation -> respond(exchange, key, explanation)));
        }
    }

    private void respond(HttpExchange exchange, Key key, @Nullable Explanation explanation) {
        if (explanation == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        exchange.setEpoch(explanation.epoch());
        ClusterView view = services.views().current();
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", key.bucket());
        Json.putKeyAndKind(json, key);
        json.put("partition", explanation.partition());
        json.put("hash", String.format(Locale.ROOT, "%016x", key.hash()));
        json.put("epoch", HttpExchange.formatEpoch(explanation.epoch()));
        json.put("agreement", agreement(explanation));
        ArrayNode replicas = json.putArray("replicas");
        explanation.replicas().forEach(replica -> replicas.add(replicaJson(view, replica)));
        if (explanation.skippedFallbacks() > 0) {
            json.put("notAsked", explanation.skippedFallbacks());
        }
        exchange.json(200, json);
    }

    /** Reports whether the owners that responded hold the same versions. */
    private static String agreement(Explanation explanation) {
        Set<Long> hashes = new HashSet<>();
        boolean unknown = false;
        for (Replica replica : explanation.replicas()) {
            KeyReplicaState state = replica.state();
            if (replica.role() != Role.OWNER) {
                continue;
            }
            boolean conclusive = state != null
                    && (state.readAuthority() == KeyReplicaState.ReadAuthority.FULL
                            || state.copyIn(KeySpace.LIVE) != null);
            if (state == null || !state.unreadable().isEmpty() || !conclusive) {
                unknown = true;
            } else {
                Copy live = state.copyIn(KeySpace.LIVE);
                hashes.add(live == null ? 0 : live.versionHash());
            }
        }
        return hashes.size() > 1 ? "different" : unknown ? "unknown" : "same";
    }

    private ObjectNode replicaJson(ClusterView view, Replica replica) {
        ObjectNode json = Json.object();
        json.put("node", view.name(replica.node()));
        if (!replica.region().isEmpty()) {
            json.put("region", replica.region());
        }
        json.put("role", replica.role().text());
        KeyReplicaState state = replica.state();
        if (state == null) {
            json.put("status", "silent");
            json.put("reason", replica.failure());
            return json;
        }
        Copy live = state.copyIn(KeySpace.LIVE);
        json.put("status", live != null ? "held" : state.unreadable().isEmpty() ? "absent" : "unreadable");
        if (!state.unreadable().isEmpty()) {
            state.unreadable().forEach(json.putArray("unreadable")::add);
        }
        if (state.readAuthority() != KeyReplicaState.ReadAuthority.FULL) {
            json.put("vote", state.readAuthority() == KeyReplicaState.ReadAuthority.NONE ? "none" : "no-absence");
        }
        KeyReplicaState.Acceptor acceptor = state.acceptor();
        if (acceptor != null) {
            json.put("promise", format(acceptor.promise()));
            json.put("voting", acceptor.isVoting());
        }
        json.put("lastRepair", formatInstant(state.lastRepairMillis()));
        if (live != null) {
            json.set("record", copyJson(live));
        }
        Copy hint = state.copyIn(KeySpace.HINT);
        if (hint != null) {
            ObjectNode hintJson = json.putObject("hint");
            ArrayNode owners = hintJson.putArray("keptFor");
            hint.hintedFor().forEach(owner -> owners.add(view.name(owner)));
            hintJson.setAll(copyJson(hint));
        }
        Copy retired = state.copyIn(KeySpace.RETIRED);
        if (retired != null) {
            json.set("retired", copyJson(retired));
        }
        if (state.purged()) {
            json.put("purged", true);
        }
        return json;
    }

    private ObjectNode copyJson(Copy copy) {
        ObjectNode json = Json.object();
        json.put("versionHash", String.format(Locale.ROOT, "%016x", copy.versionHash()));
        json.put("bytes", copy.bytes());
        json.put("durable", copy.durable());
        KeyReplicaState.Strong strong = copy.strong();
        EntryCounts document = copy.document();
        json.put(
                "mode",
                strong != null
                        ? "strong"
                        : document != null ? "merge" : copy.mode().text());
        if (document != null) {
            json.set("document", entryCountsJson(document));
        }
        if (strong != null) {
            json.put("ballot", format(strong.ballot()));
            json.put("heldAs", strong.isVote() ? "vote" : "copy");
            copy.versions().forEach(version -> json.put("version", Long.toString(version.hlc())));
            json.put("fence", strong.highestFencingToken() == 0 ? null : Long.toString(strong.highestFencingToken()));
            json.put("receipts", strong.receiptCount());
            json.put("horizon", Long.toString(strong.receiptHorizon()));
        }
        ObjectNode vector = json.putObject("vector");
        VersionVector versions = copy.context().vector();
        for (int i = 0; i < versions.size(); i++) {
            vector.put(Actor.toString(versions.actorAt(i)), versions.counterAt(i));
        }
        if (!copy.context().isolated().isEmpty()) {
            ArrayNode isolated = json.putArray("isolated");
            copy.context().isolated().forEach(dot -> isolated.add(format(dot)));
        }
        ArrayNode siblings = json.putArray("siblings");
        copy.versions().forEach(version -> siblings.add(versionJson(version)));
        if (document != null) {
            // A document's value has a hash in place of a dot, which its tag already shows.
            siblings.forEach(value -> ((ObjectNode) value).remove("dot"));
        }
        return json;
    }

    private static ObjectNode entryCountsJson(EntryCounts counts) {
        return Json.object()
                .put("registers", counts.registers())
                .put("elements", counts.elements())
                .put("shares", counts.counterShares())
                .put("resets", counts.counterResets())
                .put("receipts", counts.receipts())
                .put("doubledPatches", counts.doubledPatches())
                .put("plainValues", counts.plainValues())
                .put("oldestReceipt", formatInstant(counts.oldestReceiptMillis()));
    }

    private ObjectNode versionJson(Version version) {
        ObjectNode json = Json.object();
        json.put("tag", SiblingTag.encode(version.dot()));
        json.put("dot", format(version.dot()));
        json.put("hlc", version.hlc());
        if (version.tombstone()) {
            json.put("tombstone", true);
        } else {
            json.put("size", version.bytes());
            if (!version.contentType().isEmpty()) {
                json.put("contentType", version.contentType());
            }
        }
        json.put("lastModified", formatInstant(version.lastModifiedMillis()));
        if (version.expiryMillis() > 0) {
            json.put("expiresAt", formatInstant(version.expiryMillis()));
            json.put("expired", version.expiryMillis() <= services.clock().wallMillis());
        }
        if (version.duplicateDotCount() > 0) {
            json.put("aliases", version.duplicateDotCount());
        }
        return json;
    }

    /** Formats a ballot with its proposer's name instead of its index. */
    private @Nullable String format(StrongBallot ballot) {
        String text = ballot.toString();
        String proposer = services.views().current().name(ballot.node());
        return ballot.equals(StrongBallot.NONE) ? null : text.substring(0, text.lastIndexOf('/') + 1) + proposer;
    }

    private static String format(Dot dot) {
        return dot.toString();
    }

    private static @Nullable String formatInstant(long millis) {
        return millis <= 0 ? null : Instant.ofEpochMilli(millis).toString();
    }
}
