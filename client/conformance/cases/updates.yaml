- name: concurrent-updates
  rule: 7
  # This also extends the deadline of the whole queue, for a busy machine.
  client: {timeoutMillis: 600000}
  steps:
    - {start: update, key: k, append: x, as: updates, times: 300}
    - {await: updates}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: {$repeat: x, times: 300}}}
    # Updates that raced each other would read thousands of times.
    - {requests: ^GET, atMost: 450}

- name: overtaken-update-in-lww
  rule: 7
  steps:
    - {http: "PUT /v1/buckets/<id>", json: {siblings: lww}}
    - {http: "PUT /v1/kv/<id>/k", body: first}
    - {fault: hold-request, to: ^PUT, as: write}
    - {start: update, key: k, append: "!", as: update}
    - {fired: write}
    - {http: "PUT /v1/kv/<id>/k?w=3", body: other}
    - {release: write}
    - {await: update, expect: other!}

- name: overtaken-creation
  rule: 7
  steps:
    - {fault: hold-request, to: ^PUT, as: write}
    - {start: update, key: k, append: "!", as: update}
    - {fired: write}
    - {http: "PUT /v1/kv/<id>/k?w=3", body: other}
    - {release: write}
    - {await: update, expect: other!}

# The key forgets the ids of so many writes, and its refusal has the outcome unknown.
- name: update-of-a-busy-key
  rule: 7
  steps:
    - {http: "PUT /v1/kv/<id>/k", body: first, as: written}
    - {fault: hold-request, to: ^PUT, as: write}
    - {start: update, key: k, append: "!", as: update}
    - {fired: write}
    - {http: "PUT /v1/kv/<id>/k", body: other, headers: {gramme-context: <written.gramme-context>}, as: written, times: 20}
    - {release: write}
    - {await: update}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: other!}}

- name: update-after-an-uncertain-refusal
  rule: 7
  steps:
    - {http: "PUT /v1/kv/<id>/k", body: first}
    - fault: respond
      to: ^PUT
      status: 412
      problem: {type: precondition-failed, outcome: unknown, retryable: false}
    - {call: update, key: k, append: "!", expect: first!}
    - {if: unsent, requests: ^PUT, atLeast: 2, varying: [id]}
    - {unless: unsent, requests: ^PUT, atLeast: 2, same: [id], last: {if-match: "*"}}

- name: update-keeps-a-sibling-after-a-lost-request
  rule: 7
  steps:
    - {fault: drop-request, to: ^PUT}
    - {fault: hold-request, to: ^PUT, as: retry}
    - {start: update, key: k, append: a, as: update}
    - {fired: retry}
    - {http: "PUT /v1/kv/<id>/k", body: b}
    - {release: retry}
    - {await: update, expect: a}
    - {requests: ^PUT, same: [id, body], later: {gramme-repeat: "true"}, last: {if-none-match: null}}
    - {call: siblings, key: k, expect: {values: {$unordered: [a, b]}}}

- name: update-undoes-no-delete-after-a-lost-request
  rule: 7
  steps:
    - {http: "PUT /v1/kv/<id>/k", body: session}
    - {fault: drop-request, to: ^PUT}
    - {fault: hold-request, to: ^PUT, as: retry}
    - {start: update, key: k, append: "!", as: update}
    - {fired: retry}
    - {http: "DELETE /v1/kv/<id>/k?force=true"}
    - {release: retry}
    - {await: update, error: {type: precondition-failed, outcome: unknown}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 404}}

- name: update-overwrites-nothing-in-lww
  rule: 7
  steps:
    - {http: "PUT /v1/buckets/<id>", json: {siblings: lww}}
    - {fault: drop-request, to: ^PUT}
    - {fault: hold-request, to: ^PUT, as: retry}
    - {start: update, key: k, append: a, as: update}
    - {fired: retry}
    - {http: "PUT /v1/kv/<id>/k", body: b}
    - {release: retry}
    - {await: update, error: {type: precondition-failed, outcome: unknown}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: b}}
