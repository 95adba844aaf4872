package io.gramme.node.app;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.GrammeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The directory that a snapshot is restored into: its required owner, and the command that starts its node. */
final class RestoreTarget {
    private static final Path PACKAGE_CONFIGURATION = Path.of("/etc/gramme/gramme.yaml");
    private static final Path PACKAGE_UNIT = Path.of("/usr/lib/systemd/system/gramme.service");
    private static final Path PACKAGE_DATA = Path.of("/var/lib/gramme");
    private static final String PACKAGE_USER = "gramme";

    private final Path directory;
    /** The directory itself if it existed before the restore, otherwise its nearest ancestor that did. */
    private final Path existingAncestor;

    /** @param directory an absolute path; call this before the directory is created */
    RestoreTarget(Path directory) {
        this.directory = directory;
        Path ancestor = directory;
        while (!Files.exists(ancestor) && ancestor.getParent() != null) {
            ancestor = ancestor.getParent();
        }
        this.existingAncestor = ancestor;
    }

    /**
     * After a restore by root, gives the files to the user who runs the node: the owner of the directory or of its
     * parent or, for the package's data directory, the package's user.
     *
     * @return the name of the new owner, or empty if nothing changed
     */
    Optional<String> transferOwnership() throws IOException {
        if (!isOwnedByRoot(directory.resolve("MANIFEST"))) {
            return Optional.empty();
        }
        PosixFileAttributes attributes = Files.readAttributes(existingAncestor, PosixFileAttributes.class);
        if (!isOwnedByRoot(existingAncestor)) {
            changeOwner(attributes.owner(), attributes.group());
            return Optional.of(attributes.owner().getName());
        }
        if (!belongsToPackage()) {
            return Optional.empty();
        }
        try {
            UserPrincipalLookupService users = directory.getFileSystem().getUserPrincipalLookupService();
            changeOwner(users.lookupPrincipalByName(PACKAGE_USER), users.lookupPrincipalByGroupName(PACKAGE_USER));
        } catch (UserPrincipalNotFoundException e) {
            return Optional.empty();
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        return Optional.of(PACKAGE_USER);
    }

    private static boolean isOwnedByRoot(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid").equals(0);
    }

    private void changeOwner(UserPrincipal user, GroupPrincipal group) throws IOException {
        Path top = directory;
        while (!top.equals(existingAncestor)
                && top.getParent() != null
                && !top.getParent().equals(existingAncestor)) {
            top = top.getParent();
        }
        List<Path> paths;
        try (Stream<Path> entries = Files.walk(top.toRealPath())) {
            paths = entries.toList();
        }
        // Children come first, so that the new owner cannot replace a path that is still to be changed.
        for (int i = paths.size() - 1; i >= 0; i--) {
            PosixFileAttributeView view =
                    Files.getFileAttributeView(paths.get(i), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setOwner(user);
            view.setGroup(group);
        }
    }

    private boolean belongsToPackage() {
        return Files.exists(PACKAGE_UNIT)
                && dataDirectory(PACKAGE_CONFIGURATION)
                        .or(() -> Optional.of(PACKAGE_DATA))
                        .filter(this::isTarget)
                        .isPresent();
    }

    /** Describes how to start the node, depending on the configuration that names this directory. */
    String nextStep() {
        Path adjacent = directory.resolveSibling("gramme.yaml");
        if (Files.exists(directory.resolveSibling("gramme.service")) && isConfiguredIn(adjacent)) {
            return "start the node with systemctl if systemd runs it, otherwise with: gramme node start --dir "
                    + shellQuote(directory.resolveSibling("").toString());
        }
        if (belongsToPackage()) {
            return "start the node with: sudo systemctl start gramme";
        }
        Optional<Path> file = configurationFile();
        if (file.isPresent()) {
            return "start the node with: gramme server -c "
                    + shellQuote(file.get().toString());
        }
        return "no valid configuration names this directory. Restore the node's gramme.yaml with its secret and"
                + " certificates (or run gramme join), then start the node with: gramme server -c FILE --node.dataDir "
                + shellQuote(directory.toString());
    }

    /** Returns the node name in the configuration that names this directory. */
    Optional<String> configuredName() {
        return configurationFile().flatMap(RestoreTarget::node).map(GrammeConfig.Node::name);
    }

    private Optional<Path> configurationFile() {
        return Stream.of(
                        directory.resolveSibling("gramme.yaml"),
                        Path.of("gramme.yaml").toAbsolutePath(),
                        PACKAGE_CONFIGURATION)
                .filter(this::isConfiguredIn)
                .findFirst();
    }

    private boolean isConfiguredIn(Path file) {
        return dataDirectory(file).filter(this::isTarget).isPresent();
    }

    private static Optional<Path> dataDirectory(Path configuration) {
        try {
            return node(configuration).map(node -> Path.of(node.dataDir()));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static Optional<GrammeConfig.Node> node(Path configuration) {
        return Files.exists(configuration)
                        && Main.load(List.of("-c", configuration.toString())) instanceof Loaded loaded
                ? Optional.of(loaded.config().node())
                : Optional.empty();
    }

    private boolean isTarget(Path path) {
        try {
            return Files.isSameFile(path, directory);
        } catch (IOException e) {
            return false;
        }
    }

    /** Quotes a path for a POSIX shell, if necessary. */
    static String shellQuote(String path) {
        return path.matches("[\\w./+-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
    }
}
