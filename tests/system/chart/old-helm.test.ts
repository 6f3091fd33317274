import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { findHelm, root } from './tools.js';

it("computes the chart's requests with a Helm that assumes Kubernetes 1.29, as 3.14 does", () => {
  const bin = newTempFolder();
  // Of two versions in the arguments, Helm takes the last.
  const oldHelm = `#!/bin/sh\nshift\nPATH=\${PATH#*:}\nexec '${findHelm()}' template --kube-version 1.29.0 "$@"\n`;
  writeFileSync(join(bin, 'helm'), oldHelm, { mode: 0o755 });
  const script =
    "import('#kube/chart-needs.js').then((all) => all.readChartNeeds('charts/tristate', [], {}))";
  const env = { PATH: `${bin}:${process.env['PATH']}` };
  const outcome = spawnSync(process.execPath, ['--eval', script], { cwd: root, env, encoding: 'utf8' });
  expect(outcome).toMatchObject({ status: 0, stderr: '' });
});
