# A stalled node accepts requests, and responds to none. Only the limit of an attempt can complete these calls.

- name: stalled-node-in-a-burst
  rule: 4
  client: &impatient {attemptTimeoutMillis: 1000}
  steps:
    - {fault: hold-request, to: ., node: 0, always: true, optional: true}
    - {fault: hold-request, to: ^PUT}
    - {start: put, key: k<i>, value: v, as: puts, times: 30}
    - {await: puts}
    - {start: get, key: k<i>, as: gets, times: 30}
    - {await: gets, expect: v}

- name: abandoned-put
  rule: 15
  client: *impatient
  steps:
    - {http: "PUT /v1/buckets/<id>", json: {siblings: lww}}
    - {call: get, key: w<i>, times: 60}
    - {fault: hold-request, to: ^PUT, as: stall}
    - {call: put, key: k, value: old}
    - {call: put, key: k, value: new, times: 10}
    - {release: stall}
    - {http: "GET /v1/kv/<id>/k?r=3", expect: {status: 200, body: new}}

- name: stalled-response-of-a-patch
  rule: 8
  client: *impatient
  steps:
    - {fault: hold-response, to: ^PATCH, as: stall}
    - {call: doc.patch, key: <id>, inc: {/n: 1}}
    - {release: stall}
    - {call: doc.get, key: <id>, expect: {n: 1}}

- name: stalled-strong-change
  rule: 9
  client: *impatient
  steps:
    - {fault: hold-request, to: ^POST /v1/strong, as: request}
    - {fault: hold-response, to: ^POST /v1/strong, as: response}
    - {start: strong.add, key: n, amount: 1, as: add}
    - {requests: ^POST /v1/strong, atLeast: 3, same: [id]}
    - {release: request}
    - {release: response}
    - {await: add, expect: 1}
    - {http: "GET /v1/strong/<id>/n", expect: {status: 200, body: "1"}}
