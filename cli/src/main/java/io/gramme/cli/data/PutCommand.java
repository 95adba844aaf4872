package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.AmountConverters;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes one key. */
@Command(
        name = "put",
        description = {
            "Writes a key.",
            "Without --context or --replace, the value becomes a sibling of any existing value.",
            "In a bucket with siblings=merge, it must be JSON, and replaces the whole document.",
            "With --strong, it replaces the existing value, and --if-absent and --if-match are exact."
        })
public final class PutCommand implements Runnable {
    private final CliContext cli;

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value; - reads stdin.")
    @Nullable
    String value;

    @Mixin
    KeyArgument key = new KeyArgument();

    @Mixin
    StrongOption strong = new StrongOption();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Reads the value from a file.")
    @Nullable
    Path file;

    @Option(names = "--type", paramLabel = "TYPE", description = "Content type (default: text/plain for a VALUE).")
    @Nullable
    String type;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = AmountConverters.Time.class,
            description = "Time to live, such as 30s or 10m.")
    @Nullable
    String ttl;

    @Option(
            names = "--if-absent",
            description =
                    "Writes only if the key has no value. Without --strong, several concurrent writers may all succeed.")
    boolean ifAbsent;

    @Option(names = "--replace", description = "Reads the key first and replaces all versions that the read returns.")
    boolean replace;

    @Mixin
    WriteOptions writeOptions = new WriteOptions();

    @Mixin
    StrongWrite strongWrite = new StrongWrite();

    public PutCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        KeyName name = strong.applyTo(key.parse());
        checkOptions();
        byte[] body = readBody();
        if (replace) {
            writeOptions.context = writeOptions.readContext(cli, name);
        }
        Map<String, String> headers = name.strong() ? new LinkedHashMap<>() : writeOptions.headers(cli);
        String contentType = type == null && file == null && !"-".equals(value) ? "text/plain; charset=utf-8" : type;
        if (contentType != null) {
            headers.put("Content-Type", contentType);
        }
        if (ifAbsent) {
            headers.put("If-None-Match", "*");
        }
        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", writeOptions.w)
                .add("pw", writeOptions.pw)
                .add("regions", writeOptions.regions.value)
                .add("ttl", ttl)
                .add("timeout", cli.timeout);
        CliRequest request = new CliRequest("PUT", name.valuePath() + query, headers, body);
        if (name.strong()) {
            StrongWrite.report(cli, "stored " + name, strongWrite.send(cli, name, request));
            return;
        }
        WriteOptions.report(
                cli,
                "stored " + name,
                name.requireSupported(send(request, body)).orFail());
    }

    /** A value is stored byte for byte, but a document must be UTF-8, so one that was saved as UTF-16 is converted. */
    private CliResponse send(CliRequest put, byte[] body) {
        CliResponse response = cli.send(put);
        if (!response.problemType().equals("invalid-patch")
                || TextDecoding.detectCharset(body).equals(StandardCharsets.UTF_8)) {
            return response;
        }
        try {
            byte[] utf8 = TextDecoding.decode(body).getBytes(StandardCharsets.UTF_8);
            return cli.send(new CliRequest(put.method(), put.path(), put.headers(), utf8));
        } catch (IOException notText) {
            return response;
        }
    }

    private void checkOptions() {
        writeOptions.rejectIfStrong(strong);
        strongWrite.rejectIfPlain(strong);
        strong.reject("--replace", replace, "every put replaces their value");
        if (ifAbsent && strongWrite.ifMatch != null) {
            throw CommandFailure.usage("--if-absent and --if-match cannot both hold; pass only one of them");
        }
        if (replace && writeOptions.context != null) {
            throw CommandFailure.usage(
                    "--replace would ignore --context and also replace versions that the context does not cover",
                    "pass only one of them");
        }
    }

    private byte[] readBody() {
        if ((value == null) == (file == null)) {
            throw CommandFailure.usage("give exactly one of VALUE, - for stdin, and --file FILE");
        }
        try {
            if (file != null) {
                return Files.readAllBytes(file);
            }
            return "-".equals(value) ? System.in.readAllBytes() : ArgumentBytes.bytes(String.valueOf(value));
        } catch (IOException unreadable) {
            String source = file == null ? "stdin" : file.toString();
            throw new CommandFailure(
                    ExitCodes.ERROR, "cannot read the value: " + FileErrors.describe(source, unreadable));
        }
    }
}
