// Works around faults of npm and Node, for the whole process. Each npm script loads this module through
// node-version.mjs, and each bundled program through code-cache.mjs. Any other program that uses `fetch` must import it.

// `npm run` and `npx` export the `allow-scripts` of the user's .npmrc, but an inner npm refuses this variable with
// EALLOWSCRIPTS. The setting still applies, because the inner npm reads the same .npmrc.
delete process.env.npm_config_allow_scripts;

// In early releases of Node 26, `fetch` sets the IP type of service for each request. macOS can refuse that on a closing
// connection, and the error ends the process, because it is thrown outside the request's promise. The option is only a hint.
// A Node that is too old lacks `getBuiltinModule`, and must still reach the message of node-version.mjs.
const Socket =
  process.platform === 'darwin' && process.getBuiltinModule && process.getBuiltinModule('node:net').Socket;
const setTypeOfService = Socket && Reflect.get(Socket.prototype, 'setTypeOfService');
if (setTypeOfService)
  Socket.prototype.setTypeOfService = function (/** @type {number} */ type) {
    try {
      return setTypeOfService.call(this, type);
    } catch {
      return this;
    }
  };
