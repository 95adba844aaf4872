package io.gramme.history;

import io.gramme.history.CheckResult.Linearizable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks a history key by key, because linearizability is a local property (Herlihy and Wing 1990 §3.2). */
public final class Linearizability {
    /** The search limit per key, which takes about 300 MB. */
    public static final int MAX_CONFIGURATIONS = 1_000_000;

    private Linearizability() {}

    /** Returns the first violation in the order of the keys, or else the first key whose search reached its limit. */
    public static <S, A> CheckResult check(Model<S, A> model, List<Operation<A>> history) {
        return check(model, history, MAX_CONFIGURATIONS);
    }

    /** Like {@link #check(Model, List)}, with a custom search limit. */
    public static <S, A> CheckResult check(Model<S, A> model, List<Operation<A>> history, int maxConfigurations) {
        Map<String, List<Operation<A>>> byKey = new TreeMap<>();
        for (Operation<A> operation : history) {
            byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
        }
        CheckResult result = new Linearizable();
        for (List<Operation<A>> keyHistory : byKey.values()) {
            CheckResult keyResult = new KeySearch<>(model, keyHistory, maxConfigurations).run();
            if (keyResult instanceof CheckResult.NotLinearizable) {
                return keyResult;
            }
            if (result instanceof Linearizable) {
                result = keyResult;
            }
        }
        return result;
    }
}
