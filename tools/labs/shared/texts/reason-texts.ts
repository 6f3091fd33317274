import type { Limit, Refusal } from '../../io/io-models.js';
import { translations } from '#console/page/shell/language.js';
import { whole } from './lab-texts.js';

type Reason = Limit | Refusal;
type ReasonTexts = {
  readonly [Code in Reason['code']]: (reason: Extract<Reason, { readonly code: Code }>) => string;
};
const texts = translations<ReasonTexts>(
  {
    'max-threads': ({ threadMb, maxThreads }) =>
      `A thread takes ${threadMb} MB, so the limit is ${maxThreads}.`,
    'max-pool-threads': ({ maxThreads }) =>
      `The pool has at most ${whole(maxThreads)} threads. Any further connection would wait forever.`,
    'max-open-files': ({ maxOpenFiles }) => `A process may open ${whole(maxOpenFiles)} files here.`,
    platform: ({ platform }) => `Not available on ${platform}: it calls Linux directly.`,
    'no-native-calls': () => 'Not available: the package koffi is absent, or has no binary for this machine.',
    'other-system': ({ call, counterpart }) => `Not called here: ${counterpart} takes the place of ${call}.`,
    'system-call': ({ call, errno }) => `Refused by the system: ${call} returned ${errno}.`,
    crash: () => 'The server crashed.',
  },
  {
    'max-threads': ({ threadMb, maxThreads }) => `每个线程占用 ${threadMb} MB，因此最多 ${maxThreads} 个。`,
    'max-pool-threads': ({ maxThreads }) =>
      `线程池最多有 ${whole(maxThreads)} 个线程，更多的连接会一直等待。`,
    'max-open-files': ({ maxOpenFiles }) => `本机的进程最多打开 ${whole(maxOpenFiles)} 个文件。`,
    platform: ({ platform }) => `${platform} 上不可用：此模型直接调用 Linux。`,
    'no-native-calls': () => '不可用：没有安装 koffi，或没有适合本机的二进制文件。',
    'other-system': ({ call, counterpart }) => `此处不调用：${counterpart} 取代了 ${call}。`,
    'system-call': ({ call, errno }) => `系统拒绝：${call} 返回 ${errno}。`,
    crash: () => '服务器崩溃了。',
  },
);

/** Why a model has no figures. */
export function describeReason(reason: Reason): string {
  const describe = texts()[reason.code] as (reason: Reason) => string;
  return describe(reason);
}
