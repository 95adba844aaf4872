"""Hooks, spans and the log of a failover."""

import pytest
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

import gramme


def test_hooks_and_spans_describe_a_call_and_its_attempts(node):
    node.respond = lambda _: (200, {}, 1) if node.requests[1:] else None
    provider, exporter, calls, attempts = TracerProvider(), InMemorySpanExporter(), [], []
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    tracer = provider.get_tracer("test")
    db = node.client(on_call=calls.append, on_attempt=attempts.append, tracer=tracer)
    with db, tracer.start_as_current_span("page"):
        db.bucket("my carts").put("secret", 1)

    assert [(each.status, each.error and each.error.type) for each in attempts] == [(None, "transport"), (200, None)]
    [call] = calls
    assert (call.operation, call.bucket, call.attempts, call.error) == ("PUT kv", "my carts", 2, None)
    first, second, whole, page = exporter.get_finished_spans()
    assert [first.parent, second.parent, whole.parent] == [whole.context, whole.context, page.context]
    assert (first.attributes["error.type"], whole.name) == ("transport", "PUT kv my carts")
    assert [each.headers["traceparent"] for each in node.requests] == [
        f"00-{page.context.trace_id:032x}-{span.context.span_id:016x}-01" for span in (first, second)
    ]
    assert "secret" not in first.to_json() + whole.to_json()


def test_failed_batch_is_one_call(node):
    node.respond, calls = lambda _: None, []
    with node.client(on_call=calls.append, max_attempts=2) as db, pytest.raises(gramme.TransportError):
        batch = db.batch()
        batch.get(db.bucket("b"), "k")
        batch.send()
    assert [(each.operation, each.attempts, each.error.type) for each in calls] == [("POST batch", 2, "transport")]


def test_failure_within_a_successful_response_is_reported(node):
    problem = {"type": "forbidden", "status": 403, "outcome": "none"}
    bodies = {"POST": {"results": [{"status": 403, "problem": problem}]}, "GET": {"type": "error", "problem": problem}}
    node.respond = lambda request: (200, {}, bodies[request.method])
    provider, exporter, calls = TracerProvider(), InMemorySpanExporter(), []
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    with node.client(on_call=calls.append, tracer=provider.get_tracer("test")) as db:
        batch = db.batch()
        batch.get(db.bucket("b"), "k")
        batch.send(raise_on_error=False)
        with pytest.raises(gramme.GrammeError):
            next(db.bucket("b").changes())

    failures = [(each.operation, each.error.type) for each in calls if each.error]
    assert failures == [("POST batch", "forbidden"), ("GET changes", "forbidden")]
    assert [each.name for each in exporter.get_finished_spans() if not each.status.is_ok] == [
        "POST batch",
        "GET changes b",
    ]


def test_exception_of_a_hook_does_not_fail_the_call(node, caplog):
    with node.client(on_call=lambda _: 1 / 0) as db:
        db.bucket("b").put("k", 1)
    assert "ZeroDivisionError" in caplog.text


def test_asynchronous_hook_is_refused():
    async def hook(report):
        pass

    with pytest.raises(TypeError, match="plain functions"):
        gramme.AsyncClient("localhost", on_call=hook)
