-- Counts the responses of each instance with wrk (https://github.com/wg/wrk).
--
--   wrk -s examples/wrk/served-by.lua http://localhost:8080/api/products/MUG-BLU-1
local clientCount = 250
local client = 0
local threads = {}
counts = {}

function setup(thread)
  table.insert(threads, thread)
end

-- The hash strategies of nginx tell clients apart by their address.
function request()
  client = client % clientCount + 1
  wrk.headers["X-Forwarded-For"] = "198.18." .. client .. ".1"
  return wrk.format()
end

function response(status, headers)
  local name = headers["x-served-by"] or headers["X-Served-By"] or "unknown"
  counts[name] = (counts[name] or 0) + 1
end

function done()
  local totals = {}
  for _, thread in ipairs(threads) do
    for name, count in pairs(thread:get("counts")) do totals[name] = (totals[name] or 0) + count end
  end
  for name, count in pairs(totals) do print(name, count) end
end
