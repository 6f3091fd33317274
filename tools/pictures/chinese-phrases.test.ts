import { expect, it } from '@jest/globals';
import { inChinese } from './chinese-phrases.js';

it.each([
  ['share of inventory-2 during 5s-15s is at most 15 %', 'inventory-2 的响应占比（5s-15s） 至多为 15 %'],
  ['failure-rate (browse) is at least 20 % and at most 50 %', '失败率 (browse) 至少为 20 %，至多为 50 %'],
  ['memory is above that of stage 2', '内存 高于 stage 2'],
  ['all hold, in a doubtful trial', '全部成立，但试验存疑'],
  ['3 of 20 s', '3 / 20 秒'],
  ['p99', 'p99'],
  ['constructor', 'constructor'],
])('translates "%s"', (english, chinese) => expect(inChinese(english)).toBe(chinese));
