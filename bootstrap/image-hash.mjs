// Runs in the image, and prints a hash of its content: our files, Node's version, and the list of Debian's packages.
// The image's id would not do. It also covers file times, attestations and the code cache, which differ in each build.
import { existsSync, readFileSync } from 'node:fs';

import { hashFiles, listFiles } from './folders.mjs';

const SYSTEM_PACKAGES = '/var/lib/dpkg/status';

const system = existsSync(SYSTEM_PACKAGES) ? readFileSync(SYSTEM_PACKAGES, 'utf8') : '';
const files = listFiles('.', '').filter((path) => !path.startsWith('code-cache/'));
// npm's list has a checksum of each installed package.
console.log(
  hashFiles([...files, 'node_modules/.package-lock.json'], process.version + process.arch + system),
);
