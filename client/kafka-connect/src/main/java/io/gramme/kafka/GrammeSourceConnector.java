package io.gramme.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * Writes a bucket and its changes to a Kafka topic, at least once.
 *
 * <p>A cursor is valid only for its part of the feed, so the number of parts is a setting of its own and does not
 * follow {@code tasks.max}. Each part has its own task if {@code tasks.max} permits; otherwise tasks follow several
 * parts. Either way, a part resumes from its own offset.
 */
public final class GrammeSourceConnector extends SourceConnector {
    static final String VERSION =
            Objects.requireNonNullElse(GrammeSourceConnector.class.getPackage().getImplementationVersion(), "unknown");

    private Map<String, String> properties = Map.of();

    @Override
    public String version() {
        return VERSION;
    }

    @Override
    public ConfigDef config() {
        return SettingDefinitions.create();
    }

    @Override
    public Config validate(Map<String, String> config) {
        return SettingChecks.validate(config);
    }

    @Override
    public void start(Map<String, String> config) {
        SettingChecks.requireValid(config);
        properties = new HashMap<>(config);
    }

    @Override
    public Class<? extends Task> taskClass() {
        return GrammeSourceTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        int partCount = Settings.of(properties).partCount();
        int taskCount = Math.min(partCount, maxTasks);
        List<Map<String, String>> configs = new ArrayList<>();
        for (int task = 1; task <= taskCount; task++) {
            List<String> assigned = new ArrayList<>();
            for (int part = task; part <= partCount; part += taskCount) {
                assigned.add(Integer.toString(part));
            }
            Map<String, String> config = new HashMap<>(properties);
            config.put(GrammeSourceTask.ASSIGNED_PARTS, String.join(",", assigned));
            configs.add(config);
        }
        return configs;
    }

    /** Gramme keeps no state for a consumer, so a change of the worker's offsets is complete by itself. */
    @Override
    public boolean alterOffsets(Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
        return true;
    }

    @Override
    public void stop() {}
}
