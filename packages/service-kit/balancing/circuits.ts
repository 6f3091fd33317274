import { status as GrpcStatus } from '@grpc/grpc-js';
import { LRUCache } from 'lru-cache';
import { CircuitBreaker } from '#protocols/balancing/circuit-breaker.js';
import type { Metrics } from '../metrics/metrics.js';

/** Maximum number of addresses. The least recently called are removed, since replaced instances do not return. */
const maxCircuits = 1_000;

/** The circuit breakers of one process, one for each address, shared by all its clients. */
export class Circuits {
  private readonly breakers = new LRUCache<string, CircuitBreaker>({ max: maxCircuits });

  constructor(private readonly metrics: Pick<Metrics, 'circuitOpened'>) {}

  allows(address: string, nowMs: number): boolean {
    return this.breakers.get(address)?.allows(nowMs) ?? true;
  }

  begun(address: string, nowMs: number): void {
    this.breakers.get(address)?.begun(nowMs);
  }

  ended(address: string, end: CallEnd, nowMs: number): void {
    if (end === 'abandoned') this.breakers.get(address)?.abandoned();
    else if (end === 'silent') this.failed(address, nowMs);
    else this.breakers.get(address)?.succeeded();
  }

  private failed(address: string, nowMs: number): void {
    const breaker = this.breakers.get(address) ?? this.add(address);
    const before = breaker.state(nowMs);
    breaker.failed(nowMs);
    if (before !== 'open' && breaker.state(nowMs) === 'open') this.metrics.circuitOpened.inc({ address });
  }

  private add(address: string): CircuitBreaker {
    const breaker = new CircuitBreaker();
    this.breakers.set(address, breaker);
    return breaker;
  }
}

/** Outcome of a call, as evidence of whether the callee is up. */
export type CallEnd = 'answered' | 'silent' | 'abandoned';

export function callEndOf(code: GrpcStatus): CallEnd {
  if (code === GrpcStatus.CANCELLED) return 'abandoned';
  return isNoAnswer(code) ? 'silent' : 'answered';
}

/** Whether a call ended without a response. A rejection is a response, also during an overload. */
export function isNoAnswer(code: GrpcStatus): boolean {
  return (
    code === GrpcStatus.UNAVAILABLE ||
    code === GrpcStatus.DEADLINE_EXCEEDED ||
    code === GrpcStatus.INTERNAL ||
    code === GrpcStatus.UNKNOWN
  );
}
