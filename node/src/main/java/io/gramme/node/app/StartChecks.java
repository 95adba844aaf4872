package io.gramme.node.app;

import io.gramme.common.pem.PemException;
import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.ConfigError;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.tls.ServerContext;
import io.gramme.node.base.tls.TlsProvider;
import java.io.File;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of {@code config check} that tries what a node does at startup, without changing anything. Problems that
 * depend on the machine or the user are warnings, because a configuration may be checked elsewhere than it runs. The
 * node may be running, so only it examines ports and the contents of the data directory.
 */
record StartChecks(List<ConfigError> errors, List<String> warnings) {
    static StartChecks of(GrammeConfig config) {
        StartChecks checks = new StartChecks(new ArrayList<>(), new ArrayList<>());
        checks.checkDirectory(config.node().dataDir());
        logFileProblem(config).ifPresent(checks.warnings::add);
        checks.checkListener("listen.data", config.listen().data());
        checks.checkListener("listen.admin", config.listen().admin());
        checks.checkListener("listen.peer", config.listen().peer());
        if (config.tls().isOn() || config.cluster().secret().isPresent()) {
            checks.checkTlsProvider().ifPresent(provider -> checks.certificate(config.tls(), provider));
        }
        return checks;
    }

    /** The problems that can arise without an edit, for a node that is running with the given listeners. */
    static List<String> unavailableResources(GrammeConfig config, GrammeConfig.Listen running) {
        List<Address> own = List.of(running.data(), running.admin(), running.peer());
        return Stream.of(
                        logFileProblem(config),
                        portProblem("listen.data", config.listen().data(), false, own),
                        portProblem("listen.admin", config.listen().admin(), false, own),
                        portProblem("listen.peer", config.listen().peer(), true, own))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> logFileProblem(GrammeConfig config) {
        return config.log()
                .file()
                .filter(name -> !canWrite(new File(name).getAbsoluteFile()))
                .map(name -> "log.file is " + name + ", which this user cannot write; the node will not start here");
    }

    private static boolean canWrite(File file) {
        File directory = file.getParentFile();
        return file.exists()
                ? !file.isDirectory() && file.canWrite()
                : directory != null && directory.isDirectory() && directory.canWrite();
    }

    /** A port that the node itself holds cannot be tried, and is free once the node has stopped. */
    private static Optional<String> portProblem(String key, Address address, boolean alsoUdp, List<Address> own) {
        if (own.stream().anyMatch(held -> overlap(held, address))) {
            return Optional.empty();
        }
        try (ServerSocket tcp = new ServerSocket()) {
            tcp.bind(resolve(address));
            if (alsoUdp) {
                new DatagramSocket(resolve(address)).close();
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(key + " is " + address + ", where it cannot listen: " + e.getMessage());
        }
    }

    private static boolean overlap(Address a, Address b) {
        return a.port() == b.port()
                && (a.equals(b)
                        || a.isWildcard()
                        || b.isWildcard()
                        || resolve(a).equals(resolve(b)));
    }

    private static InetSocketAddress resolve(Address address) {
        return new InetSocketAddress(address.host(), address.port());
    }

    private void checkDirectory(String name) {
        try {
            Path existing = Path.of(name).toAbsolutePath();
            while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
                existing = existing.getParent();
            }
            if (!Files.isDirectory(existing)) {
                addError("node.dataDir", name, existing + " is not a directory");
            } else if (!Files.isWritable(existing)) {
                warnings.add("node.dataDir is " + name + ", but this user cannot write to " + existing
                        + "; the node will not start as this user");
            }
        } catch (InvalidPathException e) {
            addError("node.dataDir", name, "is not a valid path in this locale; set LC_ALL=C.UTF-8");
        }
    }

    private void checkListener(String key, Address address) {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(address.host(), 0));
        } catch (IOException e) {
            warnings.add(key + " is " + address + ", but " + address.host()
                    + " is not an address of this machine; the node will not start here");
        }
    }

    private Optional<TlsProvider> checkTlsProvider() {
        try {
            return Optional.of(TlsProvider.configured());
        } catch (IllegalArgumentException | IllegalStateException e) {
            errors.add(new ConfigError("TLS provider", "", "", String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private void certificate(GrammeConfig.Tls tls, TlsProvider provider) {
        if (!tls.isOn()) {
            return;
        }
        List<String> problems = new ArrayList<>();
        Optional<TlsFiles> files = TlsFiles.read(tls, Main::readText, problems);
        problems.forEach(problem -> errors.add(new ConfigError("tls", "", "", problem)));
        try {
            if (files.isPresent()) {
                ServerContext.of(files.get().credentials(), files.get().clientCa(), provider);
            }
        } catch (PemException e) {
            addError("tls.cert", tls.cert().orElseThrow(), e.description());
        }
    }

    private void addError(String key, String value, String problem) {
        errors.add(new ConfigError(key, "\"" + value + "\"", "", problem));
    }
}
