// Visitors of the shop for k6 (https://k6.io): they read products and place orders at a constant rate.
//
//   k6 run -e URL=http://localhost:8080 -e RATE=50 -e DURATION=30s examples/k6/shop.js
//
// docs/guide/send-load.md#k6 has the variables, and the address of a shop in a cluster.
import { check, fail, sleep } from 'k6';
import { randomBytes } from 'k6/crypto';
import { b64encode } from 'k6/encoding';
import execution from 'k6/execution';
import http from 'k6/http';
import { Counter } from 'k6/metrics';

const url = (__ENV.URL || 'http://localhost:8080').replace(/\/$/, '');
const rate = Number(__ENV.RATE || 50);
const customerCount = Number(__ENV.CUSTOMERS || 4);
const maxP99Ms = Number(__ENV.P99_MS || 500);
const addressCount = 250;
const maxAttempts = 5;
/** Every tenth visit is an order. */
const visitsPerOrder = 10;
/** A token lasts 15 minutes. Each virtual user renews its token at another age, so that the logins come in no burst. */
const maxTokenAgeMs = Number(__ENV.RENEW_S || 840) * 1000 * (0.5 + Math.random() / 2);

const confirmedOrders = new Counter('orders_confirmed');
const unknownOrders = new Counter('orders_unknown');
const logins = new Counter('logins');
const listedOrders = new Counter('orders_in_shop');

export const options = {
  setupTimeout: '3m',
  summaryTrendStats: ['med', 'p(95)', 'p(99)', 'max'],
  scenarios: {
    // An arrival rate does not wait for responses, so a slow shop cannot lower the load.
    visitors: {
      executor: 'constant-arrival-rate',
      rate,
      duration: __ENV.DURATION || '30s',
      preAllocatedVUs: rate,
      maxVUs: 5 * rate,
    },
  },
  thresholds: {
    'http_req_duration{scenario:visitors}': [`p(99)<${maxP99Ms}`],
    'checks{scenario:visitors}': ['rate>0.99'],
    // k6 leaves a visit out if all its users are waiting. The percentiles would then flatter the shop.
    dropped_iterations: ['count==0'],
    orders_confirmed: ['count>0'],
    orders_unknown: ['count==0'],
  },
};

/** An order is confirmed (201) or rejected (409, 422). After anything else, its outcome is still open. */
const isOpen = ({ status }) => status === 0 || status === 202 || status === 429 || status >= 500;
const randomText = () => b64encode(randomBytes(12), 'rawurl');

/** Repeats a request while its outcome is open, with the wait that the shop asks for, or else a growing one. */
function postPatiently(path, body, headers = {}) {
  const params = { headers: { 'Content-Type': 'application/json', ...headers } };
  for (let attempt = 1; ; attempt++) {
    const response = http.post(url + path, JSON.stringify(body), params);
    if (!isOpen(response) || attempt === maxAttempts) return response;
    sleep(Number(response.headers['Retry-After'] || 0) + Math.random() * 0.2 * 2 ** attempt);
  }
}

/** Returns the customer with a new token. */
function logIn({ credentials }) {
  const login = postPatiently('/api/tokens', credentials);
  if (login.status !== 201) fail(`${credentials.owner} could not log in: ${login.status} ${login.body}`);
  logins.add(1);
  return { credentials, token: login.json('token'), loggedInAtMs: Date.now() };
}

/** Each login costs the shop a password hash, so the customers log in one after another, before the load begins. */
export function setup() {
  const page = http.get(`${url}/api/products?pageSize=100`);
  if (page.status !== 200)
    fail(`${url} lists no products (status ${page.status}). Start the shop, or set URL.`);
  const customers = Array.from({ length: customerCount }, () => {
    const credentials = { owner: `k6-${Math.random().toString(36).slice(2)}`, password: randomText() };
    postPatiently('/api/accounts', { ...credentials, openingBalanceMinor: 100000000000 });
    return logIn({ credentials });
  });
  return {
    customers,
    skus: page
      .json('items')
      .filter(({ available }) => available > 0)
      .map(({ sku }) => sku),
  };
}

/** The customer for whom this virtual user orders. Virtual users share no variables. */
let customer;

export default function visit({ customers, skus }) {
  const number = execution.scenario.iterationInTest;
  const sku = skus[Math.floor(Math.random() * skus.length)];
  // The hash strategies of nginx tell visitors apart by their address.
  const headers = { 'X-Forwarded-For': `198.18.${(number % addressCount) + 1}.1` };
  if (number % visitsPerOrder !== 0) {
    const response = http.get(`${url}/api/products/${sku}`, { headers, tags: { name: 'product' } });
    check(response, { 'the product is shown': ({ status }) => status === 200 });
    return;
  }
  customer ??= customers[execution.vu.idInTest % customers.length];
  if (Date.now() - customer.loggedInAtMs > maxTokenAgeMs) customer = logIn(customer);
  // All attempts have the same key, so the customer pays once.
  const response = postPatiently(
    '/api/orders',
    { items: [{ sku, quantity: 1 }] },
    {
      ...headers,
      Authorization: `Bearer ${customer.token}`,
      'Idempotency-Key': randomText(),
    },
  );
  check(response, { 'the order is confirmed or rejected': ({ status }) => [201, 409, 422].includes(status) });
  confirmedOrders.add(response.status === 201 ? 1 : 0);
  unknownOrders.add(isOpen(response) ? 1 : 0);
}

/** Counts the orders in the shop's own records, for a comparison with `orders_confirmed`. */
export function teardown({ customers }) {
  for (const { token } of customers.map(logIn)) {
    const headers = { Authorization: `Bearer ${token}`, 'X-Consistency': 'strong' };
    listedOrders.add(http.get(`${url}/api/orders?pageSize=1`, { headers }).json('total'));
  }
}
