package io.gramme.cli.data;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Accepts a value that resembles an option if it is attached, as in {@code --sort=-v1}; picocli would reject it. As a
 * separate word it remains an error, so that {@code --prefix $UNSET --yes} does not use {@code --yes} as the prefix.
 */
final class AttachedValue implements IParameterPreprocessor {
    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec option, Map<String, Object> info) {
        if (!"=".equals(info.get("separator")) || args.isEmpty() || !args.peek().startsWith("-")) {
            return false;
        }
        option.setValue(args.pop());
        return true;
    }
}
