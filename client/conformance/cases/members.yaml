# The client is configured with the first node only.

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
  endpoints: 1
  steps:
    - {call: put, key: k, value: v}
    # A client that has reached another member knows the ring.
    - {if: discovery, fault: drop-request, to: /v1/kv/, node: 0, always: true, optional: true, as: down}
    - {if: discovery, call: get, key: k, despite: transport}
    - {if: discovery, release: down}
    - {fault: edit, to: ^PUT /v1/kv/.*/new, requestHeaders: {gramme-cluster: another}}
    - {call: put, key: new, value: v}
    - {if: discovery, requests: ^PUT /v1/kv/.*/new, atLeast: 2, same: [id, gramme-cluster], varying: [node]}
    - {http: "GET /v1/kv/<id>/new?r=3", expect: {status: 200, body: v}}
