import { signal } from '@preact/signals';
import { translations } from './language.js';
import { describeProblem } from './problem-texts.js';
import { endOperatorSession, isOperator, openOperatorSession, redeemCode } from './session.js';

const texts = translations(
  {
    visitor: 'Visitor',
    operator: 'Operator',
    explanation: 'Operators can inject faults, run labs, and change the stage.',
    field: 'Code or admin token',
    where: 'This command prints a code:',
    open: 'Become operator',
    end: 'Continue as a visitor',
  },
  {
    visitor: '访客',
    operator: '操作员',
    explanation: '操作员可以注入故障、运行实验和专题、切换阶段。',
    field: '登录码或管理员令牌',
    where: '以下命令会输出登录码：',
    open: '成为操作员',
    end: '以访客身份继续',
  },
);

const isOpen = signal(false);
const problem = signal<string | undefined>(undefined);

/** Opens an operator session with the code in the address, or shows why that fails. */
export async function readAddress(): Promise<void> {
  problem.value = await redeemCode();
  isOpen.value = problem.value !== undefined && !isOperator.value;
}

function close(): void {
  isOpen.value = false;
  problem.value = undefined;
}

/** Shows the role of the session, and opens an operator session. */
export function OperatorAccess() {
  const t = texts();
  return (
    <div class="operator-access">
      <button
        type="button"
        class="quiet"
        aria-expanded={isOpen.value}
        onClick={() => (isOpen.value ? close() : (isOpen.value = true))}
      >
        {isOperator.value ? t.operator : t.visitor}
      </button>
      {isOpen.value && <Panel />}
    </div>
  );
}

function Panel() {
  const t = texts();
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const field = (event.target as HTMLFormElement).elements.namedItem('code') as HTMLInputElement;
    problem.value = await openOperatorSession(field.value);
    if (problem.value === undefined) close();
  };
  if (isOperator.value)
    return (
      <div class="panel">
        <p>{t.explanation}</p>
        <button type="button" onClick={() => void endOperatorSession().then(close)}>
          {t.end}
        </button>
      </div>
    );
  return (
    <form class="panel" onSubmit={(event) => void submit(event)}>
      <p>{t.explanation}</p>
      <label>
        {t.field}
        <input name="code" type="password" autocomplete="off" required />
      </label>
      {problem.value !== undefined && <p role="alert">{describeProblem(problem.value)}</p>}
      <button type="submit" class="primary">
        {t.open}
      </button>
      <p class="muted">
        {t.where} <code>npx tristate console</code>
      </p>
    </form>
  );
}
