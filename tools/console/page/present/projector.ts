import { computed, effect, signal } from '@preact/signals';
import { addressOf, navigate, parameter, path, setParameters } from '../shell/address.js';
import { isExported } from '../shell/exported.js';
import { language, type Language } from '../shell/language.js';
import { shop } from '../shell/live.js';
import { pendingLoads } from '../shell/loading.js';
import { tabSignal } from './tab-signal.js';

/** Messages between the window of the speaker and the one on the projector. They need no server. */
type Message =
  | { readonly kind: 'show'; readonly address: string; readonly slide: number }
  | { readonly kind: 'black'; readonly isBlack: boolean }
  | { readonly kind: 'conditions' }
  /** A remote control turns the pages in whichever window has the focus. `from` is the slide that it leaves. */
  | { readonly kind: 'turn'; readonly by: 1 | -1; readonly from: number | undefined }
  | { readonly kind: 'advance' }
  /** The notes name buttons, so both windows need the same language. */
  | { readonly kind: 'language'; readonly language: Language }
  /** The state of the projector's window. It has no `address` while it reloads, and after it has closed. */
  | { readonly kind: 'shown'; readonly address?: string; readonly mayReturn?: true };

const projectorName = 'tristate-projector';
const announceEveryMs = 500;
/** The wait for a promised cue after the slide has loaded. A shop that cannot run the slide's lab offers none. */
const maxCueDelayMs = 3_000;
/** A load that hangs must not stop the talk. */
const maxLoadingMs = 60_000;
/** A projector's window that stays away for longer has been closed. */
const maxReloadMs = 10_000;

const channel = new BroadcastChannel('tristate-talk');
/** Browsers give each file an origin of its own, which no channel leaves. So an exported page writes to its other window. */
let otherWindow = opener as Window | null;

export const isBlack = tabSignal('tristate-black', false);
/** The screen on the projector, as its window reports it. */
export const shownAddress = signal<string | undefined>(undefined);

const isProjector = (): boolean => parameter('present') !== undefined;

/** True in the speaker's window, and in the window that it has opened. There, the keys come from a remote control. */
export const isInTalk = (): boolean =>
  isProjector()
    ? window.name === projectorName
    : path.value === '/talk' || (speaker !== undefined && shownAddress.value !== undefined);

/** The actions that this window's slide needs before the next slide. `useCue` adds them. */
export const cues = signal<readonly (() => void)[]>([]);
/** True until the slide on the projector has loaded. Only then is it known whether the slide has a cue. */
const awaitsCue = signal(true);
const isLoading = computed(() => pendingLoads.value > 0 || (!isExported && shop.value === undefined));
/** True if the forward key was pressed while a window was loading. The key acts when that window is ready. */
let hasWaitingKey = false;
/** Counts the slides that the speaker's window has shown, so that two quick presses cannot leave the same slide twice. */
let slide: number | undefined;
/** In the speaker's window: true while there is a projector, also during a reload of either window. */
const hasProjector = tabSignal('tristate-has-projector', false);
/** In the speaker's window: the slide that was turned to while the projector's window was loading. */
let missedAddress: string | undefined;

interface Speaker {
  readonly turn: (by: 1 | -1) => void;
  /** Opens the projector's window at the present step. */
  readonly open: () => void;
}

let speaker: Speaker | undefined;

/** Connects this window to the other one. */
export function joinTalk(): void {
  channel.addEventListener('message', ({ data }: MessageEvent<Message>) => accept(data));
  addEventListener('message', ({ data, source }: MessageEvent<Message>) => {
    if (!isExported) return;
    if ((source as Window | null)?.opener === window) otherWindow = source as Window;
    if (source === otherWindow) accept(data);
  });
  effect(() => {
    const message = { kind: 'language', language: language.value } as const;
    if (path.peek() === '/talk') send(message);
  });
  const leave = (): void => send({ kind: 'shown' });
  const isShowing = computed(isProjector);
  effect(limitWaitForCue);
  effect(limitWaitForProjector);
  effect(announce);
  effect(() => (isShowing.value ? leave : undefined));
  addEventListener('pagehide', () => isProjector() && send({ kind: 'shown', mayReturn: true }));
  // After a reload, the speaker's window of an exported page cannot reach this window until it hears from it.
  if (isExported) setInterval(announce, announceEveryMs);
}

function limitWaitForCue(): (() => void) | undefined {
  if (!awaitsCue.value) return undefined;
  const promisedMs = parameter('press') === undefined ? 0 : maxCueDelayMs;
  const waitMs = cues.value.length > 0 ? 0 : isLoading.value ? maxLoadingMs : promisedMs;
  const timer = setTimeout(() => {
    awaitsCue.value = false;
    if (isProjector()) pressWaitingKey();
  }, waitMs);
  return () => clearTimeout(timer);
}

function limitWaitForProjector(): (() => void) | undefined {
  if (!hasProjector.value || shownAddress.value !== undefined || isProjector()) return undefined;
  const timer = setTimeout(() => (hasProjector.value = hasWaitingKey = false), maxReloadMs);
  return () => clearTimeout(timer);
}

function pressWaitingKey(): void {
  if (!hasWaitingKey) return;
  hasWaitingKey = false;
  advance();
}

function announce(): void {
  if (isProjector()) send({ kind: 'shown', address: path.value });
}

function accept(message: Message): void {
  switch (message.kind) {
    case 'show':
      if (!isProjector()) break;
      navigate(message.address);
      slide = message.slide;
      hasWaitingKey = false;
      awaitsCue.value = true;
      break;
    case 'black':
      isBlack.value = message.isBlack;
      break;
    case 'conditions':
      if (isProjector()) toggleConditions();
      break;
    case 'turn':
      if (message.by < 0 || (message.from ?? slide) === (slide ?? message.from)) speaker?.turn(message.by);
      break;
    case 'advance':
      if (isProjector()) advance();
      break;
    case 'language':
      if (!isProjector()) break;
      setParameters({ lang: message.language });
      // The speaker's window also sends its language after a reload, when it has forgotten this window.
      announce();
      break;
    case 'shown':
      if (isProjector()) break;
      shownAddress.value = message.address;
      hasProjector.value = message.address !== undefined || message.mayReturn === true;
      if (missedAddress !== undefined && path.value === '/talk') showOnProjector(missedAddress);
      if (message.address !== undefined) pressWaitingKey();
      break;
  }
}

function send(message: Message): void {
  if (isExported) otherWindow?.postMessage(message, '*');
  else channel.postMessage(message);
}

export function openProjector(address: string): void {
  const url = new URL(addressOf(address, { present: '' }), location.href);
  missedAddress = undefined;
  otherWindow = window.open(url, projectorName, 'popup,width=1280,height=720');
}

export function showOnProjector(address: string): void {
  missedAddress = shownAddress.peek() === undefined ? address : undefined;
  slide = (slide ?? Date.now()) + 1;
  send({ kind: 'show', address, slide });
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
  if (speaker !== undefined) return speaker.turn(by);
  send({ kind: 'turn', by, from: slide });
  // No slide has this number, so a further press has no effect before the next slide arrives.
  if (isProjector()) slide = 0;
}

/** Performs the cue of the slide on the projector, or else turns the page. Only the projector's window knows the cue. */
export function advance(): void {
  if (isProjector()) {
    const [cue] = cues.value;
    if (cue !== undefined) cue();
    else if (awaitsCue.value) hasWaitingKey = true;
    else turn(1);
  } else if (!hasProjector.value || otherWindow?.closed === true) turn(1);
  else if (shownAddress.value === undefined) hasWaitingKey = true;
  else send({ kind: 'advance' });
}

/** The start key of a remote control opens the projector's window, and there it fills the screen. */
export function startShow(): void {
  if (isProjector()) void document.documentElement.requestFullscreen().catch(() => undefined);
  else if (shownAddress.value === undefined) speaker?.open();
}

/** Makes this window the one of the speaker. */
export function speakWith(actions: Speaker): void {
  speaker = actions;
}
