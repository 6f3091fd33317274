/**
 * The limit of log-ins and registrations. Their rejections are paced, because the clients of a flood return at once after
 * a quick rejection, and nginx would take the CPU time of the orders. The admitted requests are not paced here: the debt of
 * `limit_req` would delay customers long after the flood.
 */
import { zoneSize } from './zone-size.js';

/**
 * For each instance, once for callers with a device cookie or a token, and once for all others. An instance starts 100 a
 * second and lets them wait for 2 s, so it rejects none of them, even behind two front doors.
 */
const maxInFlight = 50;
/** One address can take only this share of those places. */
const maxShareOfAddress = 0.5;
const rejections = { perSecond: 1_000, maxWaiting: 10_000 };

/** For the http block. */
export const passwordZoneLines = [
  '# Only an instance can verify the cookie or the token.',
  'map "$counted_password $has_device_cookie$http_authorization" $password_callers {',
  String.raw`  "~^password \S" returning;`,
  '  "~^password" new;',
  '  default "";',
  '}',
  'map $http_cookie $has_device_cookie { "~(^|; *)tristate-device=" 1; }',
  'map $password_callers $password_address {',
  '  "" "";',
  '  default $password_callers$binary_remote_addr;',
  '}',
  `limit_conn_zone $password_callers zone=passwords:${zoneSize};`,
  `limit_conn_zone $password_address zone=passwords_of_address:${zoneSize};`,
  `limit_req_zone $counted_password zone=password_rejections:${zoneSize} rate=${rejections.perSecond}r/s;`,
];

/** For each location of the account service. */
export function passwordLimitLines(instances: number): string[] {
  return [
    `limit_conn passwords_of_address ${instances * maxInFlight * maxShareOfAddress};`,
    `limit_conn passwords ${instances * maxInFlight};`,
    'if ($counted_password) { set $reserve @password_rejected; }',
  ];
}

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
