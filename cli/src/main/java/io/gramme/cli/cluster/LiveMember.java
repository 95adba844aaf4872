package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The name and admin address of a live member that a command contacts individually. */
public record LiveMember(String name, URI admin) {
    /** Returns the wanted node, joined or not, or else all live members by name, with a warning for each other member. */
    static List<LiveMember> all(CliContext tool, @Nullable String wanted) {
        AdminClient peek = AdminClient.of(tool, wanted);
        return documents(tool, peek, wanted).stream()
                .map(member -> new LiveMember(
                        member.path("name").asText(), peek.to(member).admin()))
                .toList();
    }

    /** Returns the same members' entries in the cluster document, without contacting them. */
    public static List<JsonNode> documents(CliContext tool, AdminClient peek, @Nullable String wanted) {
        List<JsonNode> members = new ArrayList<>();
        JsonNode cluster = peek.cluster();
        for (JsonNode unjoined : cluster.path("withoutSeat")) {
            if (unjoined.path("name").asText().equals(wanted)) {
                members.add(unjoined);
            }
        }
        for (JsonNode member : ClusterCommand.byName(cluster.path("members"))) {
            String name = member.path("name").asText();
            boolean alive = member.path("state").asText().equals("alive");
            if (wanted == null ? alive : wanted.equals(name)) {
                members.add(member);
            } else if (wanted == null) {
                tool.console().warn(name + " is " + member.path("state").asText() + " and is skipped");
            }
        }
        return members;
    }
}
