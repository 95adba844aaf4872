package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The ring as reported by one node.
 *
 * @param epoch the identifier of the ring version, as in the {@code Gramme-Ring-Epoch} header
 * @param etag the ETag for conditional requests, or an empty string
 * @param partitions the division of the hash space
 * @param members all ring members
 * @param rows the replica set of each partition, as indexes into {@code members}
 */
public record RingView(
        String epoch, String etag, Partitions partitions, List<RingMember> members, List<List<Integer>> rows) {
    /**
     * One ring member.
     *
     * @param name the node's name, which is unique in the cluster
     * @param data the host and port of its data listener
     * @param admin the host and port of its admin listener
     * @param state alive, suspect, dead, left or unknown, as seen by the reporting node
     */
    public record RingMember(String name, String zone, String data, String admin, String state) {}

    /** Returns the owners of a key, in the order of its replica set. */
    public List<RingMember> owners(Key key) {
        return rows.get(partitions.of(key)).stream().map(members::get).toList();
    }

    /**
     * Parses the response of {@code /v1/ring}.
     *
     * @throws IOException if the document is not a valid ring
     */
    static RingView parse(byte[] body, String etag) throws IOException {
        Json json = Json.of(body);
        List<RingMember> members = new ArrayList<>();
        Map<Integer, Integer> places = new HashMap<>();
        for (Json member : json.at("members").items()) {
            places.put(member.at("index").number(0), members.size());
            members.add(new RingMember(
                    member.at("name").text(""),
                    member.at("zone").text(""),
                    member.at("data").text(""),
                    member.at("admin").text(""),
                    member.at("state").text("unknown")));
        }
        int count = json.at("partitions").number(0);
        List<Json> table = json.at("rows").items();
        if (table.size() != count || Integer.bitCount(count) != 1 || count > Partitions.MAX) {
            throw new IOException("a ring of " + count + " partitions with " + table.size() + " replica sets");
        }
        List<List<Integer>> rows = new ArrayList<>(count);
        for (Json owners : table) {
            List<Integer> row = new ArrayList<>();
            for (Json owner : owners.items()) {
                Integer place = places.get(owner.number(-1));
                if (place == null) {
                    throw new IOException("the ring lists an owner that is not a member: " + owner.text(""));
                }
                row.add(place);
            }
            rows.add(List.copyOf(row));
        }
        return new RingView(json.at("epoch").text(""), etag, new Partitions(count), members, rows);
    }
}
