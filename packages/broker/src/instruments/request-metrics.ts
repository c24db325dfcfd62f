import { counter, defineMetrics, gauge, histogram } from '@ottla/platform'

const REQUESTS = 'kafka.network:type=RequestMetrics,name='
const SOCKETS = 'kafka.server:type=socket-server-metrics,name='

/**
 * The time that requests spend in each phase. As in Kafka, a Fetch is also counted as FetchConsumer or FetchFollower.
 */
export const requestPhaseMetrics = defineMetrics({
  errors: counter(
    'kafka_network_request_errors_total',
    ['request', 'error'],
    'Error codes in responses, at any level. A response without any counts as NONE.',
    `${REQUESTS}ErrorsPerSec`,
  ),
  queueTimeMs: histogram(
    'kafka_network_request_queue_time_ms',
    ['request'],
    'Time from reading a request until its handler starts.',
    `${REQUESTS}RequestQueueTimeMs`,
  ),
  localTimeMs: histogram(
    'kafka_network_request_local_time_ms',
    ['request'],
    'Time on the event loop: decoding, the handler up to its first wait, and encoding.',
    `${REQUESTS}LocalTimeMs`,
  ),
  remoteTimeMs: histogram(
    'kafka_network_request_remote_time_ms',
    ['request'],
    'Time that a request waited for the disk, records, replicas or the controller.',
    `${REQUESTS}RemoteTimeMs`,
  ),
  throttleTimeMs: histogram(
    'kafka_network_request_throttle_time_ms',
    ['request'],
    'Throttle time returned to the client.',
    `${REQUESTS}ThrottleTimeMs`,
  ),
  sendTimeMs: histogram(
    'kafka_network_response_send_time_ms',
    ['request'],
    'Time from encoding a response until it is written to the socket.',
    `${REQUESTS}ResponseSendTimeMs`,
  ),
  fetchTimeMs: histogram(
    'kafka_network_fetch_total_time_ms',
    ['request'],
    'Total time of Fetch, split into FetchConsumer and FetchFollower. Also has ListClientMetricsResources, which is version 0 of ListConfigResources.',
    `${REQUESTS}TotalTimeMs`,
  ),
  fetches: counter(
    'kafka_network_fetch_requests_total',
    ['request', 'version'],
    'Fetch requests, split into FetchConsumer and FetchFollower. Also has ListClientMetricsResources.',
    `${REQUESTS}RequestsPerSec`,
  ),
})

export const listenerMetrics = defineMetrics({
  connections: gauge(
    'kafka_network_listener_connections',
    ['listener'],
    'Open connections of a listener.',
    `${SOCKETS}connection-count`,
  ),
  software: gauge(
    'kafka_network_client_software_connections',
    ['listener', 'client_software_name', 'client_software_version'],
    'Open connections by the client library that opened them (KIP-511).',
    `${SOCKETS}connections`,
  ),
  created: counter(
    'kafka_network_connection_creation_total',
    ['listener'],
    'Connections that were accepted.',
    `${SOCKETS}connection-creation-total`,
  ),
  closed: counter(
    'kafka_network_connection_close_total',
    ['listener'],
    'Accepted connections that have closed.',
    `${SOCKETS}connection-close-total`,
  ),
  acceptThrottleMs: histogram(
    'kafka_network_connection_accept_throttle_time_ms',
    ['listener'],
    'Time that connections waited because of max.connection.creation.rate.',
    `${SOCKETS}connection-accept-throttle-time`,
  ),
  addressThrottleMs: histogram(
    'kafka_network_ip_connection_accept_throttle_time_ms',
    ['listener'],
    'Time until connections over the connection_creation_rate of their address were closed.',
    `${SOCKETS}ip-connection-accept-throttle-time`,
  ),
  bytesIn: counter(
    'kafka_network_incoming_bytes_total',
    ['listener'],
    'Bytes of requests.',
    `${SOCKETS}incoming-byte-total`,
  ),
  bytesOut: counter(
    'kafka_network_outgoing_bytes_total',
    ['listener'],
    'Bytes of responses.',
    `${SOCKETS}outgoing-byte-total`,
  ),
  requests: counter(
    'kafka_network_listener_requests_total',
    ['listener'],
    'Requests of a listener.',
    `${SOCKETS}request-total`,
  ),
  responses: counter(
    'kafka_network_listener_responses_total',
    ['listener'],
    'Responses of a listener.',
    `${SOCKETS}response-total`,
  ),
  requestQueue: gauge(
    'kafka_network_request_queue_size',
    [],
    'Requests that were read and have not started.',
    'kafka.network:type=RequestChannel,name=RequestQueueSize',
  ),
  responseQueue: gauge(
    'kafka_network_response_queue_size',
    [],
    'Connections with a response that is not yet written to the socket.',
    'kafka.network:type=RequestChannel,name=ResponseQueueSize',
  ),
})
