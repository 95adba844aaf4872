// An Express application with sessions, for the tests of the store.
import {once} from "node:events";
import {promisify} from "node:util";
import express from "express";
import session from "express-session";

export const HOUR = 3_600_000;

/**
 * Serves one route, which runs the action that the request names and returns the session's attributes. `visit` sends a
 * request with a user's cookie, and returns its status and those attributes.
 */
export async function startApplication(store, options = {}) {
  const actions = new Map();
  let lastId = 0;
  // In this environment, Express does not log errors.
  const app = express().set("env", "test");
  app.use(
    session({store, secret: "test", resave: false, saveUninitialized: false, cookie: {maxAge: HOUR}, ...options}),
  );
  app.get("/:id", async (request, response) => {
    await actions.get(request.params.id)(request.session, request);
    if (!response.headersSent) {
      response.json({...request.session, cookie: undefined});
    }
  });
  app.use((error, _request, response, next) =>
    response.headersSent ? next() : response.status(500).json(error.type ?? error.message),
  );
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    async visit(user, action = () => {}) {
      const id = String(++lastId);
      actions.set(id, action);
      const response = await fetch(`http://127.0.0.1:${server.address().port}/${id}`, {
        headers: {cookie: user.cookie ?? ""},
      });
      user.cookie = response.headers.get("set-cookie")?.split(";")[0] ?? user.cookie;
      const body = await response.json();
      actions.delete(id);
      return [response.status, body];
    },
    /** Logs in, follows the redirect as soon as its headers arrive, and returns the user that the next page finds. */
    async logIn(name) {
      const id = String(++lastId);
      actions.set(id, (session, request) => ((session.user = name), request.res.redirect("/home")));
      const response = await fetch(`http://127.0.0.1:${server.address().port}/${id}`, {redirect: "manual"});
      const user = {cookie: response.headers.get("set-cookie").split(";")[0]};
      const [, page] = await this.visit(user, (session) => (session.hasVisited = true));
      await response.arrayBuffer();
      return page.user;
    },
    close: () => server.close().closeAllConnections(),
  };
}

/** Calls a method that takes a callback. */
export const call = (object, method, ...values) => promisify(object[method]).call(object, ...values);
