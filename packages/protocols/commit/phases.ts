/** The participant's side of the commit protocols. messages.ts has the side of the coordinator. */

/** Request to a participant about its branch. */
export const phases = [
  // saga, none
  'apply',
  // saga: undo the result of apply; TCC: release the reservation of try
  'cancel',
  // TCC
  'try',
  'confirm',
  // 2PC; 3PC aborts in the same way
  'prepare',
  'commit',
  'abort',
  // 3PC
  'can-commit',
  'pre-commit',
  'do-commit',
] as const;
export type Phase = (typeof phases)[number];

/** A branch cannot be executed with its payload. */
export const invalidPayloadCode = 'invalid-payload';

/** Reason of an abort or a rejection; a stable code such as `insufficient-funds`. */
export type AbortCode = string;
