package io.gramme.cli.importer;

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
 * Tests that the files of programs are read as they were written, and that a hint fits its file. ` stands for ", ¶ for
 * LF, ↵ for CR, and · for a space.
 */
@Tag("full")
class DatabaseExportTest {
    @TempDir
    Path dir;

    /** The key field is id, unless the options name the keys. */
    private Result dryRun(String sample, String options) throws IOException {
        Path file = Files.writeString(dir.resolve("data"), expand(sample));
        List<String> args = new ArrayList<>(List.of("import", file.toString(), "--dry-run", "--bucket=b"));
        boolean hasKeys = options.contains("--key-field") || options.contains("--row-numbers");
        args.addAll(ShellWords.of((options + (hasKeys ? "" : " --key-field id")).strip()));
        return InProcessCli.run(args);
    }

    private static String expand(String sample) {
        return sample.replace('`', '"').replace('¶', '\n').replace('↵', '\r').replace('·', ' ');
    }

    private void assertRecords(String sample, String options, String records) throws IOException {
        Result result = dryRun(sample, options);
        assertThat(result.out()).as(result.err()).isEqualTo(expand(records) + "\n");
        assertThat(result.err()).doesNotContain("! ", "cells changed");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            1\t··x·¶2\t¶3\t\\N¶4\t·¶ | --dialect mysql --columns id,v | b/1  {`id`:1,`v`:`··x·`}¶b/2  {`id`:2,`v`:``}¶b/3  {`id`:3,`v`:null}¶b/4  {`id`:4,`v`:`·`}
            1\t`x`¶2\t`y¶3\tz¶ | --dialect mysql --columns id,v | b/1  {`id`:1,`v`:`\\`x\\``}¶b/2  {`id`:2,`v`:`\\`y`}¶b/3  {`id`:3,`v`:`z`}
            id\tv↵¶1\tx↵¶2\ty↵¶ | --dialect mysql | b/1  {`id`:1,`v`:`x`}¶b/2  {`id`:2,`v`:`y`}
            id,v,n↵¶1,`a¶``b``¶c`,5↵¶ | --exact | b/1  {`id`:1,`v`:`a\\n\\`b\\`\\nc`,`n`:5}
            1,`a\\¶b¶c¶d`,5↵¶ | --dialect mysql --columns id,v,n | b/1  {`id`:1,`v`:`a\\nb\\nc\\nd`,`n`:5}
            1\tAnn\\¶Main St, 4\\¶Bath, UK\\¶EU, 5¶ | --dialect mysql --columns id,v | b/1  {`id`:1,`v`:`Ann\\nMain St, 4\\nBath, UK\\nEU, 5`}
            1\ta,b¶2\tc,d¶ | --dialect postgres --columns id,v | b/1  {`id`:1,`v`:`a,b`}¶b/2  {`id`:2,`v`:`c,d`}
            id#v#n↵¶1#`a¶b`#5↵¶ | --exact --separator '#' | b/1  {`id`:1,`v`:`a\\nb`,`n`:5}
            id,v↵¶1,C:\\↵¶2,x↵¶ | --exact | b/1  {`id`:1,`v`:`C:\\\\`}¶b/2  {`id`:2,`v`:`x`}
            id,v¶`a`,`x`↵¶`b`,`y`↵¶ | --dialect mysql | b/a  {`id`:`a`,`v`:`x`}¶b/b  {`id`:`b`,`v`:`y`}
            id,v¶1,NULL¶2,¶3,`NULL`¶ | --exact --null NULL | b/1  {`id`:1,`v`:null}¶b/2  {`id`:2,`v`:``}¶b/3  {`id`:3,`v`:`NULL`}
            id\tv¶1\t`{``a``:``x\\ny``}`¶ | ~~ | b/1  {`id`:1,`v`:`{\\`a\\`:\\`x\\\\ny\\`}`}
            1,`·x`¶2,``¶3,\\N¶ | --dialect mysql --columns id,v | b/1  {`id`:1,`v`:`·x`}¶b/2  {`id`:2,`v`:``}¶b/3  {`id`:3,`v`:null}
            a\t1.200¶Total\t2.500¶ | --dialect mysql --columns id,v | b/a  {`id`:`a`,`v`:1.200}¶b/Total  {`id`:`Total`,`v`:2.500}
            1\t7¶2\t¶ | --dialect mysql --columns id,v --type v=number | b/1  {`id`:1,`v`:7}¶b/2  {`id`:2,`v`:null}
            id,v¶1,·x·¶2,``¶3,¶ | --dialect dsbulk | b/1  {`id`:1,`v`:`·x·`}¶b/2  {`id`:2,`v`:``}¶b/3  {`id`:3,`v`:null}
            id,v↵¶1,·x·↵¶2,↵¶ | --dialect cqlsh | b/1  {`id`:1,`v`:`·x·`}¶b/2  {`id`:2,`v`:null}
            1\t`a\\r\\nb`¶2\t\\\\N¶3\t\\N¶4\t¶ | --dialect postgres --columns id,v | b/1  {`id`:1,`v`:`\\`a\\r\\nb\\``}¶b/2  {`id`:2,`v`:`\\\\N`}¶b/3  {`id`:3,`v`:null}¶b/4  {`id`:4,`v`:``}
            \\N\t\\N¶\t¶x\ty¶ | --dialect postgres --columns a,b --row-numbers | b/1  {`a`:null,`b`:null}¶b/2  {`a`:``,`b`:``}¶b/3  {`a`:`x`,`b`:`y`}
            id,v¶ann,·x·¶ann·,``¶·,¶ | --exact | b/ann  {`id`:`ann`,`v`:`·x·`}¶b/ann·  {`id`:`ann·`,`v`:``}¶b/·  {`id`:`·`,`v`:null}
            id,v↵1,`x¶y`↵2,z↵ | --exact | b/1  {`id`:1,`v`:`x\\ny`}¶b/2  {`id`:2,`v`:`z`}
            id\tv↵1\tx↵ | --dialect mysql | b/1  {`id`:1,`v`:`x`}
            id,v¶1,\tx¶,¶··¶2,y¶ | --exact | b/1  {`id`:1,`v`:`\\tx`}¶b/2  {`id`:2,`v`:`y`}
            a,b¶x,1¶,¶¶y,2¶ | --exact --row-numbers | b/1  {`a`:`x`,`b`:1}¶b/2  {`a`:null,`b`:null}¶b/3  {`a`:`y`,`b`:2}
            id\tv¶1\tC:\\temp¶2\tC:\\Users¶ | ~~ | b/1  {`id`:1,`v`:`C:\\\\temp`}¶b/2  {`id`:2,`v`:`C:\\\\Users`}
            id,v¶1,C:\\temp¶ | ~~ | b/1  {`id`:1,`v`:`C:\\\\temp`}
            id,v¶#fff,white¶#000,black¶ | ~~ | b/#fff  {`id`:`#fff`,`v`:`white`}¶b/#000  {`id`:`#000`,`v`:`black`}
            // `a,b¶id,v¶a,`x¶// y`¶// z¶/b,w | --comment // | b/a  {`id`:`a`,`v`:`x\\n// y`}¶b//b  {`id`:`/b`,`v`:`w`}
            """)
    void keepsEveryCell(String sample, String options, String records) throws IOException {
        assertRecords(sample, options, records);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            id,v¶1,·x¶2,``¶3,¶4,`·y`¶5,·¶6·,z | ~~ | 4
            id,v,w¶1,·x,·y¶2,``,z | --skip-column w --quoted-text | 1
            """)
    void theSummaryCountsChangedCells(String sample, String options, int count) throws IOException {
        assertThat(dryRun(sample, options).err()).contains("; " + count + " cells changed, which --exact keeps");
        assertThat(dryRun(sample, options + " -o json").out()).contains("\"changedCells\" : " + count);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            id\tv¶1\ta\\nb¶2\tC:\\\\temp¶ | ~~ | --dialect postgres | b/1  {`id`:1,`v`:`a\\nb`}¶b/2  {`id`:2,`v`:`C:\\\\temp`}
            id\tv¶1\ta\\tb¶2\t\\N¶ | --null '\\N' | --dialect postgres | b/1  {`id`:1,`v`:`a\\tb`}¶b/2  {`id`:2,`v`:null}
            id\tv¶1\t`a¶2\t\\N¶ | ~~ | --dialect postgres | b/1  {`id`:1,`v`:`\\`a`}¶b/2  {`id`:2,`v`:null}
            id\tv\tw¶1\ta↵\\nb\tx¶2\tc\ty¶ | ~~ | --dialect mysql | b/1  {`id`:1,`v`:`a\\r\\nb`,`w`:`x`}¶b/2  {`id`:2,`v`:`c`,`w`:`y`}
            id\tv¶1\ta\\nb¶2\tNULL¶ | ~~ | --dialect mysql --null NULL --no-quotes | b/1  {`id`:1,`v`:`a\\nb`}¶b/2  {`id`:2,`v`:null}
            id,v¶#1 mug,x¶pen,y¶# 2 rows¶ | ~~ | --comment '# ' | b/#1 mug  {`id`:`#1 mug`,`v`:`x`}¶b/pen  {`id`:`pen`,`v`:`y`}
            {`a`:{`1`:7,`2`:8},`b`:{`1`:5,`2`:6}} | ~~ | --members id | b/a  {`id`:`a`,`1`:7,`2`:8}¶b/b  {`id`:`b`,`1`:5,`2`:6}
            id,v¶#fff,white¶red,red¶# 2 rows¶ | ~~ | --comment '# ' | b/#fff  {`id`:`#fff`,`v`:`white`}¶b/red  {`id`:`red`,`v`:`red`}
            id,v¶1,`Main St¶Mons, BE`¶2,x¶ | --exact | --type v=text | b/1  {`id`:1,`v`:`Main St\\nMons, BE`}¶b/2  {`id`:2,`v`:`x`}
            {`p`:[1,2],`q`:[3,4]} | ~~ | --members id | b/p  {`id`:`p`,`value`:[1,2]}¶b/q  {`id`:`q`,`value`:[3,4]}
            id,v,w¶1,a↵b,x¶2,c,y¶ | ~~ | --exact | b/1  {`id`:1,`v`:`a\\rb`,`w`:`x`}¶b/2  {`id`:2,`v`:`c`,`w`:`y`}
            ~# Zones¶#¶#id\tv¶BE\tx¶# `more¶FR\ty¶~ | --columns id,v | --comment '#' | b/BE  {`id`:`BE`,`v`:`x`}¶b/FR  {`id`:`FR`,`v`:`y`}
            ~# Zones¶Code,Town¶BE,Mons¶~ | --row-numbers | --comment '#' | b/1  {`Code`:`BE`,`Town`:`Mons`}
            id,v¶a,x¶# one, two¶b,y¶ | ~~ | --comment '#' | b/a  {`id`:`a`,`v`:`x`}¶b/b  {`id`:`b`,`v`:`y`}
            {`log`:[{`text`:`a long line`},{`text`:`another`}],`rows`:[{`id`:1}]} | ~~ | --array /rows | b/1  {`id`:1}
            {`sizes`:{`a`:{`n`:1},`b`:{`n`:2}},`page`:{`rows`:[{`id`:1}]}} | ~~ | --array /page/rows | b/1  {`id`:1}
            {`schema`:{`fields`:[{`name`:`n`,`type`:`integer`}]},`data`:[{`n`:1}]} | --row-numbers | --array /data | b/1  {`n`:1}
            {`p`:{`id`:1,`member`:true},`q`:{`id`:2}} | ~~ | --members member_ | b/1  {`member_`:`p`,`id`:1,`member`:true}¶b/2  {`member_`:`q`,`id`:2}
            {`p`:[1],`q`:[2,3]} | ~~ | --members id | b/p  {`id`:`p`,`value`:[1]}¶b/q  {`id`:`q`,`value`:[2,3]}
            """)
    void theFirstHintGivesTheRecords(String sample, String options, String hint, String records) throws IOException {
        String messages = dryRun(sample, options).err();
        assertThat(messages.replace("pass --columns NAME", "").replaceFirst("(?s).*?pass ", ""))
                .startsWith(hint + " ");
        assertThat(messages).doesNotContain("--short-rows");
        assertRecords(sample, options + " " + hint, records);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", quoteCharacter = '~', textBlock = """
            {`columns`:[`id`,`v`],`index`:[0],`data`:[[1,`x`]]} | ~~ | one object per record | --members
            {`columns`:[`id`,`v`],`index`:[0],`data`:[[1,`x`]]} | --row-numbers | one object per record | --members
            {`id`:{`0`:1,`1`:2},`v`:{`0`:`x`,`1`:`y`}} | ~~ | one object per record | JSON Pointer
            {`id`:{`0`:1,`1`:2},`v`:{`0`:`x`,`1`:`y`}} | --row-numbers | one object per record | --members
            {`id`:[1,2],`v`:[`x`,`y`]} | ~~ | one object per record | --members
            id,v¶1,`a\\¶b`¶ | ~~ | or --dialect mysql | cells changed
            ~# Teams¶#,team,n¶1,x,7¶~ | --row-numbers | --comment '# ' | --comment '#'
            {`a`:{`1`:7,`2`:8},`b`:{`1`:5,`2`:6}} | ~~ | one object per record | JSON Pointer
            id,n¶1,5¶2,NA¶3,¶4,6¶ | --exact | --null n=NA --null n= makes it numeric | --null NA
            id,v,w¶1,`a¶## Steps`,x¶2,b¶ | ~~ | pass --short-rows | --comment
            id,v¶#fff,white¶red,red¶ | --comment '#' | line 2: a comment that looks like a record | cells changed
            id,v¶1,`a\\nb`¶2,`C:\\\\temp`¶ | ~~ | as in CSV, or --dialect mysql | cells changed
            id,v¶1,\\N¶ | ~~ | --exact --null '\\N' | cells changed
            {`log`:[{`text`:`a`}]} | ~~ | name a field | --array
            {`p`:{`id`:1}} | --members id | --members member | remove one
            id,v,w¶1,a¶b,x¶2,c,y¶ | ~~ | line break | pass --short-rows
            id,v¶1,a¶b¶2,c¶ | ~~ | line break | pass --short-rows
            id,v,w¶1,C:\\¶2,\\d,y¶3,z¶ | ~~ | pass --short-rows | --dialect
            ~# Zones¶id,v¶1,x,y¶~ | ~~ | name the column | --comment
            id,v¶1,`a,b`¶ | --dialect postgres | --exact | would be imported
            id\tv¶1\tC:\\dir¶ | --dialect postgres | --dialect none | cells changed
            a,b¶x,1¶,¶y,2¶ | --row-numbers | --exact | cells changed
            id,v¶1,x | --comment= | --comment | would be imported
            """)
    void offersNoHintThatStoresOtherRecords(String sample, String options, String expected, String unexpected)
            throws IOException {
        assertThat(dryRun(sample, options).err()).contains(expected).doesNotContain(unexpected);
    }

    /** The file may also mix two kinds of line ends. */
    @ParameterizedTest
    @CsvSource({"--dialect mysql", "--exact"})
    void keepsACarriageReturnAtTheEndOfARowWithAWarning(String option) throws IOException {
        Result result = dryRun("id\tv¶1\tx↵¶2\ty↵¶3\tz↵¶", option);
        assertThat(result.out()).startsWith(expand("b/1  {`id`:1,`v`:`x\\r`}"));
        assertThat(result.err()).contains("! line 2: ", "carriage return");
    }

    @Test
    void triesADialectOnTheWholeFile() throws IOException {
        String rows = "a\tb¶" + "x\ty¶".repeat(100_000) + "x\ta\\nb¶";
        assertThat(dryRun(rows, "--row-numbers").err()).contains("! line 100002: ", "PostgreSQL");
        assertThat(dryRun(rows + "x\tC:\\dir¶", "--row-numbers").err()).doesNotContain("--dialect");
    }

    @Test
    void findsTheHeaderBelowManyComments() throws IOException {
        Result result = dryRun("# a note↵¶".repeat(1_000) + "id,v↵¶1,x↵¶# end", "--comment '#'");
        assertThat(result.out()).isEqualTo(expand("b/1  {`id`:1,`v`:`x`}¶"));
        assertThat(result.err()).contains("header at line 1001");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " | ", textBlock = """
            `ttl`:`100y` | 1
            `ttl`:`7321d` | 1
            `ttl`:`0s` | 1
            `ttl`:`60` | 1
            `expires`:`9999-12-31T00:00:00Z` | 1
            `ttl`:`7320d` | 0
            `expires`:`2001-01-01T00:00:00Z` | 0
            """)
    void checksALifetimeBeforeTheFirstWrite(String lifetime, int exitCode) throws IOException {
        Path file = Files.writeString(dir.resolve("data"), expand("{`key`:`k`,`text`:`v`," + lifetime + "}"));
        Result result = InProcessCli.run(List.of("import", file.toString(), "--dry-run", "--bucket=b"));
        assertThat(result.code()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.err().contains("20 years")).isEqualTo(exitCode == 1);
    }
}
