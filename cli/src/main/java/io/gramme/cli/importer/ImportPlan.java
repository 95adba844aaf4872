package io.gramme.cli.importer;

import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.output.Console;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The records that an import writes: the last one of each key, from an input that is valid as a whole. */
final class ImportPlan implements Closeable {
    private static final Pattern NUMBER = Pattern.compile("(-?\\d+)([.,]\\d+)?");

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
    private final boolean needsUniqueKeys;
    private InputStream superseded = InputStream.nullInputStream();
    private String supersededText = "";
    private long recordCount;
    private final AtomicLong duplicateCount = new AtomicLong();
    private long position;
    private @Nullable String ambiguousTtl;
    private @Nullable String firstNumericSortKey;
    private int wholeDigits;
    private boolean warnedOfOrder;

    ImportPlan(ImportFormat format, FormatOptions options, Console console) {
        this.format = format;
        this.hasRecords = options.hasRecords();
        this.needsUniqueKeys = options.json.wrappers == Wrappers.dynamodb && options.sortField == null;
        this.console = console;
    }

    /** Reads the whole input, and fails at the first invalid record. Must precede {@link #forEach}. */
    void check(Consumer<ImportLine> onRecord) throws IOException {
        ParallelConversion.read(format, ImportInput.CHECK, (lineNumber, record) -> {
            recordCount++;
            duplicates.add(record.name());
            observeSortKey(record.name().sort());
            for (ImportValue value : record.values()) {
                ambiguousTtl = ConfirmationPrompt.isAmbiguous(value.ttl()) ? value.ttl() : ambiguousTtl;
            }
            onRecord.accept(record);
        });
        superseded = duplicates.find();
        supersededText = duplicates.supersededCount() + " of " + recordCount + " records";
        if (needsUniqueKeys && duplicates.supersededCount() > 0) {
            String problem = supersededText + " have the key of a later one, as if the table had a sort key";
            throw InputErrors.at(
                    0,
                    problem,
                    "pass --sort-field FIELD; if the file joins several exports, import each of them on its own");
        }
    }

    private void observeSortKey(@Nullable String sort) {
        if (!hasRecords || sort == null || warnedOfOrder) {
            return;
        }
        Matcher number = NUMBER.matcher(sort);
        if (Dates.YEAR_LAST.matcher(sort).matches()) {
            warnOfOrder(InputErrors.quote(sort), "not by date; for a table, --type COLUMN=date stores ISO 8601");
        } else if (number.matches() && sort.startsWith("-")) {
            warnOfOrder(sort, "in which -1 precedes -2; for numeric order, create an index on the field");
        } else if (number.matches() && firstNumericSortKey == null) {
            firstNumericSortKey = sort;
            wholeDigits = number.end(1);
        } else if (number.matches() && number.end(1) != wholeDigits) {
            warnOfOrder(
                    firstNumericSortKey + " and " + sort,
                    "in which 10 precedes 9; for numeric order, pad them with zeros");
        }
    }

    private void warnOfOrder(String examples, String consequence) {
        warnedOfOrder = true;
        console.warn("sort keys such as " + examples + " are ordered as text, " + consequence);
    }

    /** Reads the input again, and passes on the last record of each key. May be called once. */
    void forEach(String label, Consumer<Entry> sink) throws IOException {
        ParallelConversion.read(format, label, (lineNumber, record) -> {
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
        if (duplicateCount.getAndIncrement() > 0) {
            console.detail(message);
            return;
        }
        boolean canBeItem = hasRecords && name.sort() == null && !name.strong();
        console.warn(message
                + (hasRecords ? "; " + supersededText + " are ignored" : "")
                + (canBeItem ? "; to keep all records of a key, add --sort-field FIELD or another --key-field" : "")
                + (console.isVerbose() ? "" : "; -v lists all duplicates"));
    }

    /** A TTL of the input that could mean months, once {@link #check} has returned. */
    @Nullable
    String ambiguousTtl() {
        return ambiguousTtl;
    }

    long changedCells() {
        return format.changedCells();
    }

    /** The end of a summary; empty if no cell is changed. */
    String changedCellsClause() {
        return changedCells() == 0 ? "" : "; " + changedCells() + " cells changed, which --exact keeps";
    }

    long recordCount() {
        return recordCount;
    }

    /** The number of superseded records that {@link #forEach} has passed. Any thread may call it. */
    long duplicateCount() {
        return duplicateCount.get();
    }

    @Override
    public void close() throws IOException {
        duplicates.close();
    }
}
