# The client is configured with the first node only.

- name: discovered-members
  rule: 16
  endpoints: 1
  steps:
    - {call: put, key: k, value: v}
    - {if: discovery, fault: drop-request, to: /v1/kv/, node: 0, always: true}
    - {if: discovery, call: get, key: k, despite: transport, expect: v}
    - {if: discovery, requests: ^OPTIONS, atLeast: 0, each: {authorization: null}}
