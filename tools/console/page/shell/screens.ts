import type { FunctionComponent } from 'preact';
import { lazy } from '../parts/lazy.js';
import { isOffered } from './exported.js';

interface ScreenModule {
  readonly Screen: FunctionComponent;
}

const newScreen = (load: () => Promise<ScreenModule>): FunctionComponent =>
  lazy(async () => (await load()).Screen);

export const screens = {
  '': newScreen(() => import('../shop/shop-screen.js')),
  topology: newScreen(() => import('../topology/topology-screen.js')),
  orders: newScreen(() => import('../theatre/theatre-screen.js')),
  stages: newScreen(() => import('../stages/stages-screen.js')),
  grow: newScreen(() => import('../stages/grow/grow-screen.js')),
  experiments: newScreen(() => import('../experiments/experiments-screen.js')),
  labs: newScreen(() => import('../labs/labs-screen.js')),
  load: newScreen(() => import('../load/load-screen.js')),
  talk: newScreen(() => import('../present/talk-screen.js')),
} as const;

type ScreenName = keyof typeof screens;

export function screenName(path: string): ScreenName {
  const first = path.split('/')[1] ?? '';
  return Object.hasOwn(screens, first) && isOffered(path) ? (first as ScreenName) : '';
}
