import { describe, expect, it } from '@jest/globals';
import { root } from '#bootstrap/shared/folders.mjs';
import { deadFileFindings } from './dead-files.js';
import { importCycleFindings } from './import-cycles.js';
import { importLimitFindings } from './import-limits.js';
import { importFindings, readImportRules } from './import-rules.js';
import { loadFindings } from './loaded-packages.js';
import { nameFindings } from './name-rules.js';
import { type Finding, parseSource, readTextFiles } from './sources.js';
import { styleScopeFindings } from './style-scope.js';

/** Each rule must reject an invalid example, and accept a valid one. */

const messagesOf = (findings: Finding[]): string[] => findings.map((finding) => finding.message);

describe('import rules', () => {
  const rules = readImportRules(readTextFiles(root));
  const judge = (file: string, text: string): string[] =>
    messagesOf(importFindings([parseSource(file, text)], rules));

  it.each([
    [
      'packages/protocols/commit/saga/saga.ts',
      "import { x } from '#service-kit/config.js';",
      'protocols may not import packages/service-kit',
    ],
    [
      'tools/simulator/clock.ts',
      "import { x } from '#service-kit/config.js';",
      'simulator may not import packages/service-kit',
    ],
    [
      'packages/service-kit/http/server.ts',
      "import { x } from '#cli/main.js';",
      'service-kit may not import tools/cli',
    ],
    [
      'tools/cli/main.ts',
      "import { x } from '#services/order/main.js';",
      'cli may not import services/order',
    ],
    [
      'services/order/order.module.ts',
      "import { x } from '#services/account/account.module.js';",
      'may not import services/account',
    ],
    [
      'services/order/order.module.ts',
      "export * from '#services/account/account.module.js';",
      'may not import services/account',
    ],
    ['services/order/main.ts', "type A = import('#services/account/main.js').A;", '*.module.js only'],
    ['services/order/main.ts', "await import('#services/account/main.js');", '*.module.js only'],
    ['services/order/main.ts', "import { x } from '../../packages/service-kit/config.js';", 'use its #alias'],
    [
      'services/monolith/main.ts',
      "import { x } from '#services/order/domain/place-order.js';",
      '*.module.js only',
    ],
    [
      'services/order/main.ts',
      "import { x } from '#tests/x.js'; import y from '../../tests/y.js';",
      'reaches into tests',
    ],
    ['services/order/main.ts', "import { x } from '#client/failure.js';", 'may not import tools/client'],
    ['tools/console/page/main.tsx', "import { x } from '#labs/lab.js';", 'may not import tools/labs'],
    ['tools/console/main.ts', "import { x } from '#launcher/plan.js';", 'may not import tools/launcher'],
    ['packages/input/a.ts', "import { x } from 'tristate-shop/cache';", 'may not import packages/cache'],
    ['packages/new/a.ts', "import { x } from '#input/a.js';", 'packages/new may not import'],
    [
      'tools/labs/heartbeat/experiment.ts',
      "import { x } from '../host/redis-of-run.js';",
      'labs/heartbeat may not import tools/labs',
    ],
    ['tools/cli/main.ts', "import { x } from '#labs/cap/lab.js';", 'may not import tools/labs'],
    ['tools/labs/cap/report.ts', "import { x } from '#cli/main.js';", 'may not import tools/cli'],
    ['tools/labs/cap/texts.ts', "import { x } from './lab.js';", 'cap/texts may not import tools/labs'],
    ['tools/labs/cap/view/picture.tsx', "import { x } from '../lab.js';", 'may not import tools/labs'],
    [
      'tools/labs/cap/view/picture.tsx',
      "import { x } from '../../io/texts.js';",
      'may not import tools/labs',
    ],
    [
      'tools/labs/cap/view/picture.tsx',
      "import { x } from '#shop-access/cleanup.js';",
      'may not import tools/shop-access',
    ],
    ['tools/labs/cap/view/picture.tsx', "import { z } from 'zod';", 'runs in a browser'],
  ])('reject in %s: %s', (file, text, message) => {
    expect(judge(file, text)).toEqual([expect.stringContaining(message)]);
  });

  it.each([
    ['packages/protocols/commit/saga/saga.ts', "import { x } from '../commit/messages.js';"],
    [
      'packages/protocols/commit/saga/saga.test.ts',
      "import { x } from 'fast-check'; import fs from 'node:fs';",
    ],
    ['services/order/main.ts', "import { x } from '#service-kit/config.js'; import { z } from 'zod';"],
    ['services/monolith/monolith.module.ts', "import { x } from '#services/order/order.module.js';"],
    ['services/order/main.ts', "import { x } from '#services/control-plane/control-plane.module.js';"],
    ['bootstrap/tristate.mjs', "await import('../dist/tools/cli/main.js');"],
    ['tests/e2e/x.ts', "import { x } from '#services/order/domain/place-order.js';"],
    ['tools/labs/registry.ts', "import { x } from './heartbeat/report.js';"],
    ['tools/cli/main.ts', "import { x } from '#labs/registry.js';"],
    [
      'tools/labs/cap/view/picture.tsx',
      "import type { X } from '../lab.js'; import { x } from '../texts.js';",
    ],
  ])('accept in %s: %s', (file, text) => {
    expect(judge(file, text)).toEqual([]);
  });
});

describe('the search for import cycles', () => {
  const judge = (files: Record<string, string>): string[] =>
    importCycleFindings(Object.entries(files).map(([file, text]) => parseSource(file, text))).map(
      ({ path, message }) => `${path} ${message}`,
    );

  it('finds folders of a package that import each other, also indirectly', () => {
    expect(
      judge({
        'packages/service-kit/auth/callers.ts': "import type { x } from '../audit/books.js';",
        'packages/service-kit/audit/books.ts': "import { x } from '../http/guard.js';",
        'packages/service-kit/http/guard.ts': "import { x } from '#service-kit/auth/callers.js';",
        'packages/service-kit/http/server.ts': "import { x } from '../logging/logger.js';",
      }),
    ).toEqual([
      expect.stringContaining(
        'closes the cycle packages/service-kit/auth/ > packages/service-kit/audit/ > packages/service-kit/http/ > packages/service-kit/auth/;',
      ),
      expect.stringMatching(/^packages.service-kit.audit.books.ts closes/),
      expect.stringMatching(/^packages.service-kit.http.guard.ts closes/),
    ]);
  });

  it('accepts files beside folders, files of one folder, tests, and other packages', () => {
    expect(
      judge({
        'tools/launcher/plan.ts': "import { x } from './postgres/servers.js';",
        'tools/launcher/postgres/servers.ts': "import { x } from './ports.js'; import '../state-folder.js';",
        'tools/launcher/postgres/ports.ts': "import { x } from './servers.js';",
        'tools/launcher/postgres/ports.test.ts': "import { x } from '../plan.js';",
        'tools/launcher/state-folder.ts': "import { x } from '#client/failure.js';",
        'tools/client/failure.ts': "import { x } from '#launcher/plan.js';",
      }),
    ).toEqual([]);
  });
});

describe('the search for loaded packages', () => {
  const judge = (files: Record<string, string>): string[] =>
    loadFindings(
      Object.entries(files).map(([file, text]) => parseSource(file, text)),
      'tools/cli/main.ts',
      'pg',
    ).map(({ path }) => path);

  it('follows imports, except those of types and dynamic ones', () => {
    expect(
      judge({
        'tools/cli/main.ts':
          "import { x } from '#launcher/plan.js'; import type { y } from './a.js'; import { type z } from './a.js';",
        'tools/launcher/plan.ts': "import pg from 'pg'; await import('./b.js');",
        'tools/cli/a.ts': "import pg from 'pg';",
        'tools/launcher/b.ts': "import pg from 'pg';",
      }),
    ).toEqual(['tools/launcher/plan.ts']);
  });
});

describe('an import limit', () => {
  const sources = Object.entries({
    'examples/a/main.ts':
      "import 'tristate-shop/cache';\nimport '#generated/a.js';\nawait import('./later.js');\n",
    'examples/a/later.ts': '1;\n',
    'packages/cache/index.ts': "import type { A } from './types.js';\n",
    'packages/cache/types.ts': "import './index.js';\nexport type A = 1;\n",
  });
  const judge = (entry: string, maxLines: number): string[] =>
    messagesOf(
      importLimitFindings(
        sources.map(([file, text]) => parseSource(file, text)),
        { entry, maxLines },
      ),
    );

  it('counts each file of the static imports once, also those of types', () => {
    expect(judge('examples/a/main.ts', 6)).toEqual([]);
    expect(judge('examples/a/main.ts', 5)).toEqual([
      expect.stringContaining('6 lines (examples/a 3, packages/cache 3)'),
    ]);
  });

  it('rejects an entry that does not exist', () =>
    expect(judge('examples/b/main.ts', 5)).toEqual([expect.stringContaining('does not exist')]));
});

describe('name rules', () => {
  const judge = (file: string): string[] => messagesOf(nameFindings([{ path: file }]));

  it.each(['services/order/placeOrder.ts', 'services/order/place_order.ts', 'services/Order/main.ts'])(
    'refuse %s',
    (file) => {
      expect(judge(file)).toEqual([expect.stringContaining('in kebab-case')]);
    },
  );

  it.each([
    'packages/service-kit/utils.ts',
    'packages/service-kit/common/errors.ts',
    'packages/service-kit/test-helpers.ts',
    'services/order/order.helper.ts',
    'services/order/transaction-manager.ts',
  ])('refuse %s', (file) => {
    expect(judge(file)).toEqual([expect.stringContaining('names nothing')]);
  });

  it.each([
    'services/order/api/order.controller.ts',
    'tests/e2e/contract.stage-01.test.ts',
    'tests/tidy.test.ts',
  ])('accept %s', (file) => {
    expect(judge(file)).toEqual([]);
  });
});

describe('the search for dead files', () => {
  const judge = (files: Record<string, string>, packageJson = ''): string[] =>
    deadFileFindings(
      Object.entries(files).map(([file, text]) => parseSource(file, text)),
      [{ path: 'package.json', text: packageJson }],
    ).map((finding) => finding.path);

  it('finds a file without an import', () => {
    expect(judge({ 'services/order/main.ts': '', 'services/order/old.ts': '' })).toEqual([
      'services/order/old.ts',
    ]);
  });

  it('finds a file that only its own test imports', () => {
    const test = "import { old } from './old.js';";
    expect(judge({ 'services/order/old.ts': '', 'services/order/old.test.ts': test })).toEqual([
      'services/order/old.ts',
    ]);
  });

  it('supports imports by path, by alias and at run time, names in settings, and started programs', () => {
    const files = {
      'services/order/main.ts':
        "import './a.js'; import '#service-kit/b.js'; await import('./c.js'); start('worker.mjs');",
      'services/order/a.ts': '',
      'packages/service-kit/b.ts': '',
      'services/order/c.ts': '',
      'bootstrap/worker.mjs': '',
      'bootstrap/start.mjs': '',
    };
    expect(judge(files, '"start": "node bootstrap/start.mjs"')).toEqual([]);
  });
});

describe('styles of the page', () => {
  const judge = (screen: string, markup: string): string[] =>
    messagesOf(
      styleScopeFindings([
        { path: 'tools/console/page/theatre/theatre.css', text: '.steps, .theatre .end {\n}' },
        { path: `tools/console/page/${screen}/part.tsx`, text: markup },
      ]),
    );

  it.each(['<ol class="steps">', "<ol class={isWide ? 'wide' : 'steps'}>", '<ol class={`steps ${state}`}>'])(
    'may not reach another screen: %s',
    (markup) => {
      expect(judge('labs', markup)).toEqual([expect.stringContaining('has the class steps')]);
      expect(judge('theatre', markup)).toEqual([]);
    },
  );

  it.each(['<p class="end">', '<li class={steps} title="steps">'])('accept %s', (markup) =>
    expect(judge('labs', markup)).toEqual([]),
  );
});
