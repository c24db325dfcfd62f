import { boolean, int32, int64, list, setting, string } from '@ottla/platform/config'

/** Settings for listeners, connections and request limits. */
export const socketsSettings = {
  listeners: setting(
    list().default('PLAINTEXT://:9092'),
    'per-broker',
    'The addresses on which the node accepts connections, as NAME://HOST:PORT. An empty host means all interfaces.',
    { importance: 'high' },
  ),
  'advertised.listeners': setting(
    list().unset(),
    'read-only',
    'The addresses that are advertised to clients, if they differ from listeners.',
    { importance: 'high' },
  ),
  'listener.security.protocol.map': setting(
    string().default('SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT'),
    'per-broker',
    'The security protocol of each listener, as NAME:PROTOCOL pairs.',
    { importance: 'low' },
  ),
  'inter.broker.listener.name': setting(
    string().unset(),
    'read-only',
    'The listener that brokers use to communicate with each other.',
  ),
  'security.inter.broker.protocol': setting(
    string().oneOf(['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']).default('PLAINTEXT'),
    'read-only',
    'The security protocol that selects the inter-broker listener if inter.broker.listener.name is not set.',
  ),
  'control.plane.listener.name': setting(
    string().unset(),
    'read-only',
    'Formerly the listener for requests from a ZooKeeper-based controller.',
    { importance: 'high', support: 'no-effect', isLegacy: true },
  ),
  'socket.send.buffer.bytes': setting(
    int32().default('102400'),
    'read-only',
    'The send buffer size of accepted connections. Unless it is set explicitly, the operating system tunes it, as with -1.',
    { importance: 'high' },
  ),
  'socket.receive.buffer.bytes': setting(
    int32().default('102400'),
    'read-only',
    'The receive buffer size of accepted connections. Unless it is set explicitly, the operating system tunes it, as with -1.',
    { importance: 'high' },
  ),
  'socket.request.max.bytes': setting(
    int32().min(1).default('104857600'),
    'read-only',
    'The maximum size of a request. A connection that announces a larger one is closed.',
    { importance: 'high' },
  ),
  'socket.sendfile.enable': setting(
    boolean().default('true'),
    'read-only',
    'Whether cached records are sent to unencrypted connections without copying, on Linux. Apache Kafka always does this and does not have this setting.',
  ),
  'socket.listen.backlog.size': setting(
    int32().min(1).default('50'),
    'read-only',
    'The number of connections that may wait to be accepted. Unless it is set explicitly, Ottla uses 1024.',
  ),
  'max.connections.per.ip': setting(
    int32().min(0).default('2147483647'),
    'cluster-wide',
    'The maximum number of connections from one address. Further connections are closed immediately.',
  ),
  'max.connections.per.ip.overrides': setting(
    string().default(''),
    'cluster-wide',
    'Overrides of max.connections.per.ip, as HOST:COUNT pairs. Host names are resolved when the setting is read.',
  ),
  'max.connections': setting(
    int32().min(0).default('2147483647'),
    'cluster-wide',
    'The maximum number of connections in total. Further connections are closed immediately.',
  ),
  'max.connection.creation.rate': setting(
    int32().min(0).default('2147483647'),
    'cluster-wide',
    'The maximum number of new connections per second. Further connections stay open and wait to be served.',
  ),
  'connections.max.idle.ms': setting(
    int64().default('600000'),
    'read-only',
    'How long a connection may go without requests before it is closed.',
  ),
  'connection.failed.authentication.delay.ms': setting(
    int32().min(0).default('100'),
    'read-only',
    'The delay before a connection that failed to authenticate is closed. It slows down password guessing.',
    { importance: 'low' },
  ),
  'queued.max.requests': setting(
    int32().min(1).default('500'),
    'read-only',
    'The number of queued requests at which the broker stops reading from sockets.',
    { importance: 'high', support: 'not-yet' },
  ),
  'queued.max.request.bytes': setting(
    int64().default('-1'),
    'read-only',
    'The total size of requests in memory at which the broker stops reading from sockets; -1 means 128 MiB. Unsent responses have a separate limit, which is this value or 128 MiB, whichever is larger.',
  ),
  'num.network.threads': setting(
    int32().min(1).default('3'),
    'cluster-wide',
    'The number of threads for TLS, large requests and their validation, which all listeners of the broker role share. It is limited by the cores, and a change applies to new connections. See network.threads.mode.',
    { importance: 'high' },
  ),
  'network.threads.mode': setting(
    string().oneOf(['auto', 'on', 'off']).default('auto'),
    'read-only',
    'Whether num.network.threads applies. With auto, it does on Linux with more than two cores, except under ottla node start. Apache Kafka does not have this setting.',
  ),
  'num.io.threads': setting(
    int32().min(1).default('8'),
    'cluster-wide',
    'The number of request handler threads. Ottla handles requests on one event loop.',
    { importance: 'high', support: 'no-effect' },
  ),
  'socket.connection.setup.timeout.ms': setting(
    int64().default('10000'),
    'read-only',
    'The initial timeout for connecting to another node. The request timeout of the connection also limits it.',
  ),
  'socket.connection.setup.timeout.max.ms': setting(
    int64().default('30000'),
    'read-only',
    'The maximum to which the connection timeout grows after repeated failures.',
  ),
  'request.timeout.ms': setting(
    int32().default('30000'),
    'read-only',
    'How long a coordinator waits for a response from another broker, and a broker for an active controller.',
    { importance: 'high' },
  ),
}
