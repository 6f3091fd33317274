/**
 * The limit of log-ins and registrations. Their rejections are paced, because the clients of a flood return at once after
 * a quick rejection, and nginx would take the CPU time of the orders. The admitted requests are not paced here: the debt of
 * `limit_req` would delay customers long after the flood.
 */
import { zoneSize } from './zone-size.js';

/** Covers the requests that wait in two instances. */
const maxInFlight = 400;
const rejections = { perSecond: 1_000, maxWaiting: 10_000 };

/** For the http block. */
export const passwordZoneLines = [
  `limit_conn_zone $counted_password zone=passwords:${zoneSize};`,
  `limit_req_zone $counted_password zone=password_rejections:${zoneSize} rate=${rejections.perSecond}r/s;`,
];

/** For each location of the account service. */
export const passwordLimitLines = [
  `limit_conn passwords ${maxInFlight};`,
  'if ($counted_password) { set $reserve @password_rejected; }',
];

/** For the server block. */
export const passwordRejectionLines = [
  'location @password_rejected {',
  `  limit_req zone=password_rejections burst=${rejections.maxWaiting};`,
  '  limit_req_status 503;',
  '  limit_req_log_level info;',
  // `return` would act before the delay.
  '  try_files /no-such-file =503;',
  '  error_page 503 =503 /_problem/503;',
  '}',
  '',
];
