package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.Serial;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client for one node's admin API. One reachable admin address is enough, because nodes forward requests that are
 * meant for another node. An address alone does not identify a node: every machine may advertise
 * {@code 127.0.0.1:7071}. Each request therefore names its target node, and each response names its sender.
 *
 * @param admin the node's admin address, or another node's address plus the id of the node to forward to
 * @param doors the cluster's admin addresses, in the order to try them
 */
public record AdminClient(NodeHttp http, URI admin, List<URI> doors) {
    /** The header that names the responding node. Releases without admin forwarding do not send it. */
    static final String ANSWERED_BY = "Gramme-Node";

    private static final int AT_ONCE = 8;
    private static final int HINTS_MILLIS = 1_000;
    private static final String OLDER_RELEASE = "older-release";
    private static final String UNREACHABLE = "node-unreachable";

    /** Thrown if the cluster serves clients but none of its admin addresses is reachable from this machine. */
    public static final class AdminUnreachable extends CommandFailure {
        @Serial
        private static final long serialVersionUID = 1;

        AdminUnreachable(String addresses) {
            super(
                    ExitCodes.UNAVAILABLE,
                    "no admin address of the cluster can be reached from here: " + addresses,
                    "run the CLI on a node's machine, or pass a reachable address with --admin");
        }
    }

    public static AdminClient of(CliContext tool) {
        return of(tool, null);
    }

    /** Connects to the admin API of the named node, or of the first node that responds. */
    public static AdminClient of(CliContext tool, @Nullable String node) {
        return of(tool, tool.http(), node);
    }

    public static AdminClient of(CliContext tool, NodeHttp http, @Nullable String node) {
        return of(tool, http, node, tool.bases());
    }

    /**
     * Connects to the named node, or else to the node at the first endpoint. For commands that must not act on another
     * node because the intended one is down.
     */
    public static AdminClient ofExactly(CliContext tool, @Nullable String node) {
        if (node != null || tool.bases().size() == 1 || tool.target().admin() != null) {
            return of(tool, node);
        }
        try {
            return of(tool, tool.http(), null, tool.bases().subList(0, 1));
        } catch (NodeHttp.NoNodeReachable down) {
            throw new CommandFailure(
                    down.exitCode(), String.valueOf(down.getMessage()), "to act on another node, give its name");
        }
    }

    private static AdminClient of(CliContext tool, NodeHttp http, @Nullable String node, List<URI> bases) {
        URI given = tool.target().admin();
        if (given != null) {
            AdminClient peek = new AdminClient(http, given, List.of(given));
            return node == null ? peek : peek.to(peek.named(node));
        }
        CliResponse answer = http.send(bases, CliRequest.get("/v1/ring")).orFail();
        JsonNode members = answer.json().path("members");
        JsonNode answering = answering(members, answer);
        List<URI> doors = doors(members, answering, answer.from());
        AdminClient peek = new AdminClient(http, doors.get(0), doors);
        JsonNode activeInRing = node == null ? answering : find(members, node);
        return peek.to(activeInRing == null ? peek.to(answering).named(String.valueOf(node)) : activeInRing);
    }

    /** Fetches the ring from the data endpoints, or from {@code --admin} if only that option names the cluster. */
    public static JsonNode ring(CliContext tool, NodeHttp http) {
        URI admin =
                tool.admin != null && tool.endpoints.isEmpty() ? tool.target().admin() : null;
        CliResponse answer = admin == null
                ? http.send(tool.bases(), CliRequest.get("/v1/ring"))
                : http.send(admin, CliRequest.get("/v1/admin/ring"));
        return answer.orFail().json();
    }

    /** Returns a client for the same node that uses another HTTP client, typically with a different timeout. */
    public AdminClient with(NodeHttp other) {
        return new AdminClient(other, admin, doors);
    }

    private static JsonNode answering(JsonNode members, CliResponse answer) {
        String name = answer.header(ANSWERED_BY);
        JsonNode chosen = null;
        for (JsonNode member : members) {
            boolean answers = name == null
                    ? member.path("data").asText().equals(answer.from().getAuthority())
                    : member.path("name").asText().equals(name);
            if (answers) {
                return member;
            }
            boolean alive = member.path("state").asText().equals("alive");
            chosen = chosen == null && alive ? member : chosen;
        }
        if (chosen == null) {
            throw new CommandFailure(ExitCodes.UNAVAILABLE, "the ring has no live node");
        }
        return chosen;
    }

    private static List<URI> doors(JsonNode members, JsonNode first, URI by) {
        Set<URI> doors = new LinkedHashSet<>();
        doors.add(TargetCluster.learnt(first.path("admin").asText(), by));
        for (JsonNode member : members) {
            if (member.path("state").asText().equals("alive")) {
                doors.add(TargetCluster.learnt(member.path("admin").asText(), by));
            }
        }
        return List.copyOf(doors);
    }

    private static @Nullable JsonNode find(JsonNode members, String name) {
        for (JsonNode member : members) {
            if (member.path("name").asText().equals(name)) {
                return member;
            }
        }
        return null;
    }

    /** Finds a node by name, including nodes that have not joined the ring. */
    private JsonNode named(String name) {
        JsonNode known =
                http.send(admin, CliRequest.get("/v1/admin/members")).orFail().json();
        List<String> names = new ArrayList<>();
        for (String seats : List.of("members", "withoutSeat")) {
            JsonNode found = find(known.path(seats), name);
            if (found != null) {
                return found;
            }
            known.path(seats).forEach(member -> names.add(member.path("name").asText()));
        }
        Collections.sort(names);
        throw new CommandFailure(
                ExitCodes.USAGE, "there is no node " + name + "; known nodes: " + String.join(", ", names));
    }

    /**
     * Connects to a member's admin API through the first reachable address, or directly if the cluster does not forward
     * requests to that member.
     *
     * @param member the member's id, name and admin address, as listed by a node
     * @throws CommandFailure if neither route reaches that member
     */
    public AdminClient to(JsonNode member) {
        String id = member.path("id").asText();
        CliResponse answer = reached(CliRequest.get("/version?" + NodeHttp.NODE + id));
        String problem = answer.problem();
        boolean passes = answer.header(ANSWERED_BY) != null && !problem.equals(OLDER_RELEASE);
        if (passes && !problem.equals(UNREACHABLE)) {
            if (problem.equals("no-such-member")) {
                throw new CommandFailure(
                        ExitCodes.UNAVAILABLE,
                        answer.from() + " is the admin address of a different cluster on this machine",
                        "run the CLI on a node's machine, or pass its admin address with --admin");
            }
            return new AdminClient(http, URI.create(answer.from() + "?" + NodeHttp.NODE + id), doors);
        }
        URI own = TargetCluster.learnt(member.path("admin").asText(), admin);
        String name = member.path("name").asText();
        String there = nameAt(own);
        if (there.equals(name)) {
            return new AdminClient(http, own, doors);
        }
        if (passes) {
            throw answer.failure();
        }
        throw new CommandFailure(
                ExitCodes.UNAVAILABLE,
                name + " is not reachable from here: a node runs an older release that does not forward requests, and "
                        + (there.isEmpty() ? "nothing responds" : there + " responds") + " at its admin address "
                        + own.getAuthority(),
                "run the CLI on the machine of " + name);
    }

    private CliResponse reached(CliRequest ask) {
        try {
            return http.send(doors, ask);
        } catch (NodeHttp.NoNodeReachable unreachable) {
            StringJoiner all = new StringJoiner(", ");
            doors.forEach(door -> all.add(door.getAuthority()));
            throw new AdminUnreachable(all.toString());
        }
    }

    /** The name of the node that responds at an admin address, or an empty string. */
    private String nameAt(URI address) {
        try {
            CliResponse answer = http.send(address, CliRequest.get("/v1/admin/cluster"));
            return answer.isGood() ? answer.json().path("node").asText() : "";
        } catch (CommandFailure silent) {
            return "";
        }
    }

    /** This node's view of the cluster. */
    public JsonNode cluster() {
        return http.send(admin, CliRequest.get("/v1/admin/cluster")).orFail().json();
    }

    /** Starts a document with the name of the responding node. */
    public static ObjectNode signed(CliResponse answer) {
        return Json.object().put("node", answerer(answer));
    }

    /** The name of the responding node, or its address if the response has no name. */
    public static String answerer(CliResponse answer) {
        String name = answer.header(ANSWERED_BY);
        return name == null ? answer.from().getAuthority() : name;
    }

    /** Describes the conditions that keep a node from being ready. */
    public static String waitingFor(CliResponse ready) {
        StringJoiner all = new StringJoiner(", ");
        JsonNode document = ready.json();
        document.path("waitingFor").forEach(one -> all.add(one.asText()));
        return all.length() == 0 ? document.path("detail").asText() : all.toString();
    }

    /** Whether a readiness response lists one of these conditions. Releases up to 0.3.0 send no codes. */
    public static boolean waitsFor(CliResponse ready, String... codes) {
        for (JsonNode code : ready.json().path("codes")) {
            if (List.of(codes).contains(code.asText())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a node runs, but is not ready until an operator acts or its partitions have been transferred. */
    public static boolean isOutOfService(CliResponse ready) {
        return waitsFor(ready, "bootstrap", "other-cluster", "replacement", "refill", "removed");
    }

    /**
     * Adds each member's number of pending hints to its entry, or -1 if the member is unreachable or slow. Queries run
     * concurrently with a short timeout: a node that was just partitioned still considers its peers alive for a few
     * seconds, and its own status must not wait for them.
     *
     * @return whether every queried member responded
     */
    public boolean addHints(JsonNode members) {
        ExecutorService askers = Executors.newFixedThreadPool(AT_ONCE, task -> {
            Thread thread = new Thread(task, "hints");
            thread.setDaemon(true);
            return thread;
        });
        IdentityHashMap<ObjectNode, CompletableFuture<Long>> counts = new IdentityHashMap<>();
        for (JsonNode member : members) {
            boolean reachable = member.path("reachable").asBoolean(true);
            if (reachable && member.path("state").asText().equals("alive")) {
                JsonNode asked = member.deepCopy();
                counts.put(
                        (ObjectNode) member,
                        CompletableFuture.supplyAsync(() -> hintsOf(asked), askers)
                                .completeOnTimeout(-1L, HINTS_MILLIS, TimeUnit.MILLISECONDS));
            }
            ((ObjectNode) member).put("hints", -1);
        }
        counts.forEach((member, count) -> member.put("hints", count.join()));
        askers.shutdownNow();
        return counts.values().stream().allMatch(count -> count.join() >= 0);
    }

    /** The number of hints pending on a member, or -1 if it does not respond. */
    private long hintsOf(JsonNode member) {
        try {
            return hintsAt(http, to(member).admin());
        } catch (CommandFailure silent) {
            return -1;
        }
    }

    /** The number of hints pending on the node at an admin address, or -1 if it does not respond. */
    public static long hintsAt(NodeHttp http, URI admin) {
        try {
            CliResponse answer = http.send(admin, CliRequest.get("/v1/admin/hints"));
            return answer.isGood() ? answer.json().path("pending").asLong() : -1;
        } catch (CommandFailure silent) {
            return -1;
        }
    }
}
