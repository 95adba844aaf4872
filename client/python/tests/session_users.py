"""Keeps users logged in while each node of a local cluster is killed, restarted and paused in turn.

Usage: session_users.py GRAMME CLUSTER_DIRECTORY, with the nodes in GRAMME_ENDPOINTS.
"""

import logging
import os
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import django
from django.conf import settings
from django.http import JsonResponse
from django.test import Client
from django.urls import path

GRAMME, DIRECTORY = sys.argv[1], Path(sys.argv[2])
NODES = range(1, len(os.environ["GRAMME_ENDPOINTS"].split(",")) + 1)
USERS, REQUESTS_PER_PHASE, PHASE_SECONDS = 8, 10, 300


def log_in(request, name):
    request.session.cycle_key()
    request.session.update({"user": name, "visits": 0})
    return JsonResponse({})


def visit(request):
    request.session["visits"] = request.session.get("visits", 0) + 1
    return JsonResponse({"user": request.session.get("user"), "visits": request.session["visits"]})


urlpatterns = [path("login/<name>", log_in), path("visit", visit)]


class User:
    def __init__(self, name):
        self.name, self.browser = name, Client(raise_request_exception=False)
        self.visits = self.errors = 0
        assert any(self.browser.get(f"/login/{name}").status_code == 200 for _ in range(20)), f"{name} cannot log in"

    def visit(self):
        """A failed request may have counted, but no request may lose the login or an acknowledged visit."""
        response = self.browser.get("/visit")
        if response.status_code == 500:
            self.errors += 1
            assert not response.cookies, f"an error changed the cookie of {self.name}"
            return
        self.visits += 1
        body = response.json()
        assert body["user"] == self.name, f"{self.name} was logged out"
        assert self.visits <= body["visits"] <= self.visits + self.errors, f"{self.name} lost a visit"

    def browse(self, stop):
        while not stop.wait(0.1):
            self.visit()


def send(number, node):
    os.kill(int((DIRECTORY / f"n{node}" / "pid").read_text().split()[0]), number)


def run_faults(users, browsing):
    def await_phase(name, counter="visits", count=REQUESTS_PER_PHASE):
        goals, deadline = [getattr(user, counter) + count for user in users], time.monotonic() + PHASE_SECONDS
        while any(getattr(user, counter) < goal for user, goal in zip(users, goals, strict=True)):
            for each in browsing:
                if each.done():
                    each.result()
            assert time.monotonic() < deadline, f"the users made no progress: {name}"
            time.sleep(0.1)
        print(f"{name}: {sum(u.visits for u in users)} visits, {sum(u.errors for u in users)} errors", flush=True)

    def pause(nodes, *phase):
        try:
            for node in nodes:
                send(signal.SIGSTOP, node)
            await_phase(*phase)
        finally:
            for node in nodes:
                send(signal.SIGCONT, node)

    for node in NODES:
        send(signal.SIGKILL, node)
        await_phase(f"killed n{node}")
        subprocess.run([GRAMME, "-q", "local", "start", str(node), "--dir", DIRECTORY], check=True)
        await_phase(f"restarted n{node}")
        pause([node], f"paused n{node}")
        await_phase(f"resumed n{node}")
    pause(NODES[1:], "paused all nodes but one", "errors", 2)
    await_phase("resumed all nodes")


def main():
    settings.configure(
        SECRET_KEY="only-for-tests",
        ALLOWED_HOSTS=["testserver"],
        ROOT_URLCONF=__name__,
        MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
        SESSION_ENGINE="gramme.django.sessions",
    )
    django.setup()
    logging.disable(logging.ERROR)
    users, stop = [User(f"user-{number}") for number in range(USERS)], threading.Event()
    with ThreadPoolExecutor(USERS) as threads:
        browsing = [threads.submit(user.browse, stop) for user in users]
        try:
            run_faults(users, browsing)
        finally:
            stop.set()
    for each in browsing:
        each.result()


if __name__ == "__main__":
    main()
