# Names, numbers, responses, contexts and batches.

- name: odd-names
  rule: 1
  steps:
    - {call: put, bucket: "<id>/ é", key: "a/b?c#d%2F+e f&=;é😀.", value: v}
    - {http: "GET /v1/kv/<id>%2F%20%C3%A9/a%2Fb%3Fc%23d%252F%2Be%20f%26%3D%3B%C3%A9%F0%9F%98%80%2E", expect: {body: v}}
    - {call: put, bucket: "<id>/ é", key: a/bc, value: v}
    - {call: keys, bucket: "<id>/ é", prefix: "a/b?c#d%2F+e f&", expect: ["a/b?c#d%2F+e f&=;é😀."]}
    - {call: item.put, key: k/1, sort: ../%41 +, value: w}
    - {http: "GET /v1/items/<id>/k%2F1/%2E%2E%2F%2541%20%2B", expect: {body: w}}

- name: dot-names
  rule: 1
  steps:
    - {if: dot-names, call: put, key: "..", value: v}
    - {if: dot-names, http: "GET /v1/kv/<id>/%2E%2E", expect: {body: v}}
    - {if: dot-names, call: get, key: ".", expect: null}
    - {unless: dot-names, call: put, key: "..", value: v, error: {type: argument}}
    - {unless: dot-names, call: get, key: ".", error: {type: argument}}
    - {unless: dot-names, call: count, bucket: ".", error: {type: argument}}

- name: invalid-names
  rule: 1
  steps:
    - {call: get, key: "", error: {type: argument}}
    - {call: get, bucket: "", key: k, error: {type: argument}}
    - {call: item.siblings, key: k, sort: "", error: {type: argument}}
    - {call: put, key: "a\ud83d", value: v, error: {type: argument}}
    - {call: get, bucket: "a\ud83d", key: k, error: {type: argument}}
    - {call: lock.acquire, handle: a, key: "\ude00", ttlMillis: 1000, waitMillis: 0, error: {type: argument}}

- name: binary-names
  rule: 1
  steps:
    - {http: "PUT /v1/kv/<id>/a%FF", body: v}
    - {http: "PUT /v1/items/<id>/k/%FE%00", body: v}
    - {call: keys, expect: [{$bytes: "a\xFF"}]}
    - {call: item.range, key: k, expect: [{sort: {$bytes: "\xFE\0"}, values: [v]}]}

- name: large-sums
  rule: 2
  steps:
    - {call: strong.add, key: k, amount: 9007199254740993, expect: 9007199254740993}
    - {call: strong.add, key: k, amount: -9223372036854775807, expect: -9214364837600034814}
    - {call: strong.get, key: k, as: read, expect: {value: "-9214364837600034814"}}
    - {http: "GET /v1/strong/<id>/k", expect: {gramme-version: {$regex: "^<read.version>$"}}}

- name: large-numbers-in-json
  rule: 2
  steps:
    - {call: doc.patch, key: <id>, inc: {/n: 144115188075855873}, add: {/s: [9007199254740993]}}
    - {http: "GET /v1/kv/documents/<id>", expect: {json: {n: 144115188075855873, s: [9007199254740993]}}}
    - {call: doc.get, key: <id>, expect: {n: 144115188075855873, s: [9007199254740993]}}
    - {http: "PUT /v1/kv/<id>/k", json: {n: -9007199254740993}}
    - {call: json.get, key: k, expect: {n: -9007199254740993}}

- name: exact-bytes
  rule: 2
  steps:
    - {http: "PUT /v1/items/<id>/k/s", body: '{ "n" : 1.0, "m":9007199254740993 } ', headers: {content-type: application/json}}
    - {call: item.put, key: k, sort: s, value: "\0\xFF\r\n"}
    - {call: item.put, key: k, sort: s, value: ""}
    - call: item.siblings
      key: k
      sort: s
      expect: {values: &values {$unordered: ['{ "n" : 1.0, "m":9007199254740993 } ', "\0\xFF\r\n", ""]}}
    - {call: item.range, key: k, expect: [{sort: s, values: *values}]}

# The runner's HTTP client sends only ASCII headers, so a restore stores the metadata, and the proxy's record shows it.
- name: foreign-values
  rule: 2
  steps:
    - http: POST /v1/batch
      json:
        operations:
          - &put
            op: put
            restore: true
            bucket: <id>
            key: k
            text: '{"cut":"\ud83d","n":1}'
            metadata: {latin: "Li\xE8ge", utf8: "voil\xC3\xA0"}
    - {call: json.update, key: k, fields: {n: 2}}
    - {requests: ^PUT, each: {gramme-meta-latin: "Li\xE8ge", gramme-meta-utf8: "voil\xC3\xA0"}}
    - {call: json.get, key: k, expect: {cut: "\ud83d", n: 2}}
    - {http: POST /v1/batch, json: {operations: [{<<: *put, key: two}]}}
    - {http: POST /v1/batch, json: {operations: [{<<: *put, key: two}]}}
    - {call: update, key: two, append: "!", resolve: true}
    - {requests: ^PUT /v1/kv/\w+/two, each: {gramme-meta-latin: "Li\xE8ge", gramme-meta-utf8: "voil\xC3\xA0"}}
    - {http: "PUT /v1/kv/<id>/name", body: '{"\udc00":true,"n":1}'}
    - {call: json.update, key: name, fields: {n: 2}}
    - {requests: ^PUT /v1/kv/\w+/name, each: {body: {$regex: '(?i)"\\udc00":true'}}}
    - {http: "PUT /v1/kv/documents/<id>", body: '{"cut":"\ud83d","n":1}'}
    - {call: doc.update, key: <id>, fields: {n: 2, other: "\udc00"}}
    - {call: doc.get, key: <id>, expect: {cut: "\ud83d", n: 2, other: "\udc00"}}

- name: siblings
  rule: 3
  steps:
    - {call: put, key: k, value: a}
    - {call: put, key: k, value: b}
    - {call: get, key: k, error: {type: siblings}}
    - {call: get, key: k, resolve: true, expect: a+b}
    - {call: siblings, key: k, as: read, expect: {values: {$unordered: [a, b]}}}
    - {call: put, key: k, value: c, context: <read.context>}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: c}}

- name: other-404-is-not-absence
  rule: 3
  steps:
    - {call: get, key: k, expect: null}
    - {fault: respond, to: ^GET /v1/kv, status: 404, problem: {type: no-such-route, outcome: none, retryable: false}}
    - {call: get, key: k, error: {type: no-such-route, outcome: none}}

- name: foreign-responses
  rule: 3
  steps:
    - {fault: respond, to: ^PUT /v1/kv, foreign: true, status: 200, body: Welcome}
    - {call: put, key: k, value: v}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: v}}
    - {fault: respond, to: ^GET /v1/kv, always: true, foreign: true, status: 404, problem: {type: key-not-found}}
    - {call: get, key: k, error: {type: transport, outcome: none}}

- name: redirect
  rule: 3
  steps:
    - {fault: respond, to: ^PUT /v1/kv/\w+/k, always: true, foreign: true, status: 307, headers: {location: /v1/kv/<id>/other}}
    - {call: put, key: k, value: v, error: {type: transport}}
    - {requests: /other, atLeast: 0, atMost: 0}

- name: old-node
  rule: 3
  steps:
    - {fault: edit, to: ^PUT /v1/kv, always: true, headers: {gramme-api: null, gramme-since: null}}
    - {if: old-nodes, call: put, key: k, value: v}
    - {unless: old-nodes, call: put, key: k, value: v, error: {outcome: unknown}}
    - {unless: old-nodes, requests: ^PUT, atMost: 1}

- name: contexts
  rule: 7
  steps:
    - {call: put, key: k, value: a, as: first}
    - {call: put, key: k, value: b, context: <first.context>, ttlMillis: 3600000, as: second}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: b, gramme-ttl: {$regex: .}}}
    - {http: "PUT /v1/kv/<id>/k", body: concurrent}
    - {call: delete, key: k, context: <second.context>}
    - {call: siblings, key: k, as: read, expect: {values: [concurrent]}}
    - {call: delete, key: k, context: <read.context>}
    - {call: siblings, key: k, as: absent, expect: {values: [], context: {$regex: .}}}
    - {call: put, key: k, value: c, context: <absent.context>}
    - {call: get, key: k, expect: c}

- name: update-resolves-siblings
  rule: 7
  steps:
    - {call: update, key: k, append: a, expect: a}
    - {http: "PUT /v1/kv/<id>/k", body: b}
    - {call: update, key: k, append: "!", resolve: true, expect: a+b!}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: a+b!}}

- name: update-preserves-the-rest
  rule: 7
  steps:
    - {http: "PUT /v1/kv/<id>/k?ttl=2h", json: {a: 1, other: [9007199254740993, e]}, headers: {gramme-meta-owner: ops}}
    - {call: json.update, key: k, fields: {a: 2}}
    - http: GET /v1/kv/<id>/k
      expect: {status: 200, json: {a: 2, other: [9007199254740993, e]}, gramme-meta-owner: ops, gramme-ttl: {$regex: .}}

- name: update-restarts-after-a-conflict
  rule: 7
  steps:
    - {fault: hold-request, to: ^PUT /v1/strong, as: write}
    - {start: strong.update, key: k, append: b, as: update}
    - {fired: write}
    - {http: "PUT /v1/strong/<id>/k", body: a}
    - {release: write}
    - {await: update, expect: ab}
    - {call: strong.update, key: k, append: c, expect: abc}
    - {requests: ^PUT, last: {if-match: {$regex: .}}}
    - {http: "GET /v1/strong/<id>/k", expect: {body: abc}}

- name: update-stops-after-an-unknown-outcome
  rule: 7
  steps:
    - {fault: respond, to: ^PUT, forward: true, status: 504, problem: {type: quorum-timeout, outcome: unknown, retryable: true}}
    - {fault: respond, to: ^PUT, status: 409, problem: {type: conflict, outcome: none, retryable: false}}
    - {call: update, key: k, append: a, error: {type: conflict, outcome: unknown}}
    - {http: "GET /v1/kv/<id>/k", expect: {status: 200, body: a}}

- name: session
  rule: 7
  steps:
    - {call: put, key: k, value: a, session: true, as: written}
    - {call: get, key: k, session: true, expect: a}
    - {requests: ^GET /v1/kv, each: {gramme-read-after: <written.context>}}
    - {http: "PUT /v1/kv/<id>/k", body: b, headers: {gramme-context: <written.context>}}
    - {call: siblings, key: k, session: true, as: read, expect: {values: [b]}}
    - {call: get, key: k, session: true, expect: b}
    - {requests: ^GET /v1/kv, last: {gramme-read-after: <read.context>}}
    - {call: get, key: other, session: true, expect: null}
    - {requests: ^GET /v1/kv/\w+/other, each: {gramme-read-after: null}}

- name: mixed-batch
  rule: 13
  steps:
    - {call: put, key: old, value: v, as: old}
    - call: batch
      operations:
        - {op: put, key: a, value: "\xFF\0"}
        - {op: put, key: a, value: second}
        - {op: siblings, key: a}
        - {op: put, key: b, value: v, context: <old.context>}
        - {op: delete, key: old, context: <old.context>}
        - {op: siblings, key: old}
      expect:
        - {ok: {context: {$regex: .}}}
        - {ok: {}}
        - {ok: {values: {$unordered: ["\xFF\0", second]}}}
        - {error: {outcome: none}}
        - {error: null}
        - {ok: {values: []}}
    - {http: "GET /v1/kv/<id>/b", expect: {status: 404}}

- name: lost-batch-response
  rule: 13
  steps:
    - {fault: drop-response, to: ^POST /v1/batch}
    - {call: batch, operations: [{op: put, key: a, value: v}, {op: put, key: b, value: w}], expect: [{ok: {}}, {ok: {}}]}
    - {http: "GET /v1/kv/<id>/a", expect: {status: 200, body: v}}
    - {http: "GET /v1/kv/<id>/b", expect: {status: 200, body: w}}
    - {fault: drop-response, to: ^POST /v1/batch, always: true}
    - {call: batch, operations: [{op: put, key: c, value: v}], expect: [{error: {type: transport, outcome: unknown}}]}

- name: failed-result-in-a-batch
  rule: 13
  steps:
    - fault: edit
      to: ^POST /v1/batch
      replace: '("key":"b",)"status":\d+'
      with: '$1"status":504,"problem":{"type":"https://gramme.io/problems/quorum-timeout","status":504,"outcome":"unknown","retryable":true}'
    - {start: batch, operations: [{op: put, key: a, value: v}, {op: put, key: b, value: w}], as: batch}
    - {if: simple-batches, await: batch, expect: [{ok: {}}, {error: {type: quorum-timeout, outcome: unknown}}]}
    - {unless: simple-batches, await: batch, expect: [{ok: {}}, {ok: {}}]}
    - {unless: simple-batches, requests: ^POST, atLeast: 2, later: {body: {$regex: '"repeat":\s*"?true'}}}
    - {http: "GET /v1/kv/<id>/a", expect: {status: 200, body: v}}
    - {http: "GET /v1/kv/<id>/b", expect: {status: 200, body: w}}

- name: batch-of-many-operations
  rule: 13
  steps:
    - {if: simple-batches, call: batch, operations: &gets {$list: {op: siblings, key: k<i>}, times: 1001}, error: {type: argument}}
    - {unless: simple-batches, http: "PUT /v1/kv/<id>/k1000", body: last}
    - {unless: simple-batches, call: batch, operations: *gets, as: results, expect: {$list: {ok: {}}, times: 1001}}
    - {unless: simple-batches, call: get, key: k1000, expect: <results.1000.ok.values.0>}

# The nodes store 51 MB in up to 17 consecutive requests, so the call needs more time than any other.
- name: batch-of-many-bytes
  rule: 13
  client: {timeoutMillis: 600000}
  steps:
    - call: batch
      operations: {$list: {op: put, key: k<i>, value: {$repeat: x, times: 1000000}}, times: 17}
      expect: {$list: {ok: {}}, times: 17}
    - {call: count, expect: {keys: 17}}
    - {call: clear}
