import { computed, effect, signal } from '@preact/signals';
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
  | { readonly kind: 'cue'; readonly hasCue: boolean }
  | { readonly kind: 'advance' }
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

/** The action that this window's slide needs before the next slide. `useCue` sets it. */
export const cue = signal<(() => void) | undefined>(undefined);
const hasCue = computed(() => isProjector() && cue.value !== undefined);
/** In the speaker's window: true while the slide on the projector has a cue. */
let projectorHasCue = false;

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
  effect(() => {
    if (isProjector()) send({ kind: 'cue', hasCue: hasCue.value });
  });
  addEventListener('pagehide', () => isProjector() && send({ kind: 'cue', hasCue: false }));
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
    case 'cue':
      projectorHasCue = message.hasCue;
      break;
    case 'advance':
      if (isProjector()) advance();
      break;
    case 'language':
      if (!isProjector()) break;
      setParameters({ lang: message.language });
      // The speaker's window also sends its language after a reload, when it has forgotten the cue.
      send({ kind: 'cue', hasCue: hasCue.value });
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

/** Performs the cue of the slide on the projector, or else turns the page. */
export function advance(): void {
  if (hasCue.value) cue.value?.();
  else if (projectorHasCue && !isProjector()) send({ kind: 'advance' });
  else turn(1);
}

/** Makes this window the one of the speaker. */
export function onTurn(listener: (by: 1 | -1) => void): void {
  turnPage = listener;
}
