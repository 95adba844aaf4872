# Start times. The first reads give the client the clock of every endpoint.

- name: every-change-has-a-start-time
  rule: 15
  steps:
    - {call: get, key: w<i>, times: 60}
    - {call: put, key: k, value: v}
    - {call: put, key: large, value: {$repeat: x, times: 100000}}
    - {call: update, key: k, append: "!"}
    - {call: doc.patch, key: d, inc: {/n: 1}}
    - {call: strong.put, key: s, value: v}
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 0}
    - {call: lock.release, handle: a}
    - {call: batch, operations: [{op: put, key: b, value: v}], expect: [{ok: {}}]}
    - {call: clear}
    - {requests: "^(PUT|PATCH|POST|DELETE)", atLeast: 9, first: {gramme-start-by: {$regex: .}}, each: {target: {$regex: timeout=}}}
    # Only first attempts count, because a retry may have no start time if a busy machine stalls a node.
    - {requests: ^PUT /v1/kv/.*/large, first: &timed {gramme-start-by: {$regex: .}}}
    - {requests: ^PATCH, first: *timed}
    - {requests: ^PUT /v1/strong, first: *timed}
    - {requests: ^DELETE /v1/locks, first: *timed}
    - {requests: ^POST /v1/batch, first: *timed}
    - {requests: ^POST /v1/clear, first: *timed}
    - {requests: ^GET, each: {gramme-start-by: null}}

- name: abandoned-batch
  rule: 15
  client: {attemptTimeoutMillis: 1000}
  steps:
    - {http: "PUT /v1/buckets/<id>", json: {siblings: lww}}
    - {call: get, key: w<i>, times: 60}
    - {fault: hold-request, to: ^POST /v1/batch, as: stall}
    - {call: batch, operations: [{op: put, key: k, value: old}], expect: [{ok: {}}]}
    # The key forgets the id of the held attempt, so only its start time keeps it from winning.
    - {http: "PUT /v1/kv/<id>/k?w=3", headers: {idempotency-key: later<i>}, body: new, times: 10}
    - {release: stall}
    - {http: "GET /v1/kv/<id>/k?r=3", expect: {status: 200, body: new}}

- name: wrong-clock
  rule: 15
  steps:
    - {fault: edit, to: "/v1/(kv|strong|batch|clear)", always: true, headers: {gramme-clock: "1000000000000"}}
    - {call: get, key: w<i>, times: 60}
    - {call: put, key: k, value: v}
    - {requests: ^PUT /v1/kv/.*/k, atLeast: 2, same: [id], varying: [node], later: {gramme-start-by: null}}
    - {call: strong.add, key: n, amount: 1, expect: 1}
    - call: batch
      operations: [{op: put, key: a, value: one}, {op: put, key: a, value: two}, {op: siblings, key: a}]
      expect: [{ok: {}}, {ok: {}}, {ok: {values: {$unordered: [one, two]}}}]
    - {call: clear}
    - {call: count, expect: {keys: 0}}

- name: expiry-is-a-timeout
  rule: 15
  steps:
    - {fault: edit, to: ^PUT, always: true, requestHeaders: {gramme-start-by: "1"}}
    - {call: put, key: k, value: v, error: {type: quorum-timeout}}
