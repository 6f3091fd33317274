/** Injection token of `Failpoints`, which is an interface. Every other part is injected by its class. */
export const FAILPOINTS = Symbol('FAILPOINTS');

/** Only `ParticipantModule` provides it, so that the start can tell whether that module is missing. */
export const IS_PARTICIPANT = Symbol('IS_PARTICIPANT');
