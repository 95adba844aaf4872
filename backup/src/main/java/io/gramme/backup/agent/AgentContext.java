package io.gramme.backup.agent;

import io.gramme.backup.format.Repository;

/** The dependencies and the newest known ring, shared by all parts of an agent. */
final class AgentContext {
    private final AgentPorts ports;
    private final Repository repository;
    private final AgentSettings settings;
    private Home home = Home.UNKNOWN;

    AgentContext(AgentPorts ports, Repository repository, AgentSettings settings) {
        this.ports = ports;
        this.repository = repository;
        this.settings = settings;
    }

    AgentPorts ports() {
        return ports;
    }

    Repository repository() {
        return repository;
    }

    AgentSettings settings() {
        return settings;
    }

    long now() {
        return ports.monotonicMillis();
    }

    /** The newest ring of any node or commit so far. */
    Home home() {
        return home;
    }

    void note(Home seen) {
        home = home.orNewer(seen);
    }

    /** Notes a node's ring, and returns whether its term and its home region are current. */
    boolean accepts(Home seen) {
        note(seen);
        return !seen.isOutdatedBy(home);
    }
}
