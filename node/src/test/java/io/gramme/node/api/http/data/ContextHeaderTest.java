package io.gramme.node.api.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContextHeaderTest {
    @Test
    void aListRequiresTheVersionsOfAllItsContexts() {
        EncodedContexts contexts = new EncodedContexts(List.of(new byte[32]));
        Key key = Key.of("carts", "alice");
        Dot first = new Dot(1, 1);
        Dot second = new Dot(2, 1);
        String list = contexts.encode(key, CausalContext.of(first, 5)) + ","
                + contexts.encode(key, CausalContext.of(second, 6));

        CausalContext required = ContextHeader.ofList(contexts, key, list).context();

        assertThat(List.of(first, second)).allMatch(required::covers);
    }
}
