"""The load of `bench/run tail` through the blocking client. `ProcessLoad.java` describes the arguments and output."""

import itertools
import random
import sys
import threading
import time

import urllib3

import gramme

THREADS = 64
endpoints, bucket_name, keys, value_bytes, rate = *sys.argv[1:3], *map(int, sys.argv[3:])
bucket = gramme.Client(endpoints).bucket(bucket_name, codec=gramme.BYTES)
value = random.randbytes(value_bytes)
numbers, lines, stopped = itertools.count(), [], threading.Event()
start, start_micros = time.monotonic(), time.time_ns() // 1000
urlopen = urllib3.HTTPConnectionPool.urlopen


def counted_urlopen(*args, **kwargs):
    lines.append(f"sent {time.time_ns() // 1000}")
    return urlopen(*args, **kwargs)


def work():
    for number in numbers:
        due = number / rate
        time.sleep(max(0, start + due - time.monotonic()))
        if stopped.is_set():
            return
        key, result = f"k{random.randrange(keys)}", "ok"
        try:
            bucket.get(key) if number % 2 else bucket.put(key, value)
        except gramme.GrammeError as error:
            print("python:", error, file=sys.stderr)
            result = "failed"
        lines.append(f"{result} {start_micros + int(due * 1e6)} {int((time.monotonic() - start - due) * 1e6)}")


urllib3.HTTPConnectionPool.urlopen = counted_urlopen
threads = [threading.Thread(target=work) for _ in range(THREADS)]
for thread in threads:
    thread.start()
sys.stdin.read()
stopped.set()
for thread in threads:
    thread.join()
print("\n".join(lines))
