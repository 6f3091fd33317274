import { translations } from '../shell/language.js';
import type { NodeAct } from './node-acts.js';

/** For each act: the text of its button, and its effect. */
export const actTexts = translations<Readonly<Record<NodeAct['act'], readonly [string, string]>>>(
  {
    kill: ['Kill', 'It ends at once, and starts again'],
    keepDown: ['Keep down', 'It is killed, and stays down for 30 s'],
    pause: ['Pause 5 s', 'It stops, and its connections stay open'],
    slow: ['Slow', 'For 30 s, each request waits 200 ms. Its probes stay healthy'],
    fail: ['Fail', 'For 30 s, half of its requests are rejected. Its probes stay healthy'],
    delay: ['Delay', 'For 30 s, the network delays all that it sends by 200 ms'],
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
    drain: ['摘除流量', '不再接收新请求'],
    undrain: ['恢复流量', '重新接收请求'],
  },
);
