import type { ServerResponse } from 'node:http';
import type { SelfAct, SelfReply } from '#contract/console/pulse.js';
import type { Logger } from '../logging/logger.js';
import { ownProcess } from './own-process.js';
import { requestFaults } from '../disturbances/request-faults.js';

/** Performs an operator's act on this process. It ends or pauses only after the response. */
export function actOnSelf(act: SelfAct, response: ServerResponse, logger: Logger): SelfReply {
  logger.warn(act, 'an operator acts on this process');
  if (act.act === 'slow' || act.act === 'fail') return { ...act, id: requestFaults.add(act) };
  if (act.act === 'heal') return { ...act, requests: requestFaults.end(act.id) };
  response.once('close', () => {
    if (act.act === 'pause') ownProcess.pause(act.forMs);
    else if (act.act === 'kill') ownProcess.kill();
    // The process handles this signal, so that it arrives also as process 1 of a container.
    else process.kill(process.pid, 'SIGTERM');
  });
  return act;
}
