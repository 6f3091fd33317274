import { translations } from '../shell/language.js';
import type { NodeAction } from './node-actions.js';

/** For each act: the text of its button, and its effect. */
export const actionTexts = translations<Readonly<Record<NodeAction['act'], readonly [string, string]>>>(
  {
    kill: ['Kill', 'It ends at once, and starts again'],
    keepDown: ['Keep down', 'It is killed, and stays down for 30 s'],
    pause: ['Pause 5 s', 'It stops, and its connections stay open'],
    slow: ['Slow', 'For 30 s, each request waits 200 ms. Its probes stay healthy'],
    fail: ['Fail', 'For 30 s, half of its requests are rejected. Its probes stay healthy'],
    delay: ['Delay', 'For 30 s, the network delays all that it sends by 200 ms'],
    cut: ['Cut…', 'For 30 s, its links to the processes that you choose are broken'],
    partition: ['Partition…', 'For 30 s, it and the processes that you choose are separated from the others'],
    clock: ['Clock −30 s', 'For 30 s, its wall clock is 30 s behind'],
    drain: ['Drain', 'It gets no new requests'],
    undrain: ['End drain', 'It gets requests again'],
  },
  {
    kill: ['强制终止', '立即结束，随后重新启动'],
    keepDown: ['保持停止', '强制终止该进程，30 秒内不重新启动'],
    pause: ['暂停 5 秒', '停止运行，但连接保持打开'],
    slow: ['变慢', '30 秒内每个请求等待 200 毫秒，健康检查保持正常'],
    fail: ['出错', '30 秒内一半的请求被拒绝，健康检查保持正常'],
    delay: ['网络延迟', '30 秒内它发出的所有数据延迟 200 毫秒'],
    cut: ['断开链路…', '30 秒内它与所选进程之间的链路中断'],
    partition: ['网络分区…', '30 秒内它和所选进程与其余进程隔离'],
    clock: ['时钟 −30 秒', '30 秒内它的系统时钟慢 30 秒'],
    drain: ['摘除流量', '不再接收新请求'],
    undrain: ['恢复流量', '重新接收请求'],
  },
);

/** Texts for network cuts and partitions: for choosing the affected processes, and for labelling a partition's sides. */
export const networkTexts = translations(
  {
    choose: {
      cut: 'Choose the processes that it cannot reach.',
      partition: 'Choose the other processes on its side.',
    },
    begin: { cut: 'Cut for 30 s', partition: 'Partition for 30 s' },
    cancel: 'Cancel',
    side: (letter: string) => `side ${letter}`,
  },
  {
    choose: { cut: '请选择它无法连通的进程。', partition: '请选择与它同一侧的其他进程。' },
    begin: { cut: '断开 30 秒', partition: '分区 30 秒' },
    cancel: '取消',
    side: (letter: string) => `${letter} 侧`,
  },
);
