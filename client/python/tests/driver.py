"""The driver of the conformance suite: `driver.py [--asyncio]`.

Each operation is a coroutine. In the blocking mode it has a thread of its own, and never suspends.
"""

import asyncio
import inspect
import json
import logging
import os
import sys
import threading
import traceback
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).parents[1] / "src"))
import gramme

ASYNCIO = "--asyncio" in sys.argv
LATIN_1 = gramme.Codec(lambda text: text.encode("latin-1"), lambda data: data.decode("latin-1"))
OPERATIONS, clients, sessions, handles, tasks = {}, {}, {}, {}, {}
output, environment = threading.Lock(), threading.Lock()


def serves(*names):
    def register(function):
        OPERATIONS.update(dict.fromkeys(names, function))
        return function

    return register


async def done(result):
    return await result if inspect.isawaitable(result) else result


async def collect(iterator):
    return [element async for element in iterator] if ASYNCIO else list(iterator)


def name(value):
    return {"$bytes": value.decode("latin-1")} if isinstance(value, bytes) else value


def siblings(entry):
    return {"values": entry.values, "context": entry.context}


def written(result):
    return {"context": result.context, "version": result.version, "etag": result.etag}


class Call(dict):
    def __getattr__(self, member):
        return self.get(member)

    def seconds(self, member):
        return self[member] / 1000 if member in self else None

    @property
    def db(self):
        return clients[self.client]

    @property
    def store(self):
        family = self.op.partition(".")[0]
        if family == "strong":
            return self.db.strong(self.bucket, LATIN_1)
        bucket = self.db.bucket(
            self.bucket,
            gramme.JSON if family in ("json", "doc", "index") else LATIN_1,
            resolve=(lambda values: "+".join(sorted(values))) if self.resolve else None,
            session=sessions[self.client] if self.session else None,
        )
        return bucket.items(self.key) if family == "item" else bucket

    @property
    def name(self):
        return self.get("sort", self.key)


@serves("open")
async def open_client(c):
    timeouts = {"timeout": c.seconds("timeoutMillis"), "attempt_timeout": c.seconds("attemptTimeoutMillis")}
    kind = gramme.AsyncClient if ASYNCIO else gramme.Client
    options = {"ca": c.ca, "behind_proxy": "--behind-proxy" in sys.argv, "hedging": bool(c.hedging), **timeouts}
    options["zone"] = c.zone
    if c.tokenFile:
        with environment, mock.patch.dict(os.environ, GRAMME_TOKEN="", GRAMME_TOKEN_FILE=c.tokenFile):
            clients[c.client] = kind.from_env(c.endpoints, **options)
    else:
        clients[c.client] = kind(c.endpoints, token=c.token, **options)
    sessions[c.client] = gramme.Session()


@serves("close")
async def close(c):
    await done(c.db.close())


@serves("cancel")
async def cancel(c):
    tasks[c.call].cancel()


@serves("get", "json.get", "doc.get")
async def get(c):
    return (await done(c.store.get(c.key))).value


@serves("siblings", "item.siblings")
async def get_siblings(c):
    return siblings(await done(c.store.get(c.name)))


@serves("put", "item.put", "doc.put")
async def put(c):
    return written(await done(c.store.put(c.name, c.value, context=c.context, ttl=c.seconds("ttlMillis"))))


@serves("delete", "item.delete", "doc.delete")
async def delete(c):
    await done(c.store.delete(c.name, context=c.context, force=c.op == "doc.delete"))


@serves("update", "strong.update")
async def update(c):
    return await done(c.store.update(c.key, lambda value: value + c.append, default=""))


@serves("json.update", "doc.update")
async def update_fields(c):
    await done(c.store.update(c.key, lambda value: value | c.fields, default={}))


@serves("doc.patch")
async def patch(c):
    await done(c.store.patch(c.key, **{m: c[m] for m in ("inc", "set", "add", "remove", "unset") if m in c}))


@serves("keys")
async def keys(c):
    return [name(key) for key in await collect(c.store.keys(prefix=c.prefix or "", page_size=c.pageSize))]


@serves("count")
async def count(c):
    return vars(await done(c.store.count(prefix=c.prefix or "")))


@serves("clear")
async def clear(c):
    return await done(c.store.clear(prefix=c.prefix) if c.prefix else c.store.clear())


@serves("batch")
async def send_batch(c):
    batch, bucket = c.db.batch(), c.store
    for each in map(Call, c.operations):
        if each.op == "siblings":
            batch.get(bucket, each.key)
        elif each.op == "put":
            batch.put(bucket, each.key, each.value, context=each.context)
        else:
            batch.delete(bucket, each.key, context=each.context)
    return [
        {"error": describe(result.error)}
        if result.error
        else {"ok": (siblings if isinstance(result.value, gramme.Entry) else written)(result.value)}
        for result in await done(batch.send(raise_on_error=False))
    ]


@serves("item.range")
async def item_range(c):
    items = c.store.range(start=c.get("from", ""), stop=c.to or "", reverse=bool(c.reverse), page_size=c.pageSize)
    return [{"sort": name(item.sort), "values": item.values} for item in await collect(items)]


@serves("index.create")
async def create_index(c):
    await done(c.store.index(c.index).create(*c.fields))
    await done(c.store.index(c.index).wait_until_ready())


@serves("index.find")
async def find(c):
    rows = c.store.index(c.index).find(*c.equal, start=c.get("from"), stop=c.to, page_size=c.pageSize)
    return [{"key": row.key, "term": row.term, "value": row.value} for row in await collect(rows)]


@serves("index.drop")
async def drop_index(c):
    await done(c.store.index(c.index).drop())


@serves("strong.get")
async def strong_get(c):
    entry = await done(c.store.get(c.key))
    return {"value": entry.value, "version": entry.version, "etag": entry.etag} if entry else None


@serves("strong.put", "strong.create")
async def strong_put(c):
    result = c.store.put(c.key, c.value, if_match=c.ifMatch, if_absent=c.op == "strong.create", fence=c.fence)
    return written(await done(result))


@serves("strong.delete")
async def strong_delete(c):
    await done(c.store.delete(c.key))


@serves("strong.add")
async def add(c):
    return await done(c.store.add(c.key, c.amount))


@serves("lock.acquire")
async def acquire(c):
    lock = c.db.lock(c.bucket, c.key, ttl=c.seconds("ttlMillis"), wait=c.seconds("waitMillis"))
    handles[c.handle] = await done(lock.acquire())
    return {"token": handles[c.handle].token}


@serves("lock.valid")
async def valid(c):
    return handles[c.handle].valid


@serves("lock.lost")
async def lost(c):
    if not await done(handles[c.handle].wait_lost()):
        raise RuntimeError("the lease was released")


@serves("lock.release")
async def release(c):
    await done(handles[c.handle].release())


@serves("watch")
async def watch(c):
    handles[c.handle] = c.store.watch(c.key)


@serves("feed")
async def feed(c):
    handles[c.handle] = c.store.changes(
        cursor=c.cursor, start=c.get("from", "now"), prefix=c.prefix or "", heartbeat=c.seconds("heartbeatMillis")
    )


@serves("next")
async def next_element(c):
    element = await anext(handles[c.handle]) if ASYNCIO else next(handles[c.handle])
    if isinstance(element, gramme.Entry):
        return element.values
    changes = [{"key": change.key, "sort": change.sort, "values": change.values} for change in element.changes]
    return {"changes": changes, "cursor": element.cursor, "synced": element.synced}


def describe(error):
    if isinstance(error, gramme.GrammeError):
        return {"type": error.type, "outcome": error.outcome, "code": error.code, "message": str(error)}
    if isinstance(error, asyncio.CancelledError):
        return {"type": "cancelled"}
    kind = "argument" if type(error) in (ValueError, TypeError) else type(error).__name__
    return {"type": kind, "message": "".join(traceback.format_exception(error))}


def tag_integers(value):
    if isinstance(value, dict):
        return {member: tag_integers(each) for member, each in value.items()}
    if isinstance(value, list):
        return [tag_integers(each) for each in value]
    return {"$int": str(value)} if isinstance(value, int) and abs(value) >= 2**53 else value


def respond(message):
    with output:
        print(json.dumps(tag_integers(message)), flush=True)


async def serve(call):
    try:
        respond({"id": call.id, "ok": await OPERATIONS[call.op](call)})
    except (Exception, asyncio.CancelledError) as error:
        respond({"id": call.id, "error": describe(error)})


def start_task(call):
    tasks[call.id] = asyncio.create_task(serve(call))


def main():
    logging.getLogger("gramme").setLevel(logging.ERROR)
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    capabilities = ["dot-names", "unsent", "discovery", *(["cancel"] if ASYNCIO else [])]
    respond({"name": "python-asyncio" if ASYNCIO else "python-blocking", "capabilities": capabilities})
    for line in sys.stdin.buffer:
        call = Call(json.loads(line, object_hook=lambda each: int(each["$int"]) if "$int" in each else each))
        if ASYNCIO:
            loop.call_soon_threadsafe(start_task, call)
        else:
            threading.Thread(target=next, args=(serve(call).__await__(), None), daemon=True).start()
    os._exit(0)


if __name__ == "__main__":
    main()
