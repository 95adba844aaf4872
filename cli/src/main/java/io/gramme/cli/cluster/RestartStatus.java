package io.gramme.cli.cluster;

import io.gramme.cli.api.Member;

/**
 * The status of one member, as observed by a rolling restart.
 *
 * @param problem the reason why it is not serving, as a phrase that follows its name; empty if it is serving
 * @param version its release; empty if it does not respond
 * @param uptimeSeconds the uptime of its process, or -1 if it does not respond
 */
record RestartStatus(Member member, String problem, String version, double uptimeSeconds) {
    String name() {
        return member.name();
    }

    boolean isServing() {
        return problem.isEmpty();
    }
}
