package io.gramme.cli.importer;

import java.io.IOException;
import java.util.function.Supplier;

/** Splits an input into the records to store. Every pass yields the same records in the same order. */
interface ImportFormat {
    /** Receives the records of one pass. */
    interface Sink {
        /**
         * @param lineNumber the line at which the record starts
         * @param chars about the length of its text
         * @param conversion may run later on any thread, and fails if the record is invalid
         */
        void accept(long lineNumber, long chars, Supplier<ImportLine> conversion) throws IOException;
    }

    /**
     * Reads the whole input.
     *
     * @param label the label of the progress bar
     * @throws io.gramme.cli.command.CommandFailure at the first text that is no record
     */
    void read(String label, Sink sink) throws IOException;

    /** The number of cells whose outer spaces are removed, or whose empty string becomes null. */
    default long changedCells() {
        return 0;
    }
}
