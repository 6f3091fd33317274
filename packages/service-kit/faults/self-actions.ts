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
    // Restart with SIGTERM. This also works as PID 1 of a container, which receives only the signals that it handles,
    // because this process has a handler for SIGTERM.
    else process.kill(process.pid, 'SIGTERM');
  });
  return action;
}
