package io.gramme.common.pem;

/** An unusable PEM file. The message gives the problem and the remedy, and is meant to follow the file's name. */
public final class PemException extends Exception {
    private static final long serialVersionUID = 1;

    public PemException(String description) {
        super(description, null, false, false);
    }

    public String description() {
        return String.valueOf(getMessage());
    }
}
