package io.gramme.node.app;

import io.gramme.common.text.FileErrors;
import io.gramme.node.base.config.ConfigError;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.base.runtime.nio.RotatingLogFile;
import io.gramme.node.cluster.membership.NodeWarning;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The response to SIGHUP: reopens the log file, and reloads the certificate and the configured access tokens. Whatever
 * cannot be loaded stays as it is. Blocks on file I/O.
 *
 * @param configLoader reads the configuration again, from the same sources as at startup
 */
record Reload(Supplier<ConfigResult> configLoader, @Nullable RotatingLogFile logFile, ConfigWatch watch) {

    void apply(NodeProcess.Running running) {
        Node node = running.node();
        try {
            if (logFile != null) {
                logFile.reopen();
                node.control().execute(() -> node.events().resolve(NodeWarning.LOG_FILE));
            }
        } catch (IOException fault) {
            String text = "log.file could not be reopened: " + FileErrors.describe(fault);
            node.control().execute(() -> node.events().raise(NodeWarning.LOG_FILE, text));
        }
        running.checkCertificate();
        ConfigResult result = configLoader.get();
        node.control().execute(() -> {
            if (result instanceof Rejected rejected) {
                node.events()
                        .raise(
                                NodeWarning.RELOAD_FAILED,
                                "the access tokens were not reloaded: " + ConfigError.formatAll(rejected.errors()));
            } else {
                reloadTokens(node, ((Loaded) result).config().auth().tokens());
            }
        });
    }

    private void reloadTokens(Node node, List<Token> tokens) {
        if (node.metadataMaps.tokens().reconfigure(tokens)) {
            watch.onTokensReloaded(tokens);
            node.events().resolve(NodeWarning.RELOAD_FAILED);
            node.events()
                    .report("reloaded the configured access tokens (" + tokens.size()
                            + "); changes to other settings need a restart");
        } else {
            node.events()
                    .raise(
                            NodeWarning.RELOAD_FAILED,
                            "the access tokens were not reloaded: the configuration has none, which would open this"
                                    + " node to everyone; restart the node if that is intended");
        }
    }
}
