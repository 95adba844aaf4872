package io.gramme.cli.importer;

import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.output.Console;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The records that an import writes: the last one of each key, from an input that is valid as a whole. */
final class ImportPlan implements Closeable {
    private static final Pattern DIGITS = Pattern.compile("\\d+");

    /**
     * A record to write.
     *
     * @param number its position among all records of the input, from 1
     */
    record Entry(long number, long lineNumber, ImportLine content) {}

    private final ImportFormat format;
    private final boolean hasRecords;
    private final Console console;
    private final Duplicates duplicates = new Duplicates(ScratchTable.MEMORY_BYTES);
    private long recordCount;
    private long duplicateCount;
    private long position;
    private @Nullable String ambiguousTtl;
    private @Nullable String firstNumericSortKey;
    private @Nullable String longerOrShorterSortKey;

    /** @param hasRecords whether the input has ordinary records, whose keys the user chose, rather than an export */
    ImportPlan(ImportFormat format, boolean hasRecords, Console console) {
        this.format = format;
        this.hasRecords = hasRecords;
        this.console = console;
    }

    /** Reads the whole input, and fails at the first invalid record. Must precede {@link #forEach}. */
    void check(Consumer<KeyName> onKey) throws IOException {
        format.read(ImportInput.CHECK, (lineNumber, record) -> {
            recordCount++;
            duplicates.add(record.name());
            observeSortKey(record.name().sort());
            for (ImportValue value : record.values()) {
                ambiguousTtl = ConfirmationPrompt.isAmbiguous(value.ttl()) ? value.ttl() : ambiguousTtl;
            }
            onKey.accept(record.name());
        });
        if (longerOrShorterSortKey != null) {
            console.warn("sort keys such as " + firstNumericSortKey + " and " + longerOrShorterSortKey
                    + " are ordered as text, in which 10 precedes 9; for numeric order, pad them with zeros");
        }
    }

    private void observeSortKey(@Nullable String sort) {
        if (!hasRecords
                || sort == null
                || longerOrShorterSortKey != null
                || !DIGITS.matcher(sort).matches()) {
            return;
        }
        if (firstNumericSortKey == null) {
            firstNumericSortKey = sort;
        } else if (sort.length() != firstNumericSortKey.length()) {
            longerOrShorterSortKey = sort;
        }
    }

    /** Reads the input again, and passes on the last record of each key. May be called once. */
    void forEach(String label, Consumer<Entry> sink) throws IOException {
        InputStream superseded = duplicates.find();
        format.read(label, (lineNumber, record) -> {
            position++;
            if (superseded.read() <= 0) {
                sink.accept(new Entry(position, lineNumber, record));
                return;
            }
            reportDuplicate(lineNumber, record.name());
        });
    }

    private void reportDuplicate(long lineNumber, KeyName name) {
        String message = (hasRecords ? "record " + position + " at line " : "line ") + lineNumber
                + " is ignored, because a later one also has the key " + InputErrors.quote(name.toString());
        if (duplicateCount++ > 0) {
            console.detail(message);
            return;
        }
        boolean canBeItem = hasRecords && name.sort() == null && !name.strong();
        console.warn(message
                + (canBeItem ? "; to keep all records of a key, pass --sort-field FIELD" : "")
                + (console.isVerbose() ? "" : "; -v lists all duplicates"));
    }

    /** A TTL of the input that could mean months, once {@link #check} has returned. */
    @Nullable
    String ambiguousTtl() {
        return ambiguousTtl;
    }

    long recordCount() {
        return recordCount;
    }

    /** The number of superseded records, once {@link #forEach} has returned. */
    long duplicateCount() {
        return duplicateCount;
    }

    @Override
    public void close() throws IOException {
        duplicates.close();
    }
}
