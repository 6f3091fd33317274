import type { LabHost } from '#hosts/lab-host.js';
import { LabProcess } from './lab-process.js';
import { averageSteps, type Moments, type StepsClientPlan, type StepsPlan, type StepTimes } from './steps.js';

/** Measures the steps of calls one after the other. Both processes read the same clock. */
export async function timeSteps(
  host: Pick<LabHost, 'defer'>,
  plan: StepsPlan,
  calls: number,
): Promise<StepTimes> {
  const server = LabProcess.start(host, 'steps-server-process.js', plan);
  const clientPlan: StepsClientPlan = { ...plan, calls, port: await server.read<number>() };
  const client = LabProcess.start(host, 'steps-client-process.js', clientPlan);
  const { momentsUs } = await client.read<{ momentsUs: Moments }>();
  client.stop();
  const served = await server.report<Moments>();
  server.stop();
  return averageSteps(plan.transport, momentsUs, served);
}
