"""A round trip through a codec follows the documented conversions exactly, or the value is refused."""

import json
import math
import random
import struct
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum, IntEnum
from typing import Any, Literal, NewType
from uuid import UUID
from zoneinfo import ZoneInfo

import pydantic
import pytest

import gramme

CHARACTERS = 'a1"\\/\0\n\x7fé\u2028😀\ud83d\ude00'
NAMES = ["1", 1, "1.5", 1.5, "true", True, "null", None, "a", "\ud83d", IntEnum("Number", {"TWO": 2}).TWO, "2"]
Sku = NewType("Sku", str)


class RefusalError(Exception):
    pass


def text(source, characters=CHARACTERS):
    return "".join(source.choices(characters, k=source.randrange(4)))


def number(source):
    return struct.unpack("d", source.randbytes(8))[0]


def json_value(source, depth=3):
    def elements():
        return [json_value(source, depth - 1) for _ in range(source.randrange(4))]

    scalars = [
        lambda: text(source),
        lambda: number(source),
        lambda: source.getrandbits(source.randrange(1, 90)) - 1,
        lambda: source.choice([None, True, False, -0.0, 1.0] * 4 + [math.nan, math.inf, b"", {1}]),
    ]
    containers = [elements, lambda: tuple(elements()), lambda: {source.choice(NAMES): each for each in elements()}]
    return source.choice(scalars + 2 * containers if depth else scalars)()


def documented(value):
    """The naive model of the JSON codec."""
    if isinstance(value, dict):
        names = [name if isinstance(name, str) else json.dumps(name) for name in value]
        if len(set(names)) < len(names):
            raise RefusalError
        return dict(zip(names, map(documented, value.values()), strict=True))
    if isinstance(value, (list, tuple)):
        return list(map(documented, value))
    is_split = isinstance(value, str) and "\ud83d\ude00" in value
    if is_split or isinstance(value, (bytes, set)) or (isinstance(value, float) and not math.isfinite(value)):
        raise RefusalError
    return value


def test_json_round_trip_is_exact_or_refused():
    refused = 0
    for seed in range(3000):
        value = json_value(random.Random(seed))
        try:
            expected = documented(value)
        except RefusalError:
            refused += 1
            with pytest.raises((ValueError, TypeError)):
                gramme.JSON.encode(value)
        else:
            assert repr(gramme.JSON.decode(gramme.JSON.encode(value))) == repr(expected), seed
    assert 100 < refused < 1500


def test_text_and_bytes_round_trip_is_exact_or_refused():
    for seed in range(500):
        source = random.Random(seed)
        value, data = text(source, CHARACTERS + "\ufeff\r"), source.randbytes(seed % 9)
        assert gramme.BYTES.decode(gramme.BYTES.encode(data)) == data
        if "\ud83d" in value or "\ude00" in value:
            with pytest.raises(ValueError, match="surrogates"):
                gramme.TEXT.encode(value)
        else:
            assert gramme.TEXT.decode(gramme.TEXT.encode(value)) == value, seed


class Colour(Enum):
    RED = "red"
    TWO = 2


@dataclass(frozen=True)
class Point:
    x: int
    label: str | None = None


def moment(source):
    zone = source.choice([None, UTC, timezone(timedelta(minutes=-210))])
    return datetime(2026, 1, 1, tzinfo=zone) + timedelta(microseconds=source.getrandbits(45))


def typed(source, depth=2):
    """Returns a type, and a function that generates its values."""
    scalars = [
        (int, lambda: source.getrandbits(70) - 2**69),
        (float, lambda: source.uniform(-1, 1) * 10 ** source.randrange(-30, 30)),
        (bool, lambda: source.random() < 0.5),
        (str, lambda: text(source, CHARACTERS[:-2])),
        (Sku, lambda: text(source, "ab")),
        (Literal["a", 1], lambda: source.choice(["a", 1])),
        (Decimal, lambda: Decimal(f"{source.getrandbits(120)}e-{source.randrange(40)}")),
        (UUID, lambda: UUID(int=source.getrandbits(128))),
        (datetime, lambda: moment(source)),
        (date, lambda: moment(source).date()),
        (time, lambda: moment(source).time()),
        (Colour, lambda: source.choice(list(Colour))),
        (Point, lambda: Point(source.randrange(9), source.choice([None, ""]))),
    ]
    if not depth:
        return source.choice(scalars)
    (inner, make), (scalar, make_scalar) = typed(source, depth - 1), source.choice(scalars)

    def several(function):
        return [function() for _ in range(source.randrange(4))]

    return source.choice(
        [
            (inner, make),
            (inner | None, lambda: source.choice([None, make()])),
            (list[inner], lambda: several(make)),
            (tuple[inner, ...], lambda: tuple(several(make))),
            (tuple[inner, scalar], lambda: (make(), make_scalar())),
            (frozenset[scalar], lambda: frozenset(several(make_scalar))),
            (dict[int, inner], lambda: dict(enumerate(several(make), -1))),
            (dict[UUID, inner], lambda: {UUID(int=at): each for at, each in enumerate(several(make))}),
        ]
    )


def model_of(kind, hint):
    if kind == "pydantic":
        return pydantic.create_model("Model", field=(hint, ...))
    return make_dataclass("Model", [("field", hint)])


@pytest.mark.parametrize("kind", ["dataclass", "pydantic"])
def test_model_round_trip_is_exact(kind):
    for seed in range(200):
        hint, make = typed(random.Random(seed))
        model = model_of(kind, hint)
        codec, value = gramme.model_codec(model), model(field=make())
        read = codec.decode(codec.encode(value))
        assert (read, type(read.field)) == (value, type(value.field)), seed


@pytest.mark.parametrize(
    ("kind", "hint", "value", "message"),
    [
        ("dataclass", Any, (1, 2), "Model.field, of the type tuple"),
        ("dataclass", dict, {42: 1}, "Model.field, of the type dict"),
        ("dataclass", dict[int | str, int], {42: 1, "42": 2}, "same name in JSON"),
        ("dataclass", str | Decimal, Decimal(1), "of the type Decimal"),
        ("dataclass", list[int], ["1"], "Model.field.0 is declared as int"),
        ("dataclass", Point, make_dataclass("Point3", [("z", int, 0)], bases=(Point,), frozen=True)(1), "type Point3"),
        ("dataclass", float, math.nan, "not JSON compliant"),
        ("pydantic", float | None, math.inf, "of the type float"),
        ("pydantic", pydantic.SecretStr, "secret", "of the type SecretStr"),
        ("pydantic", dict[int | str, int], {42: 1, "42": 2}, "of the type dict"),
    ],
)
def test_model_that_would_change_is_refused(kind, hint, value, message):
    model = model_of(kind, hint)
    with pytest.raises(ValueError, match=message):
        gramme.model_codec(model).encode(model(field=value))


def test_names_that_collide_inside_a_frozendict_are_refused():
    with pytest.raises(ValueError, match="same name in JSON"):
        gramme.JSON.encode([frozendict(x=frozendict({1: "a", "1": "b"}))])


type Tags = list[str]


@pytest.mark.parametrize(("hint", "value"), [(Tags, ["a"]), (frozendict[int, Decimal], frozendict({1: Decimal(2)}))])
def test_dataclass_restores_a_type_alias_and_a_frozendict(hint, value):
    model = model_of("dataclass", hint)
    codec = gramme.model_codec(model)
    read = codec.decode(codec.encode(model(field=value))).field
    assert (read, type(read)) == (value, type(value))


def test_dataclass_reads_what_other_languages_write():
    @dataclass
    class Payment:
        amount: Decimal
        at: datetime
        rate: float
        notes: list[str] = field(default_factory=list)

    codec = gramme.model_codec(Payment)
    read = codec.decode(b'{"amount":12345678901234567890.10,"at":"2026-01-01T00:00:00Z","rate":2,"unknown":1}')
    assert read == Payment(Decimal("12345678901234567890.10"), datetime(2026, 1, 1, tzinfo=UTC), 2)
    with pytest.raises(ValueError, match=r"Payment cannot be created.*amount"):
        codec.decode(b"{}")


@pytest.mark.parametrize("kind", ["dataclass", "pydantic"])
def test_model_is_read_after_a_byte_order_mark(kind):
    assert gramme.model_codec(model_of(kind, int)).decode('{"field":1}'.encode("utf-8-sig")).field == 1


@pytest.mark.parametrize(("alias", "name"), [("serialization_alias", "title"), ("validation_alias", "heading")])
@pytest.mark.parametrize("default", [..., "a", "other"])
def test_field_with_an_alias_for_one_direction_is_stored_under_the_name_that_is_read(alias, name, default):
    title, views = pydantic.Field(default, **{alias: "heading"}), pydantic.Field(alias="viewCount")
    inner = pydantic.create_model("Inner", title=(str, title), views=(int, views))
    model = model_of("pydantic", dict[int, pydantic.RootModel[list[inner]]])
    stored = {"field": {"7": [{name: "a", "viewCount": 1}]}}
    codec, value = gramme.model_codec(model), model(**stored)
    assert json.loads(codec.encode(value)) == stored
    assert codec.decode(codec.encode(value)) == value


def test_refusal_names_a_field_that_is_read_only_from_a_path():
    title = pydantic.Field(validation_alias=pydantic.AliasPath("headings", 0))
    model = model_of("pydantic", list[pydantic.create_model("Inner", title=(str, title))])
    with pytest.raises(ValueError, match=r"Inner\.title is read only from a path.*`AliasChoices`"):
        gramme.model_codec(model).encode(model(field=[{"headings": ["a"]}]))


@pytest.mark.parametrize("kind", ["dataclass", "pydantic"])
@pytest.mark.parametrize(("fold", "offset"), [(0, "+02:00"), (1, "+01:00")])
def test_model_stores_a_time_of_the_hour_that_a_zone_repeats(kind, fold, offset):
    model = make_dataclass("M", [("at", datetime)]) if kind == "dataclass" else pydantic.create_model("M", at=datetime)
    at = datetime(2026, 10, 25, 2, 30, fold=fold, tzinfo=ZoneInfo("Europe/Berlin"))
    assert json.loads(gramme.model_codec(model).encode(model(at=at))) == {"at": "2026-10-25T02:30:00" + offset}


class Keyring(pydantic.BaseModel):
    keys: list[str]


class Tags(pydantic.RootModel[list[str]]):
    def __iter__(self):
        return iter(self.root)


@pytest.mark.parametrize("value", [Keyring(keys=["a"]), Tags(["red"])])
def test_model_may_have_the_members_of_a_collection(value):
    codec = gramme.model_codec(type(value))
    assert codec.decode(codec.encode(value)) == value
