import { ensureChartTools } from '#bootstrap/chart-tools.mjs';
import { newProgress } from '#bootstrap/progress.mjs';
import start from './start.js';

export default async function installHelm(): Promise<void> {
  await ensureChartTools(newProgress());
  await start();
}
