// `npm run test:all`: also the tests on demand, which take minutes and find little that the others miss.
process.env.TRISTATE_TESTS = 'all';
await import('./test.mjs');
process.argv.push('--all');
await import('./test-package.mjs');
await import('./test-containers.mjs');
process.argv.splice(2);
await import('./test-mutations.mjs');
