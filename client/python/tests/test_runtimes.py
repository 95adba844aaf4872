"""Forks, event loops, cancellation and the HTTP libraries, on a fake node."""

import asyncio
import gc
import multiprocessing
import ssl
import subprocess
import sys
import threading
from collections import OrderedDict
from concurrent.futures import ThreadPoolExecutor

import pytest
import trustme

import gramme

both_modes = pytest.mark.parametrize("kind", [gramme.Client, gramme.AsyncClient])


def finish(result):
    return asyncio.run(result) if asyncio.iscoroutine(result) else result


def in_child(function):
    child = multiprocessing.get_context("fork").Process(target=function)
    child.start()
    child.join(60)
    child.kill()
    assert child.exitcode == 0


def sender(request):
    return request.headers["Gramme-Sequence"].partition(":")[0]


def test_forked_child_has_its_own_connections_and_senders(node):
    with node.client() as db:

        def patch():
            db.bucket("b").patch("k", inc={"/n": 1})

        patch()
        in_child(patch)
        patch()
    before, child, after = node.requests
    assert before.port == after.port != child.port
    assert sender(before) == sender(after) != sender(child)


def test_forked_child_leaves_the_connections_of_an_event_loop_alone(node):
    db = node.client(gramme.AsyncClient)

    async def patch():
        await db.bucket("b").patch("k", inc={"/n": 1})

    def child_main():
        asyncio.run(patch())
        gc.collect()

    loop = asyncio.new_event_loop()
    loop.run_until_complete(patch())
    in_child(child_main)
    loop.run_until_complete(patch())
    loop.run_until_complete(db.close())
    loop.close()
    before, child, after = node.requests
    assert before.port == after.port != child.port
    assert sender(before) == sender(after) != sender(child)


def test_forked_child_neither_holds_nor_releases_a_lease(node):
    with node.client() as db:
        lease = db.lock("b", "job", ttl=3600).acquire()

        def child_main():
            assert not lease.valid
            assert lease.wait_lost()
            lease.release()
            db.close()

        in_child(child_main)
        assert lease.valid
        assert "DELETE" not in [request.method for request in node.requests]
    assert node.requests[-1].method == "DELETE"
    assert not lease.valid


def test_forked_child_can_use_a_session_that_another_thread_was_changing(node):
    entered, gate, session = threading.Event(), threading.Event(), gramme.Session()

    class Stalling(OrderedDict):
        def move_to_end(self, key):
            if not entered.is_set():
                entered.set()
                gate.wait()

    session._contexts = Stalling()
    node.respond = lambda request: (200, {"Gramme-Context": "c"}, 1)
    with node.client() as db, ThreadPoolExecutor() as threads:
        bucket = db.bucket("b", session=session)
        threads.submit(bucket.get, "k")
        try:
            assert entered.wait(60)
            in_child(lambda: bucket.get("k"))
        finally:
            gate.set()


def test_async_client_serves_several_event_loops_and_leaks_no_connection(node):
    bucket = node.client(gramme.AsyncClient).bucket("b")
    for _ in range(3):
        assert asyncio.run(bucket.get("k"))
    del bucket
    gc.collect()


def test_lease_is_lost_when_its_event_loop_ends(node):
    lease = asyncio.run(node.client(gramme.AsyncClient).lock("b", "job", ttl=3600).acquire())
    assert not lease.valid


def test_cancelled_patches_retire_their_senders_and_exhaust_no_pool(node):
    arrived, gate = threading.Semaphore(0), threading.Event()

    def stall(request):
        arrived.release()
        gate.wait(60)
        return 200, {}, None

    async def main():
        async with node.client(gramme.AsyncClient) as db:
            for _ in range(110):
                task = asyncio.create_task(db.bucket("b").patch("k", inc={"/n": 1}))
                assert await asyncio.to_thread(arrived.acquire, timeout=60)
                task.cancel()
                with pytest.raises(asyncio.CancelledError):
                    await task
            gate.set()
            await db.bucket("b").patch("k", inc={"/n": 1})

    node.respond = stall
    asyncio.run(main())
    assert len({sender(request) for request in node.requests}) == 111


@both_modes
def test_library_does_not_resend_on_a_reused_connection(node, kind):
    async def main():
        db = node.client(kind, max_attempts=1)
        for call in (lambda: db.bucket("b").get("k"), lambda: db.bucket("b").put("k", 1)):
            result = call()
            if asyncio.iscoroutine(result):
                await result

    node.respond = lambda request: (200, {}, 1) if request.method == "GET" else None
    with pytest.raises(gramme.TransportError) as failure:
        asyncio.run(main())
    assert failure.value.outcome == "unknown"
    assert [request.method for request in node.requests] == ["GET", "PUT"]


@both_modes
def test_ignores_proxy_variables(node, kind, monkeypatch):
    monkeypatch.setenv("http_proxy", f"http://{node.address}")
    monkeypatch.setenv("no_proxy", "")
    db = node.client(kind)
    finish(db.bucket("b").get("k"))
    finish(db.close())
    assert node.requests[0].target.startswith("/v1/kv/b/k?")


@both_modes
def test_presents_its_certificate(node, kind, tmp_path):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    authority = trustme.CA()
    authority.issue_cert("127.0.0.1").configure_cert(context)
    authority.configure_trust(context)
    context.verify_mode = ssl.CERT_REQUIRED
    node.socket = context.wrap_socket(node.socket, server_side=True)
    ca, cert, key = tmp_path / "ca.crt", tmp_path / "client.crt", tmp_path / "client.key"
    identity = authority.issue_cert("client")
    identity.cert_chain_pems[0].write_to_path(cert)
    identity.private_key_pem.write_to_path(key)
    ca.write_bytes("\ufeff# é\r\n".encode() + authority.cert_pem.bytes().replace(b"\n", b"\r\n"))
    with pytest.raises(gramme.TransportError):
        finish(node.client(kind, ca=ca, max_attempts=1).bucket("b").get("k"))
    db = node.client(kind, ca=ca, cert=cert, key=key)
    assert finish(db.bucket("b").get("k"))
    finish(db.close())


@both_modes
def test_trusts_only_the_given_authority_although_it_declares_no_key_usage(node, kind, tmp_path):
    for name in ("ca", "other"):
        command = f"openssl req -x509 -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.crt -subj /CN={name}"
        subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    authority = trustme.CA.from_pem((tmp_path / "ca.crt").read_bytes(), (tmp_path / "ca.key").read_bytes())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    authority.issue_cert("127.0.0.1").configure_cert(context)
    node.socket = context.wrap_socket(node.socket, server_side=True)
    with pytest.raises(gramme.TransportError, match="CERTIFICATE_VERIFY_FAILED"):
        finish(node.client(kind, ca=tmp_path / "other.crt", max_attempts=1).bucket("b").get("k"))
    db = node.client(kind, ca=tmp_path / "ca.crt")
    assert finish(db.bucket("b").get("k"))
    finish(db.close())


@both_modes
def test_closed_client_sends_nothing(node, kind):
    db = node.client(kind)
    finish(db.close())
    with pytest.raises(gramme.GrammeError, match=r"^closed:"):
        finish(db.bucket("b").put("k", 1))
    assert not node.requests


def test_lock_rejects_the_with_statement_of_the_other_mode(node):
    async def main():
        with pytest.raises(TypeError, match="use `async with`"), node.client(gramme.AsyncClient).lock("b", "job"):
            pass
        with node.client() as db, pytest.raises(TypeError, match="use `with`"):
            async with db.lock("b", "job"):
                pass

    asyncio.run(main())
    assert not node.requests


def test_only_the_async_client_needs_aiohttp():
    program = "import sys; sys.modules['aiohttp'] = None; import gramme; gramme.Client('h'); gramme.AsyncClient('h')"
    result = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)
    assert "ImportError: AsyncClient needs aiohttp" in result.stderr
