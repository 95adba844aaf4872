package io.gramme.cli.importer;

/** Detects that the short rows of a table are fragments, into which line breaks without quotes have split its rows. */
final class SplitRows {
    static final String ADVICE =
            "if a value has a line break, put it in double quotes, because --short-rows would store"
                    + " each of its lines as a record";

    private final int width;

    /** The cells of the last row, if its fragments so far are joined. */
    private int cells;

    private boolean isPossible = true;

    SplitRows(int width) {
        this.width = width;
    }

    /** Receives each row, in order. */
    void observe(TableRow row) {
        int size = Math.min(width, row.cells().size());
        boolean continues = cells > 0 && (cells < width || size == 1);
        cells = continues ? cells + size - 1 : size;
        isPossible &= cells <= width;
    }

    /** Whether each short row forms a complete one with its neighbours. */
    boolean explainShortRows() {
        return isPossible && cells == width;
    }
}
