import type { Action } from '../file/experiment.js';
import type { Words } from '../phrases.js';
import { describeAction } from './actions.js';

/**
 * Describes an action for a reader who does not know the file format.
 *
 * @param targets the processes that the action's roles stand for
 */
export function describeEvent(action: Action, targets = 'targets' in action ? action.targets : []): Words {
  const who = targets.join(', ');
  const by = 'byMs' in action ? `${action.byMs} ms` : '';
  const from = ('from' in action && action.from?.join(', ')) || undefined;
  const sentences: Partial<Record<Action['verb'], Words>> = {
    kill: { en: `kill ${who}`, zh: `终止 ${who}` },
    restart: { en: `restart ${who}`, zh: `重启 ${who}` },
    pause: { en: `freeze ${who}`, zh: `暂停 ${who}` },
    drain: { en: `send no more requests to ${who}`, zh: `不再向 ${who} 发送请求` },
    cut: {
      en: `cut ${who} off from ${from ?? 'the network'}`,
      zh: `切断 ${who} 与${from ? ` ${from} ` : '网络'}的连接`,
    },
    partition: { en: `separate ${who} from the other processes`, zh: `把 ${who} 与其他进程隔开` },
    clock: { en: `shift the clock of ${who} by ${by}`, zh: `把 ${who} 的时钟拨动 ${by}` },
    slow: { en: `let ${who} answer ${by} later`, zh: `让 ${who} 的响应慢 ${by}` },
    fail: { en: `let ${who} answer with errors`, zh: `让 ${who} 返回错误` },
    lag: { en: `let ${who} lag by ${by}`, zh: `让 ${who} 落后 ${by}` },
    repair: { en: 'repair all damaged orders', zh: '修复所有受损的订单' },
  };
  const command = describeAction(
    'share' in action && action.verb !== 'release' ? { ...action, share: 1 } : action,
    [who],
  );
  if (action.verb === 'lock') return { en: command, zh: `锁住 ${action.context} 的数据库` };
  if (action.verb === 'evolve') return { en: command, zh: `演进到阶段 ${action.to}（${action.method}）` };
  if (action.verb === 'release')
    return {
      en: command,
      zh: `把 ${action.version} 版本发布到${action.instances === 'all' || action.version === 'stable' ? '所有实例' : '金丝雀实例'}`,
    };
  if (action.verb === 'fault')
    return { en: command, zh: `在 ${action.fault.point} 处注入 ${action.fault.action}` };
  // The remaining actions consist of the names of settings, which have no translation.
  return sentences[action.verb] ?? { en: command, zh: `更改设置：${command.slice(action.verb.length + 1)}` };
}
