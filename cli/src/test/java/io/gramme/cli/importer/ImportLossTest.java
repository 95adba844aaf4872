package io.gramme.cli.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that import never loses or changes data silently. ` stands for ", ¶ for LF, and … in an expected message for
 * any text.
 */
@Tag("full")
class ImportLossTest {
    @TempDir
    Path dir;

    private Result dryRun(byte[] content, String options) throws IOException {
        Path file = Files.write(dir.resolve("data"), content);
        List<String> args = new ArrayList<>(List.of("import", file.toString(), "--dry-run", "--bucket=b"));
        args.addAll(ShellWords.of(
                options.contains("--key-field") || options.contains("--row-numbers")
                        ? options
                        : (options + " --key-field id").strip()));
        return InProcessCli.run(args);
    }

    private static String expand(String sample) {
        return sample.replace('`', '"').replace('¶', '\n');
    }

    private void assertMessage(String sample, String options, int exitCode, String message) throws IOException {
        Result result = dryRun(expand(sample).getBytes(UTF_8), options);
        assertThat(result.err()).containsSubsequence(expand(message).split("…"));
        assertThat(result.code()).as(result.err()).isEqualTo(exitCode);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            7,Tea¶8,Jam | --columns id,n | b/7  {`id`:7,`n`:`Tea`}¶b/8  {`id`:8,`n`:`Jam`}
            sep=^¶¶x^1,5 | --columns a,b --row-numbers --type b=text | b/1  {`a`:`x`,`b`:`1,5`}
            Stock, May¶a;1¶b;2¶c;3 | --columns id,n --skip-line 1 | b/a  {`id`:`a`,`n`:1}¶b/b  {`id`:`b`,`n`:2}¶b/c  {`id`:`c`,`n`:3}
            [x]\tid¶y\tb | --columns n,id --type id=text | b/id  {`n`:`[x]`,`id`:`id`}¶b/b  {`n`:`y`,`id`:`b`}
            a;1 | --columns id,n,m --short-rows | b/a  {`id`:`a`,`n`:1,`m`:null}
            id,n¶a,D:\\bin\\¶b,`\\`x\\`, \\\\ \\t` | --dialect dsbulk | b/a  {`id`:`a`,`n`:`D:\\\\bin\\\\`}¶b/b  {`id`:`b`,`n`:`\\`x\\`, \\\\ \\\\t`}
            id,n¶a,\\`x\\`\\\\n\\\\\\\\n\\\\xa0. | --dialect cqlsh | b/a  {`id`:`a`,`n`:`\\`x\\`\\n\\\\n\u00a0.`}
            id,n¶a,x\\ty¶b,\\N | --dialect mysql | b/a  {`id`:`a`,`n`:`x\\ty`}¶b/b  {`id`:`b`,`n`:null}
            1\tx\r\\¶y\r¶2\tp\rq | --dialect mysql --columns id,n | b/1  {`id`:1,`n`:`x\\r\\ny`}¶b/2  {`id`:2,`n`:`p\\rq`}
            1\t`x`¶2\t`` | --dialect mysql --columns id,n --no-quotes | b/1  {`id`:1,`n`:`\\`x\\``}¶b/2  {`id`:2,`n`:`\\`\\``}
            a,x¶b,y | --columns id --separator tab | b/a,x  {`id`:`a,x`}¶b/b,y  {`id`:`b,y`}
            id,n¶a,\\`x\\` | --dialect none | b/a  {`id`:`a`,`n`:`\\\\\\`x\\\\\\``}
            id,ok¶a,t¶b,F¶c,0 | --type ok=boolean | b/a  {`id`:`a`,`ok`:true}¶b/b  {`id`:`b`,`ok`:false}¶b/c  {`id`:`c`,`ok`:false}
            id,d¶a,9.5.71¶b,9.5.29 | --type id=text --type d=date:d.M.yy@1930 | b/a  {`id`:`a`,`d`:`1971-05-09`}¶b/b  {`id`:`b`,`d`:`2029-05-09`}
            {`id`:-2.50}¶{`id`:1e3} | ~~ | b/-2.50  {`id`:-2.50}¶b/1e3  {`id`:1e3}
            {`id`:{`$numberDouble`:`4.0`}} | --unwrap mongodb | b/4.0  {`id`:4.0}
            {`id`:{`S`:`a`},`t`:{`N`:`0.75`}} | --unwrap dynamodb --sort-field t | b/a --sort 0.75  {`id`:`a`,`t`:0.75}
            {`id`:1,`v`:{`$binary`:`AQI=`,`$type`:`00`}} | --unwrap mongodb | b/1  {`id`:1,`v`:`AQI=`}
            {`x`:{`id`:`x`},`y`:{},`z`:[1]} | --members id | b/x  {`id`:`x`}¶b/y  {`id`:`y`}¶b/z  {`id`:`z`,`value`:[1]}
            {`w`:[`p`,`q`]} | --row-numbers --array w | b/1  {`value`:`p`}¶b/2  {`value`:`q`}
            """)
    void readsWhatTheOptionsDeclare(String sample, String options, String records) throws IOException {
        Result result = dryRun(expand(sample).getBytes(UTF_8), options + " --quiet");
        assertThat(result.err()).isEmpty();
        assertThat(result.out()).isEqualTo(expand(records) + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            Fir,green¶Elm,red | ~~ | 1 | found no header…next: if the file has no header, pass --columns
            GH,Ghent¶LE,Leuven¶MO,Mons | --row-numbers | 0 | ! line 1 resembles…--columns
            de Wit,1.5.2020¶Maes,2.5.2020 | --row-numbers | 0 | ! line 1 resembles…--columns
            oak,?¶Elm,4¶Fir,5¶oak,6 | --row-numbers | 0 | ! line 1 resembles…--columns
            1,Tea¶2,Jam | --key-field 1 | 0 | ! line 1 resembles…--columns
            ~# by Ann, in May¶Name,Town¶Bo,Mons~ | --row-numbers | 0 | ! line 1 resembles…--comment '#'…--header-line
            2,4¶2,5¶3,6 | --row-numbers | 0 | ! line 1 resembles…--columns…2 of 2 records
            2,4¶2,4 | --row-numbers | 1 | looks like a header…next: if the file has no header, pass --columns
            0,0,x¶1,2,y | --row-numbers | 1 | two columns have the name…next: if the file has no header, pass --columns
            x,,1¶y,z,2 | --row-numbers | 1 | has no name…next: if the file has no header, pass --columns
            x¶y,z | --row-numbers | 1 | may be a title…next: if the file has no header, pass --columns
            a b¶c d | --columns id,n | 1 | names 2 columns…--separator
            a\tLee, A\tNY¶b\tRay, B\tLA | --columns id,n | 1 | names 2 columns…3…name each column
            a,x¶b,y | --columns id | 1 | names 1 columns…2…name each column
            id,Town¶a,Mons | --columns id,city | 1 | line 1: …looks like a header…omit --columns…--type id=text
            no,price¶1,4.50¶2,7.25 | --columns id,n | 1 | line 1: …looks like a header…next: omit --columns
            Ann,no phone¶Bo,555-1234¶Cy,555-9876 | --row-numbers | 0 | if the file has no header, pass --columns
            a;1,5¶b;2,5 | --columns id,n | 1 | the separator…--separator
            id,n¶a,1 | --columns id,n | 1 | line 1: …looks like a header…omit --columns
            ~# Stock, May¶a,x¶b,y~ | --columns id,n | 1 | line 1: …next: pass --comment '#'
            Our stock,¶a,x¶b,y | --columns id,n | 1 | line 1: …--type id=text…--skip-line 1
            a,1 | --columns k,n | 1 | --columns has no column `id`
            a,1 | --columns id,n --header-line 1 | 2 | pass only one of them
            """)
    void pointsAFileWithoutAHeaderToColumns(String sample, String options, int exitCode, String message)
            throws IOException {
        assertMessage(sample, options, exitCode, message);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", textBlock = """
            name,town¶Ann,Mons¶Bo,Ghent
            Code,Town¶MO,Mons¶GH,Ghent
            Name,Age¶Ann,30¶Bo,4
            """)
    void acceptsAHeaderThatDiffersFromTheRows(String sample) throws IOException {
        assertThat(dryRun(expand(sample).getBytes(UTF_8), "--row-numbers --quiet")
                        .err())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            id,a,b¶p,x¶q,x,y¶r,x | ~~ | 1 | next: pass --short-rows…--skip-line 2,4 discards 2 of 3 rows
            1\tx\\¶y¶2\tz | --columns id,n | 1 | next: pass --dialect mysql
            1\tx\\\ty¶2\tz | --columns id,n | 1 | next: pass --dialect mysql
            {`no`:1,`items`:[{`id`:`a`}]}¶{`no`:2,`items`:[]} | ~~ | 1 | next: if the file is one document, pass --array /items…--row-numbers
            id,a¶Sum,x¶Low,y¶Total,z¶Yes,w | ~~ | 1 | next: pass --type id=text…--skip-line 2,4 discards 2 of 4 rows
            id,a¶,x¶p,y¶,z | ~~ | 1 | next: fill it in…--skip-line 2,4 discards 2 of 3 rows
            id,a¶p,x¶id,a | ~~ | 1 | next: pass --header-line 1…--skip-line 3 discards 1 of 2 rows
            id,deck¶p,1¶q,Top¶r,2¶s,Top¶t,3 | ~~ | 0 | --type deck=text…--null deck=Top…in 2 rows
            id,deck¶p,1¶q,Top¶r,Top | --type deck=number | 1 | next: pass --type deck=text…--null deck=Top…in 2 rows
            id,n¶a,\\`x\\`¶b,y | ~~ | 0 | ! line 2: …1 rows…--dialect cqlsh
            id,n¶a,AD\\tom¶b,AD\\ben | --escape '\\' | 0 | ! line 2: …2 rows…--dialect dsbulk
            {`a`:{`b`:{`c`:[{`n`:1},{`n`:2}]}}} | --row-numbers | 0 | ! the file is one record…--array /a/b/c
            {`p`:{`n`:1},`q`:{`n`:2}} | --row-numbers | 0 | ! the file is one record…--members
            {`p`:{`id`:1},`q`:{`id`:2}} | ~~ | 1 | next: …--members member
            {`x`:[1,2],`y`:[3]} | --row-numbers | 0 | ! the file is one record…--members
            {`v`:1,`words`:[`alpha`,`beta`,`gamma`]} | --row-numbers | 0 | ! the file is one record…--array /words
            {`BE`:`Belgium`,`FR`:`France`} | --row-numbers | 0 | ! the file is one record…--members
            {`id`:9,`rows`:[{`id`:1},{`id`:2}]} | ~~ | 0 | ! the file is one record…--array /rows
            """)
    void putsLosslessAdviceFirstAndCountsTheRows(String sample, String options, int exitCode, String message)
            throws IOException {
        assertMessage(sample, options, exitCode, message);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            ,id¶Mon,a¶Tue,b | ~~ | 1 | next: pass --rename 1=NAME…--skip-column 1 discards a value in 2 of 2 rows
            ,id¶2019,a¶2020,b | ~~ | 1 | column 1, which has no name
            ,id¶1,a¶3,b | ~~ | 1 | column 1, which has no name
            ,id¶1,a¶2,b | ~~ | 0 | only counts the rows
            1\t`x`¶2\ty | --dialect mysql --columns id,n | 0 | ! line 1: …quote…1 rows…--no-quotes
            1\tx¶2\t\\N | --columns id,n | 0 | ! line 2: …--dialect mysql
            id,2,1¶a,x,y | --skip-column 1 | 2 | --skip-column 1 may mean…--skip-column /1…--skip-column /id
            id,2,1¶a,x,y | --rename 1=k --key-field k | 0 | ! --rename 1 means the column at that position…/1
            id,d¶a,9.5.71 | --type d=date:d.M.yy | 0 | ! …2000 to 2099…--type d=date:d.M.yy@
            `id`,`'=n`¶`a`,1 | --quoted-text | 0 | ! line 1: …apostrophe…--keep-formulas
            `id`,`n`¶`'+a`,`x`¶`b`,`y;'@z` | --quoted-text | 0 | ! line 2: …apostrophe…2 rows…--keep-formulas
            {`id`:{`S`:`a`},`n`:{`N`:`1`}}¶{`id`:{`S`:`a`},`n`:{`N`:`2`}} | --unwrap dynamodb | 1 | 1 of 2 records…next: pass --sort-field
            {`id`:{`S`:`a`},`n`:{`N`:`1`}}¶{`id`:{`S`:`a`},`n`:{`N`:`2`}} | --unwrap dynamodb --replace | 1 | 1 of 2 records…next: pass --sort-field
            """)
    void neverDiscardsOrGuessesSilently(String sample, String options, int exitCode, String message)
            throws IOException {
        assertMessage(sample, options, exitCode, message);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            {`Metadata`:{`WriteTimestampMicros`:{`N`:`5`}},`Keys`:{`id`:{`S`:`x`}}} | --unwrap dynamodb | 1 | incremental export…full export
            {`Metadata`:{`WriteTimestampMicros`:{`N`:`5`}},`Keys`:{`id`:{`S`:`x`}}} | --key-field /Keys/id/S | 1 | incremental export
            {`itemCount`:2,`dataFileS3Key`:`d/x.json.gz`} | --unwrap dynamodb | 1 | manifest…data
            {`exportArn`:`x`,`manifestFilesS3Key`:`m.json`} | ~~ | 1 | manifest…data
            {`Trees`:[{`PutRequest`:{`Item`:{`id`:{`S`:`x`}}}}]} | --unwrap dynamodb | 1 | batch-write-item
            {`Items`:[{`id`:{`S`:`x`}}],`Count`:1} | --unwrap dynamodb | 1 | a scan…--array Items
            {`LastEvaluatedKey`:{`id`:{`S`:`x`}},`Items`:[{`id`:{`S`:`x`}}]} | --unwrap dynamodb --array Items | 1 | scan is incomplete…LastEvaluatedKey
            {`Items`:[{`id`:{`S`:`x`}}],`NextToken`:`e30=`} | --unwrap dynamodb --array Items | 1 | scan is incomplete…NextToken
            {`Items`:[],`LastEvaluatedKey`:{}}¶{`Items`:[],`LastEvaluatedKey`:null} | --unwrap dynamodb --array Items | 0 | 0 of 0 records
            $ion_1_0 {Item:{id:`x`}} | --unwrap dynamodb | 1 | Amazon Ion…DynamoDB JSON
            ~~ | --unwrap mongodb | 0 | 0 of 0 records
            {`x`:{`id`:`y`}} | --members id | 1 | already has the field `id`…--members member
            {`x`:{}}¶[{}] | --members id | 1 | has no object
            """)
    void namesTheCauseOfARefusal(String sample, String options, int exitCode, String message) throws IOException {
        assertMessage(sample, options, exitCode, message);
    }

    @Test
    void listsOnlyTheFirstOfManyAffectedRows() throws IOException {
        assertMessage("id,a¶" + "p¶".repeat(500), "", 1, "--skip-line 2,3,…,11,… discards 500 of 500 rows");
        assertThat(dryRun(("id,a\n" + "p\n".repeat(500)).getBytes(UTF_8), "").err())
                .doesNotContain(",12");
    }

    @Test
    void warnsIfTheEscapeOptionLeavesTheInnerEscapesOfCqlsh() throws IOException {
        assertMessage("id,n\r¶a,x\\\\ny\r¶", "--escape '\\'", 0, "! line 2: …--dialect cqlsh");
    }

    /** A missed line end would make a null into text, which the column's type refuses. */
    @Test
    void findsTheLineEndsOfMysqlAcrossBuffers() throws IOException {
        String rows = "1\tx\ryz\t\\N\r\n".repeat(5_000);
        Result result = dryRun(rows.getBytes(UTF_8), "--dialect mysql --columns a,b,c --row-numbers --type c=number");
        assertThat(result.err()).contains("5000 of 5000 records");
        assertThat(result.out()).contains(expand("`b`:`x\\ryz`,`c`:null"));
    }

    @Test
    void skipsAColumnWhoseNameIsANumber() throws IOException {
        assertThat(dryRun("id,2,1\na,x,y".getBytes(UTF_8), "--skip-column /1").out())
                .isEqualTo(expand("b/a  {`id`:`a`,`2`:`x`}¶"));
    }

    /** The UTF-8 of ö, a byte that Windows-1252 lacks, and its é as the last byte. */
    @Test
    void readsAFileThatMixesEncodings() throws IOException {
        byte[] content = "id,n\na,K\u00c3\u00b6ln\nb,x\u0081y\nc,Caf\u00e9".getBytes(ISO_8859_1);
        for (String options : List.of("", "--encoding windows-1252", "--encoding ISO-8859-1")) {
            assertThat(dryRun(content, options).err())
                    .containsSubsequence("mixes encodings", "--encoding mixed", "2 other bytes");
        }
        assertThat(dryRun(content, "--encoding mixed -o json").out()).contains("Köln", "x\u0081y", "Café");
    }

    @Test
    void decodesCharactersThatSpanTheBuffersOfAMixedFile() throws IOException {
        String text = "id,n\na," + "東ü".repeat(10_000) + "\n" + "東ü".repeat(20) + ",x";
        assertThat(dryRun(text.getBytes(UTF_8), "--encoding mixed")).isEqualTo(dryRun(text.getBytes(UTF_8), ""));
    }

    @Test
    void doesNotSuggestTheEncodingThatHasFailed() throws IOException {
        assertThat(dryRun("id\nx\u0081".getBytes(ISO_8859_1), "--encoding windows-1252")
                        .err())
                .contains("is not valid windows-1252", "--encoding")
                .doesNotContain("--encoding windows-1252");
    }
}
