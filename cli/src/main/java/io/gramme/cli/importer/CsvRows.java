package io.gramme.cli.importer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits text into rows of cells with Jackson's CSV parser, and removes the spaces around cells, except within quotes.
 *
 * <p>The parser would also trim control characters, which are data. They therefore pass through it as noncharacters,
 * which Unicode reserves for such internal use.
 */
final class CsvRows implements Closeable {
    private static final CsvFactory FACTORY =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();

    private static final char FIRST_NONCHARACTER = '\ufdd0';

    private final JsonParser parser;

    CsvRows(Reader text, char separator, boolean noQuotes) throws IOException {
        CsvSchema schema = CsvSchema.emptySchema().withColumnSeparator(separator);
        parser = FACTORY.createParser(hideControlCharacters(text, separator));
        parser.setSchema(noQuotes ? schema.withoutQuoteChar() : schema);
    }

    /**
     * The cells of the next row, or {@code null} at the end of the text.
     *
     * @throws com.fasterxml.jackson.core.JsonProcessingException if a quoted cell does not end with a quote
     */
    @Nullable
    List<String> next() throws IOException {
        if (parser.nextToken() == null) {
            return null;
        }
        List<String> cells = new ArrayList<>();
        while (parser.nextToken() == JsonToken.VALUE_STRING) {
            cells.add(restoreControlCharacters(parser.getText()));
        }
        return cells;
    }

    private static Reader hideControlCharacters(Reader text, char separator) {
        return new Reader() {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                int count = text.read(buffer, offset, length);
                for (int i = offset; i < offset + count; i++) {
                    char c = buffer[i];
                    if (c < ' ' && c != separator && c != '\t' && c != '\r' && c != '\n') {
                        buffer[i] = (char) (FIRST_NONCHARACTER + c);
                    }
                }
                return count;
            }

            @Override
            public void close() throws IOException {
                text.close();
            }
        };
    }

    private static String restoreControlCharacters(String cell) {
        char[] chars = cell.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] >= FIRST_NONCHARACTER && chars[i] < FIRST_NONCHARACTER + ' ') {
                chars[i] = (char) (chars[i] - FIRST_NONCHARACTER);
            }
        }
        return new String(chars);
    }

    @Override
    public void close() throws IOException {
        parser.close();
    }
}
