/**
 * Atomic operations in Redis. An entry is `KIND(1) FLOOR(24) AT-LEAST(24) …` (entry.ts). The space is the
 * generation of the cache: `INCARNATION(16) FLOOR(24)`. The known ids are a hash, which has the field @complete
 * if it contains all ids.
 */

/** The space expires a day after the latest stored entry, so that a shared Redis keeps nothing of a deleted shop. */
const spaceTtlMs = 24 * 3_600_000;

/** Same function as in entry.ts. Strings of digits have the same order in every locale. */
const covers = `
local function covers(mark, other)
  return string.sub(mark, 1, 8) >= string.sub(other, 1, 8) and string.sub(mark, 9, 24) >= string.sub(other, 9, 24)
end
-- A value of another type was not written by a cache.
local function get(key)
  local value = redis.pcall('GET', key)
  if type(value) ~= 'table' then return value end
  redis.call('DEL', key)
  return false
end
local function floor_of(entry)
  if entry and string.match(string.sub(entry, 1, 25), '^[VNo-]%x+$') and string.len(entry) >= 25 then
    return string.sub(entry, 2, 25)
  end
end
`;

/**
 * Reads entries, and leases their loads. KEYS: space, known ids, then entry and lease of each id. ARGV: token, then for
 * each id: the id, duration of the lease in ms (0 for no lease), position that the filter must cover (empty for no
 * filter), minimal time of the filter in ms, as text. Returns the space, the state of the filter, and then entry and
 * outcome of each id.
 */
const cacheLease = `${covers}
local complete = redis.pcall('HGET', KEYS[2], '@complete')
if type(complete) == 'table' then
  redis.call('DEL', KEYS[2])
  complete = false
end
local function lease(key, id, lease_ms, position, built_after)
  if position ~= '' and complete and covers(complete, position) and string.sub(complete, 25, 36) >= built_after
      and redis.call('HEXISTS', KEYS[2], ':' .. id) == 0 then
    return 'unknown'
  end
  if lease_ms == '0' then return 'unleased' end
  return redis.call('SET', key, ARGV[1], 'NX', 'PX', lease_ms) and 'leased' or 'taken'
end
local reply = {get(KEYS[1]), complete}
for i = 3, #KEYS, 2 do
  reply[i] = get(KEYS[i])
  reply[i + 1] = lease(KEYS[i + 1], unpack(ARGV, 2 * i - 4, 2 * i - 1))
end
return reply
`;

/**
 * Stores loaded values, unless a write has invalidated them meanwhile. KEYS: space, then entry and lease of each id.
 * ARGV, for each id: token, kind, content (which begins with the position of the load), TTL in ms. Returns the outcomes.
 */
const cacheStore = `${covers}
local space = get(KEYS[1])
if space then redis.call('PEXPIRE', KEYS[1], ${spaceTtlMs}) end
local function store(key, lease, token, kind, content, ttl)
  if get(lease) ~= token then return 'lease-lost' end
  redis.call('DEL', lease)
  if not space then return 'no-space' end
  local position = string.sub(content, 1, 24)
  if not covers(position, string.sub(space, 17, 40)) then return 'below-floor' end
  local entry = get(key)
  local floor = floor_of(entry)
  if floor then
    if not covers(position, floor) then return 'below-floor' end
    local at_least = string.sub(entry, 26, 49)
    if string.find(entry, '^[VN]') and at_least ~= position and covers(at_least, position) then return 'older' end
    if tonumber(string.sub(floor, 9, 24), 16) > 0 then ttl = math.max(tonumber(ttl), redis.call('PTTL', key)) end
  end
  redis.call('SET', key, kind .. (floor or '000000000000000000000000') .. content, 'PX', ttl)
  return 'stored'
end
local outcomes = {}
for i = 2, #KEYS, 2 do
  outcomes[i / 2] = store(KEYS[i], KEYS[i + 1], unpack(ARGV, 2 * i - 3, 2 * i))
end
return outcomes
`;

/**
 * Invalidates entries after a write, except values that were read later. It also ends the leases of current
 * loads, and rejects older values for a limited time. KEYS: known ids, then entry and lease of each id. ARGV:
 * floor, duration of the floor in ms, ids.
 */
const cacheInvalidate = `${covers}
local function outdate(key)
  local entry = get(key)
  local floor = floor_of(entry)
  if not floor then
    redis.call('SET', key, '-' .. ARGV[1] .. string.rep('0', 72), 'PX', ARGV[2])
    return
  end
  local kind = string.sub(entry, 1, 1)
  local at_least = string.sub(entry, 26, 49)
  local later = covers(at_least, ARGV[1]) and string.sub(at_least, 9, 24) > string.sub(ARGV[1], 9, 24)
  if later and string.find(kind, '[VN]') then return end
  if not covers(floor, ARGV[1]) then floor = ARGV[1] end
  redis.call('SETRANGE', key, 0, ((kind == 'V' or kind == 'o') and 'o' or '-') .. floor)
  if redis.call('PTTL', key) < tonumber(ARGV[2]) then redis.call('PEXPIRE', key, ARGV[2]) end
end
local known = redis.call('TYPE', KEYS[1]).ok == 'hash'
for i = 2, #KEYS, 2 do
  redis.call('DEL', KEYS[i + 1])
  outdate(KEYS[i])
  if known then redis.call('HSET', KEYS[1], ':' .. ARGV[2 + i / 2], '') end
end
return #KEYS
`;

/** Reads or creates the space. KEYS: space. ARGV: new incarnation, floor, whether to raise an existing floor. */
const cacheSpace = `${covers}
local space = get(KEYS[1])
if not space or string.len(space) ~= 40 then
  space = ARGV[1] .. ARGV[2]
  redis.call('SET', KEYS[1], space)
elseif ARGV[3] == '1' and not covers(string.sub(space, 17, 40), ARGV[2]) then
  space = string.sub(space, 1, 16) .. ARGV[2]
  redis.call('SET', KEYS[1], space)
end
redis.call('PEXPIRE', KEYS[1], ${spaceTtlMs})
return space
`;

/** Sets the TTL of a key if its value has not changed. KEYS: key. ARGV: expected value, TTL in ms (0 deletes the key). */
const cacheDrop = `
if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
return 0
`;

/**
 * Adds ids to the hash, or marks it as complete. Redis may evict the hash meanwhile: then the field with the
 * token of the builder is missing, and the script does nothing. KEYS: known ids. ARGV: token of the builder, then
 * the ids, or the position of the complete hash and its TTL in ms. Returns 1 after a change.
 */
const cacheKnow = `
local building = '@building:' .. ARGV[1]
if redis.call('HEXISTS', KEYS[1], building) == 0 then return 0 end
for i = 2, #ARGV do redis.call('HSET', KEYS[1], ':' .. ARGV[i], '') end
return 1
`;
const cacheKnowAll = `
if redis.call('HDEL', KEYS[1], '@building:' .. ARGV[1]) == 0 then return 0 end
redis.call('HSET', KEYS[1], '@complete', ARGV[2])
redis.call('PEXPIRE', KEYS[1], ARGV[3])
return 1
`;

export const scripts = {
  cacheLease: { lua: cacheLease, numberOfKeys: undefined },
  cacheStore: { lua: cacheStore, numberOfKeys: undefined },
  cacheInvalidate: { lua: cacheInvalidate, numberOfKeys: undefined },
  cacheSpace: { lua: cacheSpace, numberOfKeys: 1 },
  cacheDrop: { lua: cacheDrop, numberOfKeys: 1 },
  cacheKnow: { lua: cacheKnow, numberOfKeys: 1 },
  cacheKnowAll: { lua: cacheKnowAll, numberOfKeys: 1 },
} as const;

export type Scripts = {
  readonly [Name in keyof typeof scripts]: (...args: (string | number)[]) => Promise<unknown>;
};
