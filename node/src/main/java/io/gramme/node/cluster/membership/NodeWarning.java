package io.gramme.node.cluster.membership;

import java.time.Duration;

/** An alarm that needs an operator, so the node's status repeats it until it is resolved or expires. */
public enum NodeWarning {
    RING_CONFLICT(
            "ring-conflict",
            false,
            "compare gramme cluster ring on all nodes, then run gramme cluster recover once, with --admin of a node whose ring you keep"),
    RELOAD_FAILED("reload-failed", false, "gramme config check -c FILE on its machine, then send SIGHUP again"),
    LOG_FILE("log-file", false, "make log.file writable, then send SIGHUP again"),
    WRONG_REGION("wrong-region", false, "correct node.region, then gramme node restart on its machine"),
    CONFIG_CHANGED(
            "config-changed",
            false,
            "gramme config check -c FILE, then gramme node restart on its machine; SIGHUP suffices for auth.tokens"),
    CONFIG_INVALID("config-invalid", false, "gramme config check -c FILE on its machine, before the node restarts"),
    IGNORED_SETTING(
            "ignored-setting",
            false,
            "run that command and gramme plan commit, or put the ring's value into the node's configuration"),
    UNREADABLE_METADATA("unreadable-metadata", true, "gramme doctor shows each node's release; finish the upgrade"),
    STRAY_NODE("stray-node", true, "correct cluster.name and cluster.seeds on the other node, or stop it"),
    COPIED_DIRECTORY("copied-directory", true, "stop the node that was started on the copy"),
    SEGMENT_DELETED(
            "segment-deleted",
            true,
            "exclude the data directory from cleanup jobs, and run gramme node compact before you stop the node"),
    SETTINGS_CONFLICT(
            "settings-conflict", true, "check that the bucket's applications expect the setting that is kept");

    private static final long EXPIRY_MILLIS = Duration.ofHours(1).toMillis();

    private final String text;
    private final boolean expires;
    private final String remedy;

    /** @param expires whether the node cannot observe the end of the cause */
    NodeWarning(String text, boolean expires, String remedy) {
        this.text = text;
        this.expires = expires;
        this.remedy = remedy;
    }

    /** The name in the API. Must never change. */
    public String text() {
        return text;
    }

    public String remedy() {
        return remedy;
    }

    boolean hasExpiredAfter(long millis) {
        return expires && millis > EXPIRY_MILLIS;
    }
}
