"""The classes of the errors that problem documents become."""

import pytest

import gramme
from gramme._errors import from_problem


@pytest.mark.parametrize(
    ("status", "name"),
    [(409, "quota-exceeded"), (403, "bucket-closed"), (403, "bucket-protected"), (410, "bucket-dropped")],
)
def test_a_buckets_refusal_is_an_invalid_request(status: int, name: str) -> None:
    error = from_problem({"type": f"https://gramme.io/problems/{name}", "outcome": "none"}, status)
    assert (type(error), error.type, error.retryable) == (gramme.InvalidRequestError, name, False)
