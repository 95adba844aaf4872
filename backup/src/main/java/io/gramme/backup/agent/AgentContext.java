package io.gramme.backup.agent;

import io.gramme.backup.format.Repository;

/** The dependencies and the newest known ring, shared by all parts of an agent. */
final class AgentContext {
    private final AgentPorts ports;
    private final Repository repository;
    private final AgentSettings settings;
    private Home home = Home.ofTerm(0);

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

    /** The highest ring term of any node or commit so far. */
    int term() {
        return home.term();
    }

    /**
     * Notes a node's ring, and returns whether its term and its home region are current. Outdated nodes would present
     * their data as the cluster's latest state: nodes that a recovery has declared lost may return with the old term,
     * and a plan can drop a home region that is cut off without a new term.
     */
    boolean accepts(Home seen) {
        note(seen);
        return seen.term() == home.term() && seen.region() == home.region();
    }

    void note(Home seen) {
        home = seen.isNewerThan(home) ? seen : home;
    }
}
