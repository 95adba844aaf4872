package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.format.Repository;
import org.jspecify.annotations.Nullable;

/** The dependencies and the newest known ring, shared by all parts of an agent. */
final class AgentContext {
    private final AgentPorts ports;
    private final Repository repository;
    private final AgentSettings settings;
    private Home home = Home.UNKNOWN;
    private String recordedLocation;
    private @Nullable String keyProblem;

    AgentContext(AgentPorts ports, Repository repository, AgentSettings settings) {
        this.ports = ports;
        this.repository = repository;
        this.settings = settings;
        this.recordedLocation = repository.location();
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

    /** The cluster's name for this agent's store, which may include an id. */
    String recordedLocation() {
        return recordedLocation;
    }

    void setRecordedLocation(String location) {
        recordedLocation = location;
    }

    boolean isKeyUsable() {
        return keyProblem == null;
    }

    void setKeyProblem(@Nullable String problem) {
        keyProblem = problem;
    }

    /** Sends a report. It claims no time while the key file could not restore it, so the backup counts as stalling. */
    void report(ObjectNode progress) {
        progress.put("location", recordedLocation);
        if (keyProblem != null) {
            progress.remove("complete");
            progress.put("problem", keyProblem).putArray("ranges");
        }
        ports.reportProgress(progress);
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
