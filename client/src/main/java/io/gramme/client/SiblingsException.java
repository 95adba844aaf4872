package io.gramme.client;

/** Thrown if a key has siblings and the bucket has no {@link Resolver}. Carries the siblings and their context. */
public final class SiblingsException extends GrammeException {
    private static final long serialVersionUID = 1L;
    private static final String PREVENTION = "To avoid siblings, change the value with update instead of put, or use a"
            + " bucket with siblings=lww, in which the last write wins";

    private final transient Siblings<?> siblings;

    SiblingsException(Siblings<?> siblings) {
        this(siblings, " and no resolver; call withResolver on the bucket to merge them. " + PREVENTION);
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
