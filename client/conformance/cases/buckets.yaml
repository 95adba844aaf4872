# The refusals that follow from a bucket's quota, state and protection. None is retried.

- name: full-bucket
  rule: 7
  steps:
    - {http: "PUT /v1/kv/<id>/old?w=3", body: a}
    - {http: "PUT /v1/buckets/<id>", json: {quota: 1}}
    - {call: update, key: k, append: a, error: &full {type: quota-exceeded, outcome: none}}
    - {requests: ^PUT, atMost: 1}
    - {call: lock.acquire, handle: a, key: job, ttlMillis: 600000, waitMillis: 600000, error: *full}

- name: lost-quota-refusal
  rule: 9
  steps:
    - {http: "PUT /v1/kv/<id>/old?w=3", body: a}
    - {http: "PUT /v1/buckets/<id>", json: {quota: 1}}
    - {fault: drop-response, to: ^PUT}
    - {call: strong.put, key: k, value: v, error: {type: quota-exceeded, outcome: none}}

- name: closed-and-dropped-bucket
  rule: 11
  steps:
    - {http: "PUT /v1/buckets/<id>", json: {protected: true}}
    - {call: clear, error: {type: bucket-protected, outcome: none}}
    - {http: "PUT /v1/buckets/<id>", json: {protected: false, state: closed}}
    - {call: put, key: k, value: v, error: {type: bucket-closed, outcome: none}}
    - {http: "PUT /v1/buckets/<id>", json: {state: dropped}}
    - {call: put, key: k, value: v, error: {type: bucket-dropped, outcome: none}}
    - {requests: ^PUT, atMost: 2}
    - {call: feed, handle: f, from: now, heartbeatMillis: 1000}
    - {call: next, handle: f, error: {type: bucket-dropped, outcome: none}}
