package io.gramme.conformance;

import io.gramme.testkit.ClassPath;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** One driver on the command line, with the cases and mutations to run on it. */
record Selection(String client, List<String> command, List<Case> cases, List<Mutation> mutations) {
    private static final String JAVA = "java";

    /** @throws IllegalArgumentException if an option is unknown or selects nothing */
    static Selection parse(List<String> arguments, List<Case> allCases, List<Mutation> allMutations) {
        List<String> command = new ArrayList<>();
        List<Case> cases = new ArrayList<>();
        List<String> mutationNames = new ArrayList<>();
        String client = "";
        boolean mutatesAll = false;
        for (Iterator<String> words = arguments.iterator(); words.hasNext(); ) {
            String option = words.next();
            switch (option) {
                case "--" -> words.forEachRemaining(command::add);
                case "--client" -> client = valueOf(option, words);
                case "--rule" -> cases.addAll(select("rule", valueOf(option, words), allCases, c -> "" + c.rule()));
                case "--case" -> cases.addAll(select("case", valueOf(option, words), allCases, Case::name));
                case "--mutation" -> mutationNames.add(valueOf(option, words));
                case "--mutations" -> mutatesAll = true;
                default -> throw new IllegalArgumentException("unknown option " + option);
            }
        }
        client = client.isEmpty() && command.isEmpty() ? JAVA : client;
        boolean usesSource = command.stream().anyMatch(word -> word.contains("{source}"));
        if (client.equals(JAVA) != command.isEmpty()) {
            throw new IllegalArgumentException("every client except java needs the command of its driver after --");
        }
        if (!client.equals(JAVA) && (usesSource || mutatesAll || !mutationNames.isEmpty())) {
            if (client.isEmpty() || !usesSource) {
                throw new IllegalArgumentException("{source} needs --client, and mutations need both");
            }
        }
        List<Mutation> mutations = new ArrayList<>();
        for (String name : mutationNames) {
            mutations.addAll(select("mutation", client + "/" + name, allMutations, Mutation::toString));
        }
        // A failure shows the effect of a mutation only if the case passes without it.
        mutations.forEach(mutation -> cases.add(mutation.caseIn(allCases)));
        List<Case> selected =
                cases.isEmpty() ? allCases : cases.stream().distinct().toList();
        if (mutatesAll) {
            select("mutations for the client", client, allMutations, Mutation::client).stream()
                    .filter(mutation -> selected.contains(mutation.caseIn(allCases)) && !mutations.contains(mutation))
                    .forEach(mutations::add);
        }
        return new Selection(client, command, selected, mutations);
    }

    private static String valueOf(String option, Iterator<String> words) {
        if (!words.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return words.next();
    }

    private static <T> List<T> select(String kind, String name, List<T> all, Function<T, String> nameOf) {
        List<T> selected =
                all.stream().filter(item -> nameOf.apply(item).equals(name)).toList();
        if (selected.isEmpty()) {
            throw new IllegalArgumentException("found no " + kind + " " + name + "; choose from "
                    + all.stream().map(nameOf).distinct().toList());
        }
        return selected;
    }

    boolean isJava() {
        return client.equals(JAVA);
    }

    /** Returns the driver's command for the client in the given source tree. */
    List<String> commandIn(Path root) {
        String source = root.resolve("client").resolve(client).toString();
        return isJava()
                ? JavaDriver.command(ClassPath.text())
                : command.stream().map(word -> word.replace("{source}", source)).toList();
    }
}
