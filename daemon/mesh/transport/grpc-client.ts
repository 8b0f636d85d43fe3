// The options of every gRPC client that calls another syncer.

export const clientOptions = {
  // A separate connection, which closes with the client and has the present certificates.
  'grpc.use_local_subchannel_pool': 1,
  // We retry ourselves. gRPC would keep copies of everything sent.
  'grpc.enable_retries': 0,
  // Nobody reads these statistics, which are kept for each connection.
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  // An IP address is not a valid server name (RFC 6066). The credentials check who answers.
  'grpc.ssl_target_name_override': 'syncer',
} as const;
