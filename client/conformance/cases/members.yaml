# With `balancer`, the client's only endpoint is a port that the ring does not list. Its node number is 3.

- name: discovered-members
  rule: 16
  endpoints: 1
  steps:
    - {call: put, key: k, value: v}
    - {if: discovery, fault: drop-request, to: /v1/kv/, node: 0, always: true, optional: true}
    - {if: discovery, call: get, key: k, despite: transport, expect: v}
    - {if: discovery, requests: ^OPTIONS, atLeast: 0, each: {authorization: null}}

- name: another-cluster-at-a-known-address
  rule: 16
  endpoints: 2
  steps:
    - {call: put, key: k, value: v}
    # A client that has reached another member knows the ring.
    - {if: discovery, fault: drop-request, to: /v1/kv/, node: 0, always: true, optional: true, as: first}
    - {if: discovery, fault: drop-request, to: /v1/kv/, node: 1, always: true, optional: true, as: second}
    - {if: discovery, call: get, key: k, despite: transport}
    - {if: discovery, release: first}
    - {if: discovery, release: second}
    - {fault: edit, to: ^PUT /v1/kv/.*/new, requestHeaders: &stranger {gramme-cluster: another}}
    - {call: put, key: new, value: v}
    - {if: discovery, requests: ^PUT /v1/kv/.*/new, atLeast: 2, same: [id, gramme-cluster]}
    - {http: "GET /v1/kv/<id>/new?r=3", expect: {status: 200, body: v}}

- name: another-cluster-at-an-advertised-address
  rule: 16
  needs: discovery
  endpoints: 1
  steps:
    - {fault: edit, to: ., node: 1, always: true, ring: true, optional: true, requestHeaders: *stranger}
    - {call: put, key: k, value: v}
    - {fault: drop-request, to: /v1/kv/, node: 0, always: true, optional: true}
    - {fault: drop-request, to: /v1/kv/, node: 2}
    - {call: get, key: k, despite: transport, expect: v, times: 5}
    - {requests: ., node: 1, each: {authorization: null}}

- name: another-cluster-at-the-only-endpoint
  rule: 16
  endpoints: 1
  steps:
    - {call: put, key: k, value: v, times: 5}
    - {fault: edit, to: ., node: 0, always: true, ring: true, requestHeaders: *stranger}
    # A client that routes by the ring notices the other cluster only when it next uses its endpoint.
    - {call: get, key: absent, until: never, error: {type: wrong-cluster}}
    - {call: put, key: new, value: v, error: {type: wrong-cluster}}
    - {http: "GET /v1/kv/<id>/new?r=3", expect: {status: 404}}

- name: proxy-that-responds
  rule: 16
  balancer: true
  steps:
    - {call: get, key: k, times: 10}
    - {fault: respond, to: ^GET /v1/kv, foreign: true, status: 502}
    - {call: get, key: k, times: 5}
    - {fault: drop-request, to: ^PUT}
    - {call: put, key: k<i>, value: v, times: 5}
    - {requests: /v1/kv/, each: {node: 3}}

- name: proxy-is-switched-to-another-cluster
  rule: 16
  balancer: true
  steps:
    - {call: get, key: k, times: 10}
    # The switch closes the connection that is in use.
    - {fault: drop-request, to: ^PUT, node: 3}
    - {fault: edit, to: ., node: 3, always: true, ring: true, requestHeaders: *stranger, as: switch}
    - {call: put, key: k, value: v, error: {type: wrong-cluster}}
    - {http: "GET /v1/kv/<id>/k?r=3", expect: {status: 404}}
    - {release: switch}
    - {call: put, key: k, value: v}

# Each cluster has its own certificate authority, so the new one cannot even respond with `wrong-cluster`.
- name: proxy-is-switched-to-another-authority
  rule: 16
  tls: trusted
  balancer: true
  steps:
    - {call: get, key: k, times: 10}
    - {certificate: self-signed}
    - {call: put, key: k, value: v, times: 3, error: {type: transport}}
    - {http: "GET /v1/kv/<id>/k?r=3", expect: {status: 404}}
    - {certificate: trusted}
    - {call: put, key: k, value: v}

- name: unreachable-proxy
  rule: 16
  needs: discovery
  balancer: true
  steps:
    - &ring {fault: edit, to: ^GET /v1/ring, ring: true, as: ring}
    - {call: put, key: k, value: v}
    - {fired: ring}
    - {fault: drop-request, to: ., node: 3, always: true, ring: true, as: down}
    - {call: get, key: k, despite: transport, expect: v}
    - {call: put, key: k<i>, value: v, times: 5}
    - {release: down}
    - {fault: respond, to: ^GET /v1/kv/.*/back, node: 3, status: 404, problem: {type: no-such-route}}
    - {call: get, key: back, until: never, error: {type: no-such-route}}

- name: proxy-is-switched-to-another-authority-while-it-hangs
  rule: 16
  needs: discovery
  tls: trusted
  balancer: true
  client: {timeoutMillis: 8000, attemptTimeoutMillis: 1000}
  steps:
    - *ring
    - {call: put, key: k, value: v, despite: transport}
    # The first handshake may time out. Only a request repeats the fetch of the ring, and at most once a second.
    - {sleepMillis: 1100}
    - {call: get, key: k, despite: transport}
    - {fired: ring}
    - {fault: hold-request, to: ., node: 3, always: true, ring: true}
    - {call: get, key: k, despite: transport, expect: v}
    - {certificate: self-signed}
    - {call: get, key: k, until: never, error: {type: transport}}

- name: draining-node-behind-a-proxy
  rule: 16
  needs: discovery
  balancer: true
  steps:
    - {call: put, key: k, value: v}
    - {fault: respond, to: /v1/kv/, node: 3, always: true, status: 503, problem: &draining {type: draining, outcome: none, retryable: true}}
    - {call: get, key: k, despite: draining, expect: v}

- name: draining-node-fails-whole-batches
  rule: 16
  needs: discovery
  balancer: true
  steps:
    - *ring
    - {call: batch, operations: [{op: siblings, key: k}], times: 10, expect: [{ok: {values: []}}]}
    - {fired: ring}
    - fault: respond
      to: ^POST /v1/batch
      node: 3
      always: true
      status: 200
      body: >-
        {"results":[
        {"status":503,"problem":{"type":"https://gramme.io/problems/draining","outcome":"none","retryable":true}}]}
    - {call: batch, operations: [{op: siblings, key: k}], times: 10, expect: [{ok: {values: []}}]}

- name: proxy-is-switched-while-it-is-down
  rule: 16
  needs: discovery
  balancer: true
  steps:
    - *ring
    - {call: put, key: k, value: v}
    - {fired: ring}
    - {fault: drop-request, to: ., node: 3, always: true, ring: true, as: down}
    - {call: get, key: k, despite: transport, expect: v}
    - {call: put, key: k<i>, value: v, times: 10}
    # A write that the proxy had dropped would have an unknown outcome.
    - {requests: ^PUT /v1/kv/.*/k\d, node: 3, atLeast: 0, atMost: 0}
    - &switch {fault: edit, to: ., node: 3, always: true, ring: true, requestHeaders: *stranger}
    - {release: down}
    - &refused {call: put, key: new, value: v, error: {type: wrong-cluster}}
    - &absent {http: "GET /v1/kv/<id>/new?r=3", expect: {status: 404}}

- name: proxy-is-switched-after-its-node-could-not-serve
  rule: 16
  needs: discovery
  balancer: true
  steps:
    - {call: put, key: k, value: v}
    - {fault: respond, to: /v1/kv/, node: 3, always: true, status: 503, problem: *draining, as: drain}
    - {call: get, key: k, despite: draining, expect: v}
    - {call: put, key: k<i>, value: v, times: 10}
    - *switch
    - {release: drain}
    - *refused
    - *absent

# A gateway may replace the client's token with one that may write.
- name: members-refuse-the-call
  rule: 16
  balancer: true
  steps:
    - {fault: respond, to: ^PUT, node: <i>, times: 3, always: true, optional: true, status: 403, problem: {type: forbidden}}
    - {call: get, key: k, times: 10}
    # A client may retry its proxy twice before it turns to the members.
    - &three-errors {fault: respond, to: ^PUT, node: 3, times: 3, status: 503, problem: *draining}
    - {call: put, key: k<i>, value: v, times: 5}

- name: members-refuse-the-credentials
  rule: 16
  balancer: true
  steps:
    - {fault: respond, to: '^(?!OPTIONS)', node: <i>, times: 3, always: true, ring: true, optional: true, status: 401, problem: {type: unauthorized}}
    - {call: get, key: k, times: 10}
    - *three-errors
    - {call: put, key: k<i>, value: v, times: 5}
    - {requests: /v1/kv/, each: {node: 3}}

# A node of a restored copy lists the original's address for a member that it has never seen.
- name: members-that-were-never-seen
  rule: 16
  endpoints: 1
  steps:
    - {fault: edit, to: ^GET /v1/ring, always: true, ring: true, optional: true, replace: '"state":"alive"', with: '"state":"unknown"'}
    - &warm {call: get, key: k, times: 10}
    - &down {fault: drop-request, to: ^PUT, node: 0, always: true}
    - &fails {call: put, key: k, value: v, error: {type: transport}}

# A restored copy begins a new term, so a node in an older one may be the original.
- name: members-in-an-older-term
  rule: 16
  endpoints: 1
  steps:
    - {fault: edit, to: ^GET /v1/ring, always: true, ring: true, optional: true, replace: '"epoch":"', with: '"epoch":"2.'}
    - *warm
    - *down
    - *fails

- name: member-of-the-zone-is-cut-off
  rule: 4
  client: {zone: near}
  steps:
    - &zone {fault: edit, to: ^GET /v1/ring, always: true, ring: true, optional: true, replace: '("name":"n1","zone":")[^"]*', with: $1near}
    - *warm
    - {fault: respond, to: /cut, node: 0, always: true, status: 503, problem: {type: not-enough-replicas, outcome: none, retryable: true}}
    - {call: get, key: cut, times: 60}
    - {requests: /cut, node: 0, atMost: 19}

- name: member-of-the-zone-fails-whole-batches
  rule: 4
  client: {zone: near}
  steps:
    - *zone
    - *warm
    - fault: respond
      to: ^POST /v1/batch
      node: 0
      always: true
      status: 200
      body: >-
        {"results":[
        {"status":503,"problem":{"type":"https://gramme.io/problems/not-enough-replicas","outcome":"none","retryable":true}}]}
    - {call: batch, operations: [{op: siblings, key: k}], times: 60, expect: [{ok: {values: []}}]}
    - {requests: ^POST /v1/batch, node: 0, atMost: 19}
