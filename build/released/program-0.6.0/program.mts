// Uses the APIs that release 0.6.0 added to the TypeScript client. Throws if the client behaves differently.
import {promisify} from "node:util";
import {Gramme, path, stringifyJson} from "gramme-client";
import {GrammeStore} from "gramme-client/express-session";

const name = `run-${crypto.randomUUID()}`;
const db = Gramme.fromEnv({hedging: false});

function expect(actual: unknown, expected: unknown): void {
  if (stringifyJson(actual) !== stringifyJson(expected)) {
    throw new Error(stringifyJson({actual, expected}));
  }
}

expect((await db.health()).alive > 0, true);

const polls = db.bucket(name);
await polls.configure({siblings: "merge"});
const poll = await polls.patchAndGet("1", {set: {"/city": "Ghent"}, inc: {[path("votes", "yes/no")]: 1}});
expect(poll.value, {city: "Ghent", votes: {"yes/no": 1}});
await polls.patch("2", {set: {"/city": "GHENT"}});
const byCity = polls.index("by-city");
await byCity.create(["/city"], {ignoreCase: true});
await byCity.ready();
expect(await byCity.count({equal: ["ghent"]}), 2);
await byCity.drop();

const store = new GrammeStore(db, {bucket: `${name}-sessions`, ttlMs: 3_600_000});
const load = promisify(store.get.bind(store));
const session = {cookie: {originalMaxAge: null}, user: "ann"};
await promisify(store.set.bind(store))("id", session);
expect(((await load("id")) as typeof session).user, "ann");
await promisify(store.destroy.bind(store))("id");
expect(await load("id"), null);
await db.close();
