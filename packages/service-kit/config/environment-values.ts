import { z } from 'zod';
import { plannedCanariesSchema } from '#contract/canaries.js';
import { builtInDeclarations, declarationsSchema } from '#contract/declarations.js';
import type { DatabaseMember } from '#database/config.js';

/**
 * HOST:PORT of a server outside of the shop. An IPv6 address must be in brackets. The parsed `host` keeps the brackets,
 * as the host of a URL does.
 */
export const externalAddress = z
  .string()
  .regex(/^([^:\s]+|\[[\da-f:.]+\]):\d{1,5}$/i, 'must be HOST:PORT')
  .transform((text) => {
    const colon = text.lastIndexOf(':');
    return { host: text.slice(0, colon), port: Number(text.slice(colon + 1)) };
  })
  .refine(({ port }) => port >= 1 && port <= 65535, 'the port must be 1 to 65535');

/** HOST:PORT of a process of the shop. */
export const address = z
  .string()
  .refine((text) => !/^\[?[\da-f]*:[\da-f]*:/i.test(text), {
    error:
      'is an IPv6 address, which is not supported: the shop needs IPv4, and in a dual-stack cluster IPv4 as the first family',
    abort: true,
  })
  .pipe(externalAddress);

/** NAME=HOST:PORT,NAME=HOST:PORT */
export const members = z.string().transform((text, context) => {
  const parts = text.split(',').filter((part) => part !== '');
  return parts.map((part): DatabaseMember => {
    const match = /^([a-z0-9-]{1,63})=([^:\s]+):(\d{1,5})$/.exec(part);
    if (match !== null) return { name: match[1] ?? '', host: match[2] ?? '', port: Number(match[3]) };
    context.addIssue({ code: 'custom', message: `"${part}" is not NAME=HOST:PORT` });
    return z.NEVER;
  });
});

/** http://HOST:PORT,http://HOST:PORT */
export const storeUrls = z
  .string()
  .regex(/^[^@]*$/, 'must not contain a login: set TRISTATE_STORE_USER and TRISTATE_STORE_PASSWORD_FILE')
  .regex(/^https?:\/\/[^/,\s]+\/?(,https?:\/\/[^/,\s]+\/?)*$/, 'must be http://HOST:PORT,http://HOST:PORT')
  .transform((text) => text.split(','))
  .refine((urls) => urls.every((url) => URL.canParse(url)), 'has an invalid host or port');

/** Address of the console for browsers. It becomes a part of nginx's configuration. */
export const consoleUrl = z
  .url({ protocol: /^https?$/ })
  .regex(/^[\w:/.[\]-]+$/, 'may contain a host, a port and a path only')
  .optional();

export const onOff = z.enum(['on', 'off']).transform((value) => value === 'on');

export const json = z.string().transform((text, context): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    context.addIssue({ code: 'custom', message: 'must be JSON' });
    return z.NEVER;
  }
});

export const canaries = json.pipe(plannedCanariesSchema).default({});

export const declarations = json.pipe(declarationsSchema).default(builtInDeclarations);

export const orderDeadlineMs = z.coerce.number().int().min(50).max(60_000).default(2_000);

export const keepShare = z.coerce.number().min(0).max(1).default(0.5);

/** The factors for leases: `TRISTATE_DATABASE_PATIENCE` in general, and `TRISTATE_NODE_PATIENCE` on a saturated node. */
export const patienceVariables = {
  TRISTATE_DATABASE_PATIENCE: z.coerce.number().min(1).max(3).default(1),
  TRISTATE_NODE_PATIENCE: z.coerce.number().min(1).max(10).default(1),
};

export const replicaLagLimit = z.coerce.number().int().min(100).max(600_000).default(10_000);
