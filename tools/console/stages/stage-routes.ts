import type { FastifyInstance } from 'fastify';
import type { StageSwitch } from '#contract/console/live.js';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { newStageSchema } from '#contract/console/stages.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { parse } from '../http/parse.js';
import type { LauncherChannel } from '../launcher/launcher-channel.js';
import type { Runs } from '../runs/runs.js';
import type { RunningShop } from '../shop/running-shop.js';

interface StageParts {
  readonly plans: readonly StagePlan[];
  readonly shop: RunningShop;
  readonly launcher: LauncherChannel;
  readonly runs: Runs;
}

/** The ten stages, and the change of the running one. */
export function serveStages(app: FastifyInstance, { plans, shop, launcher, runs }: StageParts): void {
  app.get('/api/stages/plans', { config: { access: 'open' } }, () => plans);

  app.post('/api/stages', async (request, reply): Promise<StageSwitch> => {
    const { stage: to } = parse(newStageSchema, request.body);
    const running = await shop.control.topology().catch(() => undefined);
    const from = running?.stage;
    if (from === to) throw new ConsoleProblem('validation-failed', `Stage ${to} runs already`);
    // The launcher would refuse it too, but as a stage that did not start.
    if (await runs.isShopReserved()) throw new ConsoleProblem('run-in-progress');
    const change = launcher.switchStage(from, to);
    reply.status(202);
    return change;
  });
}
