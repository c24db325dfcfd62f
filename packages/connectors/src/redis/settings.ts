import { type Original, originalSetting, type SettingsOf } from '@ottla/connect'
import { z } from 'zod'
import { choice, duration, flag, integer, only, rejectedPrefixes, secret, text } from '../settings/setting.ts'

export const redisSettings = {
  'redis.hosts': z
    .array(z.string().regex(/^(\[[\da-f:]+\]|[\w.-]+)(:\d{1,5})?$/i, 'each has to be a host, or host:port'))
    .min(1)
    .default(['localhost:6379'])
    .describe('The server, or some nodes of the cluster.'),
  'redis.client.mode': choice(['Standalone', 'Cluster'], 'Whether the server is part of a cluster.'),
  'redis.database': integer(1, 0, 'The number of the database. A cluster has only one.'),
  'redis.username': text('', 'The user, for a server with ACLs.'),
  'redis.password': secret('The password.'),
  'redis.operation.timeout.ms': duration(10_000, 100, 'The longest wait for a response before the batch is retried.'),
  'redis.socket.connect.timeout.ms': duration(10_000, 1, 'The longest wait for a connection.'),
  'redis.socket.tcp.no.delay.enabled': flag(true, 'Whether TCP sends small packets at once.'),
  'redis.connection.retry.delay.ms': duration(2000, 0, 'The wait before a batch is retried.'),
  'redis.auto.reconnect.enabled': only('true'),
  'redis.charset': only('UTF-8'),
  'redis.ssl.enabled': flag(false, 'Whether connections use TLS.'),
  'redis.ssl.keystore.path': text('', 'A JKS, PKCS #12 or PEM file with the client certificate and its key.'),
  'redis.ssl.keystore.password': secret('The password of the key store.'),
  'redis.ssl.truststore.path': text('', 'A JKS, PKCS #12 or PEM file with the authorities to trust.'),
  'redis.ssl.truststore.password': secret('The password of the trust store.'),
}

const { noEffect } = originalSetting

export const redisOriginal: Original = {
  failsTask: /^redis\./,
  name: 'The Redis sink of kafka-connect-redis',
  settings: {
    'redis.socket.keep.alive.enabled': noEffect('TCP keep-alive is always on.'),
    'redis.connection.attempts': noEffect('A task tries to connect until it is stopped.'),
    'redis.request.queue.size': noEffect('Only one batch is in flight at a time.'),
    'redis.ssl.provider': noEffect("Connections use Node's TLS implementation."),
    ...rejectedPrefixes('redis.'),
  },
}

export type RedisSettings = SettingsOf<typeof redisSettings>
