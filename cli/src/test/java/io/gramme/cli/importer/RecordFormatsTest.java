package io.gramme.cli.importer;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how import reads ordinary files, through {@code --dry-run}. In short samples, ' stands for " and ¶ for LF. */
@Tag("full")
class RecordFormatsTest {
    private static final String CSV = """
            id,name,zip,price,sold
            1,"Äpfel, ""süß\"\"",01234,1.50,true
            2,Tea,10115,,false
            """;

    private static final String SEMICOLONS = """
            id;name;zip;price;sold
            1;"Äpfel, ""süß\"\"";01234;1.50;TRUE
            2;Tea;10115;;FALSE
            """;

    private static final String FIRST =
            "{\"id\":1,\"name\":\"Äpfel, \\\"süß\\\"\",\"zip\":\"01234\",\"price\":1.50,\"sold\":true}";
    private static final String SECOND = "{\"id\":2,\"name\":\"Tea\",\"zip\":\"10115\",\"price\":null,\"sold\":false}";
    private static final String RECORDS = "b/1  " + FIRST + "\nb/2  " + SECOND + "\n";

    @TempDir
    Path dir;

    private Result dryRun(String name, byte[] content, String options) throws IOException {
        List<String> args = new ArrayList<>(
                List.of("import", Files.write(dir.resolve(name), content).toString(), "--dry-run", "--bucket=b"));
        Stream.of(options.split(" ")).filter(option -> !option.isEmpty()).forEach(args::add);
        return InProcessCli.run(args);
    }

    private Result dryRun(String sample, String options) throws IOException {
        return dryRun("data", expand(sample).getBytes(UTF_8), "--key-field=id " + (options == null ? "" : options));
    }

    private static String expand(String sample) {
        return sample.replace('\'', '"').replace('¶', '\n');
    }

    static Stream<Arguments> savedVariants() {
        String tabs = SEMICOLONS.replace(';', '\t');
        String array = "[\n  " + FIRST.replace(":", ": ") + ",\n  " + SECOND + "\n]";
        String lines = FIRST + "\n\n" + SECOND;
        return Stream.of(
                arguments("plain.csv", CSV, UTF_8),
                arguments("excel.CSV", "\ufeff" + CSV.replace("\n", "\r\n"), UTF_8),
                arguments("mac.csv", CSV.replace('\n', '\r').strip(), UTF_8),
                arguments("german.csv", SEMICOLONS, Charset.forName("windows-1252")),
                arguments("hint.csv", "sep=^\r\n" + SEMICOLONS.replace(';', '^'), UTF_8),
                arguments("unicode.txt", "\ufeff" + tabs.replace("\n", "\r\n"), UTF_16LE),
                arguments("no-bom.TSV", tabs, UTF_16BE),
                arguments("utf32.tsv", "\ufeff" + tabs, Charset.forName("UTF-32LE")),
                arguments("pipes", SEMICOLONS.replace(';', '|'), UTF_8),
                arguments(
                        "title.csv",
                        "[Draft] \"Stock\", by id;;;;\n;;;;\n\"Printed\non Monday\"\n" + SEMICOLONS,
                        UTF_8),
                arguments("empty-rows.csv", CSV.replace("\n", "\n,,,,\n \n\n"), UTF_8),
                arguments("empty-columns.csv", SEMICOLONS.replaceAll("(?m)^.+$", ";$0;;"), UTF_8),
                arguments("spaces.csv", SEMICOLONS.replace(";", " ; ").replace("id", "\"id\u00a0\""), UTF_8),
                arguments("array.JSON", "\ufeff" + array.replace("\n", "\r\n"), UTF_16LE),
                arguments("array", array, Charset.forName("windows-1252")),
                arguments("lines.jsonl", "\ufeff" + lines.replace('\n', '\r'), UTF_8),
                arguments("indented.txt", lines.replace(",\"", ",\n  \""), UTF_8));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("savedVariants")
    void readsTheSameRecordsHoweverTheFileWasSaved(String name, String text, Charset charset) throws IOException {
        Result result = dryRun(name, text.getBytes(charset), "--key-field=ID");
        assertThat(result.out()).as(result.err()).isEqualTo(RECORDS);
        assertThat(result.err().contains("read as Windows-1252"))
                .isEqualTo(charset.name().equals("windows-1252"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id,n¶007,7¶8,1E400                | `` | b/007  {'id':'007','n':7}¶b/8  {'id':'8','n':1E400}
            ID,n¶a,12345678901234567890       | `` | b/a  {'ID':'a','n':12345678901234567890}
            id¶a b                            | `` | b/a b  {'id':'a b'}
            id,n¶a,' x¶y '                    | `` | b/a  {'id':'a','n':' x\\ny '}
            'unit¶price',id¶2,a               | `` | b/a  {'unit\\nprice':2,'id':'a'}
            id,n¶a,1¶b,2¶a,3                  | `` | b/b  {'id':'b','n':2}¶b/a  {'id':'a','n':3}
            id,n¶a,1.200                      | `` | b/a  {'id':'a','n':1.200}
            id,n¶a,7                          | --type=N=text | b/a  {'id':'a','n':'7'}
            id;n¶a;+1,234.5¶b;007             | --type=n=number | b/a  {'id':'a','n':1234.5}¶b/b  {'id':'b','n':7}
            id;n¶a;−1.234,5¶b;,5              | --type=n=decimal-comma | b/a  {'id':'a','n':-1234.5}¶b/b  {'id':'b','n':0.5}
            id,n¶a,1¶Total,1                  | --skip-line=3 | b/a  {'id':'a','n':1}
            id,n¶Total,1                      | --type=id=text | b/Total  {'id':'Total','n':1}
            id,n¶a                            | --short-rows | b/a  {'id':'a','n':null}
            id,n¶a,'x' y                      | --no-quotes | b/a  {'id':'a','n':'\\'x\\' y'}
            id,report¶id,n¶id,1               | --header-line=2 | b/id  {'id':'id','n':1}
            id¶12e345¶123456                  | `` | b/12e345  {'id':'12e345'}¶b/123456  {'id':'123456'}
            id¶4E+12                          | --type=id=text | b/4E+12  {'id':'4E+12'}
            id,n¶a,1.5                        | --sort-field=n | b/a --sort 1.5  {'id':'a','n':1.5}
            id,n¶a b,¶c,1¶d e,                | `` | b/a b  {'id':'a b','n':null}¶b/c  {'id':'c','n':1}¶b/d e  {'id':'d e','n':null}
            a,b¶id,n¶c,1                      | --header-line=2 | b/c  {'id':'c','n':1}
            id\tn¶a\t'x¶y'                    | `` | b/a  {'id':'a','n':'x\\ny'}
            id\tn¶a\t'x¶y\tz'                 | --type=n=text | b/a  {'id':'a','n':'x\\ny\\tz'}
            id:n¶a:1                          | --separator=: | b/a  {'id':'a','n':1}
            id,n¶a,x                          | --sort-field=n | b/a --sort x  {'id':'a','n':'x'}
            id,n¶a,x                          | --strong | b/a --strong  {'id':'a','n':'x'}
            [{'n':{'id':[-0,1E400]},'id':5}]  | `` | b/5  {'n':{'id':[-0,1E400]},'id':5}
            {'Id':'a','id':'b','s':'\\ud83c'} | `` | b/b  {'Id':'a','id':'b','s':'\\ud83c'}
            """)
    void storesTheseValues(String sample, String options, String records) throws IOException {
        Result result = dryRun(sample, options);
        assertThat(result.out()).as(result.err()).isEqualTo(expand(records) + "\n");
    }

    @Test
    void keepsControlCharactersAtTheEndsOfACell() throws IOException {
        assertThat(dryRun("id\tn¶a\t \033[1mx\0 ", "").out()).contains("\"n\":\"\\u001B[1mx\\u0000\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            title¶sku,name¶1,a            | no header with the column 'id'; line 2 has 'sku', 'name' | --key-field
            id,a;id¶1,2                   | line 1: the separator of the header may be ',' or ';' | --separator
            id,n,n¶1,2,3                  | line 1: two columns have the name 'n' | rename
            Id,ID¶1,2                     | line 1: 'id' matches several fields | exactly
            id,report¶id,n¶1,2            | line 2: the key 'id' looks like a header | the real header
            id,n¶1,'a¶b'¶¶2,x,y           | line 5: 'y' is in column 3, which has no name | double quotes
            id,n¶1,a¶Printed on Monday    | line 3: the row with 'Printed on Monday' has 1 of 2 | --skip-line 3
            id,n¶,kg¶1,2                  | line 2: the row with 'kg' has no value in the column 'id' | --skip-line 2
            id,n¶no.,kg¶1,2¶2,3           | line 2: the row with 'no.' looks like units, totals | --skip-line 2
            id,n¶a,1¶b,2¶Total,3          | line 4: the row with 'Total' looks like units, totals | --skip-line 4
            id,n¶1,a¶1.23E+11,b           | line 3: 1.23E+11 in the column 'id' looks like a number that | id=text
            id,n¶1,a¶1.5,b                | line 3: the key 1.5 is not a whole number | id=text
            id;n¶4,00638E+12;a            | line 2: 4,00638E+12 in the column 'id' looks like | id=text
            id,n¶0071,a¶x,b¶4E+12,c       | line 4: 4E+12 in the column 'id' looks like | id=text
            id,n¶a,1¶Total,1¶Made today,  | line 3: the row with 'Total' looks like | --skip-line 3
            id,n¶a,1¶Subtotal,1¶b,2       | line 3: the row with 'Subtotal' looks like | --skip-line 3
            id,n¶a,1¶Made today,¶Page 1,  | line 3: the row with 'Made today' looks like | --skip-line 3
            no,state¶1,CA¶3,ID¶4,TX       | line 1: the header has no column 'id'; it has 'no', 'state' | --header-line 3
            state¶CA¶ID¶TX                | line 1: the header has no column 'id' | --header-line 3
            Title¶,a,state¶0,x,ID¶1,y,TX  | line 2: the header has no column 'id' | --header-line 3
            id\tn¶1\t'Al¶2\tb¶3\t12'¶4\tc | line 2: the quoted value in the column 'n' seems to contain | --no-quotes
            id\tn\tm¶1\t'Al\tx¶2\t12'\ty  | line 2: the quoted value in the column 'n' seems to contain | --no-quotes
            id;n¶a;7¶b;1.200              | line 3: the point in 1.200 | n=decimal-comma
            id,n,m¶a,1.200,'1,5'          | line 2: the point in 1.200 | n=number
            id,n¶1,a¶2,'b¶3,c             | line 3: a value starts with a double quote | --no-quotes
            ` ¶`                          | the input is empty | empty
            [{'id':1},¶{'id':2},¶]        | line 3: invalid JSON | no comma before ]
            {'id':1},¶{'id':2}            | line 1: invalid JSON | remove the comma
            {'id':1}¶{'id':2,'n':NaN}     | line 2: invalid JSON | no NaN
            [{'id':1},¶{'id':2}           | line 2: invalid JSON | ends too early
            {'id':1}¶{'id':2,'n':         | line 2: invalid JSON | ends too early
            [{'id':1},¶[2]]               | line 2: a record must be a JSON object | {'id':…}
            {'data':[{'id':1}]}           | line 1: the record has no field 'id'; its fields are 'data' | --array
            {'id':1}¶{'id':null}          | line 2: the field 'id' is null | a number or
            {'id':true}                   | line 1: the field 'id' is true | a number or
            {'id':''}                     | line 1: the field 'id' is '' | non-empty
            {'id':1,'id':2}               | line 1: the field 'id' appears twice | remove
            """)
    void namesTheLineAndTheRemedyOfAmbiguousOrInvalidInput(String sample, String cause, String remedy)
            throws IOException {
        Result result = dryRun(sample, "");
        assertThat(result.err()).contains(expand(cause), expand(remedy));
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id;n¶a;1,5¶b;2        | ``              | 0 | line 2: '1,5' is not a plain number, so the column 'n' is text
            id,n¶a,1¶b,n/a¶c,3    | ``              | 0 | line 3: 'n/a' is not a plain number
            id,n¶a,4.00638E+12    | ``              | 0 | line 2: 4.00638E+12 in the column 'n' looks like a number that
            id,n¶a,4.00638E+12    | --sort-field=n  | 1 | line 2: 4.00638E+12 in the column 'n' looks like a number that
            id,n¶a,9¶a,10         | --sort-field=n  | 0 | 9 and 10 are ordered as text
            id;n¶a;1,5            | --type=n=number | 1 | line 2: '1,5' in the column 'n' does not have the type number
            id,n¶a,1              | --type=m=text   | 1 | the header has no column 'm'
            id,n¶a,1              | --sort-field=m  | 1 | the header has no column 'm'
            id,n¶a,1              | --type=n=time   | 2 | 'time' is not a column type
            id,n¶a,1              | --skip-line=9   | 2 | --skip-line 9 is not the start of a row
            id,n¶a,1              | --separator=ab  | 2 | pass one character
            id,n¶a,1              | --encoding=ansi | 2 | not a known encoding
            {'id':1}              | --type=id=text  | 2 | --type applies to CSV and TSV
            """)
    void reportsDoubtfulValuesAndOptionsThatDoNotFit(String sample, String options, int exitCode, String message)
            throws IOException {
        Result result = dryRun(sample, options);
        assertThat(result.err()).contains(expand(message));
        assertThat(result.code()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource({"windows-1251, Молоко", "Shift_JIS, 緑茶", "x-MacRoman, Café", "windows-1250, Książka", "GBK, 绿茶"})
    void asksForAnEncodingThatIsNotWestern(String encoding, String name) throws IOException {
        byte[] content = ("id,name\r\n1,tea\r\n2," + name + "\r\n").getBytes(Charset.forName(encoding));
        Result refused = dryRun("a.csv", content, "--key-field=id");
        assertThat(refused.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(refused.err()).contains("line 3 is not valid UTF-8", "--encoding");
        assertThat(dryRun("a.csv", content, "--key-field=id --encoding=" + encoding)
                        .out())
                .contains(name);
    }

    @Test
    void namesAnIgnoredRecordAndSuggestsOnlyOptionsThatAreNotSet() throws IOException {
        String array = "[{'id':1,'n':1},{'id':2,'n':1},{'id':2,'n':1}]";
        assertThat(dryRun(array, "").err()).contains("record 2 at line 1 is ignored", "--sort-field", "-v lists");
        assertThat(dryRun(array, "-v --sort-field=n").err())
                .contains("record 2 at line 1 is ignored")
                .doesNotContain("--sort-field", "-v lists");
    }

    @Test
    void rejectsAFileThatMixesEncodings() throws IOException {
        byte[] content = "id,name\n1,é\n2,Caf?\n".getBytes(UTF_8);
        content[content.length - 2] = (byte) 0xe9;
        assertThat(dryRun("a.csv", content, "--key-field=id").err()).contains("line 3 is not valid UTF-8: \"2,Caf?\"");
    }

    @Test
    void recognizesASpreadsheet() throws IOException {
        assertThat(dryRun("a.xlsx", "PK\3\4".getBytes(UTF_8), "--key-field=id").err())
                .contains("save it as CSV");
    }

    @Test
    void boundsKeysAndRecords() throws IOException {
        assertThat(dryRun("id¶" + "é".repeat(512), "").code()).isZero();
        assertThat(dryRun("id¶" + "é".repeat(513), "").err()).contains("line 2: ", "has 1026 bytes");
        assertThat(dryRun("id,n¶a,'" + "x".repeat(BoundedReader.MAX_RECORD_CHARS + 20_000), "")
                        .err())
                .contains("line 2: the record is longer than 16 MiB");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "id,name¶1,tea                     | 1",
                "[{'id':1}]                        | 1",
                "{¶'id':1¶}                        | 1",
                "{'id':1,'name':'tea'}             | 1",
                "{'key':1,'text':'tea','stock':12} | 0"
            })
    void suggestsTheKeyFieldForAnOrdinaryFile(String sample, int exitCode) throws IOException {
        Result result = dryRun("data", expand(sample).getBytes(UTF_8), "");
        assertThat(result.err()).contains("--key-field");
        assertThat(result.code()).isEqualTo(exitCode);
    }
}
