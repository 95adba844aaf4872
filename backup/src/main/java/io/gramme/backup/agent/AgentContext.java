package io.gramme.backup.agent;

import io.gramme.backup.format.Repository;

/** The dependencies and the ring term, shared by all parts of an agent. */
final class AgentContext {
    private final AgentPorts ports;
    private final Repository repository;
    private final AgentSettings settings;
    private int term;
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

    /** The highest ring term of any node or commit so far. */
    int term() {
        return term;
    }

    /**
     * Notes a node's ring, and returns whether its term and its home region are current. A plan can drop a home region
     * that is cut off without a new term, and its nodes then still serve the cluster's feed.
     */
    boolean accepts(Home seen) {
        home = seen.isNewerThan(home) ? seen : home;
        return acceptsTerm(seen.term()) && seen.region() == home.region();
    }

    /**
     * Notes a ring term, and returns whether it is current. Nodes that a recovery has declared lost may return with the
     * old ring, and would present their outdated data as the cluster's latest state.
     */
    boolean acceptsTerm(int seen) {
        term = Math.max(term, seen);
        return seen == term;
    }
}
