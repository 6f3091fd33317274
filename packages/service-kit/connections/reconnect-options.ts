import type { ChannelOptions } from '@grpc/grpc-js';

/**
 * For every channel. grpc-js follows `http_proxy` and `https_proxy` even on loopback, and Docker copies them into
 * each container. A proxy to the internet cannot reach the processes of the shop.
 */
export const directOptions: ChannelOptions = { 'grpc.enable_http_proxy': 0 };

/** For processes that restart, maybe at another address. The defaults of gRPC are for wide-area networks. */
export const reconnectOptions: ChannelOptions = {
  ...directOptions,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // Kubernetes gives the name of a pod to its successor, which has another address.
  'grpc.dns_min_time_between_resolutions_ms': 1_000,
  // Callers retry by themselves, within a budget.
  'grpc.enable_retries': 0,
};

/** Closes connections to a lost machine, which sends no end of a connection. */
export const keepAliveOptions: ChannelOptions = {
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 3_000,
};
