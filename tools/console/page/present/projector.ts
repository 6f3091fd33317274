import { effect, signal } from '@preact/signals';
import { addressOf, navigate, parameter, path, setParameters } from '../shell/address.js';
import { isExported } from '../shell/exported.js';
import { language, type Language } from '../shell/language.js';

/** Messages between the window of the speaker and the one on the projector. They need no server. */
type Message =
  | { readonly kind: 'show'; readonly address: string }
  | { readonly kind: 'black'; readonly isBlack: boolean }
  | { readonly kind: 'conditions' }
  /** A remote control turns the pages in whichever window has the focus. */
  | { readonly kind: 'turn'; readonly by: 1 | -1 }
  /** The notes name buttons, so both windows need the same language. */
  | { readonly kind: 'language'; readonly language: Language }
  | { readonly kind: 'shown'; readonly address: string };

const channel = new BroadcastChannel('tristate-talk');
/** Browsers give each file an origin of its own, which no channel leaves. So an exported page writes to its other window. */
let otherWindow = opener as Window | null;

export const isBlack = signal(false);
/** The screen on the projector, as its window reports it. */
export const shownAddress = signal<string | undefined>(undefined);

const isProjector = (): boolean => parameter('present') !== undefined;

let turnPage: ((by: 1 | -1) => void) | undefined;

/** Connects this window to the other one. */
export function joinTalk(): void {
  channel.addEventListener('message', ({ data }: MessageEvent<Message>) => accept(data));
  addEventListener('message', ({ data, source }: MessageEvent<Message>) => {
    if (isExported && source === otherWindow) accept(data);
  });
  effect(() => {
    const message = { kind: 'language', language: language.value } as const;
    if (path.peek() === '/talk') send(message);
  });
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
    case 'conditions':
      if (isProjector()) toggleConditions();
      break;
    case 'turn':
      turnPage?.(message.by);
      break;
    case 'language':
      if (isProjector()) setParameters({ lang: message.language });
      break;
    case 'shown':
      shownAddress.value = message.address;
      break;
  }
}

function send(message: Message): void {
  if (isExported) otherWindow?.postMessage(message, '*');
  else channel.postMessage(message);
}

export function openProjector(address: string): void {
  const url = new URL(addressOf(address, { present: '' }), location.href);
  otherWindow = window.open(url, 'tristate-projector', 'popup,width=1280,height=720');
}

export function showOnProjector(address: string): void {
  send({ kind: 'show', address });
}

export function blacken(next: boolean): void {
  isBlack.value = next;
  send({ kind: 'black', isBlack: next });
}

/** Shows or hides the ranges and conditions of a slide's figures. The speaker's window does it on the projector. */
export function toggleConditions(): void {
  if (path.value === '/talk') send({ kind: 'conditions' });
  else setParameters({ conditions: parameter('conditions') === undefined ? '' : undefined });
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
