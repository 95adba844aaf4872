package io.gramme.chaos.system.pauses;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.chaos.system.pauses.Writer.Result;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.WriteOptions;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Writers that use the three clients with their default settings. The programs read one number per line,
 * write it with a forced delete and a put, and print the result. They end with their input.
 */
final class ClientWriters {
    private static final String PYTHON = """
            import sys, gramme
            key, endpoints, behind_proxy = sys.argv[1:]
            with gramme.Client(endpoints, behind_proxy=behind_proxy == "true") as db:
                bucket = db.bucket("lww")
                for line in sys.stdin:
                    try:
                        bucket.delete(key, force=True)
                        bucket.put(key, int(line))
                        print("ok", flush=True)
                    except gramme.GrammeError:
                        print("failed", flush=True)
            """;
    private static final String TYPESCRIPT = """
            import {createInterface} from "node:readline";
            import {Gramme, GrammeError} from "gramme-client";
            const [key, endpoints, behindProxy] = process.argv.slice(1);
            const db = new Gramme({endpoints: endpoints.split(","), behindProxy: behindProxy === "true"});
            const bucket = db.bucket("lww");
            for await (const line of createInterface({input: process.stdin})) {
              try {
                await bucket.delete(key, {force: true});
                await bucket.put(key, Number(line));
                console.log("ok");
              } catch (error) {
                if (!(error instanceof GrammeError)) throw error;
                console.log("failed");
              }
            }
            await db.close();
            """;

    private ClientWriters() {}

    /** The SDK connects to the nodes themselves. It has no forced delete, so it adds a conditional put instead. */
    static Writer java(GrammeClient client) {
        Bucket<String, String> bucket = client.bucket("lww", Codec.utf8(), Codec.utf8());
        return new Writer("java", "/v1/kv/lww/java", number -> {
            try {
                bucket.put("java", number, Context.none());
                bucket.put(
                        "java", number, Context.none(), WriteOptions.defaults().ifExists());
                return new Result(true, System.nanoTime());
            } catch (GrammeException failure) {
                return new Result(false, System.nanoTime());
            }
        });
    }

    /** Starts a Python and a TypeScript writer. A single endpoint is a proxy. */
    static List<Writer> scripted(String route, List<String> endpoints) throws IOException {
        return List.of(
                start("python-" + route, endpoints, "python", "-c", PYTHON),
                start("typescript-" + route, endpoints, "node", "--input-type=module", "-e", TYPESCRIPT));
    }

    private static Writer start(String key, List<String> endpoints, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(new File(System.getProperty("gramme.pauses.package")))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(key, String.join(",", endpoints), Boolean.toString(endpoints.size() == 1)));
        Process process = builder.start();
        PrintStream input = new PrintStream(process.getOutputStream(), true, UTF_8);
        BufferedReader output = process.inputReader(UTF_8);
        return new Writer(key, "/v1/kv/lww/" + key, number -> {
            input.println(number);
            try {
                String line = output.readLine();
                if (line == null) {
                    throw new IOException("the writer " + key + " has exited");
                }
                return new Result(line.equals("ok"), System.nanoTime());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
