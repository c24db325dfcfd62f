import { setTimeout as delay } from 'node:timers/promises'
import type { MongoClient } from 'mongodb'
import { type Driver, loadDriver } from '../mongodb/driver.ts'
import { findProgram, ServerProcess } from './database-server.ts'

/** A replica set without authentication. `port` is that of its first member. */
export interface MongodbServer {
  readonly port: number
  readonly url: string
  readonly driver: Driver
  readonly client: MongoClient
  /** Writes to the admin database until the oplog has lost all earlier entries. It needs a small `oplogMb`. */
  overflowOplog(): Promise<void>
  /** Kills a member, and starts it again. */
  crash(host?: string): Promise<void>
  stop(): Promise<void>
}

/** Returns the path of the MongoDB server, if it is installed. `OTTLA_MONGOD` selects one. */
export function findMongodb(): string | undefined {
  return process.env.OTTLA_MONGOD || findProgram('mongod', ['/opt/ottla/mongodb-8/bin'])
}

export async function startMongodb({ memberCount = 1, oplogMb = 2000, role = '' } = {}): Promise<MongodbServer> {
  const file = findMongodb()
  if (file === undefined) throw new Error('MongoDB is not installed; set OTTLA_MONGOD to the path of its mongod')
  const driver = await loadDriver()
  const name = role || 'ottla'
  const flags = `${role && `--${role} `}--dbpath=. --bind_ip=127.0.0.1 --nounixsocket --quiet --replSet=${name} --oplogSize=${oplogMb} --wiredTigerCacheSizeGB=1 --setParameter=diagnosticDataCollectionEnabled=false`
  const servers = Array.from({ length: memberCount }, () => new ServerProcess())
  const launch = {
    file,
    args: (port: number) => [...flags.split(' '), `--port=${port}`],
    ready: /Waiting for connections/,
    killSignal: 'SIGKILL',
  } as const
  await Promise.all(servers.map((server) => server.start(launch)))
  const hosts = servers.map(({ port }) => `127.0.0.1:${port}`)
  const first = new driver.MongoClient(`mongodb://${hosts[0]}/?directConnection=true`)
  const replSetInitiate = { _id: name, members: hosts.map((host, _id) => ({ _id, host })) }
  await first
    .db('admin')
    .command({ replSetInitiate })
    .finally(() => first.close())
  const url = `mongodb://${hosts}/?replicaSet=${name}&serverSelectionTimeoutMS=180000`
  const client = await driver.MongoClient.connect(url)
  await client.db('admin').command({ ping: 1 })
  return {
    port: servers[0]!.port,
    url,
    driver,
    client,
    overflowOplog: () => overflowOplog(client),
    crash: async (host = hosts[0]!) => {
      await servers[hosts.indexOf(host)]!.crash()
      await client.db().admin().listDatabases({ nameOnly: true })
    },
    stop: async () => {
      await client.close()
      for (const server of servers) await server.remove()
    },
  }
}

/** Starts two shards and a router. The first shard is also the config server. */
export async function startShardedMongodb() {
  const [config, shard] = await Promise.all([startMongodb({ role: 'configsvr' }), startMongodb({ role: 'shardsvr' })])
  const router = new ServerProcess()
  await router.start({
    file: findMongodb()!.replace(/d$/, 's'),
    args: (port) => [
      `--configdb=configsvr/127.0.0.1:${config.port}`,
      '--bind_ip=127.0.0.1',
      '--nounixsocket',
      `--port=${port}`,
    ],
    ready: /Waiting for connections/,
    killSignal: 'SIGKILL',
  })
  const url = `mongodb://127.0.0.1:${router.port}`
  const client = await config.driver.MongoClient.connect(url)
  await client.db('admin').command({ transitionFromDedicatedConfigServer: 1 })
  await client.db('admin').command({ addShard: `shardsvr/127.0.0.1:${shard.port}` })
  const stop = async () => {
    await client.close()
    await Promise.all([router.remove(), config.stop(), shard.stop()])
  }
  return { url, client, stop }
}

async function overflowOplog(client: MongoClient): Promise<void> {
  const admin = client.db('admin')
  const fill = () => admin.command({ insert: 'filler', documents: [{ filler: 'x'.repeat(4_000_000) }] })
  const { operationTime } = await fill()
  const oplog = client.db('local').collection('oplog.rs')
  const hasOverflowed = () =>
    oplog.findOne({}, { projection: { ts: 1 } }).then(
      (oldest) => oldest?.ts.greaterThan(operationTime),
      // The truncation can remove the oldest entry while it is being read.
      (error) => (error.codeName === 'CappedPositionLost' ? false : Promise.reject(error)),
    )
  while (!(await hasOverflowed())) {
    await fill()
    // The server truncates the oplog in the background, and only up to its last checkpoint.
    await admin.command({ fsync: 1 })
    await delay(200)
  }
}
