package io.gramme.client;

/** Thrown if a key has siblings and the bucket has no {@link Resolver}. Carries the siblings and their context. */
public final class SiblingsException extends GrammeException {
    private static final long serialVersionUID = 1L;

    private final transient Siblings<?> siblings;

    SiblingsException(Siblings<?> siblings) {
        this(siblings, " and no resolver");
    }

    /** @param explanation follows "2 concurrent values" */
    SiblingsException(Siblings<?> siblings, String explanation) {
        super(Failure.local(
                "siblings", siblings.all().size() + " concurrent values" + explanation, Outcome.NONE, false));
        this.siblings = siblings;
    }

    /** Returns the siblings, whose values have the bucket's value type. */
    public Siblings<?> siblings() {
        return siblings;
    }
}
