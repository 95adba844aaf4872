package io.gramme.cli.importer;

import java.io.IOException;

/** Parses an input into the keys and values to store. Every pass yields the same records in the same order. */
interface ImportFormat {
    /** Receives the records of one pass. */
    interface Sink {
        /** @param lineNumber the line at which the record starts */
        void accept(long lineNumber, ImportLine record) throws IOException;
    }

    /**
     * Reads the whole input.
     *
     * @param label the label of the progress bar
     * @throws io.gramme.cli.command.CommandFailure at the first invalid record
     */
    void read(String label, Sink sink) throws IOException;
}
