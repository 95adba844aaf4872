package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.CertificateText;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.output.Json;
import io.gramme.client.tls.PemFile;
import io.gramme.common.pem.Pem;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Issues certificates for clusters that have no certificate authority (CA) of their own. */
@Command(name = "cert", description = "Creates a certificate authority (CA) and issues node and client certificates.")
public final class CertCommand {
    private static final String FORCE_DESCRIPTION = "Overwrites existing files.";
    private static final String TO_DESCRIPTION = "Output directory (default: the current directory).";
    private static final String LOCALHOST = "localhost";

    private final CliContext cli;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "Directory of the CA's ca.crt and ca.key (default: ~/.gramme/node, as used by gramme init).")
    Path directory = InstalledNode.defaultDirectory();

    @Option(
            names = "--days",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "Validity in days (default: 3650 for a CA, 365 for others, unchanged for a renewal).")
    @Nullable
    Integer days;

    public CertCommand(CliContext cli) {
        this.cli = cli;
    }

    public CommandLine commandLine() {
        return new CommandLine(this);
    }

    @Command(
            name = "authority",
            description = "Creates a certificate authority. Distribute ca.crt; keep ca.key secret.")
    int authority(
            @Option(names = "--name", paramLabel = "NAME", description = "Name of the CA (default: Gramme).") @Nullable
                    String name,
            @Option(names = "--force", description = FORCE_DESCRIPTION) boolean force)
            throws IOException {
        checkOverwrite(directory.resolve(CaFiles.KEY_FILE), force);
        checkOverwrite(directory.resolve(CaFiles.CERTIFICATE_FILE), force);
        PrivateFiles.createDirectory(directory);
        CertificateAuthority created = CertificateAuthority.create(
                name == null ? "Gramme" : name, daysOr(CertificateKind.AUTHORITY.defaultDays()), Instant.now());
        CaFiles.write(directory, created.root());
        cli.console().reportSuccess("created " + directory.resolve(CaFiles.CERTIFICATE_FILE) + " and its key, ca.key");
        cli.console().suggestNext("gramme cert node HOST for each node; give ca.crt to clients (--ca)");
        return ExitCodes.OK;
    }

    @Command(name = "node", description = "Creates HOST.crt and HOST.key for a node.")
    int node(
            @Parameters(
                            arity = "1..*",
                            paramLabel = "HOST",
                            description = "All host names and addresses that clients use to reach the node.")
                    List<String> hosts,
            @Option(names = "--to", paramLabel = "DIR", description = TO_DESCRIPTION) @Nullable Path dir,
            @Option(names = "--force", description = FORCE_DESCRIPTION) boolean force)
            throws IOException {
        List<String> names = hosts.stream().map(CertCommand::parseHost).toList();
        Path basePath = issue(CertificateKind.NODE, names, dir, force);
        cli.console()
                .suggestNext("in the node's gramme.yaml: tls: {cert: " + basePath + ".crt, key: " + basePath + ".key}");
        return ExitCodes.OK;
    }

    @Command(
            name = "client",
            description = "Creates NAME.crt and NAME.key for a client of nodes that require mutual TLS.")
    int client(
            @Parameters(paramLabel = "NAME", description = "Name of the person or program.") String name,
            @Option(names = "--to", paramLabel = "DIR", description = TO_DESCRIPTION) @Nullable Path dir,
            @Option(names = "--force", description = FORCE_DESCRIPTION) boolean force)
            throws IOException {
        if (!name.matches("[\\p{L}\\p{N}_][\\p{L}\\p{N} ._@-]{0,63}")) {
            throw CommandFailure.usage("invalid client name; use up to 64 letters, digits, spaces and . _ - @");
        }
        Path basePath = issue(CertificateKind.CLIENT, List.of(name), dir, force);
        cli.console().suggestNext("gramme cluster status --cert " + basePath + ".crt --key " + basePath + ".key");
        return ExitCodes.OK;
    }

    /**
     * Issues a certificate and writes it with its key.
     *
     * @param dir the output directory, or {@code null} for the current directory
     * @return the path of the two files, without extension
     */
    private Path issue(CertificateKind kind, List<String> names, @Nullable Path dir, boolean force) throws IOException {
        String name = names.get(0).replace('*', '_').replace(' ', '_');
        Path basePath = dir == null ? Path.of(name) : dir.resolve(name);
        Path certificate = Path.of(basePath + ".crt");
        Path key = Path.of(basePath + ".key");
        checkOverwrite(certificate, force);
        checkOverwrite(key, force);
        write(
                openCaForSigning(daysOr(kind.defaultDays())).issue(kind, names, daysOr(kind.defaultDays())),
                certificate,
                key);
        return basePath;
    }

    private void write(IssuedCertificate issued, Path certificate, Path key) throws IOException {
        // Write the key first, so that a process that watches the certificate finds both files.
        PrivateFiles.write(key, Pem.format(issued.key()));
        PrivateFiles.writePublic(certificate, Pem.format(issued.certificate()));
        cli.console()
                .reportSuccess(
                        "created " + certificate + " and " + key + ", valid until " + expiryDate(issued.certificate()));
    }

    @Command(name = "renew", description = "Renews a certificate with a new validity period and the same key.")
    int renew(
            @Parameters(paramLabel = "FILE", description = "The certificate to renew; ca.crt renews the CA's own.")
                    Path file,
            @Option(names = "--new-key", description = "Also generates a new key, in the .key file of the same name.")
                    boolean newKey)
            throws IOException {
        List<X509Certificate> certificates = PemFile.read(file).certificates();
        CertificateAuthority ca = openCa();
        X509Certificate caCertificate = ca.root().certificate();
        X509Certificate old = CertificateKind.of(certificates.get(0)) == CertificateKind.AUTHORITY
                        && certificates.contains(caCertificate)
                ? caCertificate
                : certificates.get(0);
        int previousDays = CertificateAuthority.validityDays(old);
        CertificateAuthority signingCa = old.equals(caCertificate) ? ca : openCaForSigning(daysOr(previousDays));
        if (!newKey) {
            X509Certificate renewed = signingCa.renew(old, daysOr(previousDays));
            replace(file, certificates, old, renewed);
            cli.console().reportSuccess(file + " is valid until " + expiryDate(renewed));
        } else if (CertificateKind.of(old) == CertificateKind.AUTHORITY) {
            throw CommandFailure.usage(
                    "cannot renew a CA with a new key: the certificates that it has signed would no longer be trusted",
                    "create a second CA with gramme cert authority --dir DIR, and trust both while the nodes migrate");
        } else {
            String name = String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", "");
            write(signingCa.renewWithNewKey(old, daysOr(previousDays)), file, file.resolveSibling(name + ".key"));
        }
        return ExitCodes.OK;
    }

    /** Keeps the rest of the file: a private key, other trusted CAs, and the chain unless the issuer has changed. */
    private static void replace(
            Path file, List<X509Certificate> certificates, X509Certificate old, X509Certificate renewed)
            throws IOException {
        boolean sameIssuer = old.getIssuerX500Principal().equals(renewed.getIssuerX500Principal());
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : sameIssuer ? certificates : List.of(old)) {
            text.append(Pem.format(certificate.equals(old) ? renewed : certificate));
        }
        if (TextDecoding.decode(Files.readAllBytes(file)).contains("PRIVATE KEY-----")) {
            PrivateFiles.write(file, text + Pem.format(PemFile.read(file).key()));
        } else {
            PrivateFiles.writePublic(file, text.toString());
        }
    }

    @Command(name = "show", description = "Shows the purpose and validity of the certificates in a file.")
    int show(@Parameters(paramLabel = "FILE", description = "A PEM file.") Path file) throws IOException {
        ObjectNode document = Json.object();
        ArrayNode entries = document.putArray("certificates");
        StringJoiner text = new StringJoiner("\n");
        for (X509Certificate certificate : PemFile.read(file).certificates()) {
            ObjectNode entry = entries.addObject();
            CertificateText.of(certificate).forEach(entry::put);
            text.add(Json.outline(entry));
        }
        cli.console().document(document, text::toString);
        return ExitCodes.OK;
    }

    private CertificateAuthority openCa() throws IOException {
        if (!Files.exists(directory.resolve(CaFiles.KEY_FILE))) {
            throw new CommandFailure(
                    ExitCodes.NOT_FOUND,
                    "no certificate authority found in " + directory,
                    "run this on the machine where gramme init was run, or create a CA with gramme cert authority");
        }
        return new CertificateAuthority(CaFiles.read(directory), Instant.now());
    }

    /** Opens the CA to sign another certificate, and warns if that will be valid for less time than requested. */
    private CertificateAuthority openCaForSigning(int validDays) throws IOException {
        CertificateAuthority ca = openCa();
        X509Certificate caCertificate = CaFiles.readValid(directory).certificate();
        if (caCertificate.getNotAfter().toInstant().isBefore(Instant.now().plus(Duration.ofDays(validDays)))) {
            cli.console()
                    .warn("the CA expires on " + expiryDate(caCertificate)
                            + ", so this certificate does too; for the full validity, "
                            + CaFiles.renewalAdvice(directory)
                            + ", then renew this certificate with --days " + validDays);
        }
        return ca;
    }

    private int daysOr(int defaultDays) {
        int validDays = days == null ? defaultDays : days;
        if (validDays < 1 || validDays > 36_500) {
            throw CommandFailure.usage("--days must be between 1 and 36500");
        }
        return validDays;
    }

    /** Accepts wildcard names. Keeps localhost as a name, because clients verify the name that they connect to. */
    private static String parseHost(String text) {
        if (text.strip().equalsIgnoreCase(LOCALHOST)) {
            return LOCALHOST;
        }
        return text.startsWith("*.") ? "*." + HostName.parse(text.substring(2)) : HostName.parse(text);
    }

    private static void checkOverwrite(Path file, boolean force) {
        if (Files.exists(file) && !force) {
            throw new CommandFailure(ExitCodes.CONFLICT, file + " already exists", "use --force to overwrite it");
        }
    }

    private static String expiryDate(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().toString().substring(0, 10);
    }
}
