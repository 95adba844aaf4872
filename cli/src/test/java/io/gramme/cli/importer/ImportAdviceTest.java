package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the advice of import's messages, and tests the options that it names. ` stands for " and ¶ for LF. */
@Tag("full")
class ImportAdviceTest {
    private static final Pattern SHELL_WORD = Pattern.compile("'[^']*'|\\S+");

    @TempDir
    Path dir;

    /** The key field is id, unless the options name the keys. */
    private Result dryRun(String sample, String options) throws IOException {
        Path file = Files.writeString(dir.resolve("data"), expand(sample));
        List<String> args = new ArrayList<>(List.of("import", file.toString(), "--dry-run", "--bucket=b"));
        SHELL_WORD
                .matcher(options)
                .results()
                .forEach(word -> args.add(word.group().replace("'", "")));
        if (!options.contains("--key-field") && !options.contains("--row-numbers")) {
            args.add("--key-field=id");
        }
        return InProcessCli.run(args);
    }

    private static String expand(String sample) {
        return sample.replace('`', '"').replace('¶', '\n');
    }

    private void assertRecords(String sample, String options, String records) throws IOException {
        Result result = dryRun(sample, options + " --quiet");
        assertThat(result.err()).isEmpty();
        assertThat(result.out()).isEqualTo(expand(records) + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            id|n|q¶1|`Big|5¶2|12`|7 | ~~ | --no-quotes | b/1  {`id`:1,`n`:`\\`Big`,`q`:5}¶b/2  {`id`:2,`n`:`12\\``,`q`:7}
            id;n¶1;`¶2;x¶3;` | ~~ | --no-quotes | b/1  {`id`:1,`n`:`\\``}¶b/2  {`id`:2,`n`:`x`}¶b/3  {`id`:3,`n`:`\\``}
            id,n,m¶1,`,x¶2,y,` | ~~ | --no-quotes | b/1  {`id`:1,`n`:`\\``,`m`:`x`}¶b/2  {`id`:2,`n`:`y`,`m`:`\\``}
            id,n¶1,`Main St¶Gent, BE` | ~~ | --type n=text | b/1  {`id`:1,`n`:`Main St\\nGent, BE`}
            id,n¶1,`a¶b,c`¶2,`d¶e` | ~~ | --type n=text | b/1  {`id`:1,`n`:`a\\nb,c`}¶b/2  {`id`:2,`n`:`d\\ne`}
            id,n¶1,`say \\`hi\\`\\n`¶2,\\N¶3,a\\,b | ~~ | --dialect mysql | b/1  {`id`:1,`n`:`say \\`hi\\`\\n`}¶b/2  {`id`:2,`n`:null}¶b/3  {`id`:3,`n`:`a,b`}
            id,n¶NA,NA¶b,-¶c,NA¶d,1 | ~~ | --null NA --null=- | b/NA  {`id`:`NA`,`n`:null}¶b/b  {`id`:`b`,`n`:null}¶b/c  {`id`:`c`,`n`:null}¶b/d  {`id`:`d`,`n`:1}
            id,n,m¶a,NA,NA¶b,1,2¶c,3,4 | ~~ | --null NA | b/a  {`id`:`a`,`n`:null,`m`:null}¶b/b  {`id`:`b`,`n`:1,`m`:2}¶b/c  {`id`:`c`,`n`:3,`m`:4}
            id,n,land¶a,NA,NA¶b,1,BE | ~~ | --null n=NA | b/a  {`id`:`a`,`n`:null,`land`:`NA`}¶b/b  {`id`:`b`,`n`:1,`land`:`BE`}
            id,n¶a,\\N¶b,--¶c,1 | ~~ | --null '\\N' --null n=-- | b/a  {`id`:`a`,`n`:null}¶b/b  {`id`:`b`,`n`:null}¶b/c  {`id`:`c`,`n`:1}
            id,n¶a,not set | --type n=number | --null 'n=not set' | b/a  {`id`:`a`,`n`:null}
            id,n¶a,.097¶b,-.25 | ~~ | --type n=number | b/a  {`id`:`a`,`n`:0.097}¶b/b  {`id`:`b`,`n`:-0.25}
            id,n¶a,`$1,200.50`¶b,($5)¶c,NA | ~~ | --type n=amount --null NA | b/a  {`id`:`a`,`n`:1200.50}¶b/b  {`id`:`b`,`n`:-5}¶b/c  {`id`:`c`,`n`:null}
            id;n¶a;1.200 €¶b;-0,5 € | ~~ | --type n=amount:comma | b/a  {`id`:`a`,`n`:1200}¶b/b  {`id`:`b`,`n`:-0.5}
            id,n¶a,12.50%¶b,0 | ~~ | --type n=percent | b/a  {`id`:`a`,`n`:12.50}¶b/b  {`id`:`b`,`n`:0}
            id;n¶a;1,5 % | --type n=percent | --type n=percent:comma | b/a  {`id`:`a`,`n`:1.5}
            id,n¶a,$1¶b,€2 | --type n=amount | --type n=text | b/a  {`id`:`a`,`n`:`$1`}¶b/b  {`id`:`b`,`n`:`€2`}
            id,n¶a,01/02/2024 | --type n=date | --type n=date:d/M/yyyy | b/a  {`id`:`a`,`n`:`2024-02-01`}
            id,n¶a,1/2/2024 3:04 PM | --type n=date | --type 'n=date:M/d/yyyy h:mm a' | b/a  {`id`:`a`,`n`:`2024-01-02T15:04:00`}
            id,COLUMN¶a,Apr 1 2000 | --sort-field COLUMN | --type COLUMN=date | b/a --sort 2000-04-01  {`id`:`a`,`COLUMN`:`2000-04-01`}
            `id`,`zip`,`s`¶1,`8`,``¶2,`9`,`x` | ~~ | --quoted-text | b/1  {`id`:1,`zip`:`8`,`s`:``}¶b/2  {`id`:2,`zip`:`9`,`s`:`x`}
            ,id¶0,a | ~~ | --skip-column 1 | b/a  {`id`:`a`}
            id,a (1=x)¶a,NA¶b,1¶c,2 | ~~ | --type 'a (1=x)=text' | b/a  {`id`:`a`,`a (1=x)`:`NA`}¶b/b  {`id`:`b`,`a (1=x)`:`1`}¶b/c  {`id`:`c`,`a (1=x)`:`2`}
            id,a=b¶a,none yet | --type a=b=number | --null 'a=b=none yet' | b/a  {`id`:`a`,`a=b`:null}
            ``,`n`¶`Fiat`,2 | --row-numbers | --rename 1=NAME | b/1  {`NAME`:`Fiat`,`n`:2}
            id,n,n¶a,1,2 | ~~ | --rename 3=NAME | b/a  {`id`:`a`,`n`:1,`NAME`:2}
            id,,n¶a,1,2 | ~~ | --skip-column 2 | b/a  {`id`:`a`,`n`:2}
            Stock¶a;b¶x;y | --row-numbers | --header-line 2 | b/1  {`a`:`x`,`b`:`y`}
            a,2020¶x,1 | --row-numbers | --header-line 1 | b/1  {`a`:`x`,`2020`:1}
            [{`id`:1},{`id`:null},7] | --skip-record 3 | --skip-record 2 | b/1  {`id`:1}
            {`id`:1,`n`:[{}]} | --row-numbers | --array /n | b/1  {}
            {`bbox`:[1],`features`:[{`id`:1,`features`:[]}],`z`:{}} | ~~ | --array /features | b/1  {`id`:1,`features`:[]}
            {`p`:{`id`:7}} | ~~ | --key-field /p/id | b/7  {`p`:{`id`:7}}
            {`id`:{`$oid`:`5f`}} | ~~ | --unwrap mongodb | b/5f  {`id`:`5f`}
            {`id`:1,`n`:{`$numberLong`:`9007199254740993`}} | ~~ | --unwrap mongodb | b/1  {`id`:1,`n`:9007199254740993}
            {`Item`:{`id`:{`S`:`a`}}} | ~~ | --unwrap dynamodb | b/a  {`id`:`a`}
            {`Items`:[{`id`:{`N`:`1`}}]}¶{`Items`:[]} | --array Items | --unwrap dynamodb | b/1  {`id`:1}
            """)
    void followingTheAdviceStoresTheRightValues(String sample, String options, String advice, String records)
            throws IOException {
        assertThat(dryRun(sample, options).err()).contains(advice);
        String others = advice.startsWith("--type") ? options.replaceFirst("--type \\S+", "") : options;
        assertRecords(sample, others + " " + advice, records);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            a,b¶x,1:2 | --key-field a --key-field /b | b/x:1:2  {`a`:`x`,`b`:`1:2`}
            a,b¶x:y,1 | --key-field a --key-field b --key-separator / | b/x:y/1  {`a`:`x:y`,`b`:1}
            sep=;¶;¶a;b¶¶X;y¶X;y | --row-numbers | b/1  {`a`:`X`,`b`:`y`}¶b/2  {`a`:`X`,`b`:`y`}
            ,n¶Fiat,2 | --rename 1=id | b/Fiat  {`id`:`Fiat`,`n`:2}
            a,b¶1,`x¶y,z,w` | --row-numbers | b/1  {`a`:1,`b`:`x\\ny,z,w`}
            id,n,m¶a,1,2 | --skip-column M | b/a  {`id`:`a`,`n`:1}
            `id`,`n`¶`a`,`8`¶`b`,`` | ~~ | b/a  {`id`:`a`,`n`:8}¶b/b  {`id`:`b`,`n`:null}
            id,n¶a,`NA`¶b,NA | --quoted-text --null NA | b/a  {`id`:`a`,`n`:`NA`}¶b/b  {`id`:`b`,`n`:null}
            id,n,m¶a,`x, y¶z, w, v`,1 | ~~ | b/a  {`id`:`a`,`n`:`x, y\\nz, w, v`,`m`:1}
            `id`,`n`¶`a`,5¶`b`,`n/a`¶`c`,true | --quoted-text | b/a  {`id`:`a`,`n`:5}¶b/b  {`id`:`b`,`n`:`n/a`}¶b/c  {`id`:`c`,`n`:true}
            `id`,`n`¶`a`,`1 Main St¶Ghent, BE` | --quoted-text | b/a  {`id`:`a`,`n`:`1 Main St\\nGhent, BE`}
            `id`;`w`¶`a`;1.125 | --quoted-text | b/a  {`id`:`a`,`w`:1.125}
            {`a`:[0,{`b`:`k`}]} | --key-field /a/1/b | b/k  {`a`:[0,{`b`:`k`}]}
            {`a`:{`b`:[{`id`:1}]},`b`:[2]} | --array /a/b | b/1  {`id`:1}
            """)
    void storesTheseRecords(String sample, String options, String records) throws IOException {
        assertRecords(sample, options, records);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            amount | -$1,234.50 | -1234.50
            amount | R$ -5 | -5
            amount | 5.10- EUR | -5.10
            amount | (USD 7) | -7
            amount | 5 MIO | ~~
            amount | 5€50 | ~~
            amount | (-5) | ~~
            amount | $5k | ~~
            percent | 0.125 | ~~
            date | 2024/2/9 | `2024-02-09`
            date | SEPTEMBER 1, 2000 | `2000-09-01`
            date | 1-May-2000 | `2000-05-01`
            date | 2024-02-09 7:05 | `2024-02-09T07:05:00`
            date | 2024-02-09T00:30:00.25+01:00 | `2024-02-08T23:30:00.250+00:00`
            date | 2024-02-09 00:30:00+0530 | `2024-02-08T19:00:00+00:00`
            date | 2023-02-29 | ~~
            date | 1-May-99 | ~~
            date | 13/02/2024 | ~~
            date:d.M.yyyy | 31.4.2024 | ~~
            date:yyyyMMdd | 20240209 | `2024-02-09`
            """)
    void convertsOrRefusesACell(String type, String cell, String json) {
        assertThat(ColumnType.named(type).toJson(cell)).isEqualTo(json.isEmpty() ? null : expand(json));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            mongodb | [{`$numberDecimal`:`0.10000000000000000000000000000001`},{`$numberDouble`:`NaN`},1.10] | [0.10000000000000000000000000000001,`NaN`,1.10]
            mongodb | [{`$date`:{`$numberLong`:`-1000`}},{`$date`:`2020-01-01T01:00:00+01:00`}] | [`1969-12-31T23:59:59.000Z`,`2020-01-01T00:00:00.000Z`]
            mongodb | {`$binary`:{`base64`:`AAAAAAAAAAEAAAAAAAAAAg==`,`subType`:`04`}} | `00000000-0000-0001-0000-000000000002`
            mongodb | {`$ref`:`c`,`$id`:{`$oid`:`5f`},`s`:`{\\`$oid`,`k`:{`$minKey`:1}} | {`$ref`:`c`,`$id`:`5f`,`s`:`{\\`$oid`,`k`:{`$minKey`:1}}
            dynamodb | {`L`:[{`N`:`12345678901234567890123456789012345678`},{`NULL`:true},{`BOOL`:false},{`S`:`7`}]} | [12345678901234567890123456789012345678,null,false,`7`]
            dynamodb | {`M`:{`S`:{`NS`:[`.5`,`1E+3`]},`N`:{`SS`:[`a`]},`b`:{`B`:`AA==`}}} | {`S`:[0.5,1E+3],`N`:[`a`],`b`:`AA==`}
            """)
    void removesWrappersWithoutRounding(String source, String value, String expected) throws IOException {
        assertRecords("{`v`:" + value + "}¶", "--row-numbers --unwrap " + source, "b/1  {`v`:" + expected + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            [{`id`:1},{`id`:null}] | ~~ | 1 | line 1: the field `id` is null, which cannot be a key (record 2)
            {`id`:1} | --skip-record 2 | 2 | there are 1 records
            {`a`:[]} | --array b | 1 | has no array at `/b`
            {`a`:[{`id`:1}] | --array a | 1 | invalid JSON
            {`a`:[{`id`:1},]} | --array a | 1 | no comma before ]
            {`id`:1} | --unwrap dynamodb | 1 | `1` has no type of DynamoDB
            {`id`:{`N`:`1,000`}} | --unwrap dynamodb | 1 | `1,000` is not a number
            id¶1 | --array a | 2 | --array applies only to JSON
            {`id`:1} | --quoted-text | 2 | --quoted-text applies to CSV and TSV
            a,b¶x:y,1 | --key-field a --key-field b | 1 | two records could get the same key
            id¶1 | --row-numbers --key-field id | 2 | pass only one of them
            id¶1 | --null m=NA | 1 | the header has no column `m`
            id¶1 | --type id=date:dd/mm/yyyy | 2 | is not a date format
            id¶1 | --type 'id=date:d/M/yyyy H:mm z' | 2 | has the name of a time zone
            id¶1 | --type id=date:YYYY-MM-DD | 2 | is not a date format
            id¶1 | --type 'id=date:d/M/yyyy hh:mm' | 2 | is not a date format
            id,n¶a,2.5¶a,10.5 | --sort-field n | 0 | 2.5 and 10.5 are ordered as text
            id;n;m¶a;1,234.5;1,000¶b;1;2¶c;3;4 | ~~ | 0 | --type n=number reads `1,234.5` as 1234.5
            id,n¶a,-1 | --sort-field n | 0 | -1 are ordered as text
            """)
    void reportsInputAndOptionsThatDoNotFit(String sample, String options, int exitCode, String message)
            throws IOException {
        Result result = dryRun(sample, options);
        assertThat(result.err()).contains(expand(message));
        assertThat(result.code()).isEqualTo(exitCode);
    }

    @Test
    void aSingleYearLetterAcceptsOnlyFullYears() {
        Dates dates = Dates.of("'day' d/M/y");
        assertThat(dates.toJson("day 1/2/2024")).isEqualTo("\"2024-02-01\"");
        assertThat(dates.toJson("day 1/2/24")).isNull();
    }

    @Test
    void timesOfAnyPrecisionAreInOrderAsText() {
        assertThat(Stream.of("00", "00.0004", "00.25", "00.250001", "00.250001001", "01")
                        .map(seconds -> Dates.UNAMBIGUOUS.toJson("2024-02-08 19:00:" + seconds + "Z"))
                        .toList())
                .doesNotContainNull()
                .isSorted();
    }

    @Test
    void acceptsAnEmptyPartOfADynamoDbExport() throws IOException {
        assertThat(dryRun("", "--unwrap dynamodb").code()).isZero();
        assertThat(dryRun("", "").err()).contains("the input is empty");
    }

    @Test
    void aDryRunReportsRecordsThatAreTooLargeOrTooWide() throws IOException {
        assertThat(dryRun("id,n¶a," + "x".repeat(1 << 20), "").err()).contains("line 2: the value exceeds the default");
        assertThat(dryRun("id,n¶a," + "x".repeat(8 << 20), "").err()).contains("line 2: ", "no bucket stores");
        assertThat(dryRun("id,n¶a" + ",".repeat(100_000), "").err()).contains("more than 100000 cells");
    }
}
