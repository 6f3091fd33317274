import { useEffect } from 'preact/hooks';
import { parameter, setParameters } from '../shell/address.js';
import { call } from '../shell/api.js';
import { activeRun, hasLoadTest } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { texts } from './texts.js';
import { traffic } from './traffic.js';
import { isFromVisitors, rateOf } from './traffic-counts.js';
import { useTraffic } from './use-traffic.js';

const readIntervalMs = 1_000;
/** Requests per second from which a visitor's page adds none, so that an audience does not become a load test. */
const maxIdleRate = 10;

/** The traffic is on by default, except during a lab, a load test or an experiment, whose figures it would change. */
export function TrafficSwitch() {
  const t = texts();
  const isOn = (parameter('traffic') ?? (activeRun.value || hasLoadTest.value ? 'off' : 'on')) === 'on';
  useTraffic(isOn && isOperator.value);
  useProductReads(isOn && !isOperator.value);
  return (
    <button
      type="button"
      role="switch"
      class="traffic-switch"
      aria-checked={isOn}
      title={isOperator.value ? undefined : t.trafficNeedsOperator}
      onClick={() => setParameters({ traffic: isOn ? 'off' : 'on' })}
    >
      {t.traffic}
    </button>
  );
}

/** A visitor may not start the console's traffic, but may read the products, as the Shop screen does. */
function useProductReads(isOn: boolean): void {
  useEffect(() => {
    if (!isOn) return undefined;
    const timer = setInterval(() => {
      if (!document.hidden && rateOf(traffic.value, isFromVisitors) < maxIdleRate)
        void call('GET', '/api/shop/products').catch(() => undefined);
    }, readIntervalMs);
    return () => clearInterval(timer);
  }, [isOn]);
}
