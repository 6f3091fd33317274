import type { FastifyInstance } from 'fastify';
import type { StageSwitch } from '#contract/console/live.js';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { newStageSchema } from '#contract/console/stages.js';
import type { Controls } from '../balancing/controls.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { parse } from '../http/parse.js';
import type { LauncherChannel } from '../launcher/launcher-channel.js';
import type { Runs } from '../runs/runs.js';
import type { RunningShop } from '../shop/running-shop.js';
import type { Growth } from './growth.js';

interface StageParts {
  readonly plans: readonly StagePlan[];
  readonly shop: RunningShop;
  readonly launcher: LauncherChannel;
  readonly runs: Runs;
  readonly growth: Growth;
  readonly controls: Controls;
}

/** The ten stages, and two ways to another one: replace the running shop, or evolve it. */
export function serveStages(
  app: FastifyInstance,
  { plans, shop, launcher, runs, growth, controls }: StageParts,
): void {
  app.get('/api/stages/plans', { config: { access: 'open' } }, () => plans);

  app.post('/api/stages', async (request, reply): Promise<StageSwitch> => {
    const { stage: to } = parse(newStageSchema, request.body);
    const running = await shop.control.topology().catch(() => undefined);
    const from = running?.stage;
    if (from === to) throw new ConsoleProblem('validation-failed', `Stage ${to} runs already`);
    if (growth.isRunning) throw new ConsoleProblem('switch-in-progress');
    // The launcher would refuse it too, but as a stage that did not start.
    if (await runs.isShopReserved()) throw new ConsoleProblem('run-in-progress');
    await controls.restore();
    const change = launcher.switchStage(from, to);
    reply.status(202);
    return change;
  });

  app.post('/api/stages/evolve', (request) => {
    const { stage } = parse(newStageSchema, request.body);
    if (launcher.isChanging) throw new ConsoleProblem('switch-in-progress');
    return growth.start(stage);
  });

  app.delete('/api/stages/evolve', () => growth.cancel());
}
