import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';

import { root } from '../shared/folders.mjs';

/** Writes the compiled files of proto/ into a module, for gRPC reflection. The image and the package have no proto/. */
export function writeDescriptors(buf, module) {
  const options = ['--as-file-descriptor-set', '--exclude-source-info', '--output', '-'];
  const set = execFileSync(buf, ['build', 'proto', ...options], { cwd: root });
  const files = fromBinary(FileDescriptorSetSchema, set).file.map((file) =>
    Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64'),
  );
  writeFileSync(join(root, module), `export const descriptors = ${JSON.stringify(files)};\n`);
}
