// Runs in the image, and prints hashes of its content as JSON: one for each of our files, and one for Node and all packages.
// The image's id would not do. It also covers file times, attestations and the code cache, which differ in each build.
import { existsSync, readFileSync } from 'node:fs';

import { hashFiles } from '../shared/folders.mjs';
import { hashImageFiles } from './image-files.mjs';

const SYSTEM_PACKAGES = '/var/lib/dpkg/status';

const packages = existsSync(SYSTEM_PACKAGES) ? readFileSync(SYSTEM_PACKAGES, 'utf8') : '';
// npm's list has a checksum of each installed package.
const system = hashFiles(['node_modules/.package-lock.json'], process.version + process.arch + packages);
console.log(JSON.stringify({ system, files: hashImageFiles() }));
