package io.gramme.node.app;

import io.gramme.common.pem.PemFault;
import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.Fault;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.tls.ServerContext;
import io.gramme.node.base.tls.TlsProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of {@code config check} that tries what a node does at startup, without changing anything. Problems that
 * depend on the machine or the user are warnings, because a configuration may be checked elsewhere than it runs. Ports
 * and the contents of the data directory are not examined, because the node may be running.
 */
record StartChecks(List<Fault> faults, List<String> warnings) {
    static StartChecks of(GrammeConfig config) {
        StartChecks checks = new StartChecks(new ArrayList<>(), new ArrayList<>());
        checks.checkDirectory(config.node().dataDir());
        checks.checkListener("listen.data", config.listen().data());
        checks.checkListener("listen.admin", config.listen().admin());
        checks.checkListener("listen.peer", config.listen().peer());
        if (config.tls().isOn() || config.cluster().secret().isPresent()) {
            checks.provider().ifPresent(provider -> checks.certificate(config.tls(), provider));
        }
        return checks;
    }

    private void checkDirectory(String name) {
        try {
            Path existing = Path.of(name).toAbsolutePath();
            while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
                existing = existing.getParent();
            }
            if (!Files.isDirectory(existing)) {
                refuse("node.dataDir", name, existing + " is not a directory");
            } else if (!Files.isWritable(existing)) {
                warnings.add("node.dataDir is " + name + ", but this user cannot write to " + existing
                        + "; the node will not start as this user");
            }
        } catch (InvalidPathException unreadable) {
            refuse("node.dataDir", name, "is not a valid path in this locale; set LC_ALL=C.UTF-8");
        }
    }

    private void checkListener(String key, Address address) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(address.host(), 0));
        } catch (IOException foreign) {
            warnings.add(key + " is " + address + ", but " + address.host()
                    + " is not an address of this machine; the node will not start here");
        }
    }

    private Optional<TlsProvider> provider() {
        try {
            return Optional.of(TlsProvider.configured());
        } catch (IllegalArgumentException | IllegalStateException unusable) {
            faults.add(new Fault("TLS provider", "", "", String.valueOf(unusable.getMessage())));
            return Optional.empty();
        }
    }

    private void certificate(GrammeConfig.Tls tls, TlsProvider provider) {
        if (!tls.isOn()) {
            return;
        }
        List<String> problems = new ArrayList<>();
        Optional<TlsFiles> files = TlsFiles.read(tls, Main::text, problems);
        problems.forEach(problem -> faults.add(new Fault("tls", "", "", problem)));
        try {
            if (files.isPresent()) {
                ServerContext.of(files.get().credentials(), files.get().clientCa(), provider);
            }
        } catch (PemFault rejected) {
            refuse("tls.cert", tls.cert().orElseThrow(), rejected.description());
        }
    }

    private void refuse(String key, String value, String problem) {
        faults.add(new Fault(key, "\"" + value + "\"", "", problem));
    }
}
