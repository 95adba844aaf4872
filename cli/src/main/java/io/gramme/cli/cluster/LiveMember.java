package io.gramme.cli.cluster;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.ClusterStatus;
import io.gramme.cli.api.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A live member that a command contacts individually, and a client for its admin API. */
public record LiveMember(String name, AdminClient admin) {
    /**
     * Returns the requested node, joined or not, or else all live members by name, with a warning for each other
     * member.
     */
    static List<LiveMember> all(CliContext cli, @Nullable String nodeName) {
        AdminClient admin = AdminClient.of(cli, nodeName);
        return select(cli, admin, nodeName).stream()
                .map(member -> new LiveMember(member.name(), admin.connectTo(member)))
                .toList();
    }

    /** Returns the same members without contacting them. */
    public static List<Member> select(CliContext cli, AdminClient admin, @Nullable String nodeName) {
        List<Member> members = new ArrayList<>();
        ClusterStatus cluster = admin.fetchStatus();
        for (Member unjoined : cluster.unjoined()) {
            if (unjoined.name().equals(nodeName)) {
                members.add(unjoined);
            }
        }
        for (Member member : Member.sortedByName(cluster.members())) {
            String name = member.name();
            if (nodeName == null ? member.isAlive() : nodeName.equals(name)) {
                members.add(member);
            } else if (nodeName == null) {
                cli.console().warn(name + " is " + member.state() + " and is skipped");
            }
        }
        return members;
    }
}
