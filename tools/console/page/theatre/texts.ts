import { language, translations } from '../shell/language.js';
import { chineseLabels, englishLabels, type LabelWords } from './labels.js';
import { chinese } from './words/sentences-zh.js';
import { english } from './words/sentences-en.js';
import type { Sentences } from './words/words.js';

export const sentences = (): Sentences => (language.value === 'zh' ? chinese : english);
export const labelWords = (): LabelWords => (language.value === 'zh' ? chineseLabels : englishLabels);

type Names = Readonly<Record<string, string | undefined>>;

/** By the name that the events have. */
export const protocols = translations<Names>(
  {
    '2pc': 'Two-phase commit',
    '3pc': 'Three-phase commit',
    tcc: 'Try, confirm, cancel',
    saga: 'Saga',
    none: 'No protocol',
    local: 'One local transaction',
    'best-effort': 'Local transactions in a row',
  },
  {
    '2pc': '两阶段提交',
    '3pc': '三阶段提交',
    tcc: 'TCC 补偿事务',
    saga: 'Saga 事务',
    none: '没有协议',
    local: '一个本地事务',
    'best-effort': '依次执行的本地事务',
  },
);

export const texts = translations(
  {
    diagram: (protocol: string) => `Messages of an order: ${protocol}`,
    introduction: (isLive: boolean) =>
      `${isLive ? 'An order of this shop' : 'A recorded order'}: each line is a process, each arrow a message, and time runs down.`,
    allOrders: 'Other orders, and the legend',
    recorded: (date: string) => `recorded ${date}`,
    live: 'live',
    waitForEnd: 'live, waiting for the outcome',
    waitFor: (names: string) => `live, waiting for ${names}`,
    result: (protocol: string, outcome: string) => `${protocol}: ${outcome}`,
    committed: 'committed',
    aborted: 'aborted',
    open: 'outcome open',
    waited: (time: string) => `the customer waited ${time}`,
    known: (time: string) => `outcome after ${time}`,
    held: (time: string) => `locks held for ${time}`,
    reserved: (time: string) => `reserved for ${time}`,
    messages: (count: number) => `${count} messages`,
    missing: (names: string) => `No events received from ${names}.`,
    overview: (steps: number, time: string) => `${steps} steps in ${time}.`,
    keys: 'The → key shows them one by one.',
    none: 'No event is recorded yet.',
    back: 'Previous step (←)',
    next: 'Next step (→)',
    play: 'Play',
    pause: 'Pause',
    playKey: 'Key: space',
    scale: 'Scale of the diagram',
    steps: 'Steps',
    time: 'True time',
    share: 'Share',
    svg: 'SVG',
    text: 'Text',
    sameOrder: 'Same order as',
    placing: 'Placing the order …',
    otherConsole: 'Only for orders of this console. The products of others are not recorded.',
    endComparison: 'End the comparison',
    checking: 'checking invariants …',
    invariantsHold: (number: number) => `all ${number} invariants hold`,
    invariantBroken: (name: string) => `broken invariant: ${name}`,
  },
  {
    diagram: (protocol: string) => `一个订单的消息：${protocol}`,
    introduction: (isLive: boolean) =>
      `${isLive ? '本商店的一个订单' : '一个录制的订单'}：每条竖线是一个进程，每个箭头是一条消息，时间向下流动。`,
    allOrders: '其他订单和图例',
    recorded: (date: string) => `录制于 ${date}`,
    live: '实时',
    waitForEnd: '实时：等待结果',
    waitFor: (names: string) => `实时：等待 ${names}`,
    result: (protocol: string, outcome: string) => `${protocol}：${outcome}`,
    committed: '已提交',
    aborted: '已中止',
    open: '结果未定',
    waited: (time: string) => `顾客等待了 ${time}`,
    known: (time: string) => `${time} 后得知结果`,
    held: (time: string) => `锁定 ${time}`,
    reserved: (time: string) => `资源预留 ${time}`,
    messages: (count: number) => `${count} 条消息`,
    missing: (names: string) => `没有收到 ${names} 的事件。`,
    overview: (steps: number, time: string) => `共 ${steps} 步，用时 ${time}。`,
    keys: '按 → 键逐步查看。',
    none: '还没有记录任何事件。',
    back: '上一步（←）',
    next: '下一步（→）',
    play: '播放',
    pause: '暂停',
    playKey: '按键：空格',
    scale: '图的比例',
    steps: '步骤',
    time: '真实时间',
    share: '分享',
    svg: 'SVG',
    text: '文本',
    sameOrder: '同样的订单，改用',
    placing: '正在下单……',
    otherConsole: '仅限此控制台的订单：其他订单没有商品记录。',
    endComparison: '结束对比',
    checking: '正在检查不变量……',
    invariantsHold: (number: number) => `全部 ${number} 条不变量成立`,
    invariantBroken: (name: string) => `不变量被破坏：${name}`,
  },
);
