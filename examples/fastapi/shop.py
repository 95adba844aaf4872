"""A shop with a cart, a checkout under a lock, and a paged list of orders. It has no authentication.

pip install './client/python[asyncio]' fastapi uvicorn
GRAMME_ENDPOINTS=localhost:7070 uvicorn --app-dir examples/fastapi shop:app
"""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from typing import Annotated

from fastapi import BackgroundTasks, Depends, FastAPI, HTTPException, Query, Request
from fastapi.responses import JSONResponse
from pydantic import BaseModel, Field

import gramme


class Line(BaseModel):
    sku: str = Field(min_length=1, max_length=64)
    quantity: int = Field(gt=0, le=1000)


class Cart(BaseModel):
    items: dict[str, int] = {}


class Order(BaseModel):
    number: int
    user: str
    items: dict[str, int]
    placed: datetime


class Orders(BaseModel):
    orders: list[Order]
    next: str | None


class Store:
    def __init__(self, db: gramme.AsyncClient, name: str) -> None:
        self.db, self.name = db, name
        self.carts = db.bucket(f"{name}-carts", gramme.model_codec(Cart))
        self.orders = db.bucket(f"{name}-orders", gramme.model_codec(Order))
        self.orders_by_user = self.orders.index("by-user")
        self.numbers = db.strong(name)
        self.audit = db.bucket(f"{name}-audit", gramme.TEXT)


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    async with gramme.AsyncClient.from_env() as db:
        store = app.state.store = Store(db, os.environ.get("SHOP_NAME", "shop"))
        await store.carts.configure(siblings="merge")
        await store.orders_by_user.create("/user", "/number")
        await store.orders_by_user.wait_until_ready()
        yield


async def store_of(request: Request) -> Store:
    store: Store = request.app.state.store
    return store


app = FastAPI(lifespan=lifespan)
Shop = Annotated[Store, Depends(store_of)]


@app.exception_handler(gramme.GrammeError)
async def report(_: Request, error: gramme.GrammeError) -> JSONResponse:
    status = {gramme.InvalidRequestError: 400, gramme.LockHeldError: 409}.get(type(error), 503)
    return JSONResponse({"error": error.type, "outcome": error.outcome}, status)


@app.get("/health")
async def health(shop: Shop) -> gramme.Health:
    return await shop.db.health()


def without_zeros(cart: Cart) -> Cart:
    return Cart(items={sku: quantity for sku, quantity in cart.items.items() if quantity > 0})


def contents(entry: gramme.Entry[Cart]) -> dict[str, int]:
    return without_zeros(entry.value or Cart()).items


@app.post("/users/{user}/cart")
async def add_to_cart(shop: Shop, user: str, line: Line) -> dict[str, int]:
    """Each article is a counter, so concurrent additions all count."""
    return contents(await shop.carts.patch_and_get(user, inc={gramme.path("items", line.sku): line.quantity}))


@app.post("/users/{user}/orders", status_code=201)
async def check_out(shop: Shop, user: str, tasks: BackgroundTasks) -> Order:
    """The lock turns a double click into one order. Articles that are added meanwhile stay in the cart."""
    async with shop.db.lock(shop.name, f"checkout:{user}", ttl=30, wait=10):
        if not (items := contents(await shop.carts.get(user))):
            raise HTTPException(409, "the cart is empty")
        number = await shop.numbers.add("orders")
        order = Order(number=number, user=user, items=items, placed=datetime.now(UTC))
        await shop.orders.put(str(number), order)
        await shop.carts.patch(user, inc={gramme.path("items", sku): -quantity for sku, quantity in items.items()})
    tasks.add_task(shop.audit.put, str(number), f"{user} checked out")
    # A counter at zero still counts towards the document's limit of fields.
    tasks.add_task(shop.carts.update, user, without_zeros)
    return order


@app.get("/users/{user}/orders")
async def list_orders(
    shop: Shop, user: str, cursor: str | None = None, limit: Annotated[int, Query(gt=0, le=100)] = 20
) -> Orders:
    page = await shop.orders_by_user.find(user, reverse=True, cursor=cursor, limit=limit).page()
    return Orders(orders=[row.value for row in page.items if row.value], next=page.next)
