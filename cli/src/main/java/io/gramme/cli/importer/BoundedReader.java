package io.gramme.cli.importer;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;

/** Limits the text that a parser reads for one record, so that an unclosed quote or bracket cannot fill the heap. */
final class BoundedReader extends Reader {
    /** Twice the largest value that a node accepts, which leaves room for indentation. */
    static final int MAX_RECORD_CHARS = 16 << 20;

    private final Reader in;
    private final int maxRecordChars;
    private final String remedy;
    private long recordChars;
    private long recordLine = 1;

    BoundedReader(Reader in, int maxRecordChars, String remedy) {
        this.remedy = remedy;
        this.in = in;
        this.maxRecordChars = maxRecordChars;
    }

    void startRecord(long line) {
        recordChars = 0;
        recordLine = line;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        if (recordChars > maxRecordChars) {
            throw InputErrors.at(recordLine, "the record is longer than " + (maxRecordChars >> 20) + " MiB", remedy);
        }
        try {
            int count = in.read(buffer, offset, length);
            recordChars += count;
            return count;
        } catch (CharacterCodingException invalid) {
            throw InputErrors.at(
                    recordLine,
                    "this line or one soon after it is not valid in the file's encoding",
                    ImportText.ENCODING_ADVICE);
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
