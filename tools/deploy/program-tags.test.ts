import { describe, expect, it } from '@jest/globals';
import { hashImageFiles } from '#bootstrap/build/image-files.mjs';
import { withImports } from '#bootstrap/build/imports.mjs';
import { fillInTags, pendingTags, tagPrograms } from './program-tags.js';

const files = hashImageFiles();
const tags = tagPrograms(files, 'base');
const running = [
  'account',
  'console',
  'coordinator',
  'front-door',
  'inventory',
  'order',
  'shipping',
  'store',
];
const changedIn = ({ programs }) => running.filter((name) => programs[name] !== tags.programs[name]);

describe("a program's tag", () => {
  it.each([
    ['dist/bundle/services/account/main.js', ['account']],
    ['dist/bundle/services/shared/services.cjs', []],
    ['services/account/adapters/migrations/0099_new.sql', ['account']],
    ['examples/shipping/adapters/migrations/0001_shipments.sql', ['shipping']],
    ['packages/transactions/migrations/0099_new.sql', ['account', 'inventory', 'order', 'shipping']],
    ['dist/examples/shipping/app.module.js', ['shipping']],
    ['dist/openapi.json', ['order']],
    ['dist/console/index.html', ['console']],
    ['bootstrap/build/code-cache.mjs', running],
    ['services/account/of-unknown-reader/query.sql', running],
  ])('changes with %s for %j', (path, programs) => {
    const edited = tagPrograms({ ...files, [path]: 'edited' }, 'base');
    expect(changedIn(edited)).toEqual(programs);
    expect(edited.tree).not.toBe(tags.tree);
  });

  it('changes with the base image and the packages', () => {
    expect(changedIn(tagPrograms(files, 'other base'))).toEqual(running);
  });

  it('covers the modules of worker threads', () => {
    expect(withImports(['dist/services/account/main.js'])).toContain(
      'dist/packages/service-kit/grpc/reflection-worker.js',
    );
  });

  it("covers the modules behind the package's own entry points", () => {
    expect(withImports(['dist/services/inventory/main.js'])).toContain('dist/packages/cache/index.js');
  });

  it('has a placeholder', () => {
    expect(JSON.parse(fillInTags(JSON.stringify(pendingTags()), tags))).toEqual(tags);
  });
});
