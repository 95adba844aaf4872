openapi: 3.1.0
info:
  title: Gramme
  version: "1"
  summary: The HTTP interface of a node, data and administration.
  description: |
    Two ports. The data port (7070) serves what is tagged `values`, `buckets` and `ring`; the admin port (7071) serves what is
    tagged `health` and `operations`. A generated client takes the address of either as its host.
    Every node serves every key.

    Buckets and keys are path segments, percent-decoded once, to bytes: `.`, `..`, `%2F` and bytes that are no UTF-8 are
    keys like any other. Where a key stands in JSON it is `key`, or `keyBase64` when it is no UTF-8.

    One admin port is enough for all nodes: every route there takes `node`, the node that the request is meant for, and the
    answer's `Gramme-Node` says who gave it. `/v1/ring` has that header too.

    The console at `/ui/` is a page of the admin port. That port therefore answers `/v1/kv`, `/v1/buckets` and `/v1/locate` as
    well, just as the data port does and to the same tokens.

    Every answer carries `Gramme-Request-Id`. To a request with `Gramme-Timing`, whatever its value, the answer says in
    `Server-Timing` where the time went, replica by replica. A `traceparent` (W3C Trace Context) is
    followed by nodes that send traces somewhere. Every failure is a problem document (RFC 9457); its `type` ends in the name of
    a page under docs/reference/problems. `outcome` says whether a write may have happened.

    Reads of the data port carry `Cache-Control: no-cache`: a cache may keep them and asks with `If-None-Match` each time; the
    admin port's carry `no-store`. `OPTIONS` answers with `Allow`. A header that would change what a write means and is not
    followed here is refused by name (`unsupported-header`).

    Where nodes have a certificate, both ports speak HTTPS, and plain HTTP is answered with 400 (`https-required`). Where they
    take clients with certificates only, a request without one is answered with 401, except for health, the version and this
    description.

    `x-elsewhere` names the test that reaches statuses which no request alone can. `x-examples` of an operation are replayed, in the order of this file, against a live cluster by the build: what is
    printed here is what happens. `${name}` stands for a header saved from an earlier answer.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7070
    description: "Data: values, buckets, ring."
  - url: http://127.0.0.1:7071
    description: "Administration: health, operations."
tags:
  - {name: values, description: "Keys and what is stored under them."}
  - {name: buckets, description: Settings of buckets.}
  - {name: ring, description: Where keys live.}
  - {name: health, description: What supervisors and monitoring ask.}
  - {name: operations, description: What operators ask and order.}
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
        Replaces exactly what `Gramme-Context` covers; without one it replaces nothing, and the value becomes a sibling of
        what is there. Answered at W fsynced acknowledgements of distinct nodes. Conditions are judged on what a quorum
        shows; two coordinators may judge at once, so a condition is best effort, and the siblings tell.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/timeout"
        - {name: ttl, in: query, schema: {type: string}, description: "Time to live with its unit, such as `30m`; up to 20 years."}
        - {name: returnbody, in: query, schema: {type: boolean}, description: Answer with what is stored now.}
        - {name: siblings, in: query, schema: {type: string, enum: [keep, reject]}, description: "`reject`: refuse a write that would leave siblings."}
        - $ref: "#/components/parameters/context"
        - {name: If-Match, in: header, schema: {type: string}, description: "ETags of which one must be the present one; `*`: the key must exist."}
        - {name: If-None-Match, in: header, schema: {type: string, const: "*"}, description: The key must not exist.}
        - {name: Idempotency-Key, in: header, schema: {type: string}, description: "The write's name across retries: a retry makes no second sibling, whichever node it goes to."}
        - {name: Gramme-Meta-Name, in: header, schema: {type: string}, description: "`Gramme-Meta-*`: metadata kept with the value, 8 KiB in all."}
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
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
        # Last everywhere: generated clients accept the first type with json in its name, and no more.
        "300": {$ref: "#/components/responses/Siblings"}
      x-elsewhere: {statuses: ["501"], test: HttpSemanticsTest}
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
    get:
      tags: [values]
      operationId: get
      summary: Reads a value, or all siblings.
      description: |
        One value comes as it was stored. Several come as a document with 300, or 200 where the client accepts only
        `application/vnd.gramme.siblings+json`. With `If-None-Match` and `Prefer: wait=n` (up to 60) an unchanged key is
        answered when it changes, or after n seconds; the ETag of a 404 waits for a first value.
      parameters:
        - $ref: "#/components/parameters/r"
        - {name: pr, in: query, schema: {type: integer}, description: How many of R must be owners.}
        - $ref: "#/components/parameters/timeout"
        - {name: sibling, in: query, schema: {type: string}, description: The tag of one sibling.}
        - {name: consistent, in: query, schema: {type: boolean}, description: What is answered is on R owners first.}
        - {name: Accept, in: header, schema: {type: string}}
        - {name: If-Match, in: header, schema: {type: string}}
        - {name: If-None-Match, in: header, schema: {type: string}}
        - {name: Prefer, in: header, schema: {type: string}, description: "`wait=n`: long poll."}
        - {name: Gramme-Read-After, in: header, schema: {type: string}, description: A context that the answer must cover.}
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "304": {description: Unchanged., headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "405": {$ref: "#/components/responses/Problem"}
        "406": {$ref: "#/components/responses/Problem"}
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
        - {path: "/v1/kv/cart/alice?r=9", status: 400, problem: invalid-parameter}
        - {path: /v1/kv/cart/nobody, status: 404, problem: key-not-found}
        - {path: /v1/kv/cart/session, headers: {If-Match: "*"}, status: 200}
        - {path: "/v1/kv/cart/%2E%2E", headers: {Accept: image/png}, status: 406, problem: not-acceptable}
        - {path: /v1/kv/cart/session, headers: {If-Match: '"0000000000000000"'}, status: 412, problem: precondition-failed}
    head:
      tags: [values]
      operationId: head
      summary: As GET, without the body.
      responses:
        "200": {$ref: "#/components/responses/Value"}
        "304": {description: Unchanged.}
        "404": {description: Nothing is stored under this key.}
        "300": {$ref: "#/components/responses/Siblings"}
      x-examples:
        - {path: /v1/kv/cart/session, status: 200}
        - {path: /v1/kv/cart/alice, status: 300}
        - {path: /v1/kv/cart/session, headers: {If-None-Match: "${sessionTag}"}, status: 304}
        - {path: /v1/kv/cart/nobody, status: 404}
    delete:
      tags: [values]
      operationId: delete
      summary: Deletes what the context covers.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/timeout"
        - {name: force, in: query, schema: {type: boolean}, description: Without a context; deletes exactly what a read at R shows.}
        - $ref: "#/components/parameters/context"
        - {name: If-Match, in: header, schema: {type: string}}
      responses:
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "412": {$ref: "#/components/responses/Problem"}
        "428": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/kv/cart/session, status: 428, problem: context-required}
        - {path: /v1/kv/cart/session, headers: {Gramme-Context: forged}, status: 400, problem: invalid-context}
        - {path: "/v1/kv/cart/session?force=true", headers: {If-Match: '"0000000000000000"'}, status: 412, problem: precondition-failed}
        - {path: /v1/kv/cart/session, headers: {Gramme-Context: "${session}"}, status: 204}
        - {path: "/v1/kv/cart/nobody?force=true", status: 204}

  /v1/kv/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    post:
      tags: [values]
      operationId: post
      summary: Stores a value under a key that the node makes; the same one for the same Idempotency-Key.
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/pw"
        - $ref: "#/components/parameters/timeout"
        - {name: ttl, in: query, schema: {type: string}, description: "Time to live with its unit, such as `30m`; up to 20 years."}
        - {name: Idempotency-Key, in: header, schema: {type: string}}
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "201": {description: Stored., headers: {Location: {schema: {type: string}}, ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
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
      summary: Lists the keys of a bucket, in ring order.
      description: |
        A page, or with `Accept: application/x-ndjson` all of them, a key a line; the last line tells how it ended. Work is
        bounded: a page may be short, even empty, and has a `cursor` while there is more. `Gramme-Coverage: partial` (a
        trailer of lines) says that R owners of a partition did not answer and its keys are missing.
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: "Of the keys; any bytes, percent-encoded."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: "Of lines: all by default."}
        - {name: cursor, in: query, schema: {type: string}, description: "From the page before; opaque, good for its bucket and prefix."}
        - {name: values, in: query, schema: {type: boolean}, description: "With siblings and context, as in the siblings document."}
        - $ref: "#/components/parameters/r"
        - $ref: "#/components/parameters/timeout"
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
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: "/v1/kv/cart?limit=1", status: 200, type: application/json, contains: '"cursor"'}
        - {path: "/v1/kv/cart?prefix=al&values=true", status: 200, contains: '"siblings"'}
        - {path: /v1/kv/cart, headers: {Accept: application/x-ndjson}, status: 200, type: application/x-ndjson, contains: '"coverage":"full"'}
        - {path: "/v1/kv/cart?cursor=AAAA", status: 400, problem: invalid-parameter}
        - {path: /v1/kv/cart, headers: {Accept: text/html}, status: 406, problem: not-acceptable}
    head:
      tags: [values]
      operationId: listHead
      summary: As GET of a page, without the body.
      responses:
        "200": {description: As GET.}
      x-examples:
        - {path: /v1/kv/cart, status: 200}

  /v1/batch:
    post:
      tags: [values]
      operationId: batch
      summary: Up to 1000 operations, each with a result of its own.
      description: |
        No atomicity: some may happen and others not. Operations on one key are done in order. An operation is `op` (get,
        put, delete), `bucket`, `key` (or `bucketBase64`, `keyBase64`), and what the single request has as parameters and
        headers: `r`, `w`, `pw`, `context`, `contentType`, `metadata`, `ttl`, `ifMatch`, `ifNoneMatch`, `siblings`, `force`,
        `idempotencyKey`; a put has one of `value` (JSON, stored as it is sent), `text` and `base64`. A result has `op`,
        `bucket`, `key`, `status` and, by what happened, `context`, `etag`, `siblings` or `problem`. As
        `application/x-ndjson` both are one a line.
      parameters:
        - $ref: "#/components/parameters/timeout"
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
        - {path: /v1/batch, headers: {Content-Type: application/x-ndjson}, body: '{"op":"get","bucket":"cart","key":"nobody"}', status: 200, type: application/x-ndjson, contains: '"status":404'}
        - {path: /v1/batch, body: nonsense, status: 400, problem: invalid-parameter}
        - {path: /v1/batch, headers: {Accept: text/html}, body: "[]", status: 406, problem: not-acceptable}
        - {path: /v1/batch, repeat: 16777217, status: 413, problem: value-too-large}

  /v1/buckets:
    get:
      tags: [buckets]
      operationId: buckets
      summary: Buckets that have settings. Others exist without.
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
      summary: As GET, without the body.
      responses: {"200": {description: As GET.}}
      x-examples:
        - {path: /v1/buckets, status: 200}
  /v1/buckets/{bucket}:
    parameters:
      - $ref: "#/components/parameters/bucket"
    get:
      tags: [buckets]
      operationId: bucket
      summary: The settings of a bucket; null where the node's default is in force.
      responses:
        "200": {$ref: "#/components/responses/Bucket"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/buckets/sessions, status: 200, type: application/json}
        - {path: "/v1/buckets/%", status: 400, problem: invalid-parameter}
    head:
      tags: [buckets]
      operationId: bucketHead
      summary: As GET, without the body.
      responses: {"200": {description: As GET.}}
      x-examples:
        - {path: /v1/buckets/sessions, status: 200}
    put:
      tags: [buckets]
      operationId: putBucket
      summary: Sets all settings; what is not named goes back to the default.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}}
      responses:
        "200": {$ref: "#/components/responses/Bucket"}
        "201": {$ref: "#/components/responses/Bucket"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/buckets/sessions, body: '{"siblings":"lww","ttl":"30m"}', status: 201, type: application/json}
        - {path: /v1/buckets/sessions, body: '{"siblings":"lww","ttl":"1h","requireContext":true}', status: 200}
        - {path: /v1/buckets/sessions, body: '{"r":99}', status: 400, problem: invalid-parameter}
        - {path: /v1/buckets/sessions, body: '{"siblings":"keep"}', status: 409, problem: conflict}
        - {path: /v1/buckets/sessions, repeat: 20000, status: 413, problem: value-too-large}
    patch:
      tags: [buckets]
      operationId: patchBucket
      summary: Changes some settings (RFC 7396); null takes one back.
      requestBody: {content: {application/merge-patch+json: {schema: {$ref: "#/components/schemas/Bucket"}}}}
      responses:
        "200": {$ref: "#/components/responses/Bucket"}
        "201": {$ref: "#/components/responses/Bucket"}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "413": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-examples:
        - {path: /v1/buckets/sessions, body: '{"ttl":null}', status: 200}
        - {path: /v1/buckets/patched, body: '{"w":3}', status: 201}
        - {path: /v1/buckets/sessions, body: "[]", status: 400, problem: invalid-parameter}
        - {path: /v1/buckets/sessions, body: '{"siblings":"keep"}', status: 409, problem: conflict}
        - {path: /v1/buckets/sessions, repeat: 20000, status: 413, problem: value-too-large}
    delete:
      tags: [buckets]
      operationId: deleteBucket
      summary: Resets all settings but `siblings`, which is fixed once set. Touches no key.
      responses:
        "204":
          description: Reset.
          headers: {Gramme-Pending-Nodes: {$ref: "#/components/headers/PendingNodes"}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "409": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "507": {$ref: "#/components/responses/Problem"}
      x-elsewhere: {statuses: ["409"], test: BucketSpreadSimTest}
      x-examples:
        - {path: /v1/buckets/sessions, status: 204}
        - {path: "/v1/buckets/%", status: 400, problem: invalid-parameter}

  /v1/locate/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    get:
      tags: [ring]
      operationId: locate
      summary: Where a key lives.
      responses:
        "200": {description: The place., content: {application/json: {schema: {$ref: "#/components/schemas/Place"}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "403": {$ref: "#/components/responses/Problem"}
        "414": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-examples:
        - {path: /v1/locate/cart/alice, status: 200, type: application/json}
        - {path: /v1/locate/cart, status: 400, problem: invalid-parameter}
    head:
      tags: [ring]
      operationId: locateHead
      summary: As GET, without the body.
      responses: {"200": {description: As GET.}}
      x-examples:
        - {path: /v1/locate/cart/alice, status: 200}
  /v1/ring:
    get:
      tags: [ring]
      operationId: ring
      summary: The ring, for clients that route by themselves.
      parameters:
        - {name: If-None-Match, in: header, schema: {type: string}}
      responses:
        "200": {description: "Epoch, partitions, rows of owners, members with addresses and state.", content: {application/json: {schema: {$ref: "#/components/schemas/Ring"}}}}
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
      summary: As GET, without the body.
      responses: {"200": {description: As GET.}, "304": {description: Unchanged.}}
      x-examples:
        - {path: /v1/ring, status: 200}
        - {path: /v1/ring, headers: {If-None-Match: "${ring}"}, status: 304}

  /v1/stream:
    get:
      tags: [ring]
      operationId: stream
      summary: "Makes a client stream of the connection: the requests of this port as frames, many at once. `docs/reference/client-stream.md` describes them."
      parameters:
        - {name: Upgrade, in: header, schema: {type: string}, description: "`gramme/1`, with `Connection: Upgrade`."}
      responses:
        "101": {description: What follows are frames.}
        "400": {$ref: "#/components/responses/Problem"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "426": {$ref: "#/components/responses/Problem"}
        "429": {$ref: "#/components/responses/RateLimited"}
        "503": {$ref: "#/components/responses/Unavailable"}
      x-elsewhere: {statuses: ["101"], test: StreamRouteTest}
      x-examples:
        - {path: /v1/stream, status: 426, problem: upgrade-required}
        - {path: /v1/stream, headers: {Connection: Upgrade, Upgrade: gramme/1}, body: unwanted, status: 400, problem: malformed-request}

  /health/live:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: live
      summary: The loop turns. Nothing else may make a supervisor restart the process.
      responses: {"200": {description: It does.}}
      x-examples: [{path: /health/live, status: 200}]
  /health/ready:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: ready
      summary: "This node serves: its store is open, a ring and the buckets' settings are known, it does not drain. Says nothing of other nodes."
      responses: {"200": {description: Ready.}, "503": {description: "Not ready; `waitingFor` tells why."}}
      x-examples: [{path: /health/ready, status: 200}]
  /health/cluster:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: clusterHealth
      summary: How many partitions are whole, degraded, without quorum; what is wrong with which node, since when, and what helps.
      responses: {"200": {description: Every partition has a quorum., content: {application/json: {schema: {$ref: "#/components/schemas/ClusterHealth"}}}}, "503": {description: Some have none., content: {application/json: {schema: {$ref: "#/components/schemas/ClusterHealth"}}}}}
      x-examples: [{path: /health/cluster, status: 200}]
  /version:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: version
      summary: Which software this is.
      responses: {"200": {description: "Name, version, Java."}}
      x-examples: [{path: /version, status: 200, contains: gramme}]
  /metrics:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [health]
      operationId: metrics
      summary: Prometheus text. Takes any token.
      responses: {"200": {description: Metrics., content: {text/plain: {schema: {type: string}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}}
      x-examples: [{path: /metrics, status: 200, contains: gramme_}]
  /ui:
    get:
      tags: [health]
      operationId: openConsole
      summary: Leads to the console, as / does.
      responses: {"307": {description: To /ui/., headers: {Location: {schema: {type: string}}}}}
      x-examples: [{path: /ui, status: 307}]
  /ui/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}, description: "Of a file; none for the page itself."}]
    get:
      tags: [health]
      operationId: console
      summary: The console, for people with a browser. Its files take no token.
      responses: {"200": {description: A file., content: {text/html: {schema: {type: string}}}}, "304": {description: Unchanged.}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /ui/, status: 200, type: text/html; charset=utf-8, save: {page: ETag}}
        - {path: /ui/, headers: {If-None-Match: "${page}"}, status: 304}
        - {path: /ui/nothing.js, status: 404, problem: no-such-route}
  /v1/whoami:
    get:
      tags: [operations]
      operationId: whoami
      summary: What the request's token may do. Takes any token.
      responses: {"200": {description: Its rights., content: {application/json: {schema: {$ref: "#/components/schemas/Whoami"}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}}
      x-examples: [{path: /v1/whoami, status: 200, contains: '"allow"'}]
  /openapi.yaml:
    get:
      tags: [health]
      operationId: openapi
      summary: This description.
      responses: {"200": {description: OpenAPI 3.1., content: {application/yaml: {schema: {type: string}}}}}
      x-examples: [{path: /openapi.yaml, status: 200, contains: "openapi: 3.1.0"}]
  /v1/admin/cluster:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: cluster
      summary: The cluster as this node sees it.
      responses: {"200": {description: "Epoch, feature level, N, R, W, health, members."}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples: [{path: /v1/admin/cluster, status: 200, contains: '"healthy"'}]
  /v1/admin/members:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: members
      summary: Ring members.
      responses: {"200": {description: Members.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples: [{path: /v1/admin/members, status: 200}]
  /v1/admin/members/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}, description: Name or id.}, {$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: member
      summary: One of them.
      responses: {"200": {description: The member.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/members/n1, status: 200}
        - {path: /v1/admin/members/n99, status: 404, problem: no-such-member}
  /v1/admin/ring:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: adminRing
      summary: As /v1/ring.
      responses: {"200": {description: The ring.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples: [{path: /v1/admin/ring, status: 200}]
  /v1/admin/hints:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: hints
      summary: What this node keeps for others.
      responses: {"200": {description: Hints by target.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/hints, status: 200, contains: '"pending"'}]
  /v1/admin/explain/{bucket}/{key}:
    parameters:
      - $ref: "#/components/parameters/node"
      - $ref: "#/components/parameters/bucket"
      - $ref: "#/components/parameters/key"
    get:
      tags: [operations]
      operationId: explain
      summary: "Replica by replica: dots, siblings, versions, hints, last repair."
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses: {"200": {description: The account of every owner and fallback.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "414": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/explain/cart/alice, status: 200, contains: '"agreement"'}
        - {path: /v1/admin/explain/cart, status: 400, problem: invalid-parameter}
  /v1/admin/config:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: config
      summary: The settings in force and where each comes from; secrets are hidden.
      responses: {"200": {description: Settings.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/config, status: 200, contains: replication.n}]
  /v1/admin/log:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: log
      summary: This node's newest log lines, oldest first, none below info; for administrators only.
      responses: {"200": {description: Lines., content: {application/json: {schema: {type: object, required: [lines], properties: {lines: {type: array, items: {type: string}}}}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/log, status: 200, contains: '"lines"'}]
  /v1/admin/threads:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: threads
      summary: What the threads of this node do now; for administrators only.
      responses: {"200": {description: Threads., content: {application/json: {schema: {type: object, required: [threads], properties: {threads: {type: array, items: {$ref: "#/components/schemas/NodeThread"}}}}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/threads, status: 200, contains: '"stack"'}]
  /v1/admin/snapshot:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: snapshot
      summary: Takes this node's part of a snapshot, as a task; gramme snapshot create asks all nodes.
      requestBody: {content: {application/json: {schema: {type: object, properties: {name: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$"}}}}}}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/snapshot, body: '{"name":"example"}', status: 202, save: {task: Location}}
        - {path: /v1/admin/snapshot, body: '{"name":"../../etc"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/snapshot, repeat: 20000, status: 413, problem: value-too-large}
    get:
      tags: [operations]
      operationId: snapshots
      summary: The snapshots on this node's disk, and how one is restored.
      responses: {"200": {description: Snapshots.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/snapshot, status: 200, contains: restore}]
  /v1/admin/snapshot/{name}:
    parameters: [{$ref: "#/components/parameters/node"}, {name: name, in: path, required: true, schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$"}}]
    put:
      tags: [operations]
      operationId: describeSnapshot
      summary: Writes down beside this node's part which parts a snapshot of all nodes has; one with a problem is missing.
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [id, parts], properties: {id: {type: string}, parts: {type: array, items: {type: object, required: [node], properties: {node: {type: string}, problem: {type: string}}}}}}}}}
      x-elsewhere: {statuses: ["204"], test: SnapshotCommandTest}
      responses: {"204": {description: It is written down.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/snapshot/none, body: '{"id":"x","parts":[{"node":"n1"}]}', status: 404, problem: no-such-snapshot}
        - {path: /v1/admin/snapshot/none, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/snapshot/none, repeat: 1100000, status: 413, problem: value-too-large}
  /v1/admin/compact:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: compact
      summary: Writes the index out and gets dead space back, as a task.
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/compact, status: 202}
        - {path: /v1/admin/compact, body: "7", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/compact, repeat: 20000, status: 413, problem: value-too-large}
  /v1/admin/loglevel:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: loglevel
      summary: Sets the level of this node's log until its next start.
      requestBody: {content: {application/json: {schema: {type: object, required: [level], properties: {level: {type: string, enum: [error, warn, info, debug, trace]}, logger: {type: string, description: "`root` for all; the node's own by default."}}}}}}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/loglevel, body: '{"level":"warn"}', status: 202}
        - {path: /v1/admin/loglevel, body: '{"level":"loud"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/loglevel, repeat: 20000, status: 413, problem: value-too-large}
  /v1/admin/tokens:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: tokens
      summary: The tokens that are not revoked, those of this node's configuration among them. Never the tokens themselves.
      responses: {"200": {description: Tokens., content: {application/json: {schema: {type: object, required: [tokens], properties: {tokens: {type: array, items: {$ref: "#/components/schemas/Token"}}}}}}}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/tokens, status: 200, contains: '"tokens"'}]
    post:
      tags: [operations]
      operationId: createToken
      summary: Makes a token, known to all live nodes when it is answered. The first one has to allow admin for all buckets.
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TokenWish"}}}}
      x-elsewhere: {statuses: ["201"], test: LiveTokensTest}
      responses: {"201": {description: "The token, this once.", content: {application/json: {schema: {$ref: "#/components/schemas/MadeToken"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/tokens, body: '{"name":"app","allow":["read","write"]}', status: 409, problem: no-admin-left}
        - {path: /v1/admin/tokens, body: '{"name":"app"}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/tokens, repeat: 20000, status: 413, problem: value-too-large}
  /v1/admin/tokens/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}, {$ref: "#/components/parameters/node"}]
    delete:
      tags: [operations]
      operationId: revokeToken
      summary: Revokes all tokens of a name, for good and at all nodes.
      parameters: [{name: force, in: query, schema: {type: boolean}, description: Also the last one that allows admin.}]
      x-elsewhere: {statuses: ["200", "409"], test: LiveTokensTest}
      responses: {"200": {description: "It is revoked, at all nodes but those named.", content: {application/json: {schema: {$ref: "#/components/schemas/Reach"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/tokens/none, status: 404, problem: no-such-token}
        - {path: "/v1/admin/tokens/none?force=perhaps", status: 400, problem: invalid-parameter}
  /v1/admin/audit:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: audit
      summary: Who changed what at this node, oldest first; the newest 1,000.
      parameters: [{name: since, in: query, schema: {type: string}, description: "How far back, such as `1d`."}]
      responses: {"200": {description: Audit events., content: {application/json: {schema: {type: object, required: [events], properties: {events: {type: array, items: {$ref: "#/components/schemas/AuditEvent"}}}}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/audit?since=1h", status: 200, contains: '"node loglevel warn"'}
        - {path: "/v1/admin/audit?since=yesterday", status: 400, problem: invalid-parameter}
  /v1/admin/slow:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: slowRequests
      summary: The slowest requests of this node's clients in the last hour, slowest first, and the slowest fsyncs of its log; the worst few of each minute.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}, description: Most entries of each list.}
      responses: {"200": {description: Slow requests and fsyncs., content: {application/json: {schema: {$ref: "#/components/schemas/Slow"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/slow?limit=3", status: 200, contains: '"longest"'}
        - {path: "/v1/admin/slow?limit=many", status: 400, problem: invalid-parameter}
  /v1/admin/top/keys:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: topKeys
      summary: The keys that this node's clients asked for most in the last 30 to 60 seconds.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}, description: Most entries of each list.}
        - {name: by, in: query, schema: {type: string, enum: [requests, reads, writes, bytes], default: requests}, description: The most of what comes first.}
      responses: {"200": {description: Keys., content: {application/json: {schema: {$ref: "#/components/schemas/Top"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "/v1/admin/top/keys?limit=3&by=writes", status: 200, contains: '"keys"'}
        - {path: "/v1/admin/top/keys?by=name", status: 400, problem: invalid-parameter}
  /v1/admin/top/buckets:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: topBuckets
      summary: The buckets that this node's clients asked for most in the last 30 to 60 seconds.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 50}, description: Most entries of each list.}
        - {name: by, in: query, schema: {type: string, enum: [requests, reads, writes, bytes], default: requests}, description: The most of what comes first.}
      responses: {"200": {description: Buckets., content: {application/json: {schema: {$ref: "#/components/schemas/Top"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/top/buckets, status: 200, contains: '"buckets"'}
        - {path: "/v1/admin/top/buckets?limit=0", status: 400, problem: invalid-parameter}
  /v1/admin/objectives:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: objectives
      summary: How this node served the clients of each bucket in the last 30 days, or since it started, beside the bucket's objectives, and what is left of the error budgets.
      responses: {"200": {description: "Two rows for each bucket.", content: {application/json: {schema: {$ref: "#/components/schemas/Objectives"}}}}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/objectives, status: 200, contains: '"objectives"'}
        - {path: "/v1/admin/objectives?bucket=x", status: 400, problem: invalid-parameter}
  /v1/admin/events:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: events
      summary: What this node has seen happen to the cluster, oldest first; with `Accept` `text/event-stream` it goes on.
      parameters: [{name: after, in: query, schema: {type: integer, minimum: 0}, description: "Only later ones than this number, which rises across restarts; `Last-Event-ID` says the same."}]
      responses: {"200": {description: Events.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples:
        - {path: /v1/admin/events, status: 200, contains: '"sequence"'}
        - {path: "/v1/admin/events?after=x", status: 400, problem: invalid-parameter}
  /v1/admin/drain:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: drain
      summary: Turns clients of this node away, as a task that ends when it keeps nothing for others; it goes on as a replica.
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples: [{path: /v1/admin/drain, status: 202}]
  /v1/admin/undrain:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: undrain
      summary: Lets clients in again.
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples: [{path: /v1/admin/undrain, status: 202}]
  /v1/admin/tasks:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: tasks
      summary: Work that was asked for, running and over.
      responses: {"200": {description: Tasks.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/tasks, status: 200, contains: '"tasks"'}]
  /v1/admin/tasks/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}, {$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: task
      summary: How far one is.
      responses: {"200": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: "${task}", status: 200, contains: snapshot}
        - {path: /v1/admin/tasks/none, status: 404, problem: no-such-task}
    delete:
      tags: [operations]
      operationId: cancelTask
      summary: Asks one to stop.
      x-elsewhere: {statuses: ["202"], test: TasksTest}
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}}
      x-examples:
        - {path: /v1/admin/tasks/none, status: 404, problem: no-such-task}
        - {path: "${task}", waits: done, status: 409, problem: conflict}
  /v1/admin/plan/weight:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planWeight
      summary: "Stages, beside what is staged already: a member's other share."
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
      summary: Proposes the staged plan as the next ring version. Moves follow by themselves.
      parameters:
        - {name: If-Match, in: header, required: true, schema: {type: string}, description: The plan's ETag.}
        - {name: allowFewer, in: query, schema: {type: boolean}, description: Rows may get shorter than N.}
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
      summary: The plan that is staged on this node, with what it moves.
      responses: {"200": {$ref: "#/components/responses/Plan"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["404", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan, status: 200, contains: '"moves"'}
    delete:
      tags: [operations]
      operationId: clearPlan
      summary: Forgets what is staged; with `cancel=true` ends the moves under way instead.
      parameters: [{name: cancel, in: query, schema: {type: boolean}}]
      responses: {"200": {description: A new epoch without the moves.}, "204": {description: Nothing is staged any more.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: "/v1/admin/plan?cancel=maybe", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan, status: 204}
  /v1/admin/plan/join:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: planJoin
      summary: "Stages, beside what is staged already: a member without a seat gets its partitions."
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
      summary: "Stages, beside what is staged already: a member goes."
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
      summary: "Stages, beside what is staged already: one member takes another's place."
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
      summary: "Stages, beside what is staged already: a member's other zone."
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlannedNode"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200", "409"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/plan/zone, body: '{"node":"n9","zone":"b"}', status: 404, problem: unknown-node}
        - {path: /v1/admin/plan/zone, body: "{}", status: 400, problem: invalid-parameter}
        - {path: /v1/admin/plan/zone, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/recover:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: recover
      summary: Stages a new group of deciders after the majority of the old one is lost for good. Read what it risks first.
      requestBody: {content: {application/json: {schema: {type: object, required: [lost], properties: {lost: {type: array, items: {type: string}}}}}}}
      responses: {"200": {description: What was decided.}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "404": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "413": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["200"], test: PlanServiceSimTest}
      x-examples:
        - {path: /v1/admin/recover, body: '{"lost":[]}', status: 400, problem: invalid-parameter}
        - {path: /v1/admin/recover, body: '{"lost":["n9"]}', status: 404, problem: unknown-node}
        - {path: /v1/admin/recover, body: '{"lost":["n3"]}', status: 409, problem: group-has-majority}
        - {path: /v1/admin/recover, repeat: 70000, status: 413, problem: value-too-large}
  /v1/admin/upgrade:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: featureLevel
      summary: The cluster's feature level, what it may rise to now, what this release speaks, and who holds it back.
      responses: {"200": {description: "`level`, `possible`, `newest`, `heldBackBy`."}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-examples: [{path: /v1/admin/upgrade, status: 200, contains: '"heldBackBy":[]'}]
    post:
      tags: [operations]
      operationId: raiseFeatureLevel
      summary: Raises the feature level as far as all nodes speak it. Older releases cannot take part any more after that.
      responses: {"200": {description: "As GET, once the level is decided or was there already."}, "401": {$ref: "#/components/responses/Unauthorized"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "504": {$ref: "#/components/responses/Problem"}}
      x-elsewhere: {statuses: ["409"], test: LevelSimTest}
      x-examples: [{path: /v1/admin/upgrade, status: 200, contains: '"level":3'}]
  /v1/admin/transfers:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: transfers
      summary: Partitions that come to this node or have left it.
      responses: {"200": {description: Transfers.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/transfers, status: 200, contains: '"incoming"'}]
  /v1/admin/repairs:
    parameters: [{$ref: "#/components/parameters/node"}]
    get:
      tags: [operations]
      operationId: repairs
      summary: How far anti-entropy is, pair by pair, and the background budget.
      responses: {"200": {description: Rounds and budget.}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}}
      x-examples: [{path: /v1/admin/repairs, status: 200, contains: '"pairs"'}]
  /v1/admin/repair:
    parameters: [{$ref: "#/components/parameters/node"}]
    post:
      tags: [operations]
      operationId: repair
      summary: A round of this node with the other owners now, of all its partitions or of one, as a task.
      parameters: [{name: partition, in: query, schema: {type: integer}}]
      responses: {"202": {$ref: "#/components/responses/Accepted"}, "400": {$ref: "#/components/responses/Problem"}, "401": {$ref: "#/components/responses/Unauthorized"}, "429": {$ref: "#/components/responses/RateLimited"}, "403": {$ref: "#/components/responses/Problem"}, "409": {$ref: "#/components/responses/Problem"}, "503": {$ref: "#/components/responses/Unavailable"}}
      x-elsewhere: {statuses: ["409"], test: StatusTableTest}
      x-examples:
        - {path: "/v1/admin/repair?partition=1", status: 202}
        - {path: "/v1/admin/repair?partition=many", status: 400, problem: invalid-parameter}

components:
  requestBodies:
    Value:
      description: "The value, any bytes; `Content-Type` is kept with it."
      required: true
      content:
        application/octet-stream: {schema: {$ref: "#/components/schemas/Bytes"}}
        "*/*": {schema: {$ref: "#/components/schemas/Bytes"}}
  securitySchemes:
    token: {type: http, scheme: bearer, description: "Needed once there is one, made here or configured as `auth.tokens`."}
  parameters:
    node:
      name: node
      in: query
      schema: {type: string}
      description: "Name or id of the node that the request is meant for, by default the one that answers. It is passed on to that node: 404 `no-such-member` for one that is not there, 501 `older-release`, 503 `node-unreachable`, 504 `node-timeout`."
    bucket: {name: bucket, in: path, required: true, schema: {type: string}, description: 1 to 128 bytes.}
    key: {name: key, in: path, required: true, schema: {type: string}, description: 1 to 1024 bytes.}
    r: {name: r, in: query, schema: {type: integer, minimum: 1}, description: Replies needed.}
    w: {name: w, in: query, schema: {type: integer, minimum: 1}, description: Acknowledgements needed.}
    pw: {name: pw, in: query, schema: {type: integer, minimum: 0}, description: How many of W must be owners.}
    timeout: {name: timeout, in: query, schema: {type: string}, description: "Budget, such as `500ms`; up to a minute."}
    context: {name: Gramme-Context, in: header, schema: {type: string}, description: What the writer was shown; opaque.}
  headers:
    PendingNodes:
      description: Names of the nodes that have not got the change yet, separated by commas; absent when all have it.
      schema: {type: string}
    ETag: {schema: {type: string}, description: Changes exactly when the set of visible versions does.}
    Context: {schema: {type: string}, description: "Covers exactly what its holder was shown; opaque, authenticated, good for its key."}
    Replies: {schema: {type: string}, description: "got/asked"}
    Durable: {schema: {type: string}, description: "Fsynced acknowledgements, such as `3; owners=2; hinted=1`."}
    Siblings: {schema: {type: integer}}
    Expires: {schema: {type: string, format: date-time}, description: "When the value's life ends, if it was given one."}
  responses:
    Value:
      description: "The value as it was stored; the siblings document where the client accepts only that."
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Replies: {$ref: "#/components/headers/Replies"}, Gramme-Siblings: {$ref: "#/components/headers/Siblings"}, Gramme-Expires: {$ref: "#/components/headers/Expires"}, Last-Modified: {schema: {type: string}}}
      content:
        "*/*": {schema: {$ref: "#/components/schemas/Bytes"}}
    Siblings:
      description: Several values that nobody has resolved yet.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}}
      content: {application/vnd.gramme.siblings+json: {schema: {$ref: "#/components/schemas/Siblings"}}}
    Written:
      description: W was reached.
      headers: {ETag: {$ref: "#/components/headers/ETag"}, Gramme-Context: {$ref: "#/components/headers/Context"}, Gramme-Durable: {$ref: "#/components/headers/Durable"}, Gramme-Replies: {$ref: "#/components/headers/Replies"}}
    Bucket:
      description: The settings. After a change `pendingNodes` names the nodes that go by the old ones yet.
      headers: {Gramme-Pending-Nodes: {$ref: "#/components/headers/PendingNodes"}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Bucket"}}}
    Accepted:
      description: A task; `Location` is its address.
      headers: {Location: {schema: {type: string}}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Task"}}}
    Plan:
      description: "What is staged: edits, moves, bytes, seconds, loads of nodes, warnings."
      headers: {ETag: {schema: {type: string}, description: Names the plan for the commit.}}
      content: {application/json: {schema: {$ref: "#/components/schemas/Plan"}}}
    Unauthorized:
      description: No token, or an unknown one; or no client certificate where one is needed.
      headers: {WWW-Authenticate: {schema: {type: string}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    RateLimited:
      description: The token has used up what it may have of this node in a second; `Retry-After` says when there is more.
      headers: {Retry-After: {schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unavailable:
      description: Not now; `Retry-After` says when.
      headers: {Retry-After: {schema: {type: integer}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Problem:
      description: Why not.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    Bytes: {type: string, format: binary}
    Lines: {type: string, description: A JSON document a line.}
    Siblings:
      type: object
      required: [context, siblings]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string}
        keyBase64: {type: string}
        context: {type: string}
        siblings:
          type: array
          items:
            type: object
            required: [tag, lastModified, size]
            properties:
              tag: {type: string}
              contentType: {type: string}
              lastModified: {type: string, format: date-time}
              expires: {type: string, format: date-time, description: "When its life ends, if it was given one."}
              size: {type: integer}
              metadata: {type: object}
              value: {description: "JSON inline, to the letter but for line ends and the space around it."}
              valueBase64: {type: string, description: "Beside a `value` that has lost line ends or space: its bytes as they were stored."}
              text: {type: string}
              base64: {type: string}
    KeyPage:
      type: object
      required: [keys]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        keys: {type: array, items: {type: object}}
        cursor: {type: string, description: Only while there is more.}
    Place:
      type: object
      required: [partition, hash, owners, fallbacks, epoch]
      properties:
        partition: {type: integer}
        hash: {type: string}
        owners: {type: array, items: {type: string}}
        targets: {type: array, items: {type: string}, description: Only while the partition moves.}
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
        members: {type: array, items: {type: object}}
        rows: {type: array, items: {type: array, items: {type: integer}}, description: "The owners of each partition, as indexes of members."}
        targets: {type: array, items: {type: array, items: {type: integer}}, description: Only while partitions move.}
    Plan:
      type: object
      required: [etag, base, edits, moves, nodes]
      properties:
        etag: {type: string}
        base: {type: string}
        edits: {type: array, items: {type: string}}
        moves: {type: integer}
        nodes: {type: array, items: {type: object}}
    PlannedNode:
      type: object
      required: [node]
      properties:
        node: {type: string, description: Name or id.}
        by: {type: string, description: "Of `replace`: the member that takes its place."}
        weight: {type: number, description: "Of `join` and `weight`."}
        zone: {type: string, description: "Of `zone`."}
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
        siblings: {type: [string, "null"], enum: [keep, lww, null]}
        ttl: {type: [string, "null"]}
        requireContext: {type: [boolean, "null"]}
        maxValueBytes: {type: [integer, "null"]}
        availability: {type: [string, "null"], description: "Share of its requests that are to be answered, such as `99.95%`."}
        latency: {type: [string, "null"], description: "Time in which 99% of the answers are to come, such as `50ms`."}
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
        allow: {type: array, items: {type: string, enum: [read, write, admin]}}
        buckets: {type: array, maxItems: 32, items: {type: string}, description: Only these; all by default.}
        expires: {type: string, description: "After this time, such as `90d`; never by default."}
        requests: {type: string, description: "Most requests a second at each node, such as `100/s`."}
        bytes: {type: string, description: "Most bytes a second at each node, such as `10MB/s`: of bodies, both ways."}
    Reach:
      type: object
      properties:
        revoked: {type: string}
        pendingNodes: {type: array, items: {type: string}, description: Nodes that have not heard of it yet.}
        olderNodes: {type: array, items: {type: string}, description: "Nodes whose release knows only the tokens of its configuration."}
        notes: {type: array, items: {type: string}, description: What else there is to know.}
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
            state: {type: string, enum: [active, expired, replaced], description: "`replaced`: the configuration has one of the same name."}
            lastUsed: {type: string, format: date-time, description: At this node since its start.}
    Whoami:
      type: object
      required: [name, open, allow, buckets]
      properties:
        name: {type: string, description: "Of the token, else whom the certificate names, else `anyone`."}
        open: {type: boolean, description: "There are no tokens yet, so everybody may do everything."}
        allow: {type: array, items: {type: string, enum: [read, write, admin]}}
        buckets: {type: array, items: {type: string}, description: Only these; all when there are none.}
    ClusterHealth:
      type: object
      required: [status, partitions, reasons, troubles]
      properties:
        status: {type: string, enum: [healthy, degraded]}
        partitions: {type: object, properties: {ok: {type: integer}, degraded: {type: integer}, withoutQuorum: {type: integer}}}
        reasons: {type: array, items: {type: string}, description: "What is wrong and what helps, for people."}
        troubles:
          type: array
          description: The same one by one.
          items:
            type: object
            required: [member, reason, since, text, next]
            properties:
              member: {type: string, description: A node's name.}
              reason: {type: string, description: "A word, such as `dead` or `disk-full`."}
              since: {type: string, format: date-time, description: Since when this node has seen it.}
              text: {type: string}
              next: {type: string, description: The command that helps.}
    NodeThread:
      type: object
      required: [name, state, cpuMillis, stack]
      properties:
        name: {type: string}
        state: {type: string}
        cpuMillis: {type: integer, description: Time on a processor so far.}
        waitsFor: {type: string, description: The lock.}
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
              records: {type: integer, description: How many it made durable.}
              bytes: {type: integer}
    SlowRequest:
      type: object
      required: [id, at, operation, bytes, who, millis, longest, phases, replicas]
      properties:
        id: {type: string, description: The answer's `Gramme-Request-Id`.}
        at: {type: string, format: date-time, description: When it was answered.}
        operation: {type: string, description: "Such as `get` or `put`; `batch get` for one of a batch."}
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string, description: "Absent for a list; `keyBase64` when it is no UTF-8."}
        keyBase64: {type: string}
        status: {type: integer, description: Absent where another node answered the client.}
        bytes: {type: integer, description: Of the bodies of request and answer.}
        who: {type: string, description: "The name of a token, whom a certificate names, or `anyone`; for a write that another node passed on, that node."}
        passedOn: {type: boolean, description: Whether another node took it from the client; that node lists it under the same id.}
        trace: {type: string, description: "Id of the trace that its `traceparent` or this node gave it, 32 hex digits; absent without one."}
        millis: {type: number, description: From when all of the request was there.}
        longest:
          type: object
          description: What was waited for longest.
          required: [phase, millis]
          properties:
            phase: {type: string, description: "`queue`, `answer`, what a replica did, or `all` where nothing finer is known."}
            node: {type: string, description: The replica.}
            millis: {type: number}
        phases:
          type: object
          description: Milliseconds, one after the other.
          properties:
            receive: {type: number, description: Until all of the request was there.}
            queue: {type: number, description: Until the loop of its key took it.}
            replicas: {type: number, description: Until R or W was reached or given up.}
            answer: {type: number, description: Until the answer was sent.}
        replicas:
          type: array
          items:
            type: object
            required: [node, phase, after]
            properties:
              node: {type: string}
              phase: {type: string, enum: [read, read-hint, write, write-hint, forward, repair], description: "What it was asked for; a write ends with its fsync."}
              after: {type: number, description: Milliseconds after the coordinator began.}
              millis: {type: number, description: Absent when it had not answered by then.}
              failure: {type: string}
    Top:
      type: object
      required: [seconds, requests, others]
      properties:
        silentShards: {$ref: "#/components/schemas/SilentShards"}
        seconds: {type: number, description: The time that the counts are of.}
        requests: {type: integer, description: All of them.}
        others: {type: integer, description: What is in no list was asked for at most so often.}
        keys: {type: array, items: {$ref: "#/components/schemas/TopEntry"}}
        buckets: {type: array, items: {$ref: "#/components/schemas/TopEntry"}}
    SilentShards:
      type: array
      items: {type: integer}
      description: Shards that did not answer within half a second, so that what they know is missing; absent when all did.
    Objectives:
      type: object
      required: [seconds, objectives]
      properties:
        silentShards: {$ref: "#/components/schemas/SilentShards"}
        seconds: {type: integer, description: "The time that this is of, up to 30 days."}
        objectives:
          type: array
          items:
            type: object
            required: [objective, allowed, requests, missed, hourRequests, hourMissed, budgetLeft, burnRate]
            properties:
              bucket: {type: string}
              bucketBase64: {type: string}
              others: {type: boolean, description: "In place of a name: all buckets that are not told one by one."}
              objective: {type: string, enum: [availability, latency]}
              withinMillis: {type: integer, description: Of `latency`.}
              allowed: {type: number, description: The share of requests that may miss it.}
              requests: {type: integer}
              missed: {type: integer}
              hourRequests: {type: integer, description: In the last hour.}
              hourMissed: {type: integer}
              budgetLeft: {type: number, description: "1 is all of the error budget; below 0 more was missed than allowed."}
              burnRate: {type: number, description: "How fast the last hour used it up; at 1 it lasts as long as it has to."}
    TopEntry:
      type: object
      required: [requests, reads, writes, bytes, error]
      properties:
        bucket: {type: string}
        bucketBase64: {type: string}
        key: {type: string}
        keyBase64: {type: string}
        requests: {type: integer, description: Counted since it is watched.}
        reads: {type: integer}
        writes: {type: integer}
        bytes: {type: integer, description: Of values.}
        error: {type: integer, description: There were at most so many requests more.}
    AuditEvent:
      type: object
      required: [at, node, who, from, what, outcome]
      properties:
        at: {type: string, format: date-time}
        node: {type: string, description: Which did it.}
        who: {type: string, description: "The name of a token, whom a certificate names, or `anyone`."}
        from: {type: string, description: The address that the request came from.}
        what: {type: string}
        outcome: {type: string, enum: [done, begun, failed, cancelled, refused]}
        why: {type: string, description: Why it was not done.}
        requestId: {type: string}
    Problem:
      type: object
      required: [type, title, status, detail, instance, op, outcome, retryable, requestId]
      properties:
        type: {type: string, format: uri}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        instance: {type: string}
        op: {type: string}
        required: {type: integer}
        received: {type: integer}
        failed: {type: array, items: {type: object, properties: {node: {type: string}, reason: {type: string}}}}
        outcome: {type: string, enum: [none, partial, unknown]}
        retryable: {type: boolean}
        requestId: {type: string}
