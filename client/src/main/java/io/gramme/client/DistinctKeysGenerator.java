package io.gramme.client;

import com.fasterxml.jackson.core.JsonGenerationException;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Refuses a map whose keys are equal once they are text, such as {@code 1} and {@code "1"}, because a reader would keep
 * only one entry. Jackson's own check would also refuse a bean whose type id is one of its fields, which loses nothing.
 */
final class DistinctKeysGenerator extends JsonGeneratorDelegate {
    /** The names so far of the current map in each context. Jackson reuses a context for the next object. */
    private final Map<JsonStreamContext, Set<String>> names = new HashMap<>();

    DistinctKeysGenerator(JsonGenerator generator) {
        super(generator, false);
    }

    @Override
    public void writeFieldName(String name) throws IOException {
        check(name);
        super.writeFieldName(name);
    }

    @Override
    public void writeFieldName(SerializableString name) throws IOException {
        check(name.getValue());
        super.writeFieldName(name);
    }

    @Override
    public void writeFieldId(long id) throws IOException {
        check(Long.toString(id));
        super.writeFieldId(id);
    }

    private void check(String name) throws JsonGenerationException {
        JsonStreamContext object = getOutputContext();
        if (!(object.getCurrentValue() instanceof Map)) {
            return;
        }
        Set<String> seen =
                names.compute(object, (_, old) -> old == null || !object.hasCurrentName() ? new HashSet<>() : old);
        if (!seen.add(name)) {
            throw new JsonGenerationException(
                    "two keys of a map have the text \"" + name + "\"; use keys of one type, with distinct texts",
                    this);
        }
    }
}
