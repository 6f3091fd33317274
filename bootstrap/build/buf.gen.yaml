# Types are generated from proto/ into generated/, which is not committed. Money and ids fit in 2^53, so int64
# is a number; ts-proto throws when one does not fit.
version: v2
inputs:
  - directory: proto
    exclude_paths: [proto/store]
plugins:
  - local: [node, node_modules/ts-proto/protoc-gen-ts_proto]
    out: generated
    # By default, buf starts the plugin once for each folder.
    strategy: all
    opt:
      - env=node
      - outputServices=grpc-js
      - outputJsonMethods=false
      - esModuleInterop=true
      - importSuffix=.js
      - forceLong=number
      - oneof=unions
      - snakeToCamel=keys
      - useExactTypes=false
      - removeEnumPrefix=true
      - unrecognizedEnum=false
