package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gramme.cli.command.CommandFailure;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's response to {@code /v1/admin/usage}.
 *
 * @param report a missing node if the member is down, slow or runs an older release
 */
public record NodeUsage(String node, JsonNode report) {
    public static final String ROUTE = "/v1/admin/usage";

    /**
     * Queries the live members concurrently, and returns one element for each member.
     *
     * @param bucket the only bucket to report, or {@code null} for all
     */
    public static List<NodeUsage> collect(
            AdminClient admin, List<Member> members, @Nullable String bucket, Duration timeout) {
        String path = ROUTE + new QueryStringBuilder().add("bucket", bucket);
        return ConcurrentQueries.queryAll(
                members,
                timeout,
                member -> member.isAlive() ? query(admin, member, path) : silent(member),
                NodeUsage::silent);
    }

    private static NodeUsage query(AdminClient admin, Member member, String path) {
        try {
            return new NodeUsage(member.name(), admin.connectTo(member).fetch(path));
        } catch (CommandFailure unreachable) {
            return silent(member);
        }
    }

    private static NodeUsage silent(Member member) {
        return new NodeUsage(member.name(), MissingNode.getInstance());
    }

    public boolean isSilent() {
        return report.isMissingNode();
    }
}
