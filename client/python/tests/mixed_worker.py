"""The Python workers of build/try-clients, which describes their output and the arguments that follow the mode."""

import asyncio
import multiprocessing
import signal
import sys
import time
from pathlib import Path

import gramme

MODE, DIRECTORY, ROUNDS, INCREMENTS = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])


def is_paused(round_number):
    return (DIRECTORY / f"pause-{round_number}").exists()


def record(name, value, token):
    with (DIRECTORY / f"python-{name}.writes").open("a") as writes:
        writes.write(f"{value} {token}\n")


def run_rounds(db, name, round_numbers):
    documents, numbers = db.bucket("documents"), db.strong("numbers")
    for round_number in round_numbers:
        while is_paused(round_number):
            time.sleep(0.05)
        for _ in range(INCREMENTS):
            documents.patch("counter", inc={"/count": 1})
            numbers.add("counter", 1)
        with db.lock("locks", "shared", ttl=60, wait=300) as lease:
            entry = numbers.get("locked")
            value = (entry.value if entry else 0) + 1
            numbers.put("locked", value, fence=lease.token)
        record(name, value, lease.token)


def exit_if_any_failed(children):
    if any(child.exitcode for child in children):
        sys.exit("a forked child failed")


def run_with_children():
    """Forks after the first round, so that the children inherit a client with senders and open connections."""
    with gramme.Client.from_env() as db:
        run_rounds(db, "parent", range(1))
        fork = multiprocessing.get_context("fork")
        children = [
            fork.Process(target=run_rounds, args=(db, name, range(ROUNDS)), daemon=True)
            for name in ("child-1", "child-2")
        ]
        # The script would otherwise wait for a failed child's rounds until its time limit.
        signal.signal(signal.SIGCHLD, lambda *_: exit_if_any_failed(children))
        for child in children:
            child.start()
        run_rounds(db, "parent", range(1, ROUNDS))
        for child in children:
            child.join()
    exit_if_any_failed(children)


async def run_with_asyncio():
    async with gramme.AsyncClient.from_env() as db:
        documents, numbers = db.bucket("documents"), db.strong("numbers")
        for round_number in range(ROUNDS):
            while is_paused(round_number):  # noqa: ASYNC110 - another process ends the pause
                await asyncio.sleep(0.05)
            for _ in range(INCREMENTS):
                await asyncio.gather(documents.patch("counter", inc={"/count": 1}), numbers.add("counter", 1))
            async with db.lock("locks", "shared", ttl=60, wait=300) as lease:
                entry = await numbers.get("locked")
                value = (entry.value if entry else 0) + 1
                await numbers.put("locked", value, fence=lease.token)
            record("asyncio", value, lease.token)


if MODE == "asyncio":
    asyncio.run(run_with_asyncio())
else:
    run_with_children()
