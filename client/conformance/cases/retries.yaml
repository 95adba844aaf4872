# Failover, outcomes, writes, patches and hidden replays.

- name: refused-connections
  rule: 4
  refusing: 2
  steps:
    - {call: put, key: k<i>, value: v, times: 5}
    - {call: strong.add, key: n, amount: 1, times: 3}
    - {call: get, key: k4, expect: v}
    - {http: "GET /v1/strong/<id>/n", expect: {body: "3"}}

- name: failing-node
  rule: 4
  steps:
    - {fault: drop-request, to: ^PUT, always: true, oneNode: true}
    - {call: put, key: k, value: v}
    - {requests: ^PUT, varying: [node]}
    - {fault: respond, to: ^GET /v1/kv, always: true, oneNode: true, status: 503, problem: {type: draining, outcome: none, retryable: true}}
    - {call: get, key: k, expect: v}

- name: stalled-node
  rule: 4
  client: {attemptTimeoutMillis: 1000}
  steps:
    - {fault: hold-request, to: ^PUT, as: stall}
    - {call: put, key: k, value: v}
    - {release: stall}
    - {requests: ^PUT, same: [id], varying: [node], each: {target: {$regex: "[?&]timeout="}}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: v}}

- name: deadline
  rule: 4
  client: {timeoutMillis: 8000}
  steps:
    - {fault: hold-request, to: ^GET /v1/kv, always: true, as: stall}
    - {call: get, key: k, error: {type: transport, outcome: none}}
    - {fired: stall}

- name: cut-response
  rule: 4
  steps:
    - {http: "PUT /v1/kv/<id>/k", body: the whole value}
    - {fault: cut, to: ^GET /v1/kv}
    - {call: get, key: k, expect: the whole value}

- name: rate-limit
  rule: 4
  steps:
    - {call: get, key: k}
    - {fault: respond, to: ^PUT, status: 429, headers: {retry-after: 2}, problem: {type: rate-limited, outcome: none, retryable: true}}
    - {call: put, key: k, value: v}
    - {notBeforeMillis: 1900}

# The calls outlast both the default limit of 8 attempts and the retry budget.
- name: overload
  rule: 4
  steps:
    - {call: put, key: w, value: v}
    - {fault: respond, to: ^PUT, status: 504, problem: {type: quorum-timeout, outcome: unknown, retryable: true}}
    - {fault: respond, to: ^PUT, always: true, as: puts, status: 503, headers: {retry-after: 1}, problem: &overloaded {type: overloaded, outcome: none, retryable: true}}
    - {fault: respond, to: ^GET /v1/kv/\w+/w, always: true, as: polls, status: 503, headers: {retry-after: 1}, problem: *overloaded}
    - {fault: respond, to: ^GET /v1/kv/\w+/r, always: true, as: gets, status: 503, headers: {retry-after: 1}, problem: *overloaded}
    - fault: respond
      to: ^POST /v1/batch
      always: true
      as: batches
      status: 200
      body: >-
        {"results":[
        {"status":503,"problem":{"type":"https://gramme.io/problems/overloaded","outcome":"none","retryable":true}},
        {"status":503,"problem":{"type":"https://gramme.io/problems/overloaded","outcome":"none","retryable":true}}]}
    - {start: put, key: k, value: v, as: write}
    - {start: batch, operations: [{op: siblings, key: w}, {op: put, key: b, value: v}], as: batch}
    - {call: watch, handle: w, key: w}
    - {start: next, handle: w, as: current}
    - {fired: puts, atLeast: 10}
    - {notBeforeMillis: 1200}
    - {fired: batches, atLeast: 10}
    - {fired: polls, atLeast: 10}
    - {start: get, key: r<i>, as: reads, times: 60}
    - {fired: gets, atLeast: 400}
    - {release: puts}
    - {release: batches}
    - {release: polls}
    - {release: gets}
    - {await: write}
    - {await: batch, expect: [{ok: {values: [v]}}, {error: null}]}
    - {await: current, expect: [v]}
    - {await: reads, expect: null}
    - {requests: ^PUT /v1/kv/\w+/k, same: [id, body], later: {gramme-repeat: "true"}}

- name: errors-that-are-not-retryable
  rule: 4
  steps:
    - {fault: respond, to: ^PUT, status: 500, problem: {type: internal, outcome: unknown, retryable: false}}
    - {call: put, key: k, value: v, error: {type: internal, outcome: unknown}}
    - {fault: respond, to: ^PUT, status: 503, problem: {type: quorum-failed, outcome: none, retryable: false}}
    - {call: put, key: k, value: v, error: {type: quorum-failed, outcome: none}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 404}}

# Without a budget, these calls make 480 attempts.
- name: retry-budget
  rule: 4
  steps:
    - {fault: respond, to: ^GET /v1/kv, always: true, status: 503, problem: {type: quorum-failed, outcome: none, retryable: true}}
    - {start: get, key: k<i>, as: reads, times: 60}
    - {await: reads, error: {outcome: none}}
    - {requests: ^GET /v1/kv, atMost: 400}

- name: cancelled-read
  rule: 4
  needs: cancel
  steps:
    - {http: "PUT /v1/kv/<id>/a", body: first}
    - {http: "PUT /v1/kv/<id>/b", body: second}
    - {fault: hold-response, to: ^GET /v1/kv, as: slow}
    - {start: get, key: a, as: read}
    - {fired: slow}
    - {cancel: read}
    - {await: read, error: {type: cancelled}}
    - {release: slow}
    - {call: get, key: b, expect: second, times: 6}

- name: tls-with-token
  rule: 4
  tls: trusted
  steps:
    - {call: put, key: k, value: v}
    - {call: feed, handle: f, from: start, heartbeatMillis: 1000}
    - {follow: f, until: {keys: {k: [v]}}}
    - {requests: ., each: {authorization: Bearer <token>}}

- name: tls-with-unknown-authority
  rule: 4
  tls: self-signed
  steps: &rejected
    - {call: get, key: k, error: {type: transport}}
    - {requests: ., atLeast: 0, atMost: 0}

- name: tls-with-wrong-host
  rule: 4
  tls: wrong-host
  steps: *rejected

- name: wrong-token
  rule: 4
  client: {token: not-the-token-of-this-cluster}
  steps:
    - {call: put, key: k, value: v, error: {type: unauthorized, outcome: none}}
    - {call: strong.get, key: k, error: {type: unauthorized}}

# The first poll ends when the client sends the wrong token. An empty file is one that is being replaced.
- name: token-rotation
  rule: 4
  tokenFile: true
  steps:
    - {call: put, key: k, value: v}
    - {tokenFile: "not-the-token-of-this-cluster\n"}
    - {call: get, key: k, until: never, error: {type: unauthorized}}
    - {tokenFile: "<token>\r\n"}
    - {call: get, key: k, despite: unauthorized, expect: v}
    - {tokenFile: ""}
    - {sleepMillis: 1200}
    - {call: get, key: k, expect: v}

- name: nothing-sent
  rule: 5
  refusing: 3
  steps:
    - {if: unsent, call: put, key: k, value: v, error: {type: transport, outcome: none}}
    - {unless: unsent, call: put, key: k, value: v, error: {type: transport, outcome: unknown}}
    - {call: get, key: k, error: {type: transport, outcome: none}}

- name: all-responses-lost
  rule: 5
  steps:
    - {fault: drop-response, to: /v1/kv, always: true}
    - {call: put, key: k, value: v, error: {type: transport, outcome: unknown}}
    - {call: get, key: k, error: {type: transport, outcome: none}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: v}}

- name: least-certain-outcome
  rule: 5
  steps:
    - {fault: respond, to: ^PUT, status: 503, problem: &partial {type: quorum-failed, outcome: partial, retryable: true}}
    - {fault: respond, to: ^PUT, status: 403, problem: &forbidden {type: forbidden, outcome: none, retryable: false}}
    - {call: put, key: k, value: v, error: {type: forbidden, outcome: partial}}
    - {fault: respond, to: ^PUT, status: 504, problem: {type: quorum-timeout, outcome: unknown, retryable: true}}
    - {fault: respond, to: ^PUT, status: 503, problem: *partial}
    - {fault: respond, to: ^PUT, status: 403, problem: *forbidden}
    - {call: put, key: k, value: v, error: {type: forbidden, outcome: unknown}}

- name: lost-put-response
  rule: 6
  steps:
    - {call: put, key: k, value: a}
    - {fault: drop-response, to: ^PUT}
    - {call: put, key: other, value: b}
    - {http: "GET /v1/kv/<id>/other", expect: {status: 200, body: b}}
    - {requests: ^PUT /v1/kv/\w+/other, atLeast: 2, same: [id, body]}
    - {requests: ^PUT, varying: [id]}

- name: retry-is-marked
  rule: 6
  steps:
    - {http: "PUT /v1/kv/<id>/k", body: a, as: first}
    - {fault: respond, to: ^PUT, forward: true, status: 504, problem: {type: quorum-timeout, outcome: unknown, retryable: true}}
    - {call: put, key: k, value: b, context: <first.gramme-context>}
    - {requests: ^PUT, atLeast: 2, same: [id, body, gramme-context], later: {gramme-repeat: "true"}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: b}}

- name: lost-delete-response
  rule: 6
  steps:
    - {call: put, key: k, value: a, as: first}
    - {fault: drop-response, to: ^DELETE}
    - {fault: hold-request, to: ^DELETE, as: retry}
    - {start: delete, key: k, context: <first.context>, as: delete}
    - {fired: retry}
    - {http: "PUT /v1/kv/<id>/k", body: newer}
    - {release: retry}
    - {await: delete}
    - {requests: ^DELETE, atLeast: 2, same: [id, gramme-context]}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: newer}}

- name: documents
  rule: 8
  steps:
    - {call: doc.get, key: <id>, expect: null}
    - {call: doc.put, key: <id>, value: {title: é😀, draft: true, meta: {lang: en}}}
    - {call: doc.patch, key: <id>, inc: {/views: 2}, set: {/meta/lang: fr}, add: {/tags: [a, b]}, unset: [/draft]}
    - {call: doc.patch, key: <id>, inc: {/views: -1}, remove: {/tags: [a]}}
    - {call: doc.update, key: <id>, fields: {title: new}}
    - {call: doc.patch, key: <id>, inc: {/views: 1}}
    - {call: doc.get, key: <id>, expect: &document {title: new, draft: null, meta: {lang: fr}, views: 2, tags: [b]}}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: *document}}
    - {call: doc.delete, key: <id>}
    - {http: "GET /v1/kv/documents/<id>", expect: {status: 404}}

- name: lost-patch-response
  rule: 8
  steps:
    - {fault: drop-response, to: ^PATCH}
    - {call: doc.patch, key: <id>, inc: {/n: 1}}
    - {requests: ^PATCH, atLeast: 2, same: [id, body]}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: {n: 1}}}

- name: concurrent-patches
  rule: 8
  steps:
    - {start: doc.patch, key: <id>, inc: {/n: 1}, as: patches, times: 20}
    - {await: patches}
    - {call: doc.patch, key: <id>, inc: {/n: 1}, times: 3}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: {n: 23}}}

# A sender's next patch would release the receipt that the delayed attempt must find.
- name: delayed-patch
  rule: 8
  client: {attemptTimeoutMillis: 1000}
  steps:
    - {fault: hold-request, to: ^PATCH, as: delayed}
    - {call: doc.patch, key: <id>, inc: {/n: 1}}
    - {call: doc.patch, key: <id>, inc: {/n: 10}}
    - {requests: ^PATCH, varying: [sender]}
    - {release: delayed}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: {n: 11}}}

- name: patch-too-late
  rule: 8
  steps:
    - {fault: drop-response, to: ^PATCH}
    - {fault: respond, to: ^PATCH, status: 409, problem: {type: too-late, outcome: unknown, retryable: false}}
    - {call: doc.patch, key: <id>, inc: {/n: 1}, error: {type: too-late, outcome: unknown}}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: {n: 1}}}

- name: proxy-replays
  rule: 12
  steps:
    - {fault: replay, to: ^PUT /v1/kv}
    - {call: put, key: k, value: v}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: v}}
    - {fault: replay, to: ^POST /v1/strong}
    - {call: strong.add, key: n, amount: 1, expect: 1}
    - {fault: replay, to: ^PUT /v1/strong}
    - {call: strong.create, key: k, value: v}
    - {fault: replay, to: ^PATCH}
    - {call: doc.patch, key: <id>, inc: {/n: 1}}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: {n: 1}}}
    - {requests: ., each: {gramme-repeat: {$not: "false"}}}

- name: late-copy-of-a-refused-change
  rule: 12
  steps:
    - {http: "PUT /v1/strong/<id>/k", body: taken}
    - {fault: late-copy, to: ^PUT /v1/strong, as: copy}
    - {call: strong.create, key: k, value: v, error: {type: precondition-failed, outcome: none}}
    - {http: "DELETE /v1/strong/<id>/k"}
    - {release: copy}
    - {http: "GET /v1/strong/<id>/k", expect: {status: 404}}

# Libraries resend only on a reused connection, so the reads open one to each node first.
- name: library-replays
  rule: 12
  steps:
    - {call: get, key: k<i>, times: 9}
    - {fault: drop-response, to: ^PUT /v1/strong}
    - {call: strong.create, key: k, value: v}
    - {fault: drop-response, to: ^PUT /v1/kv, always: true}
    - {call: put, key: k, value: v, error: {outcome: unknown}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: v}}
