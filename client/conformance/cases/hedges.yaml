# Hedges. The limit of an attempt equals the deadline, so only a hedge can complete a call whose request is held.
# The first 16 calls are slow, so that the client's delay is too long for a busy machine to cause further hedges.

- name: hedged-read
  rule: 14
  client: {hedging: true}
  steps:
    - {fault: hold-request, to: ^GET /v1/kv/.*/w, always: true, as: slow}
    - {start: get, key: w<i>, as: warm, times: 16}
    - {fired: slow, atLeast: 16}
    - {sleepMillis: 500}
    - {release: slow}
    - {await: warm}
    - {fault: hold-request, to: "^(GET /v1/kv/.*/k|HEAD /v1/ring)", always: true, oneNode: true}
    - {call: get, key: k<i>, times: 15}
    # A stalled node that kept its turns would cause five hedges.
    - {requests: ^GET /v1/kv/.*/k, atLeast: 16, atMost: 18}

- name: hedged-put
  rule: 14
  client: {hedging: true}
  steps:
    - {http: "PUT /v1/buckets/<id>", json: {siblings: lww}}
    - {fault: hold-request, to: ^PUT /v1/kv/.*/w, always: true, as: slow}
    - {start: put, key: w<i>, value: v, as: warm, times: 16}
    - {fired: slow, atLeast: 16}
    - {sleepMillis: 500}
    - {release: slow}
    - {await: warm}
    - {fault: hold-request, to: ^PUT /v1/kv/.*/k, as: stall}
    - {call: put, key: k, value: old}
    - {requests: ^PUT /v1/kv/.*/k, atLeast: 2, same: [id], varying: [node], last: {gramme-repeat: "true"}}
    # The key forgets the id of the held attempt, so only its start time keeps it from winning.
    - {http: "PUT /v1/kv/<id>/k?w=3", headers: {idempotency-key: later<i>}, body: new, times: 10}
    - {release: stall}
    - {http: "GET /v1/kv/<id>/k?r=3", expect: {status: 200, body: new}}

- name: retry-after-the-start-time
  rule: 14
  client: {hedging: true}
  steps:
    - {fault: hold-request, to: ^PUT /v1/kv/.*/w, always: true, as: slow}
    - {start: put, key: w<i>, value: v, as: warm, times: 16}
    - {fired: slow, atLeast: 16}
    - {sleepMillis: 500}
    - {release: slow}
    - {await: warm}
    - {fault: drop-response, to: ^PUT /v1/kv/.*/k}
    - {call: put, key: k, value: v}
    - {notBeforeMillis: 500}

- name: expired-attempt
  rule: 14
  steps:
    - {fault: edit, to: ^PUT, requestHeaders: {gramme-start-by: "1"}}
    - {call: put, key: k, value: v}
    - {requests: ^PUT, atLeast: 2, same: [id]}
    - {http: "GET /v1/kv/<id>/k?r=3", expect: {status: 200, body: v}}

- name: no-hedged-writes-without-a-time
  rule: 14
  client: {hedging: true}
  steps:
    - {fault: edit, to: ^PUT /v1/kv/.*/w, always: true, headers: {gramme-time: null}}
    - {call: put, key: w<i>, value: v, times: 20}
    - {fault: hold-request, to: ^PUT /v1/kv/.*/k, as: stall}
    - {start: put, key: k, value: v, as: put}
    - {fired: stall}
    - {sleepMillis: 500}
    - {release: stall}
    - {await: put}
    - {requests: ^PUT /v1/kv/.*/k, atMost: 1}
