import type { ServerResponse } from 'node:http';
import type { SelfAction, SelfReply } from '#contract/console/pulse.js';
import type { Logger } from '../logging/logger.js';
import { ownProcess } from './own-process.js';
import { requestFaults } from '../disturbances/request-faults.js';

/** Performs an operator's action on this process. It ends or pauses only after the response. */
export function actOnSelf(action: SelfAction, response: ServerResponse, logger: Logger): SelfReply {
  logger.warn(action, 'an operator acts on this process');
  if (action.act === 'slow' || action.act === 'fail') return { ...action, id: requestFaults.add(action) };
  if (action.act === 'heal') return { ...action, requests: requestFaults.end(action.id) };
  response.once('close', () => {
    if (action.act === 'pause') ownProcess.pause(action.forMs);
    else if (action.act === 'kill') ownProcess.kill();
    // The process handles this signal, so that it arrives also as process 1 of a container.
    else process.kill(process.pid, 'SIGTERM');
  });
  return action;
}
