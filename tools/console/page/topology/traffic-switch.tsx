import { useEffect } from 'preact/hooks';
import { parameter, setParameters } from '../shell/address.js';
import { call } from '../shell/api.js';
import { isOperator } from '../shell/session.js';
import { texts } from './texts.js';

const renewMs = 1_000;

/** The console sends requests to the shop for as long as this page asks for them. */
export function TrafficSwitch() {
  const t = texts();
  const isOn = parameter('traffic') === 'on' && isOperator.value;
  useEffect(() => {
    if (!isOn) return undefined;
    const renew = (): void => {
      if (!document.hidden) void call('POST', '/api/shop/traffic').catch(() => undefined);
    };
    renew();
    const timer = setInterval(renew, renewMs);
    return () => clearInterval(timer);
  }, [isOn]);
  return (
    <button
      type="button"
      role="switch"
      class="traffic-switch"
      aria-checked={isOn}
      disabled={!isOperator.value}
      title={isOperator.value ? undefined : t.trafficNeedsOperator}
      onClick={() => setParameters({ traffic: isOn ? undefined : 'on' })}
    >
      {t.traffic}
    </button>
  );
}
