# etcd's API has 64-bit ids, and the same messages as JSON.
version: v2
inputs:
  - directory: proto
    paths: [proto/store]
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: generated
    # By default, buf starts the plugin once for each folder.
    strategy: all
    opt:
      - env=node
      - outputServices=grpc-js
      - esModuleInterop=true
      - importSuffix=.js
      - forceLong=bigint
      - oneof=unions-value
      - snakeToCamel=keys
      - protoJsonFormat=false
      - useExactTypes=false
      - unrecognizedEnum=false
