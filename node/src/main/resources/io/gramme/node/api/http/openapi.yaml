openapi: 3.1.0
info:
  title: Gramme
  version: "1"
  summary: The HTTP API of a Gramme node, for data and administration.
  description: |
    A node listens on two ports. The data port (7070) serves the operations tagged `values`, `collections`, `changes`,
    `strong`, `locks`, `buckets` and `ring`; the admin port (7071) serves those tagged `health` and `operations`. Configure a
    generated client with the address of the port that it needs. Any node accepts requests for any key.

    Buckets, keys and sort keys are path segments, which the node percent-decodes once into bytes. `.`, `..`, `%2F` and bytes
    that are not valid UTF-8 are ordinary keys. In JSON, a key appears as `key`, or as `keyBase64` if it is not valid UTF-8;
    a sort key appears as `sort` or `sortBase64`. In a query parameter, `+` means a space, so send a plus sign as `%2B`.

    A collection is the items that share a bucket and a key, ordered by their sort keys. `/v1/items`, `/v1/count`,
    `/v1/clear`, `/v1/changes` and `sort` in batches need feature level 4. Below it, they respond with 409 `older-members`.

    In a bucket with `siblings: merge`, every plain key and item is a document: JSON whose concurrent changes are merged by
    field. `PATCH` changes it, and every read returns one value of type `application/json`. The setting and `PATCH` need
    feature level 4 too.

    A strong key is linearizable, and available while a majority of its owners responds. It is independent of the plain key
    of the same name. `/v1/strong`, `/v1/locks` and `strong` in batches respond with 409 `older-members` below feature level
    4, and then with 409 `strong-disabled` until you run `gramme cluster enable strong`. They reject quorum parameters and
    contexts. Of a bucket's settings, only `ttl` (not for locks), `maxValueBytes` and the objectives apply. Versions and
    fencing tokens are positive 63-bit numbers, which JSON carries as decimal strings.

    A bucket that has reached its `quota` refuses every change that enlarges a key, with 409 `quota-exceeded`. Requests for
    the keys of a closed bucket get 403 `bucket-closed`, and those of a dropped one 410 `bucket-dropped`; their feeds end
    likewise. A bucket that exceeds its `share` of a node gets 503 `overloaded` with the code `bucket-share`.

    You can administer all nodes through one admin port. Its routes accept the parameter `node`, which selects the target
    node, and the response header `Gramme-Node` names the node that responded. `/v1/ring` also returns this header.

    The admin port serves the web console at `/ui/`. It therefore also serves `/v1/kv`, `/v1/items`, `/v1/strong`,
    `/v1/locks`, `/v1/indexes`, `/v1/find`, `/v1/count`, `/v1/clear`, `/v1/changes`, `/v1/buckets` and `/v1/locate`, with the
    same behaviour and access tokens as the data port. With `/v1/ring` and `/v1/batch`, which it serves as well, one
    forwarded port is enough for every command of the CLI.

    Every response carries `Gramme-Request-Id`, the API's level in `Gramme-Api` (1, since release 0.5.0), and a suggested
    `Gramme-Since` for the next strong change. `docs/reference/client-rules.md` has the rules for a correct client.

    Any change, on either port, that cannot start within its timeout fails with 504 `quorum-timeout` and the outcome `none`.
    To keep an abandoned attempt from running later, a client can set an earlier start time in `Gramme-Start-By`. It computes
    that time from the node's clock, which responses report in `Gramme-Clock`. Every change accepts it from feature level
    7 on. Below that level, older nodes accept a start time only on a single write of a plain key, item or document.

    `/v1/ring` returns the cluster's id in `Gramme-Cluster`. A client sends that id with its requests, so that it notices if an
    address leads to another cluster: a data request with a different id fails with 421 `wrong-cluster`, even before
    authentication. To check a node without sending a token, send the id with `OPTIONS /v1/ring`, which returns it if it
    matches.

    If a request has a `Gramme-Timing` header with any value, the response's `Server-Timing` header breaks down the latency
    by replica. Nodes that export traces honour `traceparent` (W3C Trace Context).

    Every error response is a problem document (RFC 9457). Its `type` ends in the name of a section of
    `docs/reference/problems/README.md`, and its `outcome` states whether a write may have been applied.

    Reads on the data port return `Cache-Control: no-cache`, so a cache may store them but must revalidate with
    `If-None-Match` each time. Values that expire, change feeds and reads on the admin port return `no-store`. Conditions
    ignore the `W/` or the suffix such as `-gzip` that a compressing proxy adds to an ETag. `OPTIONS` returns `Allow`, and for
    a key or item `Accept-Patch`. An unsupported header that would change the meaning of a write is rejected with
    `unsupported-header`, which names the header.

    If a node has a certificate, both ports use HTTPS and reject plain HTTP with 400 (`https-required`). If it requires
    client certificates, it rejects a request without one with 401, except for the health checks, the version and this
    document.

    The build replays the `x-examples` of every operation against a live cluster, in file order, so the examples show actual
    behaviour. `${name}` stands for a header or field saved from an earlier response. `x-elsewhere` names the test that
    covers the statuses that a single request cannot trigger.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7070
    description: "Data: values, collections, change feeds, strong keys, locks, buckets, ring."
  - url: http://127.0.0.1:7071
    description: "Administration: health, operations."
tags:
  - {name: values, description: Keys and their values.}
  - {name: collections, description: "Items that share a key, ordered by sort key."}
  - {name: changes, description: The change feed of a bucket.}
  - {name: strong, description: "Linearizable keys, with compare-and-set and atomic add."}
  - {name: locks, description: Leases with fencing tokens.}
  - {name: buckets, description: Bucket settings.}
  - {name: indexes, description: Secondary indexes on JSON fields.}
  - {name: ring, description: The placement of keys on nodes.}
  - {name: health, description: Endpoints for supervisors and monitoring.}
  - {name: operations, description: Cluster administration and diagnostics.}
security:
  - {}
  - token: []

paths:
  /v1/kv/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    put:
      tags: [values]
      operationId: put
      summary: Stores a value.
      description: |
        Replaces exactly the versions that `Gramme-Context` covers. A write without a context replaces nothing and becomes a
        sibling of the existing values. The coordinator responds once W distinct nodes have fsynced the write.

        Preconditions are evaluated against a quorum read. While a node fails, two competing writes can both pass and become
        siblings. In an `lww` or merge bucket only one can, and it needs a majority of the owners.

        In a bucket with `siblings: merge`, the body must be JSON, whatever its `Content-Type`, and may have no metadata. It
        replaces the document and its expiry time. Without a context, it replaces what a read at R returns.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/ttl"
        - $ref: "#/components/parameters/returnbody"
        - $ref: "#/components/parameters/siblings"
        - $ref: "#/components/parameters/oversize"
        - $ref: "#/components/parameters/context"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/idempotencyKey"
        - $ref: "#/components/parameters/writeRepeat"
        - $ref: "#/components/parameters/startBy"
        - $ref: "#/components/parameters/meta"
        - $ref: "#/components/parameters/encoding"
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "408": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "417": {$ref: "#/components/responses/Problem"}
        "428": {$ref: "#/components/responses/Problem"}
        "431": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
        # Always listed last, because generated clients accept only the first type with json in its name.
        "300": {$ref: "#/components/responses/Siblings"}
      x-elsewhere: {statuses: ["501"], test: HttpSemanticsIT}
      x-examples:
        - {path: /v1/kv/cart/alice, headers: {Content-Type: application/json}, body: '{"items":["a"]}', status: 204, save: {first: Gramme-Context, firstTag: ETag}}
        - {path: "/v1/kv/cart/alice?returnbody=true", headers: {Content-Type: text/plain, Gramme-Context: "${first}"}, body: hello, status: 200, type: text/plain, save: {second: Gramme-Context}}
        - {path: "/v1/kv/cart/alice?returnbody=true", body: a blind write, status: 300, type: application/vnd.gramme.siblings+json}
        - {path: "/v1/kv/cart/alice?w=9", body: x, status: 400, problem: invalid-parameter}
        - {path: /v1/kv/cart/bob, headers: {Gramme-Context: "${first}"}, body: x, status: 400, problem: invalid-context}
        - {path: "/v1/kv/cart/alice?siblings=reject", body: x, status: 409, problem: conflict}
        - {path: /v1/kv/cart/alice, headers: {If-None-Match: "*"}, body: x, status: 412, problem: precondition-failed}
        - {path: /v1/kv/cart/packed, headers: {Content-Encoding: gzip}, body: x, status: 415, problem: unsupported-header}
        - {path: /v1/kv/cart/part, headers: {Content-Range: bytes 5-5/9}, body: x, status: 400, problem: unsupported-header}
        - {path: /v1/kv/cart/odd, headers: {Expect: a-miracle}, body: x, status: 417, problem: unsupported-header}
        - {path: /v1/kv/cart/large, repeat: 1048577, status: 413, problem: value-too-large}
        - {path: "/v1/kv/cart/%2E%2E", body: dots are a key, status: 204}
        - {path: "/v1/kv/cart/session?ttl=30m", headers: {Idempotency-Key: login-17}, body: x, status: 204}
    patch:
      tags: [values]
      operationId: patch
      summary: Changes fields, counters and sets of a document, and creates it if necessary.
      description: |
        The bucket must have `siblings: merge`, as `posts` has in the examples. A patch applies completely or not at all.
        Its `Content-Type` selects the format:

        - `application/merge-patch+json` is a JSON Merge Patch (RFC 7396): it sets fields, and `null` removes one.
        - `application/vnd.gramme.patch+json` is an object with any of the following members. The node applies `merge`,
          `unset`, `replace` and `set` first, outer fields before inner ones, and then `remove`, `add`, `inc` and `renew`, in
          that order. `unset`, `replace`, `set` and `renew` need feature level 5.

        | member | example | effect |
        |---|---|---|
        | `merge` | `{"title":"Hi","draft":null}` | A JSON Merge Patch. |
        | `unset` | `["/draft"]` | Removes fields, if they are there. |
        | `replace` | `{"/author":{"id":7}}` | Stores exactly these values, also objects and `null`. |
        | `set` | `{"/author/name":"Ann"}` | Sets fields. An object is merged into its field. |
        | `remove` | `{"/tags":["old"]}` | Removes elements from sets. |
        | `add` | `{"/tags":["java"]}` | Adds elements to sets. An add wins against a concurrent remove. |
        | `inc` | `{"/views":1}` | Adds integers, which may be negative, to counters. |
        | `renew` | `true` | Restarts the document's TTL, with `ttl` or else the bucket's. |

        Paths are JSON Pointers (RFC 6901) through objects: `~1` stands for `/`, `~0` for `~`, and `""` for the whole
        document. A counter is any integer field, a set is any array, and both may be absent or `null`. Elements are strings, numbers,
        booleans or `null`, and are compared by their JSON text, so `1` and `1.0` differ.

        A patch removes or replaces what `Gramme-Context`
        covers or, without a context, what a read at R returns. Of two concurrent writes of one field, the later timestamp
        wins. An owner of the key must be reachable.

        To retry safely, follow rules 6 and 8 of `docs/reference/client-rules.md`.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/patchTtl"
        - $ref: "#/components/parameters/patchReturnbody"
        - $ref: "#/components/parameters/context"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/patchId"
        - $ref: "#/components/parameters/writeRepeat"
        - $ref: "#/components/parameters/startBy"
        - $ref: "#/components/parameters/sequence"
        - $ref: "#/components/parameters/patchPrefer"
        - $ref: "#/components/parameters/encoding"
      requestBody: {$ref: "#/components/requestBodies/Patch"}
      responses:
        "200": {$ref: "#/components/responses/Document"}
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "408": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/UnsupportedPatch"}
        "431": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/merge-patch+json}, body: '{"title":"Hi","draft":true,"tags":["old"]}', status: 204, save: {post: Gramme-Context}}
        - {path: "/v1/kv/posts/42?returnbody=true", headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"merge":{"draft":null},"remove":{"/tags":["old"]},"add":{"/tags":["java"]},"inc":{"/views":1}}', status: 200, type: application/json, contains: '{"tags":["java"],"title":"Hi","views":1}'}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/vnd.gramme.patch+json, Gramme-Sequence: "f3a9c1d27b40:7"}, body: '{"inc":{"/views":1}}', status: 204}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/vnd.gramme.patch+json, Gramme-Sequence: "f3a9c1d27b40:7", Prefer: return=representation}, body: '{"inc":{"/views":1}}', status: 200, contains: '"views":2'}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/vnd.gramme.patch+json, Gramme-Sequence: "f3a9c1d27b40:6"}, body: '{"inc":{"/views":1}}', status: 409, problem: conflict}
        - {path: "/v1/kv/posts/today?ttl=1d", headers: {Content-Type: application/vnd.gramme.patch+json, Idempotency-Key: visit-17}, body: '{"inc":{"":1}}', status: 204}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"inc":{"views":1}}', status: 400, problem: invalid-patch}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"inc":{"/title":1}}', status: 409, problem: wrong-type}
        - {path: /v1/kv/cart/alice, headers: {Content-Type: application/merge-patch+json}, body: '{"items":[]}', status: 409, problem: wrong-type}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"inc":{"/views":576460752303423488}}', status: 409, problem: counter-overflow}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/merge-patch+json, Gramme-Context: "${post}"}, body: '{"views":0}', status: 409, problem: conflict}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/merge-patch+json, If-None-Match: "*"}, body: '{"title":"New"}', status: 412, problem: precondition-failed}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/merge-patch+json}, repeat: 1048577, status: 413, problem: value-too-large}
        - {path: /v1/kv/posts/42, headers: {Content-Type: application/json}, body: '{"title":"Hi"}', status: 415, problem: unsupported-header}
    get:
      tags: [values]
      operationId: get
      summary: Reads a value, or all siblings.
      description: |
        A single value is returned as it was stored. Siblings are returned as a document with status 300, or with 200 if the
        client accepts only `application/vnd.gramme.siblings+json`.

        In a merge bucket, responses have `Gramme-Document: true`, also for an absent key. A document never has siblings. Its members are sorted by name, without whitespace, and its numbers
        keep their digits.

        To watch a key, send `If-None-Match` and `Prefer: wait=n` (n is at most 60). The node responds when the key changes,
        or after n seconds. To wait for a key's first value, use the ETag of the 404 response.
      parameters:
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/pr"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/sibling"
        - $ref: "#/components/parameters/consistent"
        - {name: Accept, in: header, schema: {type: string}, description: "The acceptable content types. The read fails with 406 if none is available."}
        - {name: If-Match, in: header, schema: {type: string}, description: "The current ETag must be one of these; with `*`, the key must exist."}
        - {name: If-None-Match, in: header, schema: {type: string}, description: "The response is 304 if the ETag is unchanged."}
        - $ref: "#/components/parameters/prefer"
        - $ref: "#/components/parameters/readAfter"
        - $ref: "#/components/parameters/encoding"
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "304": {description: Unchanged., headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}, Gramme-Ttl: {$ref: "#/components/headers/Ttl"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "405": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "431": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "300": {$ref: "#/components/responses/Siblings"}
      x-examples:
        - {path: /v1/kv/cart/session, status: 200, save: {sessionTag: ETag, session: Gramme-Context}}
        - {path: /v1/kv/cart/session, headers: {Accept: application/vnd.gramme.siblings+json}, status: 200, type: application/vnd.gramme.siblings+json}
        - {path: /v1/kv/cart/session, headers: {Gramme-Read-After: "${session}"}, status: 200}
        - {path: /v1/kv/cart/session, headers: {If-None-Match: "${sessionTag}", Prefer: wait=1}, status: 304}
        - {path: /v1/kv/cart/alice, status: 300, type: application/vnd.gramme.siblings+json}
        - {path: "/v1/kv/cart/session?regions=each", status: 200}
        - {path: "/v1/kv/cart/alice?r=9", status: 400, problem: invalid-parameter}
        - {path: /v1/kv/cart/no-such-key, status: 404, problem: key-not-found}
        - {path: /v1/kv/cart/session, headers: {If-Match: "*"}, status: 200}
        - {path: "/v1/kv/cart/%2E%2E", headers: {Accept: image/png}, status: 406, problem: not-acceptable}
        - {path: /v1/kv/cart/session, headers: {If-Match: '"0000000000000000"'}, status: 412, problem: precondition-failed}
        - {path: "/v1/kv/cart/alice?encoding=base64", status: 300, contains: '"base64":"aGVsbG8="'}
        - {path: "/v1/kv/cart/alice?encoding=hex", status: 400, problem: invalid-parameter}
    head:
      tags: [values]
      operationId: head
      summary: Same as GET, without the body.
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "304": {description: Unchanged.}
        "404": {description: Nothing is stored under this key.}
        "503": {description: Temporarily unavailable.}
        "504": {description: Timed out.}
        "300": {$ref: "#/components/responses/Siblings"}
      x-examples:
        - {path: /v1/kv/cart/session, status: 200}
        - {path: /v1/kv/cart/alice, status: 300}
        - {path: /v1/kv/cart/session, headers: {If-None-Match: "${sessionTag}"}, status: 304}
        - {path: /v1/kv/cart/no-such-key, status: 404}
    delete:
      tags: [values]
      operationId: delete
      summary: Deletes the versions that the context covers.
      description: In a document, it removes the fields that the context covers. If one of its counters has changed since, it fails with 409 `conflict`.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/force"
        - $ref: "#/components/parameters/context"
        - {name: If-Match, in: header, schema: {type: string}, description: "The current ETag must be one of these; with `*`, the key must exist."}
      responses:
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "428": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/kv/cart/session, status: 428, problem: context-required}
        - {path: /v1/kv/cart/session, headers: {Gramme-Context: forged}, status: 400, problem: invalid-context}
        - {path: "/v1/kv/cart/session?force=true", headers: {If-Match: '"0000000000000000"'}, status: 412, problem: precondition-failed}
        - {path: /v1/kv/cart/session, headers: {Gramme-Context: "${session}"}, status: 204}
        - {path: "/v1/kv/cart/no-such-key?force=true", status: 204}
        - {path: /v1/kv/posts/42, headers: {Gramme-Context: "${post}"}, status: 409, problem: conflict}

  /v1/items/{bucket}/{key}/{sort}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/sort"
    put:
      tags: [collections]
      operationId: putItem
      summary: Stores an item of a collection.
      description: |
        Works like `PUT /v1/kv/{bucket}/{key}`. Each item has its own versions, siblings, context and TTL, and follows its
        bucket's settings. A collection does not have to be created. It is independent of the plain key of the same name.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/ttl"
        - $ref: "#/components/parameters/returnbody"
        - $ref: "#/components/parameters/siblings"
        - $ref: "#/components/parameters/oversize"
        - $ref: "#/components/parameters/context"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/idempotencyKey"
        - $ref: "#/components/parameters/writeRepeat"
        - $ref: "#/components/parameters/startBy"
        - $ref: "#/components/parameters/meta"
        - $ref: "#/components/parameters/encoding"
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "408": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "417": {$ref: "#/components/responses/Problem"}
        "428": {$ref: "#/components/responses/Problem"}
        "431": {$ref: "#/components/responses/Problem"}
        "501": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
        "300": {$ref: "#/components/responses/Siblings"}
      x-elsewhere: {statuses: ["501"], test: HttpSemanticsIT}
      x-examples:
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", headers: {Content-Type: text/plain}, body: helo, status: 204, save: {item: Gramme-Context}}
        - {path: "/v1/items/chat/room7/2026-03-01T10:00?returnbody=true", headers: {Content-Type: text/plain, Gramme-Context: "${item}"}, body: hello, status: 200, type: text/plain}
        - {path: "/v1/items/chat/room7/2026-03-01T10:05?ttl=30d", body: welcome, status: 204}
        - {path: "/v1/items/chat/room7/2026-04-01T09:00", body: first, status: 204}
        - {path: "/v1/items/chat/room7/2026-04-01T09:00?returnbody=true", body: a blind write, status: 300, contains: '"sort":"2026-04-01T09:00"'}
        - {path: "/v1/items/chat/room8/%FF%2F", body: any bytes are a sort key, status: 204}
        - {path: "/v1/items/chat/room7/2026-03-01T10:05", headers: {Gramme-Context: "${item}"}, body: x, status: 400, problem: invalid-context}
        - {path: "/v1/items/chat/room7/2026-03-01T10:05?siblings=reject", body: x, status: 409, problem: conflict}
        - {path: "/v1/items/chat/room7/2026-03-01T10:05", headers: {If-None-Match: "*"}, body: x, status: 412, problem: precondition-failed}
        - {path: /v1/items/chat/room7/packed, headers: {Content-Encoding: gzip}, body: x, status: 415, problem: unsupported-header}
        - {path: /v1/items/chat/room7/odd, headers: {Expect: a-miracle}, body: x, status: 417, problem: unsupported-header}
        - {path: /v1/items/chat/room7/large, repeat: 1048577, status: 413, problem: value-too-large}
    patch:
      tags: [collections]
      operationId: patchItem
      summary: Changes an item that is a document, and creates it if necessary.
      description: Works like `PATCH /v1/kv/{bucket}/{key}`. Each item of a merge bucket is a document of its own.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/patchTtl"
        - $ref: "#/components/parameters/patchReturnbody"
        - $ref: "#/components/parameters/context"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/patchId"
        - $ref: "#/components/parameters/writeRepeat"
        - $ref: "#/components/parameters/startBy"
        - $ref: "#/components/parameters/sequence"
        - $ref: "#/components/parameters/patchPrefer"
        - $ref: "#/components/parameters/encoding"
      requestBody: {$ref: "#/components/requestBodies/Patch"}
      responses:
        "200": {$ref: "#/components/responses/Document"}
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "408": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/UnsupportedPatch"}
        "431": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/items/posts/42/comment-1, headers: {Content-Type: application/merge-patch+json}, body: '{"text":"First"}', status: 204}
        - {path: "/v1/items/posts/42/comment-1?returnbody=true", headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"inc":{"/likes":1}}', status: 200, contains: '{"likes":1,"text":"First"}'}
        - {path: /v1/items/posts/42/comment-1, headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"inc":{"/likes":0.5}}', status: 400, problem: invalid-patch}
        - {path: /v1/items/posts/42/comment-1, headers: {Content-Type: application/vnd.gramme.patch+json}, body: '{"add":{"/likes":["ann"]}}', status: 409, problem: wrong-type}
        - {path: /v1/items/posts/42/comment-2, headers: {Content-Type: application/merge-patch+json, If-Match: "*"}, body: '{"text":"Edited"}', status: 412, problem: precondition-failed}
        - {path: /v1/items/posts/42/comment-1, headers: {Content-Type: application/merge-patch+json}, repeat: 1048577, status: 413, problem: value-too-large}
        - {path: /v1/items/posts/42/comment-1, headers: {Content-Type: application/json-patch+json}, body: '[]', status: 415, problem: unsupported-header}
    get:
      tags: [collections]
      operationId: getItem
      summary: Reads or watches an item.
      description: Works like `GET /v1/kv/{bucket}/{key}`. The siblings document also has `sort`.
      parameters:
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/pr"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/sibling"
        - $ref: "#/components/parameters/consistent"
        - {name: Accept, in: header, schema: {type: string}, description: "The acceptable content types. The read fails with 406 if none is available."}
        - {name: If-Match, in: header, schema: {type: string}, description: "The current ETag must be one of these; with `*`, the key must exist."}
        - {name: If-None-Match, in: header, schema: {type: string}, description: "The response is 304 if the ETag is unchanged."}
        - $ref: "#/components/parameters/prefer"
        - $ref: "#/components/parameters/readAfter"
        - $ref: "#/components/parameters/encoding"
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "304": {description: Unchanged., headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}, Gramme-Ttl: {$ref: "#/components/headers/Ttl"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "405": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "431": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "300": {$ref: "#/components/responses/Siblings"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", status: 200, contains: hello, save: {itemTag: ETag}}
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", headers: {If-None-Match: "${itemTag}", Prefer: wait=1}, status: 304}
        - {path: "/v1/items/chat/room7/2026-04-01T09:00", status: 300, type: application/vnd.gramme.siblings+json}
        - {path: "/v1/items/chat/room7/2026-03-01T10:00?r=9", status: 400, problem: invalid-parameter}
        - {path: /v1/items/chat/room7/no-such-item, status: 404, problem: key-not-found}
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", headers: {Accept: image/png}, status: 406, problem: not-acceptable}
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", headers: {If-Match: '"0000000000000000"'}, status: 412, problem: precondition-failed}
    head:
      tags: [collections]
      operationId: headItem
      summary: Same as GET, without the body.
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "304": {description: Unchanged.}
        "404": {description: Nothing is stored under this sort key.}
        "503": {description: Temporarily unavailable.}
        "504": {description: Timed out.}
        "300": {$ref: "#/components/responses/Siblings"}
      x-examples:
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", status: 200}
        - {path: "/v1/items/chat/room7/2026-04-01T09:00", status: 300}
        - {path: "/v1/items/chat/room7/2026-03-01T10:00", headers: {If-None-Match: "${itemTag}"}, status: 304}
        - {path: /v1/items/chat/room7/no-such-item, status: 404}
    delete:
      tags: [collections]
      operationId: deleteItem
      summary: Deletes the versions of an item that the context covers.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/force"
        - $ref: "#/components/parameters/context"
        - {name: If-Match, in: header, schema: {type: string}, description: "The current ETag must be one of these; with `*`, the key must exist."}
      responses:
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "428": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/items/chat/room7/2026-03-01T10:05", status: 428, problem: context-required}
        - {path: "/v1/items/chat/room7/2026-03-01T10:05", headers: {Gramme-Context: "${item}"}, status: 400, problem: invalid-context}
        - {path: "/v1/items/chat/room7/2026-03-01T10:05?force=true", headers: {If-Match: '"0000000000000000"'}, status: 412, problem: precondition-failed}
        - {path: "/v1/items/chat/room7/no-such-item?force=true", status: 204}

  /v1/items/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    get:
      tags: [collections]
      operationId: range
      summary: Reads a range of a collection, ordered by sort key.
      description: |
        Returns one page of items, each with `sort`, `context`, `siblings` and `etag`. Sort keys are ordered as unsigned
        bytes. `prefix`, `from` and `to` may be combined, and select the same items in both directions. An unknown
        collection is an empty page.

        The range continues as long as the page has `next`, which you pass as `cursor`. Such a page may be short or even
        empty, because it also ends at about 8 MiB of values, after half the timeout, or after many deleted items.

        R owners are read, and items that differ between them are repaired. Without R owners the request fails; it never
        returns a partial page. A range is not a snapshot, and does not see writes that only fallbacks hold.
      parameters:
        - $ref: "#/components/parameters/sortPrefix"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - {name: reverse, in: query, schema: {type: boolean}, description: Returns the items in descending order.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: "The maximum number of items, from 1 to 1000; 100 by default. It may change between pages."}
        - {name: cursor, in: query, schema: {type: string}, description: "`next` of the previous page. It is valid only with the same bucket, key, `prefix`, `from`, `to` and `reverse`."}
        - {name: values, in: query, schema: {type: boolean, default: true}, description: "With `false`, each item has only `sort`."}
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/encoding"
      responses:
        "200":
          description: A page of items. If the range continues, `Link` has the URL of the next page.
          headers: {Link: {schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/ItemPage"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/items/chat/room7?prefix=2026-03&reverse=true&limit=1", status: 200, type: application/json, contains: '"sort":"2026-03-01T10:05"', saveJson: {older: next}}
        - {path: "/v1/items/chat/room7?prefix=2026-03&reverse=true&cursor=${older}", status: 200, contains: '"text":"hello"'}
        - {path: "/v1/items/chat/room7?from=2026-03-01T10:05&to=2026-04&values=false", status: 200, contains: '"items":[{"sort":"2026-03-01T10:05"}]'}
        - {path: /v1/items/chat/room8, status: 200, contains: '"sortBase64":"/y8="'}
        - {path: /v1/items/chat/no-such-room, status: 200, contains: '"items":[]'}
        - {path: "/v1/items/chat/room7?prefix=2026-03&cursor=${older}", status: 400, problem: invalid-parameter}
        - {path: "/v1/items/chat/room7?from=b&to=a", status: 400, problem: invalid-parameter}
        - {path: "/v1/items/chat/room7?limit=1001", status: 400, problem: invalid-parameter}
        - {path: /v1/items/chat/room7, headers: {Accept: text/html}, status: 406, problem: not-acceptable}
        - {path: "/v1/items/chat/room7?encoding=base64", status: 200, contains: '"base64":"aGVsbG8="'}
    head:
      tags: [collections]
      operationId: rangeHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/items/chat/room7, status: 200}

  /v1/kv/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    post:
      tags: [values]
      operationId: post
      summary: Stores a value under a generated key. The same Idempotency-Key yields the same key.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
        - {name: ttl, in: query, schema: {type: string}, description: "Time to live with its unit, such as `30m`; up to 20 years."}
        - {name: Idempotency-Key, in: header, schema: {type: string}, description: "Identifies the change across retries."}
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "201": {description: Stored., headers: {Location: {schema: {type: string}}, ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/kv/orders, headers: {Content-Type: application/json, Idempotency-Key: order-1}, body: "{}", status: 201}
        - {path: /v1/kv/orders, headers: {Content-Encoding: gzip}, body: x, status: 415, problem: unsupported-header}
        - {path: "/v1/kv/orders?returnbody=true", body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/kv/orders, repeat: 1048577, status: 413, problem: value-too-large}
    get:
      tags: [values]
      operationId: list
      summary: Lists the keys of a bucket, partition by partition.
      description: |
        Returns one page of keys. With `Accept: application/x-ndjson`, it streams all keys, one per line, and the last line
        reports how the list ended. The work per page is bounded, so a page may be short or even empty; it has `next` (and
        `cursor`, with the same value) if the list continues. A page fails if fewer than R owners of some partition respond,
        unless the request has `partial=allow`.

        The list is not sorted across partitions. To read data in order, use a collection.
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: "Lists only keys with this prefix, which may be any bytes, percent-encoded."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: The maximum number of keys. An NDJSON response is unlimited by default.}
        - {name: cursor, in: query, schema: {type: string}, description: "`next` of the previous page. It is valid only for the same bucket, `prefix` and `items`."}
        - {name: items, in: query, schema: {type: boolean}, description: "Lists items as well as plain keys. An item's entry has `sort` beside `key`, and `prefix` applies to its key."}
        - {name: values, in: query, schema: {type: boolean}, description: "Includes each key's siblings and context, as in the siblings document."}
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/encoding"
        - $ref: "#/components/parameters/partial"
      responses:
        "200":
          description: Keys.
          headers: {Gramme-Coverage: {schema: {type: string, enum: [full, partial]}}, Link: {schema: {type: string}}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/KeyPage"}}
            application/x-ndjson: {schema: {$ref: "#/components/schemas/Lines"}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: "/v1/kv/cart?limit=1", status: 200, type: application/json, contains: '"cursor"'}
        - {path: "/v1/kv/cart?prefix=al&values=true", status: 200, contains: '"siblings"'}
        - {path: /v1/kv/cart, headers: {Accept: application/x-ndjson}, status: 200, type: application/x-ndjson, contains: '"coverage":"full"'}
        - {path: "/v1/kv/chat?items=true&prefix=room7", status: 200, contains: '{"key":"room7","sort":"2026-03-01T10:00"}'}
        - {path: "/v1/kv/cart?cursor=AAAA", status: 400, problem: invalid-parameter}
        - {path: /v1/kv/cart, headers: {Accept: text/html}, status: 406, problem: not-acceptable}
        - {path: "/v1/kv/cart?limit=1&partial=allow", status: 200, contains: '"next"'}
    head:
      tags: [values]
      operationId: listHead
      summary: Same as GET of a page, without the body.
      responses:
        "200": {description: Same as GET.}
        "503": {description: Temporarily unavailable.}
        "504": {description: Timed out.}
      x-examples:
        - {path: /v1/kv/cart, status: 200}

  /v1/count/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [values]
      operationId: countBucket
      summary: Performs one step of counting a bucket's plain keys, items and bytes.
      description: |
        Counts for up to half the timeout and returns `keys`, `items`, `bytes` and `complete`. Until `complete` is true,
        repeat the request with `next` as `cursor`, and add up the steps. A step fails unless R owners respond.

        `bytes` is approximate. It is the stored size of one replica's records, which includes their version metadata.
      parameters:
        - $ref: "#/components/parameters/keyPrefix"
        - $ref: "#/components/parameters/stepCursor"
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {$ref: "#/components/responses/CountStep"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: /v1/count/chat, status: 200, type: application/json, contains: '"keys":0,"items":4'}
        - {path: "/v1/count/cart?prefix=al", status: 200, contains: '"keys":1,"items":0'}
        - {path: "/v1/count/chat?cursor=AAAA", status: 400, problem: invalid-parameter}
    head:
      tags: [values]
      operationId: countBucketHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/count/chat, status: 200}
  /v1/count/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    get:
      tags: [collections]
      operationId: countItems
      summary: Performs one step of counting a collection, or a range of it.
      description: Works like `GET /v1/count/{bucket}`.
      parameters:
        - $ref: "#/components/parameters/sortPrefix"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/stepCursor"
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {$ref: "#/components/responses/CountStep"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/count/chat/room7?prefix=2026-03", status: 200, contains: '"items":2'}
        - {path: "/v1/count/chat/room7?from=b&to=a", status: 400, problem: invalid-parameter}
    head:
      tags: [collections]
      operationId: countItemsHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/count/chat/room7, status: 200}

  /v1/clear/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    post:
      tags: [collections]
      operationId: clearItems
      summary: Performs one step of deleting a collection, or a range of it.
      description: |
        Works like `POST /v1/clear/{bucket}`. The plain key of the same name is not deleted. An empty key is rejected, so a
        missing variable in a script cannot clear the whole bucket.
      parameters:
        - $ref: "#/components/parameters/sortPrefix"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/to"
        - $ref: "#/components/parameters/stepCursor"
        - $ref: "#/components/parameters/clearLimit"
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {$ref: "#/components/responses/ClearStep"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/clear/chat/room7?to=2026-04&limit=1", status: 200, type: application/json, contains: '"deleted":1,"complete":false', saveJson: {rest: next}}
        - {path: "/v1/clear/chat/room7?to=2026-04&cursor=${rest}", status: 200, contains: '"deleted":1,"complete":true'}
        - {path: /v1/clear/chat/, status: 400, problem: invalid-parameter}
  /v1/clear/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    post:
      tags: [values]
      operationId: clearBucket
      summary: Performs one step of deleting a bucket's plain keys and items. Its settings remain.
      description: |
        Deletes up to `limit` keys and items, and returns `deleted` and `complete`. Until `complete` is true, repeat the
        request at any node with `next` as `cursor`. You can retry a failed step, or start again without a cursor.

        A clear is not atomic. Each key is deleted with the context that the step read, so a concurrent write survives,
        unless the bucket is last-writer-wins and the delete is later. If a document's counter changes between the read and
        the delete, the step reads the document again and deletes that newer state.

        A step needs R or W owners, whichever is more, in each region that `regions` or the bucket's `writeRegions` requires.
        It repeats earlier deletes that missed this quorum, without counting them.
        The access token needs both the read and the write permission. A `protected` bucket responds with 403 `bucket-protected`.
      parameters:
        - $ref: "#/components/parameters/keyPrefix"
        - $ref: "#/components/parameters/stepCursor"
        - $ref: "#/components/parameters/clearLimit"
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/regions"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {$ref: "#/components/responses/ClearStep"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/clear/chat?prefix=room8", status: 200, contains: '"deleted":1,"complete":true'}
        - {path: "/v1/clear/chat?limit=1001", status: 400, problem: invalid-parameter}

  /v1/changes/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [changes]
      operationId: changes
      summary: Streams the changes of a bucket's plain keys, items and documents.
      description: |
        After a key changes, its state at that time or later is delivered at least once. Quick changes may coalesce, events may
        repeat, and different keys have no order. Each event is the result of a read at a majority of the key's owners, so the
        events of one key never go backwards within a response. The feed waits while a partition with changes lacks that
        majority. Strong keys need `strong=true`. Neither client streams nor batches can carry a feed.

        The response has one JSON document per line:

        ```json
        {"type":"cursor","cursor":"…","behindMillis":12,"elapsedMillis":12,"caughtUp":false,"copying":true,"silent":[]}
        {"type":"value","key":"17","etag":"…","context":"…","siblings":[…]}
        {"type":"deleted","key":"9","reason":"deleted"}
        {"type":"synced"}
        {"type":"cursor","cursor":"…","behindMillis":40,"elapsedMillis":230,"caughtUp":true,"copying":false,"silent":["n3"]}
        ```

        | `type` | meaning |
        |---|---|
        | `value` | The state of a key. `key`, `sort` (items only), `etag`, `context` and `siblings` are as in a list with values. |
        | `deleted` | The key or item has no value. It may be one that you never received. `reason` is `deleted`, `expired` or `purged`. A purge repeats a delete or reports an expiry, after `repair.purgeAfter`, or earlier for documents that need to make room. With the bucket setting `expiryEvents`, an expiry is reported within two minutes. |
        | `synced` | The initial copy is complete. If you kept data from before `from=start`, discard the keys that you have not received since. It comes directly before the first cursor that is not `copying`. |
        | `cursor` | The end of a page, which has at most about 1,000 events or 8 MiB. Save the cursor after you have applied all events before it. Every response starts with a cursor, and an idle feed sends one every `heartbeat`. |
        | `error` | The last line of a response that failed after it began. `problem` is the problem document that would otherwise have been the response. |

        Ignore lines of any other type. A cursor line has these members:

        | member | meaning |
        |---|---|
        | `cursor` | The position from which to resume, at any node. It is valid for `repair.ledgerKeep` (24 hours by default). |
        | `behindMillis` | Every change that a majority of its owners had stored this long ago has been delivered, apart from an unfinished initial copy. On an idle feed it is up to half the heartbeat. |
        | `slowestBehindMillis` | The lag of the slowest member's log, or -1 if it is unknown. With `from=now`, only this figure covers a change that one owner had stored before the feed began. |
        | `elapsedMillis` | The time from the arrival of the request to the sending of this line. Subtract it from the time since you sent the request to bound how long the page was in transit. |
        | `caughtUp` | Every change from before this response began has been delivered, and the initial copy is complete. |
        | `copying` | The initial copy is unfinished. |
        | `silent` | The ring members that do not respond. |

        With `Accept: text/event-stream`, the same documents are server-sent events. Each event is named after its `type`, and
        only cursors have an `id`, so a browser's `EventSource` resumes by itself. An `EventSource` stops reconnecting after an error
        status, so instead of 410, 429, 503 and 504 the node sends it status 200 with one `error` event. The node recognises an
        `EventSource` by exactly this `Accept` together
        with `Pragma: no-cache`.

        If the connection ends or the problem has the status 503, reconnect with the last cursor, preferably to another node.
        After 410 `cursor-too-old`, start again with `from=start`. A node serves at most `limits.feeds` feeds to one access token.

        The feed pauses while the connection has 8 MiB unsent, or less if the node has several slow consumers. The node closes
        the connection after two minutes without progress. The access token needs the read permission, and the feed ends with
        `unauthorized` when the token is revoked or expires. A feed counts as one request towards the token's rate limit, and
        slows down to stay within its limit on bytes.
      parameters:
        - {name: from, in: query, schema: {type: string, enum: [now, start]}, description: "`now`, the default, delivers only later changes. `start` also delivers an initial copy of all existing keys, interleaved with changes, and then `synced`."}
        - {name: cursor, in: query, schema: {type: string}, description: "Resumes after this cursor, in place of `from`. It is valid only with the same bucket, `prefix`, `part` and `strong`."}
        - $ref: "#/components/parameters/keyPrefix"
        - {name: strong, in: query, schema: {type: boolean, default: false}, description: "Also delivers the strong keys, from linearizable reads. Their events have `\"strong\":true` and no `context`, and are independent of a plain key with the same name. A lock is reported as `deleted`. Needs feature level 5."}
        - {name: part, in: query, schema: {type: string}, description: "Divides the feed among consumers: `2/8` is the second of eight parts. Each key belongs to one part. There can be at most as many parts as partitions."}
        - {name: heartbeat, in: query, schema: {type: string}, description: "The interval between cursors on an idle feed, from `1s` to `60s`; `5s` by default. It must be shorter than the read timeout of any proxy."}
        - {name: follow, in: query, schema: {type: boolean, default: true}, description: "With `false`, the response ends after the first cursor with `caughtUp`."}
        - {name: Accept, in: header, schema: {type: string}, description: "`text/event-stream` selects server-sent events, and anything else NDJSON."}
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: "A cursor, which overrides `from` and `cursor`."}
        - $ref: "#/components/parameters/encoding"
      responses:
        "200":
          description: The feed. Its headers ask proxies not to store, compress or buffer it.
          headers: {Cache-Control: {schema: {type: string}}, X-Accel-Buffering: {schema: {type: string}}}
          content:
            application/x-ndjson: {schema: {$ref: "#/components/schemas/Lines"}}
            text/event-stream: {schema: {type: string}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/changes/cart?follow=false", status: 200, type: application/x-ndjson, contains: '"caughtUp":true', saveJson: {changes: cursor}}
        - {path: "/v1/changes/cart?cursor=${changes}&follow=false", status: 200, contains: '"caughtUp":true'}
        - {path: "/v1/changes/cart?from=start&prefix=al&follow=false", status: 200, contains: '{"type":"value","key":"alice"'}
        - {path: "/v1/changes/cart?from=start&part=2/8&heartbeat=30s&follow=false", status: 200, contains: '{"type":"synced"}'}
        - {path: "/v1/changes/cart?follow=false", headers: {Accept: text/event-stream, Last-Event-ID: "${changes}"}, status: 200, type: text/event-stream, contains: "event: cursor"}
        - {path: "/v1/changes/cart?cursor=${changes}&prefix=al", status: 400, problem: invalid-parameter}
        - {path: "/v1/changes/cart?cursor=${changes}&strong=true", status: 400, problem: invalid-parameter}
        - {path: "/v1/changes/cart?part=0/8", status: 400, problem: invalid-parameter}
        - {path: "/v1/changes/cart?cursor=EF4hmkcBAAAAAQAAAAEAAACcQdB74mNfqA", status: 410, problem: cursor-too-old, contains: '"code":"other-cluster"'}
  /v1/changes:
    get:
      tags: [changes]
      operationId: clusterChanges
      summary: Streams the changes of all buckets, for backups.
      description: |
        Works like the feed of one bucket, but covers every kind of key. It needs the `backup` permission and feature level 5.
        Only the home region serves it: elsewhere, and when the home region changes, it fails with 503 `region-not-serving`.

        ```json
        {"type":"value","bucket":"cart","key":"17","siblings":[…]}
        {"type":"deleted","bucket":"jobs","key":"9","strong":true,"fence":7,"lastModified":"2026-09-21T14:12:53.120Z","reason":"deleted"}
        {"type":"lock","bucket":"jobs","key":"report","token":117309440000000000,"expires":"2026-09-21T14:13:53Z"}
        ```

        `type` is the first member of an event, and `siblings`, which are as in an export, the last. A key's last event is its state.

        | member | meaning |
        |---|---|
        | `strong` | The key is a strong key. |
        | `document` | The value was rendered from a document. A value from before its bucket began to merge has no such mark. |
        | `fence` | The highest fencing token that a write of the strong key has carried. The initial copy omits deleted keys, and so their fences. |
        | `lastModified` | In a `deleted` event, the time of the key's last write or delete, unless the cluster has forgotten it. |
        | `token`, `expires` | A lock's fencing token and the end of its lease. After a recent release, a `lock` event precedes the key's state. |

        A cursor line has these further members. Times are the cluster's, in milliseconds since 1970.

        | member | meaning |
        |---|---|
        | `cluster` | The cluster's id. |
        | `term` | The term of the node's ring. A node with a lower term than another was declared lost, and its data is outdated. |
        | `ring`, `home` | That ring's number, and the id of its home region. A node is also outdated if a later ring has another home. |
        | `at` | A time after the reads of all earlier events. |
        | `complete` | Every change that a majority of its owners had stored by this time has been delivered, apart from an unfinished initial copy. |
        | `copied` | An estimate of the finished fraction of the initial copy, from 0 to 1. The copy runs within the background budget. |
      parameters:
        - {name: from, in: query, schema: {type: string, enum: [now, start]}, description: "`start` also delivers an initial copy."}
        - {name: cursor, in: query, schema: {type: string}, description: "Resumes after this cursor, with the same `part`."}
        - {name: part, in: query, schema: {type: string}, description: "A share of the partitions, such as `2/8`."}
        - {name: heartbeat, in: query, schema: {type: string}, description: "The interval between cursors on an idle feed; `5s` by default."}
        - {name: follow, in: query, schema: {type: boolean, default: true}, description: "With `false`, the response ends after the first cursor with `caughtUp`."}
      responses:
        "200":
          description: The feed.
          content:
            application/x-ndjson: {schema: {$ref: "#/components/schemas/Lines"}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/changes?from=start&follow=false", status: 200, type: application/x-ndjson, contains: '{"type":"value","bucket":"cart","key":"alice"'}
        - {path: "/v1/changes?prefix=al", status: 400, problem: invalid-parameter}
        - {path: "/v1/changes?cursor=EF4hmkcBAAAAAQAAAAEAAACcQdB74mNfqA", status: 410, problem: cursor-too-old, contains: '"code":"other-cluster"'}
  /v1/strong/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    put:
      tags: [strong]
      operationId: putStrong
      summary: Stores the value of a strong key, with exact conditions.
      description: |
        The node responds once a majority of the key's owners has fsynced the change. Of concurrent puts with the same
        `If-Match`, or with `If-None-Match: *`, at most one succeeds. A put on a held lock fails with 409 `conflict`, and the
        content type `application/vnd.gramme.lock` is reserved.

        **Retries.** A put, delete, add, acquire, renewal or release is applied at most once if the client follows rule 9 of
        `docs/reference/client-rules.md`.

        To recognise retries, a key stores a receipt with the id and result of each of its last 8 changes, and of up to 256
        changes of the last minute. A retry whose receipt is found gets the first response again. If the receipt may have been
        dropped, a retry with `Gramme-Since` fails with 409 `too-late`, and one without it is applied as a new change. If a
        request with `Gramme-Repeat: true` fails for a reason other than the key's own refusal, even a rate limit or an invalid
        parameter, its outcome is `unknown`, because an earlier attempt may have succeeded.
      parameters:
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/ttl"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/fence"
        - $ref: "#/components/parameters/changeId"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/repeat"
        - $ref: "#/components/parameters/meta"
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Refused"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Refused"}
        "413": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "415": {$ref: "#/components/responses/Problem"}
        "431": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/strong/names/alice, headers: {If-None-Match: "*", Content-Type: text/plain}, body: user-1, status: 204, save: {created: ETag, version: Gramme-Version}}
        - {path: /v1/strong/names/alice, headers: {If-None-Match: "*"}, body: user-2, status: 412, problem: precondition-failed}
        - {path: /v1/strong/names/alice, headers: {If-Match: "${created}", Content-Type: text/plain, Idempotency-Key: swap-1, Gramme-Since: "${version}"}, body: user-3, status: 204}
        - {path: /v1/strong/names/alice, headers: {If-Match: "${created}", Content-Type: text/plain, Idempotency-Key: swap-1, Gramme-Since: "${version}", Gramme-Repeat: "true"}, body: user-3, status: 204}
        - {path: /v1/strong/names/alice, headers: {Idempotency-Key: swap-2, Gramme-Since: "9000000000000000000"}, body: x, status: 409, problem: too-late}
        - {path: "/v1/strong/reports/daily?ttl=7d", headers: {Gramme-Fence: "42"}, body: by the new holder, status: 204}
        - {path: /v1/strong/reports/daily, headers: {Gramme-Fence: "41"}, body: by the old holder, status: 412, problem: fenced}
        - {path: "/v1/strong/names/alice?w=1", body: x, status: 400, problem: invalid-parameter}
        - {path: /v1/strong/names/packed, headers: {Content-Encoding: gzip}, body: x, status: 415, problem: unsupported-header}
        - {path: /v1/strong/names/large, repeat: 1048577, status: 413, problem: value-too-large}
    post:
      tags: [strong]
      operationId: add
      summary: Adds to the number in a strong key, atomically.
      description: |
        The value must be a decimal 64-bit integer; an absent key counts as 0. Any other value, or an overflow, fails with 409
        `not-a-number`. Conditions, fencing tokens and retries work as for a put.
      parameters:
        - {name: add, in: query, required: true, schema: {type: integer, format: int64}, description: "The amount, which may be negative or 0."}
        - {name: ttl, in: query, schema: {type: string}, description: "Time to live with its unit, such as `30m`. It applies only if the add creates the key."}
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/fence"
        - $ref: "#/components/parameters/changeId"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/repeat"
      responses:
        "200": {description: The sum., headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}}, content: {text/plain: {schema: {type: string}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Refused"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Refused"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: "/v1/strong/stock/lamp?add=10", status: 200, type: text/plain, contains: "10", save: {stock: ETag}}
        - {path: "/v1/strong/stock/lamp?add=-3", headers: {If-Match: "${stock}"}, status: 200, contains: "7"}
        - {path: "/v1/strong/stock/lamp?add=-3", headers: {If-Match: "${stock}"}, status: 412, problem: precondition-failed}
        - {path: "/v1/strong/names/alice?add=1", status: 409, problem: not-a-number}
        - {path: "/v1/strong/stock/lamp?add=1.5", status: 400, problem: invalid-parameter}
    get:
      tags: [strong]
      operationId: getStrong
      summary: Reads or watches a strong key.
      description: |
        The read is linearizable: it reflects every change that was acknowledged before it began. To watch the key, send
        `If-None-Match` and `Prefer: wait=n`, as for a plain key.
      parameters:
        - $ref: "#/components/parameters/timeout"
        - {name: settle, in: query, schema: {type: boolean}, description: "Rewrites the key, after which no write that had reached only some owners can appear. Needs write permission, and never waits."}
        - {name: Accept, in: header, schema: {type: string}, description: "The acceptable content types. The read fails with 406 if none is available."}
        - {name: If-Match, in: header, schema: {type: string}, description: "The current ETag must be one of these; with `*`, the key must exist."}
        - {name: If-None-Match, in: header, schema: {type: string}, description: "The response is 304 if the ETag is unchanged."}
        - $ref: "#/components/parameters/prefer"
        - $ref: "#/components/parameters/encoding"
      responses:
        "200":
          description: The stored value.
          headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}, Gramme-Ttl: {$ref: "#/components/headers/Ttl"}, Last-Modified: {schema: {type: string}}}
          content:
            "*/*": {schema: {$ref: "#/components/schemas/Bytes"}}
        "304": {description: Unchanged., headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}, Gramme-Ttl: {$ref: "#/components/headers/Ttl"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: /v1/strong/names/alice, status: 200, type: text/plain, contains: user-3, save: {name: ETag}}
        - {path: "/v1/strong/names/alice?settle=true", status: 200, contains: user-3}
        - {path: /v1/strong/names/alice, headers: {If-None-Match: "${name}", Prefer: wait=1}, status: 304}
        - {path: /v1/strong/names/no-such-key, status: 404, problem: key-not-found}
        - {path: "/v1/strong/names/alice?r=1", status: 400, problem: invalid-parameter}
        - {path: /v1/strong/names/alice, headers: {Accept: image/png}, status: 406, problem: not-acceptable}
        - {path: /v1/strong/names/alice, headers: {If-Match: "${created}"}, status: 412, problem: precondition-failed}
    head:
      tags: [strong]
      operationId: headStrong
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "404": {description: Nothing is stored under this key.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/strong/names/alice, status: 200}
        - {path: /v1/strong/names/no-such-key, status: 404}
    delete:
      tags: [strong]
      operationId: deleteStrong
      summary: Deletes a strong key, or breaks a lock.
      description: Deleting an absent key succeeds. Conditions, fencing tokens and retries work as for a put.
      parameters:
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/writeIfMatch"
        - $ref: "#/components/parameters/ifAbsent"
        - $ref: "#/components/parameters/fence"
        - $ref: "#/components/parameters/changeId"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/repeat"
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Refused"}
        "410": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Refused"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: /v1/strong/names/alice, headers: {If-Match: "${created}"}, status: 412, problem: precondition-failed}
        - {path: /v1/strong/names/alice, headers: {If-Match: "${name}"}, status: 204}
        - {path: "/v1/strong/names/alice?force=true", status: 400, problem: invalid-parameter}

  /v1/strong/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [strong]
      operationId: listStrong
      summary: Lists the strong keys of a bucket, partition by partition.
      description: |
        Works like `GET /v1/kv/{bucket}`, and reads each partition from a majority of its owners. The list is not
        linearizable: it may show a write whose outcome is unknown and that never takes effect. Held locks appear with the
        content type `application/vnd.gramme.lock`.
      parameters:
        - $ref: "#/components/parameters/strongPrefix"
        - $ref: "#/components/parameters/pageLimit"
        - {name: cursor, in: query, schema: {type: string}, description: "`next` of the previous page. It is valid only for the same bucket and `prefix`."}
        - {name: values, in: query, schema: {type: boolean}, description: "Includes each key's `etag`, and its value as the only element of `siblings`."}
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/encoding"
        - $ref: "#/components/parameters/partial"
      responses:
        "200":
          description: Keys.
          headers: {Gramme-Coverage: {schema: {type: string, enum: [full, partial]}}, Link: {schema: {type: string}}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/KeyPage"}}
            application/x-ndjson: {schema: {$ref: "#/components/schemas/Lines"}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: "/v1/strong/stock?values=true", status: 200, contains: '"key":"lamp"'}
        - {path: /v1/strong/stock, headers: {Accept: application/x-ndjson}, status: 200, type: application/x-ndjson, contains: '"count":1'}
        - {path: "/v1/strong/stock?r=1", status: 400, problem: invalid-parameter}
        - {path: /v1/strong/stock, headers: {Accept: text/html}, status: 406, problem: not-acceptable}
    head:
      tags: [strong]
      operationId: listStrongHead
      summary: Same as GET of a page, without the body.
      responses: {"200": {description: Same as GET.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/strong/stock, status: 200}

  /v1/locks/{bucket}/{name}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - {name: name, in: path, required: true, schema: {type: string}, description: The lock's name of 1 to 1024 bytes. The lock is stored in the strong key of this name.}
    post:
      tags: [locks]
      operationId: acquireLock
      summary: Acquires a lock under a lease.
      description: |
        The response has the lease's fencing token, which is above that of every earlier lease of this lock. Count `ttl` on a
        monotonic clock from before the first attempt; the server keeps the lease 3 s longer. A paused holder can outlive its
        lease, so send the token as `Gramme-Fence` with the writes that the lock protects.

        If the lock is held, the response is 409 `lock-held` with the holder's `ETag`. To wait, first read the lock with
        `Prefer: queue`. An acquire itself ignores the queue, and a lock is not reentrant. If the strong key of this name holds an
        ordinary value, the response is 409 `conflict`. Retries work as for [a put](#put-v1strongbucketkey).
      parameters:
        - $ref: "#/components/parameters/leaseTtl"
        - {name: owner, in: query, schema: {type: string}, description: Describes the holder to other clients; at most 255 bytes. It grants no rights.}
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/changeId"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/repeat"
      responses:
        "201": {$ref: "#/components/responses/Lease"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Refused"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: "/v1/locks/jobs/nightly?ttl=1m&owner=worker-1", status: 201, type: application/json, contains: '"ttlMillis":60000', saveJson: {token: token}}
        - {path: "/v1/locks/jobs/nightly?owner=worker-2", status: 409, problem: lock-held, contains: worker-1}
        - {path: /v1/locks/stock/lamp, status: 409, problem: conflict}
        - {path: "/v1/locks/jobs/nightly?ttl=10", status: 400, problem: invalid-parameter}
    put:
      tags: [locks]
      operationId: renewLock
      summary: Renews a lease, which keeps its fencing token.
      description: The lease then lasts at least `ttl` from now. If the token is not the holder's, the response is 409 `lock-lost`.
      parameters:
        - $ref: "#/components/parameters/leaseToken"
        - $ref: "#/components/parameters/leaseTtl"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/changeId"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/repeat"
      responses:
        "200": {$ref: "#/components/responses/Lease"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Refused"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: "/v1/locks/jobs/nightly?token=${token}&ttl=1m", status: 200, contains: '"owner":"worker-1"'}
        - {path: "/v1/locks/jobs/nightly?token=7", status: 409, problem: lock-lost}
        - {path: /v1/locks/jobs/nightly, status: 400, problem: invalid-parameter}
    get:
      tags: [locks]
      operationId: getLock
      summary: Returns or watches the holder of a lock.
      description: |
        The read is linearizable. With `If-None-Match` and `Prefer: wait=n`, the node responds when the lease is renewed, is
        released or expires, or after n seconds.

        With `Prefer: queue, wait=n`, which needs read and write permission, the request waits in the lock's queue. A 404 is the
        client's turn to acquire the lock. After any other response, or a refused acquire, send the `queue=TICKET` from
        `Preference-Applied` to keep the place. A 409 `lock-held` means that the lock is free, but an earlier waiter has its turn.
      parameters:
        - $ref: "#/components/parameters/timeout"
        - {name: If-None-Match, in: header, schema: {type: string}, description: "The response is 304 if the ETag is unchanged."}
        - $ref: "#/components/parameters/prefer"
      responses:
        "200": {description: The lock is held., headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Lock"}}}}
        "304": {$ref: "#/components/responses/StrongUnchanged"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: /v1/locks/jobs/nightly, status: 200, contains: '"expires"', save: {held: ETag}}
        - {path: /v1/locks/jobs/nightly, headers: {If-None-Match: "${held}", Prefer: wait=1}, status: 304}
        - {path: /v1/locks/jobs/weekly, status: 404, problem: key-not-found}
        - {path: "/v1/locks/jobs/nightly?r=1", status: 400, problem: invalid-parameter}
    head:
      tags: [locks]
      operationId: headLock
      summary: Same as GET, without the body.
      responses: {"200": {description: The lock is held.}, "404": {description: The lock is not held.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/locks/jobs/nightly, status: 200}
        - {path: /v1/locks/jobs/weekly, status: 404}
    delete:
      tags: [locks]
      operationId: releaseLock
      summary: Releases a lock.
      description: If the token is not the holder's, the response is 409 `lock-lost`. To break a lock without its token, delete its strong key.
      parameters:
        - $ref: "#/components/parameters/leaseToken"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/changeId"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/repeat"
      responses:
        "204": {$ref: "#/components/responses/Changed"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Refused"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: "/v1/locks/jobs/nightly?token=7", status: 409, problem: lock-lost}
        - {path: "/v1/locks/jobs/nightly?token=${token}", status: 204}
        - {path: /v1/locks/jobs/nightly, status: 400, problem: invalid-parameter}

  /v1/locks/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [locks]
      operationId: listLocks
      summary: Lists the held locks of a bucket, partition by partition.
      description: |
        Each page has the locks among one page of the bucket's strong keys, so it may be short or even empty; it has `next` if
        the list continues. The list is not linearizable. A page fails if no majority of some partition's owners responds,
        unless the request has `partial=allow`.
      parameters:
        - $ref: "#/components/parameters/strongPrefix"
        - $ref: "#/components/parameters/pageLimit"
        - {name: cursor, in: query, schema: {type: string}, description: "`next` of the previous page. It is valid only for the same bucket and `prefix`."}
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/partial"
      responses:
        "200":
          description: Locks.
          headers: {Gramme-Coverage: {schema: {type: string, enum: [full, partial]}}, Link: {schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/LockPage"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: ContractTest}
      x-examples:
        - {path: /v1/locks/jobs, status: 200, contains: '"locks":[]'}
        - {path: "/v1/locks/jobs?limit=0", status: 400, problem: invalid-parameter}
    head:
      tags: [locks]
      operationId: listLocksHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/locks/jobs, status: 200}

  /v1/batch:
    post:
      tags: [values]
      operationId: batch
      summary: Executes up to 1000 operations and returns a result for each.
      description: |
        A batch is not atomic: some operations may succeed while others fail. Operations on the same key run in order.

        An operation consists of `op` (get, put, patch or delete), `bucket` and `key` (or `bucketBase64` and `keyBase64`). It may
        also have the parameters and headers of the corresponding single request: `r`, `w`, `pw`, `regions`, `context`,
        `contentType`, `metadata`, `ttl`, `ifMatch`, `ifNoneMatch`, `siblings`, `force`, `idempotencyKey` and `repeat`. A put has one of `value`
        (JSON, stored verbatim), `text` and `base64`. With `sort` or `sortBase64`, the operation applies to an item, and its
        result has the same field. A get takes `readAfter`, and its result has `ttl` in place of `Gramme-Ttl`.

        A patch has the member `patch`, in the format `application/vnd.gramme.patch+json`, and may have `sequence` in place
        of `Gramme-Sequence`. A sender (the name before the colon in a sequence) may have only one patch in flight. The
        operations of a batch run concurrently, so give each of its patches a different sender.

        With `"strong": true`, the operation applies to a strong key, and `op` may also be add, with an `amount`. It takes
        `fence`, `since` and `repeat` in place of the headers of a single request, and no quorums, `context`, `siblings` or
        `force`. Its result has `strong` and `version`, and that of an add has `sum`. Send 64-bit numbers as decimal strings or
        as JSON integers.

        A put or delete with `"restore": true` writes a saved state back. It also needs the admin permission, and feature
        level 5. It has the limits of `oversize`, and ignores the bucket's `ttl`, `requireContext` and size limit. In place of
        `ttl`, it takes `expires`, such as `2026-01-31T12:00:00Z`. A merge bucket stores the value unchanged, like one from
        before that setting, unless the put has `"document": true`. A strong key keeps the higher of its fence and `fence`.

        A result has `op`, `bucket`, `key` and `status` and, depending on the outcome, `context`, `etag`, `siblings` or
        `problem`. In a cluster of several regions, it also has `regions`, in the form of `Gramme-Regions`. With
        `application/x-ndjson`, each operation and each result is one line.
      parameters:
        - {name: Gramme-Repeat, in: header, schema: {type: boolean}, description: "Send it whenever an operation is a repeat, so that a failure of the whole batch has the outcome `unknown`. It is also the default for the `repeat` of each change."}
        - {name: Idempotency-Key, in: header, schema: {type: string}, description: "Identifies the batch across retries. Each change without an `idempotencyKey` or `sequence` derives its request id from this header and its position, so a retry must send the same operations in the same order."}
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/encoding"
      requestBody:
        content:
          application/json: {schema: {type: object, required: [operations], properties: {operations: {type: array, maxItems: 1000, items: {type: object}}}}}
          application/x-ndjson: {schema: {$ref: "#/components/schemas/Lines"}}
      responses:
        "200": {description: Results in the order of the operations., content: {application/json: {schema: {type: object, required: [results], properties: {results: {type: array, items: {type: object}}}}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/Lines"}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "406": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/batch, headers: {Content-Type: application/json}, body: '{"operations":[{"op":"put","bucket":"cart","key":"carol","text":"hi"},{"op":"get","bucket":"cart","key":"carol"}]}', status: 200, contains: '"text":"hi"'}
        - {path: /v1/batch, headers: {Content-Type: application/x-ndjson}, body: '{"op":"get","bucket":"cart","key":"no-such-key"}', status: 200, type: application/x-ndjson, contains: '"status":404'}
        - {path: /v1/batch, headers: {Content-Type: application/json}, body: '{"operations":[{"op":"put","bucket":"chat","key":"room9","sort":"1","text":"hi"}]}', status: 200, contains: '"sort":"1"'}
        - {path: /v1/batch, headers: {Content-Type: application/json}, body: '{"operations":[{"op":"add","strong":true,"bucket":"stock","key":"lamp","amount":-1}]}', status: 200, contains: '"sum":"6"'}
        - {path: /v1/batch, headers: {Content-Type: application/json}, body: '{"operations":[{"op":"patch","bucket":"posts","key":"43","patch":{"inc":{"/views":1}},"sequence":"f3a9c1d27b40:8"}]}', status: 200, contains: '"status":204'}
        - {path: /v1/batch, body: nonsense, status: 400, problem: invalid-parameter}
        - {path: /v1/batch, headers: {Accept: text/html}, body: "[]", status: 406, problem: not-acceptable}
        - {path: /v1/batch, repeat: 16777217, status: 413, problem: value-too-large}
        - {path: "/v1/batch?encoding=base64", headers: {Content-Type: application/json}, body: '{"operations":[{"op":"get","bucket":"cart","key":"carol"}]}', status: 200, contains: '"base64":"aGk="'}

  /v1/buckets:
    get:
      tags: [buckets]
      operationId: buckets
      summary: Lists the buckets that have settings. Other buckets exist implicitly.
      responses:
        "200": {description: Settings., content: {application/json: {schema: {type: object, required: [buckets], properties: {buckets: {type: array, items: {type: object}}}}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/buckets, status: 200, type: application/json}
    head:
      tags: [buckets]
      operationId: bucketsHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}}
      x-examples:
        - {path: /v1/buckets, status: 200}
  /v1/buckets/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [buckets]
      operationId: bucket
      summary: Returns a bucket's settings. Null means that the node's default applies.
      responses:
        "200": {$ref: "#/components/responses/Bucket"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/buckets/presence, status: 200, type: application/json}
        - {path: "/v1/buckets/%", status: 400, problem: invalid-parameter}
    head:
      tags: [buckets]
      operationId: bucketHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}}
      x-examples:
        - {path: /v1/buckets/presence, status: 200}
    put:
      tags: [buckets]
      operationId: putBucket
      summary: Replaces all settings. Omitted settings revert to their defaults, except `quota`, `share`, `state` and `protected`.
      description: |
        `siblings` is `keep`, `lww` or `merge`, and is fixed once set. `merge` makes the bucket's plain keys and items
        documents. Below feature level 4, `merge`, `expiryEvents`, `readRegions` and `writeRegions` fail with 409
        `older-members`. The response is sent once the settings are in effect on all nodes except those in `pendingNodes`.

        `lww` and `merge` leave one value of each key that has siblings. Without `discardSiblings=true`, they therefore fail
        with the code `consent-required` if the bucket has a plain key or item (409 `conflict`), or if the node cannot list
        the bucket (with the problem of that list). Repeating the bucket's present setting needs no consent.

        Changing `quota`, `share`, `state` or `protected` needs feature level 7, and `admin` on the whole cluster.
      parameters:
        - $ref: "#/components/parameters/discardSiblings"
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}}
      responses:
        "200": {$ref: "#/components/responses/Bucket"}
        "201": {$ref: "#/components/responses/Bucket"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/buckets/presence, body: '{"siblings":"lww","ttl":"30m"}', status: 201, type: application/json}
        - {path: /v1/buckets/presence, body: '{"siblings":"lww","ttl":"1h","requireContext":true}', status: 200}
        - {path: /v1/buckets/likes, body: '{"siblings":"merge"}', status: 201, contains: '"siblings":"merge"'}
        - {path: /v1/buckets/offers, body: '{"ttl":"1h","expiryEvents":true}', status: 201, contains: '"expiryEvents":true'}
        - {path: /v1/buckets/payments, body: '{"writeRegions":"majority","readRegions":"local"}', status: 201, contains: '"writeRegions":"majority"'}
        - {path: /v1/buckets/cart, body: '{"siblings":"lww"}', status: 409, problem: conflict, contains: consent-required}
        - {path: "/v1/buckets/logins?discardSiblings=true", body: '{"siblings":"lww"}', status: 201}
        - {path: /v1/buckets/presence, body: '{"r":99}', status: 400, problem: invalid-parameter}
        - {path: /v1/buckets/presence, body: '{"siblings":"keep"}', status: 409, problem: conflict}
        - {path: /v1/buckets/presence, repeat: 20000, status: 413, problem: value-too-large}
    patch:
      tags: [buckets]
      operationId: patchBucket
      summary: Changes some settings (RFC 7396). Null resets a setting to its default.
      description: |
        `{"state":"dropped"}` destroys the bucket's keys, locks and indexes, and retires its name for ever. The bucket must be
        closed and not protected, and a majority of the nodes must respond; otherwise the response is 409 `conflict`. A
        repeated drop succeeds, and any other change of a dropped bucket's settings gets 410.
      parameters:
        - $ref: "#/components/parameters/discardSiblings"
      requestBody: {content: {application/merge-patch+json: {schema: {$ref: "#/components/schemas/Bucket"}}}}
      responses:
        "200": {$ref: "#/components/responses/Bucket"}
        "201": {$ref: "#/components/responses/Bucket"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/buckets/presence, body: '{"ttl":null}', status: 200}
        - {path: /v1/buckets/patched, body: '{"w":3}', status: 201}
        - {path: /v1/buckets/trial, body: '{"quota":"10GiB","share":2}', status: 201, contains: '"quota":10737418240'}
        - {path: /v1/buckets/trial, body: '{"state":"dropped"}', status: 409, problem: conflict}
        - {path: /v1/buckets/trial, body: '{"state":"closed"}', status: 200}
        - {path: /v1/buckets/trial, body: '{"state":"dropped"}', status: 200}
        - {path: /v1/buckets/trial, body: '{"state":"open"}', status: 410, problem: bucket-dropped}
        - {path: /v1/buckets/presence, body: "[]", status: 400, problem: invalid-parameter}
        - {path: /v1/buckets/presence, body: '{"siblings":"keep"}', status: 409, problem: conflict}
        - {path: /v1/buckets/presence, repeat: 20000, status: 413, problem: value-too-large}
    delete:
      tags: [buckets]
      operationId: deleteBucket
      summary: Resets all settings except `siblings`, `quota`, `share`, `state` and `protected`. Keys are not affected.
      responses:
        "204":
          description: The settings were reset.
          headers: {Gramme-Pending-Nodes: {$ref: "#/components/headers/PendingNodes"}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: BucketSpreadSimTest}
      x-examples:
        - {path: /v1/buckets/presence, status: 204}
        - {path: "/v1/buckets/%", status: 400, problem: invalid-parameter}

  /v1/indexes/{bucket}/{name}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/indexName"
    put:
      tags: [indexes]
      operationId: createIndex
      summary: Creates an index, which the nodes then build in the background.
      description: |
        Returns 200 if the index already has this definition, and 409 `conflict` if it has another or a limit is reached.
        The response is sent once every node that responds has the definition. Below feature level 5, or 6 with
        `ignoreCase`, the request fails with 409 `older-members`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [fields]
              properties:
                fields: {type: array, minItems: 1, maxItems: 3, items: {type: string}, description: "JSON Pointers, such as `/address/city`. At an array, a number selects a position, and a name applies to each object."}
                ignoreCase: {type: boolean, description: "Folds the letter case of all strings in terms and conditions."}
                entersArrays: {type: boolean, description: "A restore sends `false` to recreate an index from below feature level 6."}
      responses:
        "200": {$ref: "#/components/responses/IndexStatus"}
        "201": {$ref: "#/components/responses/IndexStatus"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/indexes/users/by-city, body: '{"fields":["/city"]}', status: 201, type: application/json}
        - {path: /v1/indexes/users/by-city, body: '{"fields":["/city"]}', status: 200}
        - {path: /v1/indexes/users/by-age, body: '{"fields":["/age"]}', status: 201}
        - {path: /v1/indexes/users/by-mail, body: '{"fields":["/contacts/mail"],"ignoreCase":true}', status: 201, contains: '"ignoreCase":true'}
        - {path: /v1/indexes/users/by-city, body: '{"fields":["/town"]}', status: 409, problem: conflict}
        - {path: /v1/indexes/users/by-name, body: '{"fields":["name"]}', status: 400, problem: invalid-parameter}
        - {path: /v1/indexes/users/by-name, repeat: 20000, status: 413, problem: value-too-large}
    get:
      tags: [indexes]
      operationId: index
      summary: Returns an index's definition and the progress of its build in this node's region.
      responses:
        "200": {$ref: "#/components/responses/IndexStatus"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/indexes/users/by-city, waits: ready, status: 200, contains: '"state":"ready"'}
        - {path: /v1/indexes/users/by-name, status: 404, problem: no-such-index}
        - {path: /v1/indexes/users/-city, status: 400, problem: invalid-parameter}
    head:
      tags: [indexes]
      operationId: indexHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "400": {description: The name is invalid.}, "404": {description: There is no such index.}}
      x-examples:
        - {path: /v1/indexes/users/by-city, status: 200}
        - {path: /v1/indexes/users/no-such-index, status: 404}
        - {path: /v1/indexes/users/-, status: 400}
    delete:
      tags: [indexes]
      operationId: dropIndex
      summary: Drops an index, unless its bucket is protected. Keys are not affected.
      responses:
        "200":
          description: The index is dropped. The nodes in `pendingNodes` drop it when they are reachable again.
          content: {application/json: {schema: {type: object, required: [pendingNodes], properties: {pendingNodes: {type: array, items: {type: string}}}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: IndexRouteTest}
      x-examples:
        - {path: /v1/indexes/users/by-age, status: 200, contains: '"pendingNodes":[]'}
        - {path: /v1/indexes/users/by-age, status: 404, problem: no-such-index}
        - {path: /v1/indexes/users/-age, status: 400, problem: invalid-parameter}
  /v1/indexes/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [indexes]
      operationId: indexes
      summary: Lists a bucket's indexes, ordered by name.
      responses:
        "200": {description: The indexes., content: {application/json: {schema: {type: object, required: [indexes], properties: {indexes: {type: array, items: {$ref: "#/components/schemas/IndexStatus"}}}}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/indexes/users, status: 200, contains: '"name":"by-city"'}
        - {path: "/v1/indexes/%", status: 400, problem: invalid-parameter}
    head:
      tags: [indexes]
      operationId: indexesHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}}
      x-examples:
        - {path: /v1/indexes/users, status: 200}

  /v1/find/{bucket}/{name}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/indexName"
    get:
      tags: [indexes]
      operationId: find
      summary: Finds keys and items by the fields of an index.
      description: |
        Returns one page of rows, ordered by `term`; within one term, plain keys come before items, each ordered by name. A
        key appears at its first matching term, with all its siblings. `eq` gives the values of the leading fields, and
        `prefix`, `from` and `to` restrict the next field to a range within one JSON type. Together they may have 12 KiB
        after percent-encoding. Without them, every indexed key matches.

        The find continues as long as the page has `next`, which you pass as `cursor` to any node. Such a page may be short
        or even empty, because it also ends at about 1 MiB or after half the timeout. To count the matches, add up the
        rows of all pages, with `values=false` and `limit=1000`.

        A read of R owners confirms every row. Unless R owners of every partition have built the index and respond, the
        request fails; it never returns a partial page.
      parameters:
        - {name: eq, in: query, schema: {type: string}, description: 'A JSON array of strings, numbers, booleans or null, such as `["open"]`.'}
        - {name: prefix, in: query, schema: {type: string}, description: "The start of a string, as plain text without quotes."}
        - {name: from, in: query, schema: {type: string}, description: 'The inclusive lower bound, as JSON: `18` or `"2026-03"`.'}
        - {name: to, in: query, schema: {type: string}, description: "The exclusive upper bound, as JSON."}
        - {name: reverse, in: query, schema: {type: boolean}, description: Returns the rows in descending order.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: "The maximum number of rows, from 1 to 1000; 100 by default. It may change between pages."}
        - {name: cursor, in: query, schema: {type: string}, description: "`next` of the previous page. It is valid only with the same index, `eq`, `prefix`, `from`, `to` and `reverse`."}
        - {name: values, in: query, schema: {type: boolean, default: true}, description: "With `false`, each row has only `key`, `sort` and `term`."}
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/encoding"
      responses:
        "200":
          description: A page of rows. If the find continues, `Link` has the URL of the next page.
          headers: {Link: {schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/RowPage"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "410": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: FindSurfaceTest}
      x-examples:
        - {path: '/v1/find/users/by-city?eq=["Ghent"]&limit=1', status: 200, type: application/json, contains: '"key":"ann","term":["Ghent"]', saveJson: {nextRow: next}}
        - {path: '/v1/find/users/by-city?eq=["Ghent"]&cursor=${nextRow}', status: 200, contains: '"rows":[{"key":"bob"'}
        - {path: "/v1/find/users/by-city?prefix=Gh&reverse=true&values=false", status: 200, contains: '"rows":[{"key":"bob","term":["Ghent"]},'}
        - {path: '/v1/find/users/by-city?from="A"&to="G"', status: 200, contains: '"rows":[]'}
        - {path: "/v1/find/users/by-city?eq=Ghent", status: 400, problem: invalid-parameter}
        - {path: /v1/find/users/by-name, status: 404, problem: no-such-index}
        - {path: /v1/find/users/by-city, headers: {Accept: text/html}, status: 406, problem: not-acceptable}
    head:
      tags: [indexes]
      operationId: findHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "404": {description: There is no such index.}, "503": {description: Temporarily unavailable.}, "504": {description: Timed out.}}
      x-examples:
        - {path: /v1/find/users/by-city, status: 200}
        - {path: /v1/find/users/no-such-index, status: 404}

  /v1/locate/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    get:
      tags: [ring]
      operationId: locate
      summary: Returns a key's partition, owners and fallbacks. All items of a collection have those of its key.
      parameters:
        - $ref: "#/components/parameters/itemSort"
        - {name: strong, in: query, schema: {type: boolean}, description: "Selects the strong key, which has the same partition and owners as the plain key."}
      responses:
        "200": {description: The key's location., content: {application/json: {schema: {$ref: "#/components/schemas/Place"}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/locate/cart/alice, status: 200, type: application/json}
        - {path: "/v1/locate/chat/room9?sort=1", status: 200, contains: '"sort":"1"'}
        - {path: "/v1/locate/stock/lamp?strong=true", status: 200, contains: '"strong":true'}
        - {path: /v1/locate/cart, status: 400, problem: invalid-parameter}
    head:
      tags: [ring]
      operationId: locateHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}}
      x-examples:
        - {path: /v1/locate/cart/alice, status: 200}
  /v1/ring:
    get:
      tags: [ring]
      operationId: ring
      summary: Returns the ring, for clients that route requests themselves.
      description: |
        `n`, `members`, `rows` and `targets` describe the region of the responding node, so a client that ignores
        regions stays in it. Replica sets differ in length while N changes. `regions` lists all regions with their data
        addresses, and the responding node's replication lag towards each. A region that is filling or leaving also
        serves this route.
      parameters:
        - {name: If-None-Match, in: header, schema: {type: string}, description: "The response is 304 if the ETag is unchanged."}
      responses:
        "200": {description: "The epoch, the partitions, their replica sets, and the members with their addresses and states.", content: {application/json: {schema: {$ref: "#/components/schemas/Ring"}}}}
        "304": {description: Unchanged.}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/ring, status: 200, type: application/json, save: {ring: ETag}}
        - {path: /v1/ring, headers: {If-None-Match: "${ring}"}, status: 304}
    head:
      tags: [ring]
      operationId: ringHead
      summary: Same as GET, without the body.
      responses: {"200": {description: Same as GET.}, "304": {description: Unchanged.}}
      x-examples:
        - {path: /v1/ring, status: 200}
        - {path: /v1/ring, headers: {If-None-Match: "${ring}"}, status: 304}

  /v1/stream:
    get:
      tags: [ring]
      operationId: stream
      summary: Upgrades the connection to a client stream, which carries concurrent requests as binary frames. See `docs/reference/client-stream.md`.
      parameters:
        - {name: Upgrade, in: header, schema: {type: string}, description: "`gramme/1`, with `Connection: Upgrade`."}
      responses:
        "101": {description: The connection now carries frames.}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "426": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-elsewhere: {statuses: ["101"], test: StreamRouteIT}
      x-examples:
        - {path: /v1/stream, status: 426, problem: upgrade-required}
        - {path: /v1/stream, headers: {Connection: Upgrade, Upgrade: gramme/1}, body: unwanted, status: 400, problem: malformed-request}

  /health/live:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: live
      summary: Checks that the event loop is running. This is the only check that should make a supervisor restart the process. It also responds while the store opens and when the port is at its connection limit.
      responses: {"200": {description: The node is live.}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /health/live, status: 200}]
  /health/ready:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: ready
      summary: "Checks that this node can serve requests: its store is open, it has a ring and the bucket settings, and it is not draining. A restarted member also waits for connections to and from the live members, and a replacement waits for its data. Once ready, a node stays ready when other nodes fail."
      parameters: [{name: majority, in: query, schema: {type: boolean}, description: "Also requires that the node reaches a majority of its region."}]
      responses: {"200": {description: Ready.}, "503": {description: "Not ready. `status` is `starting` while the store opens and `not ready` afterwards. `waitingFor` gives the reasons, and `codes` identifies each for programs."}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /health/ready, status: 200}]
  /health/cluster:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: clusterHealth
      summary: Counts the partitions that have all copies, those that lack one, and those whose default reads or writes fail, and lists each node's problems with their start time and remedy.
      responses: {"200": {description: Every partition has a quorum., content: {application/json: {schema: {$ref: "#/components/schemas/ClusterHealth"}}}}, "503": {description: Some partitions have no quorum., content: {application/json: {schema: {$ref: "#/components/schemas/ClusterHealth"}}}}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /health/cluster, status: 200}]
  /version:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: version
      summary: Returns the software version.
      responses: {"200": {description: "The product name, its version and the Java version."}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /version, status: 200, contains: gramme}]
  /metrics:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: metrics
      summary: Returns metrics in the Prometheus text format. Any valid token is accepted.
      responses: {"200": {description: Metrics., content: {text/plain: {schema: {type: string}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /metrics, status: 200, contains: gramme_}]
  /ui:
    get:
      tags: [health]
      operationId: openConsole
      summary: Redirects to the console, as does /.
      responses: {"307": {description: A redirect to /ui/., headers: {Location: {schema: {type: string}}}}}
      x-examples: [{path: /ui, status: 307}]
  /ui/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}, description: The file name; empty for the page itself.}]
    get:
      tags: [health]
      operationId: console
      summary: Serves the web console. Its files require no token.
      responses: {"200": {description: A file., content: {text/html: {schema: {type: string}}}}, "304": {description: Unchanged.}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /ui/, status: 200, type: text/html; charset=utf-8, save: {page: ETag}}
        - {path: /ui/, headers: {If-None-Match: "${page}"}, status: 304}
        - {path: /ui/nothing.js, status: 404, problem: no-such-route}
  /v1/whoami:
    get:
      tags: [operations]
      operationId: whoami
      summary: Returns the permissions of the request's token. Any valid token is accepted.
      responses: {"200": {description: The token's permissions., content: {application/json: {schema: {$ref: "#/components/schemas/Whoami"}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}}
      x-examples: [{path: /v1/whoami, status: 200, contains: '"allow"'}]
  /openapi.yaml:
    get:
      tags: [health]
      operationId: openapi
      summary: Returns this OpenAPI document.
      responses: {"200": {description: OpenAPI 3.1., content: {application/yaml: {schema: {type: object}}}}}
      x-examples: [{path: /openapi.yaml, status: 200, contains: "openapi: 3.1.0"}]
  /v1/admin/cluster:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: cluster
      summary: Returns this node's view of the cluster.
      responses: {"200": {description: "Epoch, feature level, `strongKeys`, N, R, W, health, `staleness` as in /v1/admin/staleness, members, and `movingPartitions` while there are any. `singleFailure` has `survivesNodeLoss` and the `risks`, each with `risk` (quorum, voters, bucket-quorum, zone-quorum, zone-voters, spare or backup-agent), `members`, `text` and `next`; risks do not affect health. `replacement` has the region's `spares`, any `deadSpares` and, while a member is down, an `outage` with `member`, `spare`, `stage` (counting, braked, due or moving), any `brake`, `downMillis`, `remainingMillis`, `overdue` and `text`."}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/cluster, status: 200, contains: '"healthy"'}]
  /v1/admin/staleness:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: staleness
      summary: Returns this node's measurements of staleness. For the cluster, add up the counts of all members and take the greatest ages.
      responses: {"200": {description: A figure without evidence is absent., content: {application/json: {schema: {$ref: "#/components/schemas/Staleness"}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/staleness, status: 200, contains: '"sampledReads"'}]
  /v1/admin/cluster/strong:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: enableStrongKeys
      summary: Enables strong keys and locks, which need feature level 4. This cannot be undone. From then on, a partition moves only while a majority of its owners is up.
      responses: {"200": {description: "`epoch` and `strongKeys`. Returned once this node uses the new ring, or if strong keys were already enabled. Other nodes may need a moment to learn the ring."}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["409"], test: EnableStrongKeysTest}
      x-examples: [{path: /v1/admin/cluster/strong, status: 200, contains: '"strongKeys":true'}]
  /v1/admin/members:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: members
      summary: Lists the ring members.
      responses: {"200": {description: "The members, and `replacement` as in /v1/admin/cluster if there are spares."}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/members, status: 200}]
  /v1/admin/members/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}, description: The member's name or id.}, {$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: member
      summary: Returns one ring member.
      responses: {"200": {description: The member.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/members/n1, status: 200}
        - {path: /v1/admin/members/n99, status: 404, problem: no-such-member}
  /v1/admin/ring:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: adminRing
      summary: Same as /v1/ring.
      responses: {"200": {description: The ring.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/ring, status: 200}]
  /v1/admin/hints:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: hints
      summary: Reports the hints that this node stores for other nodes.
      responses: {"200": {description: Hints by target.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/hints, status: 200, contains: '"pending"'}]
  /v1/admin/explain/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/node"
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    get:
      tags: [operations]
      operationId: explain
      summary: "Shows a key's state on each replica: dots, siblings, versions, hints and the last repair."
      parameters:
        - $ref: "#/components/parameters/itemSort"
        - {name: strong, in: query, description: Explains the strong key or lock of this name., schema: {type: boolean}}
        - $ref: "#/components/parameters/timeout"
      x-elsewhere: {statuses: ["409"], test: EnableStrongKeysTest}
      responses: {"200": {description: "The key's state on every owner and fallback. With several regions, each has its `region`, and those of a region that is cut off are `silent`. For a strong key, an owner also has `promise` and `voting`, and a record has `ballot`, `heldAs` (`vote` or `copy`), `version`, `fence`, the number of `receipts`, and their `horizon`. For a document, `siblings` has only its JSON value or a tombstone, and `document` counts the record's entries by kind."}, "409": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "414": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/explain/cart/alice, status: 200, contains: '"agreement"'}
        - {path: "/v1/admin/explain/chat/room9?sort=1", status: 200, contains: '"sort":"1"'}
        - {path: "/v1/admin/explain/cart/alice?strong=true", status: 200, contains: '"strong":true'}
        - {path: "/v1/admin/explain/chat/room9?sort=1&strong=true", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/explain/cart, status: 400, problem: invalid-parameter}
  /v1/admin/config:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: config
      summary: Returns the effective settings, the source of each, and `warnings` about them and the machine. Secrets are hidden. `shared` has an opaque text for each setting that should be equal on all nodes, which for a secret is a short fingerprint and needs admin permission.
      responses: {"200": {description: Settings.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/config, status: 200, contains: replication.n}]
  /v1/admin/log:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: log
      summary: Returns this node's most recent log lines at level info or above, oldest first. Requires the admin permission.
      responses: {"200": {description: Lines., content: {application/json: {schema: {type: object, required: [lines], properties: {lines: {type: array, items: {type: string}}}}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/log, status: 200, contains: '"lines"'}]
  /v1/admin/threads:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: threads
      summary: Returns a thread dump of this node. Requires the admin permission.
      responses: {"200": {description: Threads., content: {application/json: {schema: {type: object, required: [threads], properties: {threads: {type: array, items: {$ref: "#/components/schemas/NodeThread"}}}}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/threads, status: 200, contains: '"stack"'}]
  /v1/admin/snapshot:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: snapshot
      summary: Starts a task that takes this node's part of a snapshot. `gramme snapshot create` calls it on every node.
      requestBody: {content: {application/json: {schema: {type: object, properties: {name: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$"}}}}}}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/snapshot, body: '{"name":"example"}', status: 202, save: {task: Location}}
        - {path: /v1/admin/snapshot, body: '{"name":"../../etc"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/snapshot, repeat: 20000, status: 413, problem: value-too-large}
    get:
      tags: [operations]
      operationId: snapshots
      summary: Lists the snapshots on this node's disk, with instructions to restore them.
      responses: {"200": {description: Snapshots.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/snapshot, status: 200, contains: restore}]
  /v1/admin/snapshot/{name}:
    parameters: [{$ref: "#/components/parameters/node"}, {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$"}}]
    put:
      tags: [operations]
      operationId: describeSnapshot
      summary: Stores the list of all parts of a cluster snapshot next to this node's part. A part with a `problem` is missing.
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [id, parts], properties: {id: {type: string}, parts: {type: array, items: {type: object, required: [node], properties: {node: {type: string}, problem: {type: string}}}}}}}}}
      x-elsewhere: {statuses: ["204"], test: SnapshotCommandIT}
      responses: {"204": {description: The list was stored.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/snapshot/none, body: '{"id":"x","parts":[{"node":"n1"}]}', status: 404, problem: no-such-snapshot}
        - {path: /v1/admin/snapshot/none, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/snapshot/none, repeat: 1100000, status: 413, problem: value-too-large}
    delete:
      tags: [operations]
      operationId: deleteSnapshot
      summary: Starts a task that deletes this node's part of a snapshot, complete or not. `gramme snapshot delete` calls it on every node.
      x-elsewhere: {statuses: ["202"], test: OperatorRouteTest}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/snapshot/none, status: 404, problem: no-such-snapshot}
        - {path: /v1/admin/snapshot/-x, status: 400, problem: invalid-parameter}
  /v1/admin/compact:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: compact
      summary: Starts a task that flushes the index, reclaims dead space and packs the log.
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/compact, status: 202}
        - {path: /v1/admin/compact, body: "7", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/compact, repeat: 20000, status: 413, problem: value-too-large}
  /v1/admin/loglevel:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: loglevel
      summary: Sets this node's log level until it restarts.
      requestBody: {content: {application/json: {schema: {type: object, required: [level], properties: {level: {type: string, enum: [error, warn, info, debug, trace]}, logger: {type: string, description: "The logger's name, or `root` for all loggers. Defaults to the node's own logger."}}}}}}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/loglevel, body: '{"level":"warn"}', status: 202}
        - {path: /v1/admin/loglevel, body: '{"level":"loud"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/loglevel, repeat: 20000, status: 413, problem: value-too-large}
  /v1/admin/tokens:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: tokens
      summary: Lists the access tokens that are not revoked, including those in this node's configuration. Secrets are never returned.
      responses: {"200": {description: Tokens., content: {application/json: {schema: {type: object, required: [tokens], properties: {tokens: {type: array, items: {$ref: "#/components/schemas/Token"}}}}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/tokens, status: 200, contains: '"tokens"'}]
    post:
      tags: [operations]
      operationId: createToken
      summary: Creates an access token and responds once all live nodes have it. The first token must allow admin on all buckets.
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TokenWish"}}}}
      x-elsewhere: {statuses: ["201"], test: TokenRouteTest}
      responses: {"201": {description: The new token. Its secret is returned only once., content: {application/json: {schema: {$ref: "#/components/schemas/MadeToken"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "507": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/tokens, body: '{"name":"app","allow":["read","write"]}', status: 409, problem: no-admin-left}
        - {path: /v1/admin/tokens, body: '{"name":"app"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/tokens, repeat: 20000, status: 413, problem: value-too-large}
  /v1/admin/tokens/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}, {$ref: "#/components/parameters/node"}]
    delete:
      tags: [operations]
      operationId: revokeToken
      summary: Permanently revokes all tokens with this name, on all nodes.
      parameters: [{name: force, in: query, schema: {type: boolean}, description: Allows revoking the last admin token.}]
      x-elsewhere: {statuses: ["200", "409"], test: TokenRouteTest}
      responses: {"200": {description: The token is revoked on all nodes except those listed., content: {application/json: {schema: {$ref: "#/components/schemas/Reach"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "507": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/tokens/none, status: 404, problem: no-such-token}
        - {path: "/v1/admin/tokens/none?force=perhaps", status: 400, problem: invalid-parameter}
  /v1/admin/backup:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: backup
      summary: Returns the state of continuous backups. Needs the read or the backup permission.
      x-elsewhere: {statuses: ["409"], test: BackupRouteTest}
      responses: {"200": {$ref: "#/components/responses/BackupStatus"}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup, status: 200, contains: '"state":"off"'}
    put:
      tags: [operations]
      operationId: startBackup
      summary: Turns backups on. An agent must run as well.
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [location], properties: {location: {type: string, maxLength: 1000}}}}}}
      x-elsewhere: {statuses: ["409"], test: BackupRouteTest}
      responses: {"200": {$ref: "#/components/responses/BackupStatus"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "507": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup, body: '{"location":"/mnt/backup"}', status: 200, contains: '"state":"on"'}
        - {path: /v1/admin/backup, body: '{}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/backup, repeat: 300000, status: 413, problem: value-too-large}
    delete:
      tags: [operations]
      operationId: stopBackup
      summary: Stops backups, which ends their alarms and makes the agents idle. Nothing is deleted.
      x-elsewhere: {statuses: ["409"], test: BackupRouteTest}
      responses: {"200": {$ref: "#/components/responses/BackupStatus"}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "507": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup, status: 200, contains: '"state":"stopped"'}
  /v1/admin/backup/source:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: backupSource
      summary: Returns what an agent stores besides the change feed. Needs the backup permission. A node that may be outdated responds with 503.
      x-elsewhere: {statuses: ["409"], test: BackupRouteTest}
      responses: {"200": {description: The bucket settings and access tokens., content: {application/json: {schema: {$ref: "#/components/schemas/BackupSource"}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup/source, status: 200, contains: '"tokens"'}
  /v1/admin/backup/progress:
    parameters: [{$ref: "#/components/parameters/node"}]
    put:
      tags: [operations]
      operationId: reportBackupProgress
      summary: Records an agent's progress. It turns backups on unless they were stopped. Needs the backup permission, and is not audited.
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BackupProgress"}}}}
      x-elsewhere: {statuses: ["409"], test: BackupRouteTest}
      responses: {"200": {$ref: "#/components/responses/BackupStatus"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "507": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup/progress, body: '{"location":"/mnt/backup","copied":0.25}', status: 200, contains: '"copied":0.25'}
        - {path: /v1/admin/backup/progress, body: '{}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/backup/progress, repeat: 300000, status: 413, problem: value-too-large}
  /v1/admin/backup/verification:
    parameters: [{$ref: "#/components/parameters/node"}]
    put:
      tags: [operations]
      operationId: reportBackupVerification
      summary: Records damaged objects for 24 hours, or until an empty list arrives. Needs the backup permission.
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [damaged], properties: {damaged: {type: array, maxItems: 20, items: {type: string, maxLength: 200}}, detail: {type: string}}}}}}
      x-elsewhere: {statuses: ["409"], test: BackupRouteTest}
      responses: {"200": {$ref: "#/components/responses/BackupStatus"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "507": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup/verification, body: '{"damaged":[]}', status: 200}
        - {path: /v1/admin/backup/verification, body: '{}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/backup/verification, repeat: 300000, status: 413, problem: value-too-large}
  /v1/admin/backup/tokens:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: restoreTokens
      summary: Merges any cluster's access tokens into this cluster's. Revocations on either side hold. Refused if no permanent admin token would remain.
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BackupTokens"}}}}
      x-elsewhere: {statuses: ["409"], test: BackupTokensTest}
      responses: {"200": {description: What the merge changed., content: {application/json: {schema: {$ref: "#/components/schemas/MergedTokens"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "429": {$ref: "#/components/responses/RateLimited"}, "503": {$ref: "#/components/responses/Unavailable"}, "507": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/backup/tokens, body: '{"encoded":"AQAAAAA="}', status: 200, contains: '"added":[]'}
        - {path: /v1/admin/backup/tokens, body: '{}', status: 400, problem: invalid-parameter}
  /v1/admin/audit:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: audit
      summary: Returns this node's latest 1,000 audit events, oldest first.
      parameters: [{name: since, in: query, schema: {type: string}, description: "The period to look back, such as `1d`."}]
      responses: {"200": {description: Audit events., content: {application/json: {schema: {type: object, required: [events], properties: {events: {type: array, items: {$ref: "#/components/schemas/AuditEvent"}}}}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/audit?since=1h", status: 200, contains: '"node loglevel warn"'}
        - {path: "/v1/admin/audit?since=yesterday", status: 400, problem: invalid-parameter}
  /v1/admin/slow:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: slowRequests
      summary: Lists the slowest client requests and log fsyncs on this node in the last hour, slowest first. The node keeps the slowest few of each minute.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}, description: The maximum number of entries in each list.}
      responses: {"200": {description: Slow requests and fsyncs., content: {application/json: {schema: {$ref: "#/components/schemas/Slow"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/slow?limit=3", status: 200, contains: '"longest"'}
        - {path: "/v1/admin/slow?limit=many", status: 400, problem: invalid-parameter}
  /v1/admin/top/keys:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: topKeys
      summary: Lists the keys that this node's clients requested most in the last 30 to 60 seconds.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}, description: The maximum number of entries in each list.}
        - {name: by, in: query, schema: {type: string, enum: [requests, reads, writes, bytes], default: requests}, description: "The count to sort by, highest first."}
      responses: {"200": {description: Keys., content: {application/json: {schema: {$ref: "#/components/schemas/Top"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/top/keys?limit=3&by=writes", status: 200, contains: '"keys"'}
        - {path: "/v1/admin/top/keys?by=name", status: 400, problem: invalid-parameter}
  /v1/admin/top/buckets:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: topBuckets
      summary: Lists the buckets that this node's clients requested most in the last 30 to 60 seconds.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}, description: The maximum number of entries in each list.}
        - {name: by, in: query, schema: {type: string, enum: [requests, reads, writes, bytes], default: requests}, description: "The count to sort by, highest first."}
      responses: {"200": {description: Buckets., content: {application/json: {schema: {$ref: "#/components/schemas/Top"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/top/buckets, status: 200, contains: '"buckets"'}
        - {path: "/v1/admin/top/buckets?limit=0", status: 400, problem: invalid-parameter}
  /v1/admin/objectives:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: objectives
      summary: Compares each bucket's service level on this node with its objectives, and reports the remaining error budgets. Covers the time since the node started, up to 30 days.
      responses: {"200": {description: Two entries per bucket., content: {application/json: {schema: {$ref: "#/components/schemas/Objectives"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/objectives, status: 200, contains: '"objectives"'}
        - {path: "/v1/admin/objectives?bucket=x", status: 400, problem: invalid-parameter}
  /v1/admin/usage:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: usage
      summary: Reports what each bucket with records, requests or settings uses of this node, and how fast the node's disk fills.
      description: An access token that is restricted to buckets needs the read permission, and sees only those buckets.
      parameters:
        - {name: bucket, in: query, schema: {type: string}, description: Reports only this bucket.}
      responses: {"200": {description: One entry per bucket., content: {application/json: {schema: {$ref: "#/components/schemas/Usage"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/usage?bucket=users", status: 200, contains: '"bucket":"users","state":"open"'}
        - {path: "/v1/admin/usage?limit=1", status: 400, problem: invalid-parameter}
  /v1/admin/events:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: events
      summary: "Lists the cluster events that this node has observed, oldest first. With `Accept: text/event-stream`, it streams new events too. Those that announce a ring version have `routine: true`."
      parameters: [{name: after, in: query, schema: {type: integer, minimum: 0}, description: "Returns only events after this sequence number, which keeps rising across restarts. `Last-Event-ID` has the same effect."}]
      responses: {"200": {description: Events.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/events, status: 200, contains: '"sequence"'}
        - {path: "/v1/admin/events?after=x", status: 400, problem: invalid-parameter}
  /v1/admin/ok-to-stop:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: okToStop
      summary: Checks whether a member can stop now without making a request fail that succeeds at present. It takes up to four seconds if a member does not respond.
      parameters: [{name: member, in: query, schema: {type: string}, description: "The member's name; defaults to the responding node."}]
      responses: {"200": {description: It can stop.}, "409": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["409"], test: OkToStopSimTest}
      x-examples:
        - {path: /v1/admin/ok-to-stop, status: 200, contains: '"okToStop":true'}
        - {path: "/v1/admin/ok-to-stop?member=n99", status: 404, problem: no-such-member}
  /v1/admin/links:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: links
      summary: Pings the other members of this node's region. Lists those that did not respond, and this node's conditions.
      responses: {"200": {description: "`serving` is false while the node does not count in quorums."}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/links, status: 200, contains: '"unreachable":[]'}]
  /v1/admin/drain:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: drain
      summary: Stops accepting client requests, as a task that ends once the node holds no data for other nodes. The node continues to serve as a replica.
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/drain, status: 202}]
  /v1/admin/undrain:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: undrain
      summary: Resumes accepting client requests.
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/undrain, status: 202}]
  /v1/admin/tasks:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: tasks
      summary: Lists running and finished tasks.
      responses: {"200": {description: Tasks.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/tasks, status: 200, contains: '"tasks"'}]
  /v1/admin/tasks/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}, {$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: task
      summary: Returns a task's progress.
      responses: {"200": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "${task}", status: 200, contains: snapshot}
        - {path: /v1/admin/tasks/none, status: 404, problem: no-such-task}
    delete:
      tags: [operations]
      operationId: cancelTask
      summary: Requests the cancellation of a task.
      x-elsewhere: {statuses: ["202"], test: TasksTest}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/tasks/none, status: 404, problem: no-such-task}
        - {path: "${task}", waits: done, status: 409, problem: conflict}
  /v1/admin/plan/weight:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planWeight
      summary: Adds a change of a member's weight to the staged plan.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlannedNode"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/plan/weight, body: '{"node":"n1","weight":2.0}', status: 200, contains: '"etag"'}
        - {path: /v1/admin/plan/weight, body: '{"node":"n1","weight":100000}', status: 409, problem: invalid-value}
        - {path: /v1/admin/plan/weight, body: '{"node":"n9","weight":2.0}', status: 404, problem: unknown-node}
        - {path: /v1/admin/plan/weight, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/weight, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/commit:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: commitPlan
      summary: Proposes the staged plan as the next ring version. Partitions then move automatically.
      parameters:
        - {name: If-Match, in: header, required: true, schema: {type: string}, description: The plan's ETag.}
        - {name: allowFewer, in: query, schema: {type: boolean}, description: Allows replica sets with fewer than N owners.}
      responses: {"200": {description: The epoch that was decided.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "412": {$ref: "#/components/responses/Problem"}, "428": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "404", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan/commit, status: 428, problem: context-required}
        - {path: /v1/admin/plan/commit, headers: {If-Match: '"another"'}, status: 412, problem: precondition-failed}
        - {path: "/v1/admin/plan/commit?allowFewer=7", headers: {If-Match: '"another"'}, status: 400, problem: invalid-parameter}
  /v1/admin/plan:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: plan
      summary: Returns the plan staged on this node and the moves that it causes.
      responses: {"200": {$ref: "#/components/responses/Plan"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["404", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan, status: 200, contains: '"moves"'}
    delete:
      tags: [operations]
      operationId: clearPlan
      summary: Discards the staged plan. With `cancel=true`, cancels the moves in progress instead.
      parameters: [{name: cancel, in: query, schema: {type: boolean}}]
      responses: {"200": {description: "The new epoch, in which the moves are cancelled."}, "204": {description: The staged plan was discarded.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: "/v1/admin/plan?cancel=maybe", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan, status: 204}
  /v1/admin/plan/join:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planJoin
      summary: "Adds a join to the staged plan: a node that has not joined the ring is assigned partitions."
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlannedNode"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan/join, body: '{"node":"n9"}', status: 404, problem: unknown-node}
        - {path: /v1/admin/plan/join, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/join, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/leave:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planLeave
      summary: Adds the removal of a member to the staged plan.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlannedNode"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan/leave, body: '{"node":"n9"}', status: 404, problem: unknown-node}
        - {path: /v1/admin/plan/leave, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/leave, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/replace:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planReplace
      summary: Adds the replacement of a member by another node to the staged plan.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlannedNode"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan/replace, body: '{"node":"n9","by":"n8"}', status: 404, problem: unknown-node}
        - {path: /v1/admin/plan/replace, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/replace, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/zone:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planZone
      summary: Adds a change of a member's zone to the staged plan.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlannedNode"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan/zone, body: '{"node":"n9","zone":"b"}', status: 404, problem: unknown-node}
        - {path: /v1/admin/plan/zone, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/zone, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/region/add:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planRegionAdd
      summary: Adds a new region to the staged plan, with all live nodes that have not joined the ring and have this `node.region`. The region serves once it has received all data.
      requestBody: {content: {application/json: {schema: {type: object, required: [region], additionalProperties: false, properties: {region: {type: string}, n: {type: integer, minimum: 1, maximum: 7, description: "The region's replication factor; by default, that of the home region."}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200"], test: RegionPlansSimTest}
      x-examples:
        - {path: /v1/admin/plan/region/add, body: '{"region":"us","n":3}', status: 409, problem: no-nodes}
        - {path: /v1/admin/plan/region/add, body: '{"region":"us","n":8}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/region/add, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/region/set:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planRegionSet
      summary: Adds changes of a region's replication factor or name, or the choice of the home region, to the staged plan.
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {region: {type: string, description: May be omitted if there is only one.}, n: {type: integer, minimum: 1, maximum: 7, description: "The new replication factor."}, name: {type: string, description: The new name.}, home: {type: boolean, description: Makes it the home region.}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200"], test: RegionPlansSimTest}
      x-examples:
        - {path: /v1/admin/plan/region/set, body: '{"region":"default","n":3}', status: 409, problem: nothing-to-do}
        - {path: /v1/admin/plan/region/set, body: '{"region":"us","n":5}', status: 404, problem: unknown-region}
        - {path: /v1/admin/plan/region/set, body: '{}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/region/set, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/plan/region/remove:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planRegionRemove
      summary: Adds the removal of a region to the staged plan. The region leaves once the others have all its writes. With `lost`, it is dropped at once, and writes that only it has are lost.
      requestBody: {content: {application/json: {schema: {type: object, required: [region], additionalProperties: false, properties: {region: {type: string}, lost: {type: boolean}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200"], test: RegionPlansSimTest}
      x-examples:
        - {path: /v1/admin/plan/region/remove, body: '{"region":"default"}', status: 409, problem: no-nodes}
        - {path: /v1/admin/plan/region/remove, body: '{"region":"us","lost":true}', status: 404, problem: unknown-region}
        - {path: /v1/admin/plan/region/remove, body: '{}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/region/remove, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/recover:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: recover
      summary: Declares nodes permanently lost if they include a majority of the voters or of the owners of a partition. If strong keys are enabled, `lost` may name any nodes that are down, and the strong keys then continue with the data that survives. `lost` may be empty if a node reports `strong-needs-recovery`, or if this node reports `ring-conflict`, which ends in favour of its ring. With `lostRegion` instead of `lost`, it drops a region without which the voters have no majority. Read about the risks first, in `docs/how-to/recover-a-lost-majority.md`.
      requestBody: {content: {application/json: {schema: {type: object, properties: {lost: {type: array, items: {type: string}}, lostRegion: {type: string}}}}}}
      responses: {"200": {description: "The new `epoch`. With strong keys enabled, `strongHistoryAtRisk` lists the partitions whose strong keys may lack acknowledged changes."}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/recover, body: '{"lost":"n3"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/recover, body: '{"lost":[]}', status: 409, problem: nothing-to-do}
        - {path: /v1/admin/recover, body: '{"lost":["n9"]}', status: 404, problem: unknown-node}
        - {path: /v1/admin/recover, body: '{"lost":["n3"]}', status: 409, problem: group-has-majority}
        - {path: /v1/admin/recover, body: '{"lostRegion":"us"}', status: 404, problem: unknown-region}
        - {path: /v1/admin/recover, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/bootstrap:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: allowBootstrap
      summary: Lets an initial member without a ring bootstrap a new, empty cluster, although it has belonged to one before or `bootstrap.auto` is off. The permission lasts until the process ends.
      responses: {"200": {description: The node bootstraps as soon as enough initial members may.}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200"], test: LostDataDirectoryIT}
      x-examples: [{path: /v1/admin/bootstrap, status: 409, problem: cannot-bootstrap}]
  /v1/admin/upgrade:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: featureLevel
      summary: Returns the cluster's feature level, the highest level possible now, the highest level that this release supports, and the nodes that prevent an increase.
      responses: {"200": {description: "`level`, `possible`, `newest`, `heldBackBy`."}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/upgrade, status: 200, contains: '"heldBackBy":[]'}]
    post:
      tags: [operations]
      operationId: raiseFeatureLevel
      summary: Raises the feature level to the highest that all nodes support. Nodes on older releases can then no longer take part.
      responses: {"200": {description: "Same as GET. Returned once the new level is decided, or if it was already in effect."}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["409"], test: LevelSimTest}
      x-examples: [{path: /v1/admin/upgrade, status: 200, contains: '"level":9'}]
  /v1/admin/regions:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: regions
      summary: Lists the regions with their state and replication lag, from the members' last reports to this node.
      responses:
        "200":
          description: The regions, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [local, regions]
                properties:
                  local: {type: string, description: The region of the responding node.}
                  regions:
                    type: array
                    items:
                      type: object
                      required: [name, state, "n", home, nodes, nodesAlive, voters, lag]
                      properties:
                        name: {type: string}
                        state: {type: string, enum: [filling, serving, leaving]}
                        "n": {type: integer, description: The region's replication factor.}
                        home: {type: boolean, description: Whether the region holds the acceptors of strong keys.}
                        nodes: {type: integer}
                        nodesAlive: {type: integer}
                        voters: {type: integer}
                        roundTripMillis: {type: integer, description: From this node to the region's nearest member. Absent if none responds.}
                        replicatedUntil: {type: string, format: date-time, description: "Every earlier write of the region is also in another serving region, unless it had less than the configured W and only nodes that are down hold it. If the region is lost, later writes may be missing. Absent if unknown."}
                        progress:
                          type: object
                          description: Present while the region is filling or leaving.
                          required: [done, total, waitingFor]
                          properties:
                            done: {type: integer, description: The partitions that all required owners have pushed.}
                            total: {type: integer}
                            waitingFor: {type: array, items: {type: string}, description: "The nodes that do not report, or still have hints or purge ledgers to transfer."}
                        lag:
                          type: array
                          description: From this region to each other one. There is none from a filling region or to a leaving one, or while the report of a member is missing.
                          items:
                            type: object
                            required: [to, seconds, partitionsDue, reportedSecondsAgo]
                            properties:
                              to: {type: string}
                              seconds: {type: number, description: The age of the oldest write that the other region may lack. It keeps growing while reports are overdue.}
                              partitionsDue: {type: integer, description: The partitions that need a push round.}
                              reportedSecondsAgo: {type: integer}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
      x-examples: [{path: /v1/admin/regions, status: 200, contains: '"local":"default"'}]
  /v1/admin/transfers:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: transfers
      summary: Lists the partitions that are moving to this node or have moved away from it.
      responses: {"200": {description: "`incoming` partitions with their `copiedPercent` and `state` (`disk-full` if paused), `retired` partitions, and the `bytesPerSecond` and `etaSeconds` of the last 30 seconds."}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/transfers, status: 200, contains: '"incoming"'}]
  /v1/admin/throttle:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: throttle
      summary: Returns this node's limit on the rate of transfers, repair and other background work.
      responses: {"200": {$ref: "#/components/responses/Throttle"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/throttle, status: 200, contains: '"configuredBytesPerSecond"'}]
    put:
      tags: [operations]
      operationId: setThrottle
      summary: Replaces `repair.throttle` on this node until it restarts.
      requestBody: {content: {application/json: {schema: {type: object, required: [rate], properties: {rate: {type: string, description: "From `64KiB/s` to `10GiB/s`."}}}}}}
      responses: {"200": {$ref: "#/components/responses/Throttle"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/throttle, body: '{"rate":"32MiB/s"}', status: 200, contains: '"limitBytesPerSecond":33554432'}
        - {path: /v1/admin/throttle, body: '{"rate":"fast"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/throttle, repeat: 70000, status: 413, problem: value-too-large}
    delete:
      tags: [operations]
      operationId: resetThrottle
      summary: Returns this node to its configured `repair.throttle`.
      responses: {"200": {$ref: "#/components/responses/Throttle"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/throttle, status: 200, contains: '"limitBytesPerSecond":134217728'}]
  /v1/admin/repairs:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: repairs
      summary: Reports the progress of anti-entropy for each pair of owners, and the background budget.
      responses: {"200": {description: Rounds and budget.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "400": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/repairs, status: 200, contains: '"pairs"'}]
  /v1/admin/repair:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: repair
      summary: Starts a task that runs an anti-entropy round with the other owners, for one partition or for all partitions of this node. It also asks the other regions to push those partitions, without waiting for them.
      parameters: [{name: partition, in: query, schema: {type: integer}}]
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}, "404": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["409"], test: StatusTableTest}
      x-examples:
        - {path: "/v1/admin/repair?partition=1", status: 202}
        - {path: "/v1/admin/repair?partition=many", status: 400, problem: invalid-parameter}

components:
  requestBodies:
    Value:
      description: The value, as arbitrary bytes. Its `Content-Type` is stored with it.
      required: true
      content:
        application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
        "*/*": {schema: {$ref: "#/components/schemas/Bytes"}}
    Patch:
      description: The changes, as JSON in UTF-8.
      required: true
      content:
        application/vnd.gramme.patch+json: {schema: {$ref: "#/components/schemas/Patch"}}
        application/merge-patch+json: {schema: {type: object, description: "A JSON Merge Patch (RFC 7396). Any other JSON value replaces the document."}}
  securitySchemes:
    token: {type: http, scheme: bearer, description: An access token. Required once any token has been created through this API or configured in `auth.tokens`.}
  parameters:
    node:
      name: node
      in: query
      schema: {type: string}
      description: The name or id of the target node; defaults to the node that receives the request. Forwarding to the target can fail with 404 `no-such-member`, 501 `older-release`, 503 `node-unreachable` or 504 `node-timeout`.
    indexName: {name: name, in: path, required: true, schema: {type: string}, description: "1 to 64 ASCII letters, digits, `-`, `_` and `.`, beginning with a letter or digit."}
    bucket: {name: bucket, in: path, required: true, schema: {type: string}, description: 1 to 128 bytes.}
    key: {name: key, in: path, required: true, schema: {type: string}, description: 1 to 1024 bytes.}
    r: {name: r, in: query, schema: {type: integer, minimum: 1}, description: The number of replica responses required.}
    w: {name: w, in: query, schema: {type: integer, minimum: 1}, description: The number of acknowledgements required.}
    regions: {name: regions, in: query, schema: {type: string, enum: [local, majority, each]}, description: "How many regions must each reach the quorum. The conditions of a write, such as `If-Match`, are checked against a read of as many regions. The default is the bucket's `readRegions` or `writeRegions`, or else `local`. A watch reads only the local region."}
    pw: {name: pw, in: query, schema: {type: integer, minimum: 0}, description: The number of the W acknowledgements that must come from owners.}
    timeout: {name: timeout, in: query, schema: {type: string}, description: "The request's timeout, such as `500ms`; at most one minute."}
    context: {name: Gramme-Context, in: header, schema: {type: string}, description: "The opaque context from an earlier response, which identifies the versions that the client has seen."}
    ttl: {name: ttl, in: query, schema: {type: string}, description: "Time to live with its unit, such as `30m`; up to 20 years."}
    returnbody: {name: returnbody, in: query, schema: {type: boolean}, description: "Returns the key's state after the write. An access token then needs the read permission too."}
    siblings: {name: siblings, in: query, schema: {type: string, enum: [keep, reject]}, description: "`reject` fails a write that would leave siblings, or whose context does not cover all changes of a document."}
    oversize: {name: oversize, in: query, schema: {type: boolean}, description: "Raises the limits on siblings and on a document's fields and size eightfold for this write. Concurrent writes can together take a key beyond the usual limits, and a restore needs this option to write such a key back. Needs feature level 5."}
    writeIfMatch: {name: If-Match, in: header, schema: {type: string}, description: "The current ETag must be one of these; with `*`, the key must exist."}
    ifAbsent: {name: If-None-Match, in: header, schema: {type: string, const: "*"}, description: The key must not exist.}
    idempotencyKey: {name: Idempotency-Key, in: header, schema: {type: string}, description: "Identifies the write across retries. A retry within 60 seconds has no second effect, even if it goes to another node."}
    writeRepeat: {name: Gramme-Repeat, in: header, schema: {type: string}, description: "Marks a retry. Send `true` if an earlier attempt had an unknown outcome, or `late` once 50 seconds have passed since the first attempt. If the key can no longer determine whether it has applied the write, the retry fails with 409 `too-late` instead of being applied twice."}
    startBy: {name: Gramme-Start-By, in: header, schema: {type: integer, format: int64}, description: "A time in the form of `Gramme-Time` or `Gramme-Clock`. If the change has not started by then, it fails with 408 `attempt-expired`, so that another attempt can safely replace it."}
    patchId: {name: Idempotency-Key, in: header, schema: {type: string}, description: "Identifies the patch across retries, so that it counts once."}
    sequence: {name: Gramme-Sequence, in: header, schema: {type: string}, description: "`SENDER:NUMBER`, in place of `Idempotency-Key`. The sender has 1 to 64 ASCII letters, digits, `_` or `-`, and the number is from 1 to 2^63-1. A number below the sender's latest on this key fails with 409 `conflict`."}
    patchTtl: {name: ttl, in: query, schema: {type: string}, description: "Time to live with its unit, such as `30m`. It applies only if the patch creates the document or has `renew`; other patches keep the expiry time."}
    patchReturnbody: {name: returnbody, in: query, schema: {type: boolean}, description: "Returns the document, or 204 if the patch leaves none. An access token then needs the read permission too."}
    patchPrefer: {name: Prefer, in: header, schema: {type: string}, description: "`return=representation` has the effect of `returnbody=true`."}
    meta: {name: Gramme-Meta-Name, in: header, schema: {type: string}, description: "`Gramme-Meta-*` headers are stored with the value as metadata, up to 8 KiB in total."}
    pr: {name: pr, in: query, schema: {type: integer}, description: The number of the R responses that must come from owners.}
    sibling: {name: sibling, in: query, schema: {type: string}, description: The tag of one sibling.}
    consistent: {name: consistent, in: query, schema: {type: boolean}, description: Ensures that the result is stored on R owners before it is returned.}
    prefer: {name: Prefer, in: header, schema: {type: string}, description: "`wait=n` makes the request a long poll."}
    readAfter: {name: Gramme-Read-After, in: header, schema: {type: string}, description: "Lets a client read its own writes. Send the context of an earlier response, or several separated by commas (up to 2,048 characters), and the result is at least as new as the versions that they cover. If the local region lacks those versions, the other regions are read too. If no node has them any more, the read still succeeds, provided that the key has since been purged or written again."}
    force: {name: force, in: query, schema: {type: boolean}, description: "Deletes without a context, removing the versions that a read at R returns, and concurrent writes that need the key to exist."}
    sort: {name: sort, in: path, required: true, schema: {type: string}, description: The item's sort key. It has at least 1 byte and at most 1024 bytes together with the key.}
    itemSort: {name: sort, in: query, schema: {type: string}, description: "Selects the item with this sort key instead of the plain key. Any bytes, percent-encoded."}
    keyPrefix: {name: prefix, in: query, schema: {type: string}, description: "Selects only plain keys and collections whose key has this prefix. Any bytes, percent-encoded."}
    sortPrefix: {name: prefix, in: query, schema: {type: string}, description: "Selects only sort keys with this prefix. Any bytes, percent-encoded."}
    from: {name: from, in: query, schema: {type: string}, description: "The lower bound of the sort keys, inclusive. Empty means no bound."}
    to: {name: to, in: query, schema: {type: string}, description: "The upper bound of the sort keys, exclusive. Empty means no bound. It must not be below `from`."}
    stepCursor: {name: cursor, in: query, schema: {type: string}, description: "`next` of the previous step. It is valid only for the same selection."}
    clearLimit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}, description: "The maximum number of deletes in this step, from 1 to 1000; 1000 by default."}
    fence: {name: Gramme-Fence, in: header, schema: {type: string}, description: "A fencing token. The write fails with 412 `fenced` if the key has accepted a write with a higher one. Writes without the header are not checked, and a key forgets its token when its tombstone is purged."}
    changeId: {name: Idempotency-Key, in: header, schema: {type: string}, description: Identifies the change across retries.}
    since: {name: Gramme-Since, in: header, schema: {type: string}, description: "Keeps a late retry from being applied twice. Copy this header from a recent response before the first attempt, and send the same value in every retry. If the key no longer remembers all its changes since then, the request fails with 409 `too-late`."}
    repeat: {name: Gramme-Repeat, in: header, schema: {type: boolean}, description: "`true` marks an attempt that follows one with an unknown outcome, and requires `Idempotency-Key`. `false` declares that no library resends this attempt."}
    leaseTtl: {name: ttl, in: query, schema: {type: string, default: 10s}, description: "The length of the lease, with its unit, from `1s` to `24h`; `10s` by default."}
    leaseToken: {name: token, in: query, required: true, schema: {type: string}, description: The fencing token of the lease.}
    strongPrefix: {name: prefix, in: query, schema: {type: string}, description: "Lists only names with this prefix, which may be any bytes, percent-encoded."}
    encoding: {name: encoding, in: query, schema: {type: string, enum: [auto, base64]}, description: "With `base64`, each of the `siblings` in the response has its exact bytes in `base64`, never `value` or `text`."}
    discardSiblings: {name: discardSiblings, in: query, schema: {type: boolean}, description: "Consents to `siblings: lww` or `merge` on a bucket that may have keys. Each key with siblings permanently keeps one value."}
    partial: {name: partial, in: query, schema: {type: string, enum: [allow, fail], default: fail}, description: "A page that would omit keys fails with 503 `not-enough-replicas`. With `allow`, it succeeds with `Gramme-Coverage: partial`, which is a trailer in an NDJSON response."}
    pageLimit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: The maximum number of entries in the page.}
  headers:
    Version: {schema: {type: string}, description: "The version of a strong key, which grows with every change."}
    PendingNodes:
      description: The comma-separated names of the nodes that have not received the change yet. Absent if all nodes have it.
      schema: {type: string}
    ETag: {schema: {type: string}, description: "Changes if and only if the set of visible versions changes. For a document, it is a hash of the JSON."}
    Context: {schema: {type: string}, description: "The encoded context, which covers exactly the versions that the client has seen. It is opaque, authenticated and valid only for its key or item."}
    Replies: {schema: {type: string}, description: "The number of replicas that responded and the number contacted, such as `2/3`."}
    Owners: {schema: {type: integer}, description: "The number of owners among the replicas that responded to a read. Absent if all of them are owners."}
    Durable: {schema: {type: string}, description: "Fsynced acknowledgements, such as `3; owners=2; hinted=1`."}
    Regions: {schema: {type: string}, description: "The number of regions that had reached their quorum, the number of all regions, and the region that responded, such as `1/2; local=eu`. Absent if the cluster has one region."}
    Time: {schema: {type: integer, format: int64}, description: "The node's time in milliseconds since 1970. Present from feature level 6 on, if writes of this kind may be hedged."}
    Siblings: {schema: {type: integer}}
    Expires: {schema: {type: string, format: date-time}, description: "The value's expiry time, if it has a TTL."}
    Ttl: {schema: {type: string}, description: "The value's remaining lifetime, such as `1799500ms`. To update the value and keep its expiry time, send this as the write's `ttl`. With siblings, it describes the one that expires last, or the one that `sibling` selects. Absent if that value never expires or has its bucket's default TTL, which restarts with every write."}
  responses:
    BackupStatus:
      description: The state of continuous backups.
      content: {application/json: {schema: {$ref: "#/components/schemas/BackupStatus"}}}
    Throttle:
      description: The limit in effect, the limit that applies after a restart, and the current share of transfers, repair and hints.
      content: {application/json: {schema: {type: object, properties: {limitBytesPerSecond: {type: integer, format: int64}, configuredBytesPerSecond: {type: integer, format: int64}, allowedBytesPerSecond: {type: integer, format: int64}}}}}
    Value:
      description: The stored value, or the siblings document if the client accepts only that type.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Replies: {$ref: "#/components/headers/Replies"}, Gramme-Owners: {$ref: "#/components/headers/Owners"}, Gramme-Regions: {$ref: "#/components/headers/Regions"}, Gramme-Siblings: {$ref: "#/components/headers/Siblings"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}, Gramme-Ttl: {$ref: "#/components/headers/Ttl"}, Last-Modified: {schema: {type: string}}}
      content:
        "*/*": {schema: {$ref: "#/components/schemas/Bytes"}}
    Siblings:
      description: Several concurrent values that have not been resolved yet.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Ttl: {$ref: "#/components/headers/Ttl"}}
      content: {application/vnd.gramme.siblings+json: {schema: {$ref: "#/components/schemas/Siblings"}}}
    Written:
      description: The write reached W replicas.
      headers: {Gramme-Time: {$ref: "#/components/headers/Time"}, ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Durable: {$ref: "#/components/headers/Durable"}, Gramme-Replies: {$ref: "#/components/headers/Replies"}, Gramme-Regions: {$ref: "#/components/headers/Regions"}}
    Document:
      description: The document after the patch. It may include other clients' patches, so a counter is not a source of unique numbers.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Durable: {$ref: "#/components/headers/Durable"}, Gramme-Replies: {$ref: "#/components/headers/Replies"}, Gramme-Regions: {$ref: "#/components/headers/Regions"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}}
      content: {application/json: {schema: {description: Any JSON value.}}}
    UnsupportedPatch:
      description: The body's type or encoding is not supported.
      headers: {Accept-Patch: {schema: {type: string}, description: The supported formats of a patch.}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Changed:
      description: A majority of the owners has stored the change. A delete or release has no ETag.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}}
    StrongUnchanged:
      description: Unchanged.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}}
    Refused:
      description: A problem document. If the key exists, a refusal has its current ETag and version; `too-late` has the version to start over with.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Lease:
      description: "The lease: `bucket`, `name`, `owner`, `token` and `ttlMillis`."
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Version: {$ref: "#/components/headers/Version"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Lock"}}}
    CountStep:
      description: The counts of this step.
      content: {application/json: {schema: {$ref: "#/components/schemas/CountStep"}}}
    ClearStep:
      description: The result of this step.
      content: {application/json: {schema: {$ref: "#/components/schemas/ClearStep"}}}
    Bucket:
      description: The settings. After a change, `pendingNodes` lists the nodes that still use the old settings.
      headers: {Gramme-Pending-Nodes: {$ref: "#/components/headers/PendingNodes"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
    IndexStatus:
      description: The index.
      content: {application/json: {schema: {$ref: "#/components/schemas/IndexStatus"}}}
    Accepted:
      description: A task; `Location` is its URL.
      headers: {Location: {schema: {type: string}}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Task"}}}
    Plan:
      description: "The staged plan: its edits, moves, bytes to transfer, estimated seconds, node loads and warnings."
      headers: {ETag: {schema: {type: string}, description: Identifies the plan when it is committed.}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Plan"}}}
    Unauthorized:
      description: The token is missing or unknown, or a required client certificate is missing.
      headers: {WWW-Authenticate: {schema: {type: string}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    RateLimited:
      description: The token exceeded its rate limit on this node. Retry after `Retry-After` seconds.
      headers: {Retry-After: {schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unavailable:
      description: Temporarily unavailable. Retry after `Retry-After` seconds.
      headers: {Retry-After: {schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Problem:
      description: A problem document.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    Patch:
      type: object
      additionalProperties: false
      properties:
        merge: {description: A JSON Merge Patch (RFC 7396).}
        unset: {type: array, items: {type: string}, description: The JSON Pointers of the fields to remove.}
        replace: {type: object, additionalProperties: {}, description: "The exact new values, by the JSON Pointer of their field."}
        set: {type: object, additionalProperties: {}, description: "The values to set or merge, by the JSON Pointer of their field."}
        renew: {type: boolean, description: Whether the document's TTL restarts.}
        remove: {type: object, additionalProperties: {type: array, items: {}}, description: "The elements to remove, by the JSON Pointer of their set."}
        add: {type: object, additionalProperties: {type: array, items: {}}, description: "The elements to add, by the JSON Pointer of their set."}
        inc: {type: object, additionalProperties: {type: integer, format: int64}, description: "The amounts to add, by the JSON Pointer of their counter."}
    Bytes: {type: string, format: binary}
    Lines: {type: string, description: One JSON document per line.}
    Siblings:
      type: object
      required: [siblings]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string}
        keyBase64: {type: string}
        sort: {type: string, description: Present for an item. Replaced by `sortBase64` if the sort key is not valid UTF-8.}
        sortBase64: {type: string}
        context: {type: string, description: Absent for a strong key.}
        siblings: &siblings
          type: array
          items:
            type: object
            required: [tag, lastModified, size]
            properties:
              tag: {type: string}
              contentType: {type: string}
              lastModified: {type: string, format: date-time}
              expires: {type: string, format: date-time, description: "The expiry time, if the value has a TTL."}
              size: {type: integer}
              metadata: {type: object}
              value: {description: "A JSON value, inlined verbatim except for line breaks and surrounding whitespace."}
              valueBase64: {type: string, description: The exact stored bytes. Present if line breaks or whitespace were removed from `value`.}
              text: {type: string}
              base64: {type: string}
    KeyPage:
      type: object
      required: [keys]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        keys: {type: array, items: {$ref: "#/components/schemas/ListedKey"}}
        next: {type: string, description: The cursor of the next page. Absent at the end of the list.}
        cursor: {type: string, description: The same as `next`.}
        progress: &progress {type: number, description: "The estimated finished part, from 0 to 1. Absent at the end, and if it is unknown."}
    ListedKey:
      type: object
      properties:
        key: {type: string, description: Replaced by `keyBase64` if the key is not valid UTF-8.}
        keyBase64: {type: string}
        sort: {type: string, description: Present for an item; replaced by `sortBase64` if it is not valid UTF-8.}
        sortBase64: {type: string}
        context: {type: string}
        siblings: *siblings
        etag: {type: string}
    Lock:
      type: object
      required: [owner, token]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        name: {type: string, description: Replaced by `nameBase64` if the name is not valid UTF-8.}
        nameBase64: {type: string}
        owner: {type: string}
        token: {type: string, description: The fencing token.}
        ttlMillis: {type: integer, description: Present in the response to an acquire or renewal.}
        expires: {type: string, format: date-time, description: "Present in reads and lists: the time at which the server ends the lease, 3 s after its `ttl`."}
    LockPage:
      type: object
      required: [locks]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        locks: {type: array, items: {$ref: "#/components/schemas/Lock"}}
        next: {type: string, description: The cursor of the next page. Absent at the end of the list.}
    ItemPage:
      type: object
      required: [items]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string}
        keyBase64: {type: string}
        items: {type: array, items: {$ref: "#/components/schemas/Item"}}
        next: {type: string, description: The cursor of the next page. Absent at the end of the range.}
    Item:
      type: object
      properties:
        sort: {type: string, description: Replaced by `sortBase64` if the sort key is not valid UTF-8.}
        sortBase64: {type: string}
        context: {type: string, description: Valid only for this item.}
        siblings: *siblings
        etag: {type: string}
    RowPage:
      type: object
      required: [index, rows]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        index: {type: string}
        rows: {type: array, items: {$ref: "#/components/schemas/Row"}}
        next: {type: string, description: The cursor of the next page. Absent at the end of the find.}
    Row:
      type: object
      required: [term]
      properties:
        key: {type: string, description: Replaced by `keyBase64` if the key is not valid UTF-8.}
        keyBase64: {type: string}
        sort: {type: string, description: Present for an item; replaced by `sortBase64` if it is not valid UTF-8.}
        sortBase64: {type: string}
        term: {type: array, items: {}, description: One JSON scalar for each field of the index. Numbers keep their digits.}
        context: {type: string}
        siblings: *siblings
        etag: {type: string}
    CountStep:
      type: object
      required: [keys, items, bytes, complete]
      properties:
        keys: {type: integer, format: int64, description: The number of plain keys.}
        items: {type: integer, format: int64}
        bytes: {type: integer, format: int64, description: The approximate stored size on one replica.}
        complete: {type: boolean}
        next: {type: string, description: The cursor of the next step. Absent if the count is complete.}
        progress: *progress
    ClearStep:
      type: object
      required: [deleted, complete]
      properties:
        deleted: {type: integer, description: The number of plain keys and items that this step deleted.}
        unconfirmed: {type: integer, description: The number of further deletes that failed but may have taken effect. Absent if there are none.}
        complete: {type: boolean}
        next: {type: string, description: The cursor of the next step. Absent if the clear is complete.}
        progress: *progress
    Place:
      type: object
      required: [partition, hash, owners, fallbacks, epoch]
      properties:
        sort: {type: string, description: Present for an item. Replaced by `sortBase64` if the sort key is not valid UTF-8.}
        sortBase64: {type: string}
        strong: {type: boolean, description: "Present, and true, for a strong key."}
        partition: {type: integer}
        hash: {type: string}
        owners: {type: array, items: {type: string}}
        targets: {type: array, items: {type: string}, description: The target replica set. Present only while the partition is moving.}
        fallbacks: {type: array, items: {type: string}}
        epoch: {type: string}
    Ring:
      type: object
      required: [epoch, partitions, members, rows]
      properties:
        cluster: {type: string}
        epoch: {type: string}
        partitions: {type: integer}
        n: {type: integer}
        hash: {type: string}
        strongKeys: {type: boolean, description: Whether strong keys and locks are enabled.}
        members: {type: array, items: {type: object}, description: "A member that is being removed from the ring has the field `removal`, with the value `leaving` or `lost`."}
        rows: {type: array, items: {type: array, items: {type: integer}}, description: "The replica set of each partition, as indexes of members."}
        targets: {type: array, items: {type: array, items: {type: integer}}, description: The target replica sets. Present only while partitions are moving.}
        region: {type: string, description: The region of the responding node.}
        regions:
          type: array
          items:
            type: object
            required: [id, name, state, n, home, moving, endpoints]
            properties:
              id: {type: integer, description: Survives renaming and is never reused.}
              name: {type: string}
              state: {type: string, enum: [filling, serving, leaving]}
              n: {type: integer}
              home: {type: boolean, description: Whether the region decides ring changes and strong keys.}
              moving: {type: integer, description: The number of partitions that are moving within the region.}
              endpoints: {type: array, items: {type: string}, description: The URLs of its members' data ports.}
              lagSeconds: {type: integer, description: "The responding node's replication lag towards this region, rounded down. Absent for its own region, a leaving one, and until it is known."}
        remoteMembers: {type: array, items: {type: object}, description: "The members of the other regions, each with its `region`. Present only if there are several regions."}
    Plan:
      type: object
      required: [etag, base, edits, moves, nodes]
      properties:
        etag: {type: string}
        base: {type: string}
        region: {type: string, description: The region that the plan changes; absent if the cluster has and keeps only one.}
        edits: {type: array, items: {type: string}}
        moves: {type: integer}
        bytes: {type: integer, description: "The estimated size of the records that move, which are sent uncompressed."}
        diskBytes: {type: integer, description: "The estimated disk space that they take, with their index entries, if they compress as they do on the responding node."}
        unreplaced: {type: array, items: {type: string}, description: "The lost members that no edit names, if the plan leaves fewer than N nodes."}
        nodes: {type: array, items: {type: object}}
    PlannedNode:
      type: object
      required: [node]
      properties:
        node: {type: string, description: The node's name or id.}
        by: {type: string, description: "For `replace`: the replacement node."}
        weight: {type: number, description: For `join` and `weight`.}
        zone: {type: string, description: For `zone`.}
    Bucket:
      type: object
      properties:
        n: {type: integer, readOnly: true}
        pendingNodes: {type: array, items: {type: string}, readOnly: true}
        r: {type: [integer, "null"]}
        w: {type: [integer, "null"]}
        pr: {type: [integer, "null"]}
        pw: {type: [integer, "null"]}
        sloppy: {type: [boolean, "null"]}
        siblings: {type: [string, "null"], enum: [keep, lww, merge, null]}
        ttl: {type: [string, "null"]}
        requireContext: {type: [boolean, "null"]}
        maxValueBytes: {type: [integer, "null"]}
        availability: {type: [string, "null"], description: "The availability objective: the share of requests that must be served, such as `99.95%`."}
        latency: {type: [string, "null"], description: "The latency objective for 99% of the responses, such as `50ms`."}
        expiryEvents: {type: [boolean, "null"], description: "Whether change feeds report an expired value within two minutes, instead of when its key is purged."}
        readRegions: {type: [string, "null"], enum: [local, majority, each, null], description: "The default of the parameter `regions` for reads. Unset means `local`."}
        writeRegions: {type: [string, "null"], enum: [local, majority, each, null], description: "The default of the parameter `regions` for writes. Unset means `local`."}
        quota: {type: [integer, "null"], description: "The limit on one uncompressed copy of the bucket's records, in bytes. A request may also give a size such as `10GiB`."}
        share: {type: [integer, "null"], minimum: 1, maximum: 16, description: "The bucket's weight when several compete for a node's slots and memory. Unset means 4."}
        state: {type: [string, "null"], enum: [open, closed, dropped, null], description: "Unset means `open`. A closed bucket serves no clients until it is opened again; `dropped` is final."}
        protected: {type: [boolean, "null"], description: "Whether irreversible changes get 403 `bucket-protected`: clears, also of a collection, the drop of an index, and a `siblings` of `lww` or `merge`. The bucket cannot be dropped either. Keys can still be deleted."}
    IndexStatus:
      type: object
      required: [name, fields, state, readyPartitions, partitions, pendingNodes]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        name: {type: string}
        fields: {type: array, items: {type: string}}
        ignoreCase: {type: boolean}
        entersArrays: {type: boolean, description: "False for an index that was created below feature level 6, in which a field inside an array matches nothing."}
        state: {type: string, enum: [building, ready], description: "`ready` while every partition has R owners that respond and have built the index."}
        overflow: {type: boolean, description: "Whether more than 16 keys cannot be indexed, so that finds fail with `index-overflow`."}
        readyPartitions: {type: integer}
        partitions: {type: integer}
        pendingNodes: {type: array, items: {type: string}, description: The nodes that are still building or did not respond.}
        paused: {type: string, description: "Why the responding node's build waits for an operator: a nearly full disk, or the bucket's quota."}
        progress: {type: number, description: "While the responding node builds the index, its finished part, from 0 to 1."}
        progressPerSecond: &progressPerSecond {type: number, description: The recent rate of `progress`.}
        remainingSeconds: &remainingSeconds {type: integer, format: int64, description: The remaining time at that rate.}
        warnings: {type: array, items: {type: string}, description: "After a PUT, the cases in which a find in this bucket can miss a row."}
    Task:
      type: object
      required: [id, kind, state, startedAt]
      properties:
        id: {type: string}
        kind: {type: string}
        subject: {type: string}
        state: {type: string, enum: [running, cancelling, done, failed, cancelled]}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        unit: {type: string}
        done: {type: integer}
        total: {type: integer}
        progress: {type: number, minimum: 0, maximum: 1}
        rate: {type: number}
        etaSeconds: {type: integer}
        detail: {type: string}
    TokenWish:
      type: object
      required: [name, allow]
      properties:
        name: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$"}
        allow: {type: array, items: {type: string, enum: [read, write, admin, backup]}}
        buckets: {type: array, maxItems: 32, items: {type: string}, description: Restricts the token to these buckets. Defaults to all buckets.}
        expires: {type: string, description: "The period after which the token expires, such as `90d`. By default it never expires."}
        requests: {type: string, description: "The maximum request rate on each node, such as `100/s`."}
        bytes: {type: string, description: "The maximum rate of request and response body bytes on each node, such as `10MB/s`."}
        chargeWork: {type: boolean, description: "Whether these limits also count work: a request for each operation of a batch, each key that a clear deletes and each 1,000 keys of a count, and the bytes of each document that is changed. Later requests then get 429. Needs a limit, and feature level 7."}
    Reach:
      type: object
      properties:
        revoked: {type: string}
        pendingNodes: {type: array, items: {type: string}, description: Nodes that have not received the change yet.}
        olderNodes: {type: array, items: {type: string}, description: Nodes on an older release that supports only the tokens in its configuration.}
        notes: {type: array, items: {type: string}, description: Additional notes for the operator.}
    MadeToken:
      allOf:
        - {$ref: "#/components/schemas/TokenWish"}
        - {$ref: "#/components/schemas/Reach"}
        - {type: object, required: [token], properties: {token: {type: string}}}
    Token:
      allOf:
        - {$ref: "#/components/schemas/TokenWish"}
        - type: object
          required: [from, state]
          properties:
            created: {type: string, format: date-time}
            createdBy: {type: string}
            from: {type: string, enum: [cluster, configuration]}
            state: {type: string, enum: [active, expired, replaced], description: "`replaced` means that the configuration has a token with the same name."}
            lastUsed: {type: string, format: date-time, description: The last use on this node since it started.}
            fingerprint: {type: string, description: Four hex digits that tell configured tokens of one name apart. Only shown with admin permission.}
    BackupRanges:
      type: array
      maxItems: 20
      description: The newest restorable periods, oldest first.
      items: {type: object, required: [from, until], properties: {from: {type: integer, format: int64}, until: {type: integer, format: int64}}}
    BackupProgress:
      type: object
      description: If `generation`, `complete` or `ranges` is absent, the previous value for this location stays.
      required: [location]
      properties:
        location: {type: string, maxLength: 1000}
        agent: {type: string, maxLength: 200}
        release: {type: string, maxLength: 200, description: The agent's release.}
        standbyFor: {type: string, maxLength: 200, description: "The active agent, from which this one waits to take over. The other fields are then ignored. Needs feature level 7."}
        generation: {type: string, maxLength: 200}
        complete: {type: integer, format: int64}
        ranges: {$ref: "#/components/schemas/BackupRanges"}
        copied: {type: number, minimum: 0, maximum: 1}
        problem: {type: string, description: "Shortened to 1,000 characters."}
    BackupStatus:
      type: object
      description: Times are the cluster's, in milliseconds since the Unix epoch.
      required: [state, time, stalled, ranges, damaged]
      properties:
        state: {type: string, enum: ["off", "on", stopped], description: "`off` means that backups were never on."}
        time: {type: integer, format: int64}
        location: {type: string, description: "May end in ` #ID`, which tells stores of the same name apart."}
        agent: {type: string, description: The id of the active agent.}
        agentSilentMillis: {type: integer, format: int64, description: The age of the last report.}
        agentRelease: {type: string, description: Absent below feature level 7 and for agents before 0.7.0.}
        agentOutdated: {type: boolean, description: "Present, and true, if the active agent's release is older than this node's."}
        standby: {type: boolean, description: Whether another agent waits to take over. Absent below feature level 7.}
        generation: {type: string}
        complete: {type: integer, format: int64, description: The time up to which the backup is complete.}
        lagMillis: {type: integer, format: int64, description: "The age of `complete`; during the first copy, the time since it advanced."}
        stalled: {type: boolean, description: "The lag is five minutes or more, or counts from a time in the future."}
        copied: {type: number, description: The finished fraction of a running copy.}
        progress: {type: number, description: "The same as `copied`, once its rate is known."}
        progressPerSecond: *progressPerSecond
        remainingSeconds: *remainingSeconds
        ranges: {$ref: "#/components/schemas/BackupRanges"}
        problem: {type: string, description: The agent's current problem.}
        damaged: {type: array, items: {type: string}, description: The objects at which a verification failed.}
        damage: {type: string, description: What that verification reported.}
        laggingRegions:
          type: array
          description: The regions whose writes are over ten seconds behind in the home region, and thus in the backup.
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              lagMillis: {type: integer, format: int64, description: Absent if the lag is unknown.}
        pendingNodes: {type: array, items: {type: string}, description: "After a change, the nodes that have not received it yet."}
    BackupTokens:
      type: object
      description: The hashes and revocations of the tokens that were created at run time. Opaque.
      required: [encoded]
      properties: {encoded: {type: string}}
    BackupSource:
      type: object
      required: [cluster, term, time, members, partitions, buckets, tokens, regionLagMillis, backup]
      properties:
        cluster: {type: string}
        time: {type: integer, format: int64}
        term: {type: integer, description: The term of the node's ring.}
        ring: {type: integer, format: int64, description: That ring's number.}
        home: {type: integer, description: The id of its home region.}
        members: {type: integer, description: The number of members in the home region.}
        partitions: {type: integer}
        maxRecordBytes: {type: integer, description: The size of the largest record that the node can store.}
        homeUnreachable: {type: boolean, description: "Present if the node is cut off from the home region, so that an agent must use another node."}
        requiredLocation: {type: string, description: "The location that an admin has set. Agents of other locations stay idle, and their reports are ignored."}
        buckets: {type: array, items: {type: object, required: [settings], properties: {bucket: {type: string}, bucketBase64: {type: string}, settings: {type: object}}}}
        indexes: {type: array, items: {type: object, required: [name, fields], properties: {bucket: {type: string}, bucketBase64: {type: string}, name: {type: string}, fields: {type: array, items: {type: string}}, ignoreCase: {type: boolean}, entersArrays: {type: boolean}}}}
        tokens: {$ref: "#/components/schemas/BackupTokens"}
        regionLagMillis: {type: object, additionalProperties: {type: integer, format: int64}, description: "Each other region's lag towards the home region, if it is known."}
        backup: {$ref: "#/components/schemas/BackupStatus"}
    MergedTokens:
      type: object
      required: [added, revoked, skipped]
      properties:
        added: {type: array, items: {type: string}}
        revoked: {type: array, items: {type: string}, description: This cluster's tokens that the backup records as revoked.}
        skipped: {type: array, items: {type: object, properties: {name: {type: string}, reason: {type: string}}}}
        pendingNodes: {type: array, items: {type: string}}
        olderNodes: {type: array, items: {type: string}}
        notes: {type: array, items: {type: string}}
    Whoami:
      type: object
      required: [name, open, allow, buckets]
      properties:
        name: {type: string, description: "The token's name, otherwise the client certificate's subject, otherwise `anyone`."}
        open: {type: boolean, description: "True if no tokens exist yet, so access is unrestricted."}
        allow: {type: array, items: {type: string, enum: [read, write, admin, backup]}}
        buckets: {type: array, items: {type: string}, description: The buckets to which the token is restricted; empty means all buckets.}
    ClusterHealth:
      type: object
      required: [status, partitions, reasons, troubles]
      properties:
        status: {type: string, enum: [healthy, degraded]}
        state: {type: string, enum: [healthy, degraded, unavailable], description: "Like `status`, but `unavailable` if a partition lacks a quorum."}
        partitions: {type: object, properties: {ok: {type: integer}, degraded: {type: integer}, withoutQuorum: {type: integer}}}
        reasons: {type: array, items: {type: string}, description: Human-readable problems and their remedies.}
        troubles:
          type: array
          description: The same problems in structured form.
          items:
            type: object
            required: [member, reason, since, text, next]
            properties:
              member: {type: string, description: "A node's name, or a region's if the reason starts with `region-`. Empty if it starts with `backup-`; those problems leave the cluster healthy."}
              reason: {type: string, description: "A code, such as `dead` or `disk-full`."}
              warning: {type: boolean, description: "Present, and true, if the problem leaves the cluster healthy."}
              since: {type: string, format: date-time, description: The time when this node first observed the problem.}
              text: {type: string}
              next: {type: string, description: The suggested command.}
    Staleness:
      type: object
      required: [seconds, sampledReads, supersededReads, incompleteReads, pairs, uncomparedPairs]
      properties:
        seconds: {type: integer, description: The period in which the reads were counted.}
        sampledReads: {type: integer, description: The reads that this node coordinated and sent to all owners.}
        supersededReads: {type: integer, description: Those whose response lacked a version that a late reply had.}
        incompleteReads: {type: integer, description: Those of the rest to which an owner did not reply.}
        supersededShare: {type: number, description: "From 0 to 1. Absent without reads, or if none was superseded but some were incomplete."}
        supersededShareOfCompared: {type: number, description: "The same without the incomplete reads. Absent if no other was sampled."}
        oldestMissedMillis: {type: integer, description: The age of the oldest version that a response lacked.}
        pairs: {type: integer, description: The pairs of replicas whose anti-entropy this node initiates.}
        uncomparedPairs: {type: integer, description: Those without a complete exchange since this node started or the partition moved.}
        agreedSecondsAgo: {type: integer, description: "The time since the oldest of their last exchanges began, or the age of this node's oldest hint if greater. Absent while a pair is uncompared."}
    NodeThread:
      type: object
      required: [name, state, cpuMillis, stack]
      properties:
        name: {type: string}
        state: {type: string}
        cpuMillis: {type: integer, description: The CPU time used so far.}
        waitsFor: {type: string, description: The lock that the thread is waiting for.}
        stack: {type: array, items: {type: string}}
    Slow:
      type: object
      required: [requests, fsyncs]
      properties:
        silentShards: {$ref: "#/components/schemas/SilentShards"}
        requests: {type: array, items: {$ref: "#/components/schemas/SlowRequest"}}
        fsyncs:
          type: array
          items:
            type: object
            required: [at, millis, records, bytes]
            properties:
              at: {type: string, format: date-time}
              millis: {type: number}
              records: {type: integer, description: The number of records that the fsync made durable.}
              bytes: {type: integer}
    SlowRequest:
      type: object
      required: [id, at, operation, bytes, who, millis, longest, phases, replicas]
      properties:
        id: {type: string, description: The response's `Gramme-Request-Id`.}
        at: {type: string, format: date-time, description: The time of the response.}
        operation: {type: string, description: "The operation, such as `get` or `put`, or `batch get` within a batch."}
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string, description: Absent for a list or a count or clear. Replaced by `keyBase64` if the key is not valid UTF-8.}
        keyBase64: {type: string}
        sort: {type: string, description: Present for an item. Replaced by `sortBase64` if the sort key is not valid UTF-8.}
        sortBase64: {type: string}
        strong: {type: boolean, description: "Present, and true, for a strong key."}
        status: {type: integer, description: Absent if another node responded to the client.}
        bytes: {type: integer, description: The total size of the request and response bodies.}
        who: {type: string, description: "The token's name, the client certificate's subject, or `anyone`. For a forwarded write, the forwarding node."}
        passedOn: {type: boolean, description: True if another node forwarded the request. That node lists it under the same id.}
        trace: {type: string, description: "The trace id (32 hex digits), taken from `traceparent` or generated by this node. Absent if there is no trace."}
        millis: {type: number, description: "The duration, measured from when the request was fully received."}
        longest:
          type: object
          description: The longest wait.
          required: [phase, millis]
          properties:
            phase: {type: string, description: "`queue`, `answer`, the phase of a replica, or `all` if no breakdown is available."}
            node: {type: string, description: The replica.}
            millis: {type: number}
        phases:
          type: object
          description: The duration of each consecutive phase, in milliseconds.
          properties:
            receive: {type: number, description: Until the request was fully received.}
            queue: {type: number, description: Until the key's event loop started the request.}
            replicas: {type: number, description: "Until R or W was reached, or the coordinator gave up."}
            answer: {type: number, description: Until the response was sent.}
        replicas:
          type: array
          items:
            type: object
            required: [node, phase, after]
            properties:
              node: {type: string}
              phase: {type: string, enum: [read, read-hint, write, write-hint, forward, repair, relay, relay-read], description: The type of request sent to the replica. A write includes its fsync.}
              after: {type: number, description: Milliseconds after the coordinator started.}
              millis: {type: number, description: Absent if the replica had not responded by the end of the request.}
              failure: {type: string}
    Top:
      type: object
      required: [seconds, requests, others]
      properties:
        silentShards: {$ref: "#/components/schemas/SilentShards"}
        seconds: {type: number, description: The period that the counts cover.}
        requests: {type: integer, description: The total number of requests.}
        others: {type: integer, description: An upper bound on the requests for any key or bucket that is not listed.}
        keys: {type: array, items: {$ref: "#/components/schemas/TopEntry"}}
        buckets: {type: array, items: {$ref: "#/components/schemas/TopEntry"}}
    SilentShards:
      type: array
      items: {type: integer}
      description: Shards that did not respond within half a second, so their data is missing. Absent if all responded.
    Usage:
      type: object
      required: [buckets]
      properties:
        buckets:
          type: array
          items:
            type: object
            required: [state, keys, bytes, tombstones, tombstoneBytes, requests, refusals]
            properties:
              bucket: {type: string}
              bucketBase64: {type: string}
              others: {type: boolean, description: "In place of a name: the buckets that the node does not count separately."}
              state: {type: string, enum: [open, closed, dropped]}
              keys: {type: integer, format: int64, description: "Keys, items and strong keys with a value. Expired values count until they are emptied or purged."}
              bytes: {type: integer, format: int64, description: The uncompressed size of their records.}
              tombstones: {type: integer, format: int64}
              tombstoneBytes: {type: integer, format: int64}
              indexBytes: {type: integer, format: int64, description: The uncompressed size of the keys' entries in the storage index and in secondary indexes.}
              requests: {type: integer, format: int64, description: Requests and operations of batches since the node started.}
              refusals: {type: integer, format: int64, description: "Those refused for load, the quota or the bucket's state."}
              quota: {type: integer, format: int64}
              allowance: {type: integer, format: int64, description: "This node's part of the quota, in proportion to the partitions that it holds."}
              used: {type: number, description: "The used part of the allowance, which is full at 1. It counts `indexBytes`, and `bytes` without the bookkeeping of the records. Below feature level 8, it counts just `bytes`."}
              uneven: {type: number, description: "The estimated part of `bytes`, from 0 to 1, that exceeds an even spread over the node's partitions. Plans use it to warn of buckets that may become full."}
        disk:
          type: object
          required: [roomBytes]
          properties:
            roomBytes: {type: integer, format: int64, description: The space that is left for new values.}
            seconds: {type: integer, description: "The period of the trend, up to six hours. Absent during the first minute."}
            bytesPerHour: {type: integer, format: int64, description: Negative if the disk is emptying.}
            secondsUntilFull: {type: integer, format: int64, description: Absent unless the disk is filling.}
    Objectives:
      type: object
      required: [seconds, objectives]
      properties:
        silentShards: {$ref: "#/components/schemas/SilentShards"}
        seconds: {type: integer, description: "The period covered, up to 30 days."}
        objectives:
          type: array
          items:
            type: object
            required: [objective, allowed, requests, missed, hourRequests, hourMissed, budgetLeft, burnRate]
            properties:
              bucket: {type: string}
              bucketBase64: {type: string}
              others: {type: boolean, description: Replaces the name in the entry that combines all buckets that are not tracked individually.}
              objective: {type: string, enum: [availability, latency]}
              withinMillis: {type: integer, description: The threshold of a `latency` objective.}
              allowed: {type: number, description: The share of requests that may miss the objective.}
              requests: {type: integer}
              missed: {type: integer}
              hourRequests: {type: integer, description: The number of requests in the last hour.}
              hourMissed: {type: integer}
              budgetLeft: {type: number, description: "The remaining share of the error budget: 1 if it is unused, negative if it is exceeded."}
              burnRate: {type: number, description: "The rate at which the last hour consumed the budget. At 1, the budget lasts exactly its period."}
    TopEntry:
      type: object
      required: [requests, reads, writes, bytes, error]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string}
        keyBase64: {type: string}
        sort: {type: string, description: Present for an item. Replaced by `sortBase64` if the sort key is not valid UTF-8.}
        sortBase64: {type: string}
        strong: {type: boolean, description: "Present, and true, for a strong key."}
        requests: {type: integer, description: The number of requests since tracking of this entry began.}
        reads: {type: integer}
        writes: {type: integer}
        bytes: {type: integer, description: The total size of the values.}
        error: {type: integer, description: The maximum amount by which `requests` may be too low.}
    AuditEvent:
      type: object
      required: [at, node, who, from, what, outcome]
      properties:
        at: {type: string, format: date-time}
        node: {type: string, description: The node that handled the request.}
        who: {type: string, description: "The token's name, the client certificate's subject, or `anyone`."}
        from: {type: string, description: The request's source address.}
        what: {type: string}
        outcome: {type: string, enum: [done, begun, failed, cancelled, refused]}
        why: {type: string, description: The reason why the action was not completed.}
        requestId: {type: string}
    Problem:
      type: object
      required: [type, title, status, detail, instance, op, outcome, retryable, requestId]
      properties:
        type: {type: string, format: uri}
        code: {type: string, description: "Distinguishes causes of one type that need different remedies; the description of the type lists them. Later releases may add codes."}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        instance: {type: string}
        op: {type: string}
        holder: {type: string, description: "For `lock-held`, the `owner` of the lease, if the access token may read the bucket."}
        required: {type: integer}
        received: {type: integer}
        failed: {type: array, items: {type: object, properties: {node: {type: string}, reason: {type: string}, region: {type: string, description: "The node's region, if that is not the local one. `required` and `received` then count regions."}}}}
        outcome: {type: string, enum: [none, partial, unknown]}
        retryable: {type: boolean}
        requestId: {type: string}
