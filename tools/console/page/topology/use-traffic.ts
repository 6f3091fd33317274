import { useEffect } from 'preact/hooks';
import { call } from '../shell/api.js';

const renewMs = 1_000;

/** The console sends requests to the shop for as long as a visible page asks for them. Needs an operator. */
export function useTraffic(isOn: boolean): void {
  useEffect(() => {
    if (!isOn) return undefined;
    const renew = (): void => {
      if (!document.hidden) void call('POST', '/api/shop/traffic').catch(() => undefined);
    };
    renew();
    const timer = setInterval(renew, renewMs);
    return () => clearInterval(timer);
  }, [isOn]);
}
