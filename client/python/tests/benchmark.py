"""Compares the client with its bare HTTP library, which sends equivalent requests to the same nodes."""

import argparse
import asyncio
import itertools
import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

import aiohttp
import urllib3

import gramme

BUCKET, VALUE = "ycsb", b"x" * 100
KEYS = [f"python-{number}" for number in range(1000)]
ENDPOINTS = os.environ["GRAMME_ENDPOINTS"].split(",")
HEADERS = {"Authorization": "Bearer " + os.environ["GRAMME_TOKEN"]} if "GRAMME_TOKEN" in os.environ else {}
TIMEOUT = 10
keys = itertools.cycle(KEYS)


def bare_request(method):
    target = f"/v1/kv/{BUCKET}/{next(keys)}?timeout={TIMEOUT}s"
    if method == "GET":
        return target + "&encoding=base64", None, HEADERS
    return (
        target,
        VALUE,
        {**HEADERS, "Idempotency-Key": os.urandom(16).hex(), "Content-Type": gramme.BYTES.content_type},
    )


def client_call(db, method):
    bucket = db.bucket(BUCKET, gramme.BYTES)
    return (lambda: bucket.get(next(keys))) if method == "GET" else (lambda: bucket.put(next(keys), VALUE))


async def run_threads(call, callers, end):
    def work(_):
        count = 0
        while time.perf_counter() < end:
            call()
            count += 1
        return count

    with ThreadPoolExecutor(callers) as threads:
        return sum(threads.map(work, range(callers)))


async def run_tasks(call, callers, end):
    async def work():
        count = 0
        while time.perf_counter() < end:
            await call()
            count += 1
        return count

    return sum(await asyncio.gather(*(work() for _ in range(callers))))


async def compare(label, run, calls, callers, args):
    """Prints medians over pairs of turns, whose order alternates."""

    async def turn(call, seconds):
        started, cpu = time.perf_counter(), time.process_time()
        count = await run(call, callers, started + seconds)
        return count / (time.perf_counter() - started), (time.process_time() - cpu) / count * 1e6

    for call in calls:
        await turn(call, args.warm / 2)
    bare, client = turns = [], []
    for number in range(args.rounds):
        for side in (0, 1) if number % 2 else (1, 0):
            turns[side].append(await turn(calls[side], args.millis / 1000))
    ratio = statistics.median(ours[0] / theirs[0] for theirs, ours in zip(bare, client, strict=True))
    medians = [f"{statistics.median(each[column] for each in side):,.0f}" for column in (0, 1) for side in turns]
    print(f"| {label} | {callers} | {ratio:.2f} |", " | ".join(medians), "|", flush=True)


async def main(args):
    pools = itertools.cycle([urllib3.connection_from_url(url, maxsize=32) for url in ENDPOINTS])
    urls = itertools.cycle(ENDPOINTS)
    options = {"timeout": TIMEOUT, "attempt_timeout": TIMEOUT}
    db, async_db = gramme.Client.from_env(**options), gramme.AsyncClient.from_env(**options)
    session = aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(total=TIMEOUT))
    db.bucket(BUCKET).configure(siblings="lww")
    batch = db.batch()
    for key in KEYS:
        batch.put(db.bucket(BUCKET, gramme.BYTES), key, VALUE)
    batch.send()

    def with_urllib3(method):
        response = next(pools).urlopen(method, *bare_request(method), retries=False, timeout=TIMEOUT)
        assert response.status < 300, response.data

    async def with_aiohttp(method):
        target, body, headers = bare_request(method)
        response = await session.request(method, next(urls) + target, data=body, headers=headers)
        data = await response.read()
        assert response.status < 300, data

    print(f"urllib3 {urllib3.__version__}, aiohttp {aiohttp.__version__}, {len(VALUE)}-byte values\n")
    print("| requests | callers | ratio | bare, op/s | client, op/s | bare, CPU µs | client, CPU µs |")
    print("|---" * 7 + "|")
    modes = [("asyncio", run_tasks, with_aiohttp, async_db), ("blocking", run_threads, with_urllib3, db)]
    for (mode, run, bare, client), method, callers in itertools.product(modes, ("GET", "PUT"), (16, 1)):
        calls = (lambda bare=bare, method=method: bare(method)), client_call(client, method)
        await compare(f"{mode} {method.lower()}", run, calls, callers, args)
    await session.close()
    await async_db.close()
    db.close()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="bench/run python", description=__doc__)
    parser.add_argument("--warm", type=float, default=4, help="seconds of warm-up for each row")
    parser.add_argument("--rounds", type=int, default=11, help="pairs of turns for each row")
    parser.add_argument("--millis", type=int, default=300, help="the length of a turn")
    asyncio.run(main(parser.parse_args()))
