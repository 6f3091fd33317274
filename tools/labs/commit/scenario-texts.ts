import type { CommitScenario, SimulatedProtocol } from '#simulator/commit/scenarios.js';
import type { ScenarioText } from '../shared/texts/lab-texts.js';

export const protocolNames: Readonly<Record<SimulatedProtocol, string>> = {
  ...{ '2pc': '2PC', '3pc': '3PC', tcc: 'TCC', saga: 'Saga' },
};

type Texts = Readonly<Record<CommitScenario, ScenarioText>>;

const en: Texts = {
  'participants-block': {
    situation:
      'The services have done their part. The coordinator crashes before it can decide, and returns after 5 s.',
    lesson:
      'Under 2PC the services keep their locks until the coordinator returns. Under 3PC they commit by themselves, and a saga holds no locks.',
  },
  'coordinator-single-point-of-failure': {
    situation:
      'The coordinator crashes when its decision is on disk, and before any service knows it. A successor reads the log at 4 s.',
    lesson:
      'The order survives, since the log has the decision. Its outcome is unknown until a successor reads the log.',
  },
  'partial-commit-messages': {
    situation: 'The decision reaches all services but inventory, which is cut off for 4 s.',
    lesson:
      'The order is paid, and its product stays locked under 2PC. A finished step of a saga waits for nothing.',
  },
  'over-cautious-abort': {
    situation: 'Inventory has done its part, and its response is lost. It stays cut off until 4.5 s.',
    lesson:
      'A missing vote counts as a no: an order that all services could complete is rejected. A saga repeats the step, and confirms.',
  },
};

const zh: Texts = {
  'participants-block': {
    situation: '各服务都已完成自己的部分。协调者在作出决定之前崩溃，5 秒后恢复。',
    lesson: '在 2PC 下，服务一直持有锁，直到协调者恢复。在 3PC 下它们自行提交，而 Saga 不持有锁。',
  },
  'coordinator-single-point-of-failure': {
    situation: '决定写入磁盘后，协调者在通知任何服务之前崩溃。第 4 秒时，继任者读取日志。',
    lesson: '日志中有决定，所以订单得以保留。在继任者读取日志之前，结果是未知的。',
  },
  'partial-commit-messages': {
    situation: '决定到达了库存以外的所有服务，库存服务断开 4 秒。',
    lesson: '订单已付款，但在 2PC 下商品仍被锁定。Saga 中已完成的步骤无需等待。',
  },
  'over-cautious-abort': {
    situation: '库存服务已完成自己的部分，但它的响应丢失了。它在第 4.5 秒之前一直断开。',
    lesson: '缺少的一票视为反对：所有服务本可完成的订单被拒绝。Saga 重试这一步，并确认订单。',
  },
};

export const commitTexts = { en, zh } as const;
