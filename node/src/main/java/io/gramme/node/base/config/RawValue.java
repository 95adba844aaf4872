package io.gramme.node.base.config;

/** A setting's unparsed value and its origin. */
record RawValue(String text, String origin) {
    /** Omits the text, which may be a secret. */
    @Override
    public String toString() {
        return "RawValue[" + origin + "]";
    }
}
