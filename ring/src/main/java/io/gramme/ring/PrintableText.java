package io.gramme.ring;

/** Validates names, zones and addresses: printable ASCII without spaces, so that any tool can display them. */
final class PrintableText {
    private PrintableText() {}

    /** Throws {@link IllegalArgumentException} unless the text has 1..max printable ASCII characters. */
    static void check(String subject, String text, int maxLength) {
        if (text.isEmpty() || text.length() > maxLength) {
            throw new IllegalArgumentException(
                    subject + " of " + text.length() + " characters, allowed 1.." + maxLength);
        }
        if (!text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    subject + " '" + text + "' contains a space or a character that is not printable ASCII");
        }
    }
}
