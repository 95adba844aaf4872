# Strong keys and locks.

- name: strong-keys
  rule: 9
  steps:
    - {call: strong.get, key: k, expect: null}
    - {call: strong.create, key: k, value: "a\xFF", as: first}
    - {call: strong.create, key: k, value: b, error: {type: precondition-failed, outcome: none}}
    - {call: strong.get, key: k, as: read, expect: {value: "a\xFF", version: <first.version>}}
    - {call: strong.put, key: k, value: c, ifMatch: <read.etag>, expect: {version: {$above: <first.version>}}}
    - {call: strong.put, key: k, value: d, ifMatch: <first.etag>, error: {type: precondition-failed, outcome: none}}
    - {call: strong.add, key: k, amount: 1, error: {type: not-a-number, outcome: none}}
    - {http: "GET /v1/strong/<id>/k", expect: {body: c}}
    - {call: strong.delete, key: k}
    - {http: "GET /v1/strong/<id>/k", expect: {status: 404}}

- name: lost-strong-response
  rule: 9
  steps:
    - {fault: drop-response, to: ^POST}
    - {call: strong.add, key: n, amount: 1, expect: 1}
    - {requests: ^POST, atLeast: 2, same: [id, gramme-since], later: {gramme-repeat: "true"}}
    - {http: "GET /v1/strong/<id>/n", expect: {body: "1"}}

- name: delayed-strong-attempt
  rule: 9
  client: {attemptTimeoutMillis: 1000}
  steps:
    - {http: "PUT /v1/strong/<id>/k", body: taken}
    - {fault: hold-request, to: ^PUT, as: delayed}
    - {call: strong.create, key: k, value: v, error: {type: precondition-failed, outcome: none}}
    - {http: "DELETE /v1/strong/<id>/k"}
    - {release: delayed}
    - {http: "GET /v1/strong/<id>/k", expect: {status: 404}}

- name: suggested-since
  rule: 9
  steps:
    - {fault: edit, to: ., always: true, headers: {gramme-since: 12345}}
    - {call: strong.put, key: k, value: v}
    - {unless: old-nodes, requests: ^PUT, first: {gramme-since: "12345"}}

# The node refuses a Gramme-Since from the future.
- name: too-late-before-any-effect
  rule: 9
  steps:
    - {fault: edit, to: ^POST, requestHeaders: {gramme-since: 9000000000000000000}}
    - {call: strong.add, key: n, amount: 1, expect: 1}
    - {http: "GET /v1/strong/<id>/n", expect: {body: "1"}}

- name: too-late-after-an-uncertain-attempt
  rule: 9
  steps:
    - {fault: drop-response, to: ^POST}
    - fault: respond
      to: ^POST
      status: 409
      headers: {gramme-version: 77, gramme-since: 77}
      problem: {type: too-late, outcome: unknown, retryable: false}
    - {call: strong.add, key: n, amount: 1, error: {type: too-late, outcome: unknown}}
    - {requests: ^POST, same: [id, gramme-since]}
    - {http: "GET /v1/strong/<id>/n", expect: {body: "1"}}

- name: locks-and-fencing
  rule: 10
  steps:
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 0, as: old}
    - {http: "GET /v1/locks/<id>/job", expect: {json: {token: {$regex: "^<old.token>$"}}}}
    - {call: lock.valid, handle: a, expect: true}
    - {call: lock.acquire, handle: b, key: job, ttlMillis: 600000, waitMillis: 0, error: {type: lock-held, outcome: none}}
    - {call: lock.release, handle: a}
    - {call: lock.valid, handle: a, expect: false}
    - {call: lock.acquire, handle: b, key: job, ttlMillis: 600000, waitMillis: 0, as: new, expect: {token: {$above: <old.token>}}}
    - {call: strong.put, key: report, value: new, fence: <new.token>}
    - {call: strong.put, key: report, value: old, fence: <old.token>, error: {type: fenced, outcome: none}}
    - {http: "GET /v1/strong/<id>/report", expect: {body: new}}

- name: waiting-for-a-lock
  rule: 10
  steps:
    - {http: "POST /v1/locks/<id>/job?ttl=10m", as: holder}
    - {start: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 600000, as: waiter}
    - {requests: ^GET /v1/locks, atLeast: 2, each: {prefer: {$regex: queue}}}
    - {http: "DELETE /v1/locks/<id>/job?token=<holder.json.token>"}
    - {await: waiter, as: lease}
    - {requests: ^GET /v1/locks, last: {prefer: {$regex: queue=}}}
    - {http: "GET /v1/locks/<id>/job", expect: {json: {token: {$regex: "^<lease.token>$"}}}}

- name: lost-grant
  rule: 10
  steps:
    - {fault: drop-response, to: ^POST /v1/locks}
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 0, as: lease}
    - {requests: ^POST, atLeast: 2, same: [id, gramme-since]}
    - {http: "GET /v1/locks/<id>/job", expect: {json: {token: {$regex: "^<lease.token>$"}}}}

- name: late-grant
  rule: 10
  steps:
    - {fault: hold-response, to: ^POST /v1/locks, as: grant}
    - {start: lock.acquire, handle: a, key: job, ttlMillis: 1000, waitMillis: 0, as: acquire}
    - {fired: grant}
    - {sleepMillis: 1200}
    - {release: grant}
    - {await: acquire, error: {}}
    - {requests: ^DELETE /v1/locks}

- name: renewal
  rule: 10
  steps:
    - {fault: respond, to: ^PUT /v1/locks, status: 500, problem: {type: internal, outcome: unknown, retryable: false}}
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 24000, waitMillis: 0}
    - {http: "GET /v1/locks/<id>/job", as: granted}
    - {http: "GET /v1/locks/<id>/job", until: {etag: {$not: <granted.etag>}}, expect: {status: 200}}
    - {requests: ^(POST|PUT), varying: [id]}
    - {call: lock.valid, handle: a, expect: true}

- name: broken-lock
  rule: 10
  steps:
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 24000, waitMillis: 0, as: lease}
    - {http: "DELETE /v1/locks/<id>/job?token=<lease.token>"}
    - {call: lock.lost, handle: a}
    - {call: lock.valid, handle: a, expect: false}
    - {requests: ^PUT /v1/locks, same: [id]}

# The wait lets a loaded machine try again if the grant arrives expired.
- name: blocked-renewal
  rule: 10
  steps:
    - {fault: hold-response, to: ^PUT /v1/locks, always: true, as: renewal}
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 9000, waitMillis: 50000}
    - {call: lock.lost, handle: a}
    - {call: lock.valid, handle: a, expect: false}
    - {release: renewal}
    - {sleepMillis: 200}
    - {call: lock.valid, handle: a, expect: false}

- name: cancelled-wait
  rule: 10
  needs: cancel
  steps:
    - {http: "POST /v1/locks/<id>/job?ttl=10m", as: holder}
    - {start: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 600000, as: waiter}
    - {requests: ^GET /v1/locks, atLeast: 2}
    - {cancel: waiter}
    - {await: waiter, error: {type: cancelled}}
    - {http: "DELETE /v1/locks/<id>/job?token=<holder.json.token>"}
    - {call: lock.acquire, handle: b, key: job, ttlMillis: 600000, waitMillis: 40000}

- name: cancelled-release
  rule: 10
  needs: cancel
  client: {attemptTimeoutMillis: 1000}
  steps:
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 0}
    - {fault: hold-request, to: ^DELETE /v1/locks, as: request}
    - {start: lock.release, handle: a, as: releasing}
    - {fired: request}
    - {cancel: releasing}
    - {http: "GET /v1/locks/<id>/job", until: {status: 404}}

- name: grant-after-cancellation
  rule: 10
  needs: cancel
  steps:
    - {fault: hold-response, to: ^POST /v1/locks, as: grant}
    - {start: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 0, as: acquire}
    - {fired: grant}
    - {cancel: acquire}
    - {await: acquire, error: {type: cancelled}}
    - {release: grant}
    - {http: "GET /v1/locks/<id>/job", until: {status: 404}}
