import { ensureChartTools } from '#bootstrap/install/chart-tools.mjs';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import start from './start.js';

export default async function installHelm(): Promise<void> {
  await ensureChartTools(newProgress());
  await start();
}
