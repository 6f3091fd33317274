import type { ServerResponse } from 'node:http';
import type { SelfAction, SelfReply } from '#contract/console/pulse.js';
import type { Logger } from '../logging/logger.js';
import { ownProcess } from './own-process.js';
import { requestFaults } from '../disturbances/request-faults.js';

/** Performs an operator's action on this process. A kill, restart or pause happens only after the response was sent. */
export function actOnSelf(action: SelfAction, response: ServerResponse, logger: Logger): SelfReply {
  logger.warn(action, 'an operator acts on this process');
  if (action.act === 'slow' || action.act === 'fail') return { ...action, id: requestFaults.add(action) };
  if (action.act === 'heal') return { ...action, requests: requestFaults.end(action.id) };
  response.once('close', () => {
    if (action.act === 'pause') ownProcess.pause(action.forMs);
    else if (action.act === 'kill') ownProcess.kill();
    // Process 1 of a container receives only signals for which it has a handler. This process has one for SIGTERM.
    else process.kill(process.pid, 'SIGTERM');
  });
  return action;
}
