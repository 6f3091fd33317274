import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { FailingBranch } from '#contract/control/failing-branches.js';
import { failingServices } from '#protocols/trace/failing-services.js';
import { call } from '../shell/api.js';
import { useLoad } from '../shell/loading.js';
import { isOperator } from '../shell/session.js';
import type { ShownOrder } from './shown-order.js';
import { texts } from './texts.js';

/** Names the handlers that fail in an order. An operator also sees their errors. */
export function FailingHandlers({ order }: { readonly order: ShownOrder }): JSX.Element | null {
  const services = failingServices(order.events).join(', ');
  if (services === '' || order.isRecorded) return null;
  return (
    <div class="failing-handlers" role="alert">
      <strong>✗ {texts().failing(services)}</strong>{' '}
      {isOperator.value ? <Errors key={services} gid={order.gid} /> : texts().errorForOperators}
    </div>
  );
}

function Errors({ gid }: { readonly gid: string }): JSX.Element {
  const t = texts();
  const branches = useSignal<readonly FailingBranch[] | undefined>(undefined);
  useLoad(async () => (branches.value = await call<FailingBranch[]>('GET', `/api/orders/${gid}/errors`)));
  return (
    <>
      {t.fixHandler}
      {branches.value?.length === 0 && <p>{t.errorInLog}</p>}
      {branches.value?.map(({ action, phase, error }) => (
        <p key={`${action} ${phase} ${error}`}>
          {t.errorIn(action, phase)} <code>{error}</code>
        </p>
      ))}
    </>
  );
}
