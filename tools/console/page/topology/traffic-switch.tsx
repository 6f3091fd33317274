import { parameter, setParameters } from '../shell/address.js';
import { isOperator } from '../shell/session.js';
import { texts } from './texts.js';
import { useTraffic } from './use-traffic.js';

export function TrafficSwitch() {
  const t = texts();
  const isOn = parameter('traffic') === 'on' && isOperator.value;
  useTraffic(isOn);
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
