import type { EchoCount } from '../echo/echo-client.js';
import { counted } from '#pictures/counted.js';
import { whole } from './lab-texts.js';

type Echoes = Omit<EchoCount, 'ms'>;

export function describeEchoes({ echoes, wrong, missing }: Echoes): string {
  if (wrong + missing === 0) return `All ${whole(echoes)} replies had the bytes that were sent.`;
  return `${counted(wrong, 'reply', 'replies')} had other bytes, and ${counted(missing, 'message')} had no reply.`;
}

export function describeEchoesInChinese({ echoes, wrong, missing }: Echoes): string {
  if (wrong + missing === 0) return `全部 ${whole(echoes)} 个回复都与发送的字节一致。`;
  return `${whole(wrong)} 个回复的字节有误，${whole(missing)} 条消息没有回复。`;
}
