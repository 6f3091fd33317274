// Where Tristate writes. A checkout keeps everything inside itself. An installed package writes to the user's data
// folder, because its own may be read-only, and npm replaces it at each upgrade.

import { isCheckout, root } from './folders.mjs';

// Not imported, for the reason in code-cache.mjs.
const { homedir } = process.getBuiltinModule('node:os');
const { isAbsolute, join } = process.getBuiltinModule('node:path');

/**
 * Follows the XDG Base Directory Specification, which ignores an empty or relative value.
 * @param {string} name
 * @returns {string}
 */
function inDataFolder(name) {
  const chosen = process.env.XDG_DATA_HOME ?? '';
  return join(isAbsolute(chosen) ? chosen : join(homedir(), '.local/share'), 'tristate', name);
}

/** Data, logs and secrets of the shop, unless `--state` names another folder. */
export const stateFolder = isCheckout ? join(root, '.tristate') : inDataFolder('state');

/** Programs that the set-up installs without root. */
export const programsFolder = isCheckout ? join(root, '.programs') : inDataFolder('programs');

/** The conda environment in which a user without root can install the servers. */
export const serversFolder = join(programsFolder, 'servers');

/** The bytecode of the bundles. It can be deleted at any time. */
export const codeCacheFolder =
  process.env.TRISTATE_CODE_CACHE ||
  (isCheckout ? join(root, 'dist/.code-cache') : inDataFolder('code-cache'));
