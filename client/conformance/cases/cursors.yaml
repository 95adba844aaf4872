# Lists, ranges, finds, counts, clears, feeds and watches.

- name: key-list
  rule: 11
  steps:
    - {http: "PUT /v1/kv/<id>/k<i>", body: v, times: 5}
    - {http: "PUT /v1/kv/<id>/other", body: v}
    - {call: keys, prefix: k, pageSize: 2, expect: {$unordered: [k0, k1, k2, k3, k4]}}

- name: collections
  rule: 11
  steps:
    - {call: item.put, key: k, sort: s<i>, value: v<i>, times: 6}
    - {call: item.siblings, key: k, sort: s2, as: read, expect: {values: [v2]}}
    - {call: item.delete, key: k, sort: s2, context: <read.context>}
    - {call: item.range, key: k, from: s1, to: s5, pageSize: 2, expect: [{sort: s1, values: [v1]}, {sort: s3}, {sort: s4}]}
    - {call: item.range, key: k, to: s4, reverse: true, pageSize: 1, expect: [{sort: s3}, {sort: s1}, {sort: s0}]}

- name: indexes
  rule: 11
  steps:
    - {http: "PUT /v1/kv/<id>/k<i>", json: {city: Oslo, age: <i>}, times: 4}
    - {http: "PUT /v1/kv/<id>/big", json: {city: "a&b", age: 9007199254740993}}
    - {call: index.create, index: by-city, fields: [/city, /age]}
    - {call: index.find, index: by-city, equal: [Oslo], pageSize: 1, until: [{key: k0}, {key: k1}, {key: k2}, {key: k3}]}
    - {call: index.find, index: by-city, equal: [Oslo], from: 1, to: 3, expect: [{key: k1, value: {age: 1}}, {key: k2}]}
    - call: index.find
      index: by-city
      equal: ["a&b", 9007199254740993]
      until: {$not: []}
      expect: [{key: big, term: ["a&b", 9007199254740993], value: {age: 9007199254740993}}]
    - {call: index.drop, index: by-city}
    - {http: "GET /v1/indexes/<id>/by-city", until: {status: 404}}

- name: count-and-clear
  rule: 11
  steps:
    - {http: "PUT /v1/kv/<id>/k<i>", body: v, times: 3}
    - {http: "PUT /v1/items/<id>/k/s", body: v}
    - {http: "PUT /v1/kv/<id>/other", body: v}
    - {call: count, expect: {keys: 4, items: 1}}
    - {call: clear, prefix: k}
    - {call: count, expect: {keys: 1, items: 0}}
    - {http: "GET /v1/kv/<id>/other", expect: {status: 200}}

- name: steps-add-up
  rule: 11
  steps:
    - {fault: respond, to: '^GET /v1/count/(?!.*cursor=)', status: 200, body: '{"keys":2,"items":1,"bytes":9,"complete":false,"next":"A"}'}
    - {fault: respond, to: '^GET /v1/count/.*cursor=A', status: 200, body: '{"keys":0,"items":0,"bytes":0,"complete":false,"next":"B"}'}
    - {fault: respond, to: '^GET /v1/count/.*cursor=B', status: 200, body: '{"keys":3,"items":4,"bytes":9,"complete":true}'}
    - {call: count, prefix: k, expect: {keys: 5, items: 5}}
    - {fault: respond, to: '^POST /v1/clear/(?!.*cursor=)', status: 200, body: '{"deleted":2,"complete":false,"next":"A"}'}
    - {fault: respond, to: '^POST /v1/clear/.*cursor=A', status: 200, body: '{"deleted":3,"complete":true}'}
    - {call: clear, prefix: k, expect: 5}
    - {requests: /v1/(count|clear), each: {target: {$regex: prefix=k}}}

- name: empty-page
  rule: 11
  steps:
    - {http: "PUT /v1/items/<id>/k/s<i>", body: v, times: 3}
    - {fault: edit, to: ^GET /v1/items, replace: '"items":\[.*\]', with: '"items":[]'}
    - {call: item.range, key: k, pageSize: 1, expect: [{sort: s1}, {sort: s2}]}
    - {http: "PUT /v1/kv/<id>/k<i>", body: v, times: 3}
    - {fault: edit, to: ^GET /v1/kv, replace: '"keys":\[.*\]', with: '"keys":[]'}
    - {call: keys, pageSize: 1, expect: {$not: []}}

- name: partial-list
  rule: 11
  steps:
    - {if: old-nodes, fault: edit, to: ^GET /v1/kv, always: true, headers: {gramme-coverage: partial}}
    - unless: old-nodes
      fault: respond
      to: ^GET /v1/kv.*partial=fail
      always: true
      status: 503
      problem: {type: quorum-failed, outcome: none, retryable: true}
    - {call: keys, error: {outcome: none}}

- name: feed
  rule: 11
  steps:
    - {http: "PUT /v1/kv/<id>/k-old", body: a, as: old}
    - {http: "PUT /v1/kv/<id>/other", body: a}
    - {call: feed, handle: f, from: start, prefix: k, heartbeatMillis: 1000}
    - {follow: f, until: {synced: true}, expect: {keys: {k-old: [a], other: null}}, as: copied}
    - {http: "PUT /v1/items/<id>/k/s", body: "\xFF"}
    - {http: "DELETE /v1/kv/<id>/k-old", headers: {gramme-context: <old.gramme-context>}}
    - {follow: f, until: &changed {keys: {k-old: [], k/s: ["\xFF"]}}}
    - {call: feed, handle: resumed, cursor: <copied.cursor>, prefix: k, heartbeatMillis: 1000}
    - {follow: resumed, until: *changed}

# The connection breaks after an event that no cursor completes, and that the cluster never had.
- name: cut-feed
  rule: 11
  steps:
    - {call: feed, handle: f, from: now, prefix: k, heartbeatMillis: 1000}
    - {call: next, handle: f, expect: {changes: [], cursor: {$regex: .}}}
    - {fault: cut, to: /v1/changes, line: '"key":"k1"', replace: '"k1"', with: '"k-ghost"'}
    - {http: "PUT /v1/kv/<id>/k1", body: v}
    - {follow: f, until: {keys: {k1: [v]}}, expect: {keys: {k-ghost: null}}}
    - {requests: /v1/changes, atLeast: 2, last: {target: {$regex: cursor=}}, each: {target: {$regex: prefix=k}}}

- name: silent-feed
  rule: 11
  steps:
    - {call: feed, handle: f, from: now, heartbeatMillis: 1000}
    - {call: next, handle: f}
    - {fault: stall, to: /v1/changes, line: '"key":"k"'}
    - {http: "PUT /v1/kv/<id>/k", body: v}
    - {follow: f, until: {keys: {k: [v]}}}

- name: cut-off-node
  rule: 11
  steps:
    - fault: edit
      to: /v1/changes
      line: '"type":"cursor"'
      always: true
      oneNode: true
      replace: '"behindMillis":.*'
      with: '"behindMillis":60000,"slowestBehindMillis":-1,"elapsedMillis":0,"caughtUp":false,"copying":false,"silent":["a","b"]}'
    - {call: feed, handle: f, from: now, heartbeatMillis: 1000}
    - {follow: f, until: {connections: {$above: 1}}}

# With this heartbeat, only the error line can cause a reconnection in time.
- name: error-line
  rule: 11
  steps:
    - fault: stall
      to: /v1/changes
      line: '"type":"value"'
      replace: .+
      with: '{"type":"error","problem":{"type":"https://gramme.io/problems/draining","status":503,"outcome":"none","retryable":true}}'
    - {http: "PUT /v1/kv/<id>/k", body: v}
    - {call: feed, handle: f, from: start, heartbeatMillis: 60000}
    - {follow: f, until: {keys: {k: [v]}}}

- name: cursor-too-old
  rule: 11
  steps:
    - {call: feed, handle: f, cursor: EF4hmkcBAAAAAQAAAAEAAACcQdB74mNfqA, heartbeatMillis: 1000}
    - {if: old-nodes, call: next, handle: f, error: {type: cursor-too-old}}
    - {unless: old-nodes, call: next, handle: f, error: {type: cursor-too-old, code: {$regex: .}}}

- name: unusual-lines
  rule: 11
  steps:
    - {http: "PUT /v1/kv/<id>/large", body: &large {$repeat: "\xFF", times: 1048576}}
    - {http: "PUT /v1/kv/<id>/%C3%A9%F0%9F%98%80", body: v}
    - {fault: edit, to: /v1/changes, line: '"type":"cursor"', replace: ^, with: "{\"type\":\"future\",\"key\":\"ghost\"}\n"}
    - {fault: fragment, to: /v1/changes, line: '"type":"value","key":"[^l]'}
    - {call: feed, handle: f, from: start, heartbeatMillis: 20000}
    - {follow: f, until: {synced: true}, expect: {keys: {large: [*large], é😀: [v], ghost: null}}}

# The consumer stops reading for more than three heartbeats, with more data pending than a client may buffer.
- name: slow-consumer
  rule: 11
  steps:
    - {call: feed, handle: f, from: now, heartbeatMillis: 1000}
    - {call: next, handle: f}
    - {http: "PUT /v1/kv/<id>/k<i>", body: &value {$repeat: x, times: 600000}, times: 3}
    - {sleepMillis: 4000}
    - {follow: f, until: {keys: {k0: [*value], k1: [*value], k2: [*value]}}}

- name: watch
  rule: 11
  steps:
    - {call: watch, handle: w, key: k}
    - {call: next, handle: w, expect: []}
    - {http: "PUT /v1/kv/<id>/k", body: a, as: first}
    - {call: next, handle: w, expect: [a]}
    - {http: "DELETE /v1/kv/<id>/k", headers: {gramme-context: <first.gramme-context>}}
    - {call: next, handle: w, expect: []}

# Without Prefer, the node responds at once, as it does when it has too many long polls.
- name: watch-of-a-busy-node
  rule: 11
  steps:
    - {fault: edit, to: ^GET /v1/kv, always: true, requestHeaders: {prefer: null}, as: polls}
    - {call: watch, handle: w, key: k}
    - {call: next, handle: w, expect: []}
    - {start: next, handle: w, as: change}
    - {fired: polls, atLeast: 5}
    - {notBeforeMillis: 1900}
    - {requests: ^GET /v1/kv, last: {if-none-match: {$regex: .}, prefer: {$regex: wait=}}}
    - {http: "PUT /v1/kv/<id>/k", body: a}
    - {await: change, expect: [a]}
