import { randomUUID } from 'node:crypto';
import { Ajv2020 } from 'ajv/dist/2020.js';
import createClient from 'openapi-fetch';
import { waitUntil } from './wait-until.js';

/** A client that knows only the document, and compares each response with it. */
export class DocumentClient {
  ajv = new Ajv2020({ strict: false, validateFormats: false, validateSchema: false });
  mismatches = [];

  constructor({ url, adminToken }, document) {
    // Several operations reload nginx, which closes idle connections.
    this.client = createClient({ baseUrl: url, headers: { connection: 'close' } });
    this.tokens = { admin: adminToken };
    this.document = document;
    this.operations = Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({ path, method, ...operation })),
    );
    /** The operations that have not succeeded yet, with the errors that each has received. */
    this.withoutSuccess = new Map(this.operations.map(({ operationId }) => [operationId, []]));
  }

  async call(id, { body, ...values } = {}) {
    const operation = this.operations.find(({ operationId }) => operationId === id);
    const token = this.tokens[Object.keys(operation.security[0] ?? {})[0]];
    const { status, type, data } = await this.send(operation, values, body, token);
    if (status < 300) this.withoutSuccess.delete(id);
    else this.withoutSuccess.get(id)?.push(data);
    const { content } = operation.responses[status] ?? operation.responses.default;
    const schema = content === undefined ? { const: '' } : (content[type?.split(';')[0]]?.schema ?? false);
    if (!this.ajv.validate({ allOf: [schema], components: this.document.components }, data))
      this.mismatches.push([id, status, type, this.ajv.errors[0]]);
    return data;
  }

  async send({ method, path, parameters }, values, body, token) {
    const params = { path: {}, query: {}, header: {} };
    for (const { name, in: place } of parameters) params[place][name] = values[name];
    // Clients on axios send these types even without a body.
    const sentType = body === undefined && method === 'post' ? 'x-www-form-urlencoded' : 'json';
    const headers = { authorization: token && `Bearer ${token}`, 'content-type': `application/${sentType}` };
    const {
      response,
      data = '',
      error,
    } = await this.client.request(method, path, { params, body, headers, parseAs: 'text' });
    const type = response.headers.get('content-type');
    return {
      status: response.status,
      type,
      data: error ?? (type?.includes('json') ? JSON.parse(data) : data),
    };
  }
}

export async function callEveryOperation(api) {
  const gid = await actAsCustomer(api);
  await api.call('postControlTransactionsByGidRepair', { gid });
  await api.call('postControlRepairDryRuns', { body: { gids: [gid] } });
  const name = 'order-2';
  const callAll = async (wanted) => {
    for (const { operationId, method, path } of api.operations)
      if (method === wanted && !path.endsWith('{id}'))
        await api.call(operationId, { gid, name, sku: 'MUG-BLU-1', service: 'search', member: 'postgres-2' });
  };
  // This round has no disturbance. Just after a change of the synchronous mode or a failover, a read can fail.
  await callAll('get');
  const ttlMs = 60_000;
  const unused = { correlationId: 'no-request', ttlMs };
  const fault = await api.call('postControlFaults', {
    body: { point: 'coordinator.decision.after-log', action: 'delay', durationMs: 1, ...unused },
  });
  const lag = await api.call('postControlDatabaseLags', { body: { lagMs: 1, ttlMs } });
  await api.call('postControlTraces', { body: unused });
  await api.call('postControlMembersByNameDrain', { name, forMs: ttlMs });
  await api.call('postControlProcessesByName', {
    name,
    body: { act: 'slow', forMs: ttlMs, byMs: 1, share: 1 },
  });
  await api.call('putControlBalancing', { body: { eject: true, weights: { [name]: 2 } } });
  await api.call('putControlMembersDetector', { body: { detector: 'periodic' } });
  await api.call('putControlSettings', { body: { cache: { jitter: true }, overload: { enabled: true } } });
  await api.call('putControlDatabaseMode', { body: { mode: 'hot' } });
  await api.call('putControlDatabaseSynchronous', { body: { synchronous: 'flush' } });
  // Responses have other fields during the faults than after them.
  await callAll('get');
  await api.call('postControlProcessesByName', { name, body: { act: 'heal' } });
  await api.call('deleteControlFaultsById', { id: fault.id });
  await api.call('deleteControlDatabaseLagsById', { id: lag.id });
  await callAll('delete');
  await api.call('postControlDatabaseFailover', { body: {} });
  await callAll('get');
}

/** Returns the id of a confirmed order. */
async function actAsCustomer(api) {
  const [user, other] = ['payer', 'payee'].map((role) => ({
    owner: `openapi-${role}`,
    password: 'a-long-password',
  }));
  const account = await api.call('postAccounts', { body: { ...user, openingBalanceMinor: 1_000 } });
  const receiver = await api.call('postAccounts', { body: { ...other, openingBalanceMinor: 0 } });
  await api.call('getOrders');
  api.tokens.user = (await api.call('postTokens', { body: user })).token;
  const sku = 'OPENAPI-1';
  await api.call('postControlProducts', { body: { sku, name: 'Manual', priceMinor: 1, available: 5 } });
  const begin = (id, body, key = randomUUID(), headers = {}) =>
    waitUntil(`the outcome of ${id}`, 60_000, async () => {
      const result = await api.call(id, { body, 'Idempotency-Key': key, ...headers });
      return result.status === 'PENDING' ? undefined : result;
    });
  const order = await begin('postOrders', { items: [{ sku, quantity: 1 }] });
  for (const item of [{ sku, quantity: 9 }, { sku: 'NONE-1', quantity: 1 }, {}, { sku: 'X'.repeat(70_000) }])
    await begin('postOrders', { items: [item] });
  // Without a protocol, a rejection violates an invariant.
  const unsafe = { items: [{ sku: 'MUG-BLU-1', quantity: 5 }], protocol: 'none' };
  await begin('postOrders', unsafe);
  await begin('postOrders', unsafe, randomUUID(), { 'X-Admin-Token': api.tokens.admin });
  const transfer = await begin('postTransfers', { toAccountId: receiver.id, amountMinor: 1 });
  await begin('postTransfers', { toAccountId: receiver.id, amountMinor: 5_000 });
  for (const [kind, { id }] of Object.entries({ Accounts: account, Orders: order, Transfers: transfer }))
    await api.call(`get${kind}ById`, { id, 'X-Consistency': 'strong' });
  return order.id;
}
