package io.gramme.backup.agent;

import io.gramme.backup.format.Repository;

/** What all parts of an agent share. */
record AgentContext(AgentPorts ports, Repository repository, AgentSettings settings) {
    long now() {
        return ports.monotonicMillis();
    }
}
