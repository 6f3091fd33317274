import { effect, signal } from '@preact/signals';
import { navigate, parameter, path } from '../shell/address.js';

/** Messages between the window of the speaker and the one on the projector. They need no server. */
type Message =
  | { readonly kind: 'show'; readonly address: string }
  | { readonly kind: 'black'; readonly isBlack: boolean }
  /** A remote control turns the pages in whichever window has the focus. */
  | { readonly kind: 'turn'; readonly by: 1 | -1 }
  | { readonly kind: 'shown'; readonly address: string };

const channel = new BroadcastChannel('tristate-talk');

export const isBlack = signal(false);
/** The screen on the projector, as its window reports it. */
export const shownAddress = signal<string | undefined>(undefined);

const isProjector = (): boolean => parameter('present') !== undefined;

let turnPage: ((by: 1 | -1) => void) | undefined;

/** Connects this window to the other one. */
export function joinTalk(): void {
  channel.addEventListener('message', ({ data }: MessageEvent<Message>) => accept(data));
  effect(() => {
    if (isProjector()) send({ kind: 'shown', address: path.value });
  });
}

function accept(message: Message): void {
  switch (message.kind) {
    case 'show':
      if (isProjector()) navigate(message.address);
      break;
    case 'black':
      isBlack.value = message.isBlack;
      break;
    case 'turn':
      turnPage?.(message.by);
      break;
    case 'shown':
      shownAddress.value = message.address;
      break;
  }
}

function send(message: Message): void {
  channel.postMessage(message);
}

export function showOnProjector(address: string): void {
  send({ kind: 'show', address });
}

export function blacken(next: boolean): void {
  isBlack.value = next;
  send({ kind: 'black', isBlack: next });
}

/** Turns the page of the talk, from any of its windows. */
export function turn(by: 1 | -1): void {
  if (turnPage === undefined) send({ kind: 'turn', by });
  else turnPage(by);
}

/** Makes this window the one of the speaker. */
export function onTurn(listener: (by: 1 | -1) => void): void {
  turnPage = listener;
}
