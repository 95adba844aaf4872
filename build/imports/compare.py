"""Fills a table in each of five programs, exports and imports it, and compares every cell. build/try-imports runs it.

Usage: compare.py GRAMME SEED DIRECTORY
"""

import json
import os
import random
import re
import shlex
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

Cell = str | int | float | None
Row = dict[str, Cell]

GUIDE = Path(__file__).resolve().parents[2] / "docs/how-to/load-data.md"
COLUMNS = "--columns id,code,n,price,note"
# By default, MariaDB's client replaces the characters that take four bytes with question marks.
UTF8 = "--default-character-set=utf8mb4"
ROWS = 300
PIECES = [*"a7 \t\n\r\"'\\,;|#=é東😀\x1b\u00a0\u2028", "  ", "\r\n", "\\N", "\\n", "\\.", '\\"', "C:\\temp"]
NOTES = [None, "", " ", "NULL", "\\N", "NA", "007", "true", '"quoted"', '""', "end\\", "end\r", "# note", "a\tb\nc\td"]
INTEGERS = [None, 0, -1, 2**53 + 1, 2**63 - 1, 1 - 2**63]
HINT = re.compile(r"^(?:!|next:) .*?\bpass (--dialect \w+(?: --null \w+ --no-quotes)?|--[a-z-]+)", re.MULTILINE)

PANDAS_TABLE = """
import json, pandas
rows = json.load(open("rows.json"))
types = {"id": "string", "code": "string", "n": "Int64", "price": "float64", "note": "string"}
df = pandas.DataFrame({name: pandas.Series([row[name] for row in rows], dtype=types[name]) for name in types})
"""


@dataclass(frozen=True)
class DefaultExport:
    """An export without options for Gramme. `as_null` is a text that the program itself writes like a null."""

    program: str
    command: str
    file: str
    options: str = ""
    as_null: str | None = None


DEFAULT_EXPORTS = [
    DefaultExport("PostgreSQL", "psql -c 'COPY t TO STDOUT' > pg.txt", "pg.txt", COLUMNS),
    DefaultExport("PostgreSQL", "psql -c 'COPY t TO STDOUT (FORMAT csv, HEADER)' > pg.csv", "pg.csv"),
    DefaultExport("MariaDB", "mariadb shop -e \"SELECT * FROM t INTO OUTFILE '$PWD/my.txt'\"", "my.txt", COLUMNS),
    DefaultExport("MariaDB", f"mariadb shop {UTF8} -B -e 'SELECT * FROM t' > my.tsv", "my.tsv", as_null="NULL"),
    DefaultExport("SQLite", "sqlite3 -csv -header shop.db 'SELECT * FROM t' > lite.csv", "lite.csv"),
    DefaultExport("DuckDB", "COPY t TO 'duck.csv'", "duck.csv"),
    DefaultExport("pandas", "df.to_csv('pandas.csv')", "pandas.csv", as_null=""),
]


def run(*command: str, stdin: str = "", check: bool = True) -> subprocess.CompletedProcess[str]:
    result = subprocess.run(command, input=stdin, capture_output=True, encoding="utf-8", timeout=600, check=False)
    if check and result.returncode != 0:
        sys.exit(f"failed: {shlex.join(command)}\n{result.stderr}")
    return result


def execute(program: str, command: str) -> None:
    """Runs SQL in DuckDB, Python with the table `df` for pandas, and otherwise a shell command."""
    if program == "DuckDB":
        run(
            sys.executable,
            "-c",
            "import duckdb, sys; duckdb.connect('shop.duckdb').sql(sys.stdin.read())",
            stdin=command,
        )
    elif program == "pandas":
        run(sys.executable, "-c", PANDAS_TABLE + command)
    else:
        run("sh", "-ec", command)


def generate(seed: int) -> list[Row]:
    """The column `code` is text that looks like numbers. An id has its row's position before any awkward text."""
    rng = random.Random(seed)

    def text() -> str:
        return "".join(rng.choices(PIECES, k=rng.randrange(5)))

    notes = NOTES + [text() for _ in range(ROWS - len(NOTES))]
    rng.shuffle(notes)
    return [
        {
            "id": f"k{i}_{text()}",
            "code": str(rng.randrange(1000, 9999)),
            "n": rng.choice([*INTEGERS, rng.randrange(-(2**62), 2**62)]),
            "price": rng.choice([None, rng.randrange(-9999, 9999) / 8]),
            "note": note,
        }
        for i, note in enumerate(notes)
    ]


def table_sql(rows: list[Row], from_hex: str) -> str:
    """Text is written in hexadecimal, so that no program's rules for quoting affect the expected values."""

    def literal(cell: Cell) -> str:
        return "NULL" if cell is None else from_hex.format(cell.encode().hex()) if isinstance(cell, str) else str(cell)

    values = ",".join(f"({','.join(map(literal, row.values()))})" for row in rows)
    return (
        "DROP TABLE IF EXISTS t; CREATE TABLE t (id TEXT, code TEXT, n BIGINT, price DOUBLE PRECISION, note TEXT);"
        f" INSERT INTO t VALUES {values};"
    )


def fill(rows: list[Row]) -> None:
    run("psql", "-v", "ON_ERROR_STOP=1", stdin=table_sql(rows, "convert_from(decode('{}', 'hex'), 'UTF8')"))
    run("mariadb", "shop", stdin=table_sql(rows, "x'{}'"))
    run("sqlite3", "-bail", "shop.db", stdin=table_sql(rows, "CAST(x'{}' AS TEXT)"))
    execute("DuckDB", table_sql(rows, "decode(unhex('{}'))"))
    Path("rows.json").write_text(json.dumps(rows))


@dataclass(frozen=True)
class Comparison:
    gramme: str
    seed: int
    rows: list[Row]

    def load(self, name: str, arguments: list[str], expected: Callable[[Row], Row]) -> int:
        """Imports a file, requires the summary to count exactly the cells that differ, and returns their number."""
        bucket = re.sub(r"\W+", "-", f"{name}-{self.seed}")
        result = run(self.gramme, "import", *arguments, "--bucket", bucket, "-o", "json", "--timeout", "60s")
        summary = json.loads(result.stdout)
        stored: dict[int, Row] = {}
        for line in run(self.gramme, "export", bucket, "--timeout", "60s").stdout.split("\n")[:-1]:
            entry = json.loads(line)
            (sibling,) = entry["siblings"]
            if entry["key"] != sibling["value"]["id"]:
                sys.exit(f"{name}, seed {self.seed}: the key is not the id: {line}")
            stored[int(entry["key"][1:].split("_")[0])] = sibling["value"]
        if summary["lines"] != ROWS or [list(stored.get(i, {})) for i in range(ROWS)] != [list(self.rows[0])] * ROWS:
            sys.exit(f"{name}, seed {self.seed}: other rows or columns were stored: {summary}")
        changes = [
            (cell, stored[i][column])
            for i, row in enumerate(self.rows)
            for column, cell in expected(row).items()
            if cell != stored[i][column]
        ]
        if len(changes) != summary["changedCells"]:
            sys.exit(f"{name}, seed {self.seed}: {len(changes)} cells differ, such as {changes[:5]}: {summary}")
        print(f"seed {self.seed}, {name}: {len(changes)} cells changed and counted", flush=True)
        return len(changes)

    def require_exact(self, name: str, arguments: list[str], expected: Callable[[Row], Row]) -> None:
        if self.load(name, arguments, expected) > 0:
            sys.exit(f"{name}, seed {self.seed}: the import is not exact")

    def follow_guide(self, program: str) -> None:
        pattern = rf"^\| {program}[^|]* \| `(.+)` \| `gramme import (.+) --bucket t (.+)` \|$"
        ((export, file, options),) = re.findall(pattern, GUIDE.read_text(), re.MULTILINE)
        Path(file).unlink(missing_ok=True)
        execute(program, export)
        self.require_exact(f"the guide's commands for {program}", [file, *shlex.split(options)], dict)

    def follow_hint(self, export: DefaultExport) -> None:
        def expected(row: Row) -> Row:
            # A table has no types, so a column of digits becomes numeric.
            return {
                **row,
                "code": int(str(row["code"])),
                "note": None if row["note"] == export.as_null else row["note"],
            }

        execute(export.program, export.command)
        arguments = [export.file, "--key-field", "id", *export.options.split()]
        hint = HINT.search(run(self.gramme, "import", *arguments, "--bucket", "t", "--dry-run", check=False).stderr)
        arguments += hint[1].split() if hint else []
        name = f"{export.file} with {hint[1] if hint else 'no hint'}"
        if self.load(name, arguments, expected) > 0:
            self.require_exact(f"{name} and --exact", [*arguments, "--exact"], expected)


def main(gramme: str, seed: int, directory: str) -> None:
    os.chdir(directory)
    comparison = Comparison(gramme, seed, generate(seed))
    fill(comparison.rows)
    for program in dict.fromkeys(export.program for export in DEFAULT_EXPORTS):
        comparison.follow_guide(program)
    for export in DEFAULT_EXPORTS:
        comparison.follow_hint(export)


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), sys.argv[3])
