import { isIP } from 'node:net'
import { type ConnectionOptions, checkServerIdentity } from 'node:tls'
import {
  ConnectError,
  type ConnectValue,
  DataError,
  RetriableError,
  type SinkContext,
  type SinkTask,
} from '@ottla/connect'
import { bytesOf, described } from '@ottla/connect/formats'
import { CopyCore, type CopyWriter } from '@ottla/connect/internal/changes'
import { messageOf } from '@ottla/platform'
import { Cluster, Redis } from 'ioredis'
import { tlsOptions } from '../http/tls-options.ts'
import { checkKey } from '../records/check-key.ts'
import { checkPlaceholder } from '../records/check-placeholder.ts'
import type { RedisSettings } from './settings.ts'

type Change = readonly [key: Buffer, value: Buffer | null]

/** Retriable error replies, from a server that is starting, full or failing over. */
const retriableReply = /^(LOADING|BUSY|OOM|READONLY|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|NOREPLICAS|MISCONF|ERR max number)/
const rejectedLogin = /^(WRONGPASS|NOAUTH|NOPERM|ERR invalid password)/

export async function startRedisSink(settings: RedisSettings, context: SinkContext): Promise<SinkTask> {
  let client: Redis | Cluster | undefined
  const disconnect = () => {
    client?.disconnect()
    client = undefined
  }
  const core = new CopyCore(context, { onBadRecord: 'report' })
  const flush = async (changes: ReadonlyMap<string, Change>) => {
    if (changes.size === 0) return
    for (const [, value] of changes.values()) if (value !== null) checkPlaceholder(context, value)
    try {
      client ??= await connect(settings, context)
      await write(client, [...changes.values()])
    } catch (cause) {
      disconnect()
      const message = `could not write to ${settings['redis.hosts'].join(', ')}: ${messageOf(cause)}`
      const failureClass = rejectedLogin.test(messageOf(cause)) ? 'login' : 'permanent'
      if (isPermanentFailure(cause)) throw new ConnectError(message, { failureClass })
      context.timeout(settings['redis.connection.retry.delay.ms'])
      throw new RetriableError(message)
    }
  }
  return {
    put: (records) => {
      // Keep only the last change of each key, so that the commands of a batch can arrive in any order.
      const changes = new Map<string, Change>()
      const add: CopyWriter['add'] = (record, { kind, value }) => {
        checkKey(context, record)
        const key = bytesFrom(record.key, 'key')
        changes.set(key.toString('latin1'), [key, kind === 'delete' ? null : bytesFrom(value, 'value')])
      }
      return core.write(records, { add, flush: () => flush(changes) })
    },
    stop: disconnect,
  }
}

function bytesFrom(data: ConnectValue, part: 'key' | 'value'): Buffer {
  const bytes = typeof data === 'string' ? Buffer.from(data) : bytesOf(data)
  if (bytes !== undefined) return bytes
  throw new DataError(`the ${part} is ${described(data)}; Redis takes the strings of StringConverter, or bytes`)
}

function isPermanentFailure(reason: unknown): boolean {
  return (
    reason instanceof ConnectError ||
    (reason instanceof Error && reason.name === 'ReplyError' && !retriableReply.test(reason.message))
  )
}

/** Writes a batch. A cluster gets one command per key, because all keys of a command must be in the same slot. */
async function write(client: Redis | Cluster, changes: readonly Change[]): Promise<void> {
  if (client instanceof Cluster) {
    await Promise.all(changes.map(([key, value]) => (value === null ? client.del(key) : client.set(key, value))))
    return
  }
  const set = changes.filter(([, value]) => value !== null).flat() as Buffer[]
  const deleted = changes.filter(([, value]) => value === null).map(([key]) => key)
  await Promise.all([set.length > 0 && client.call('MSET', set), deleted.length > 0 && client.del(deleted)])
}

/** Connects with reconnection disabled. After a failure the worker retries the batch on a new connection. */
async function connect(settings: RedisSettings, context: SinkContext): Promise<Redis | Cluster> {
  const nodes = settings['redis.hosts'].map((address) => {
    const { hostname, port } = new URL(`redis://${address}`)
    return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 6379) }
  })
  const isCluster = settings['redis.client.mode'] === 'Cluster'
  const hosts = nodes.map(({ host }) => host)
  const options = {
    ...(settings['redis.username'] && { username: settings['redis.username'] }),
    ...(settings['redis.password'] && { password: settings['redis.password'] }),
    ...(settings['redis.ssl.enabled'] && {
      tls: { ...(await tlsOf(settings, context)), ...identityOptions(hosts, isCluster) },
    }),
    connectTimeout: settings['redis.socket.connect.timeout.ms'],
    commandTimeout: settings['redis.operation.timeout.ms'],
    noDelay: settings['redis.socket.tcp.no.delay.enabled'],
  }
  const client = isCluster
    ? new Cluster(nodes, {
        redisOptions: options,
        slotsRefreshTimeout: options.commandTimeout,
        lazyConnect: true,
        clusterRetryStrategy: () => null,
      })
    : new Redis({ ...nodes[0], ...options, lazyConnect: true, retryStrategy: () => null })
  // A failed `connect` reports only that the connection closed. The error event has the cause.
  let reason: unknown
  client.on('error', (error: Error & { lastNodeError?: Error }) => {
    reason ??= error.lastNodeError ?? error
  })
  try {
    await client.connect()
    if (client instanceof Redis && settings['redis.database'] > 0) await client.select(settings['redis.database'])
    return client
  } catch (error) {
    client.disconnect()
    throw reason ?? error
  }
}

/**
 * A cluster announces its nodes by IP address, while their certificates usually have only a name. A node's certificate
 * must therefore be valid for its announced address, or for one of the configured hosts.
 */
function identityOptions(hosts: readonly string[], isCluster: boolean): ConnectionOptions {
  if (!isCluster) return isIP(hosts[0]!) ? {} : { servername: hosts[0]! }
  return {
    checkServerIdentity: (address, certificate) => {
      const isConfigured = hosts.some((host) => checkServerIdentity(host, certificate) === undefined)
      return isConfigured ? undefined : checkServerIdentity(address, certificate)
    },
  }
}

async function tlsOf(settings: RedisSettings, context: SinkContext) {
  const stores = {
    'ssl.keystore.location': settings['redis.ssl.keystore.path'],
    'ssl.keystore.password': settings['redis.ssl.keystore.password'],
    'ssl.truststore.location': settings['redis.ssl.truststore.path'],
    'ssl.truststore.password': settings['redis.ssl.truststore.password'],
  }
  return tlsOptions(stores, context).catch((cause: unknown) => {
    throw new ConnectError(messageOf(cause), { cause })
  })
}
