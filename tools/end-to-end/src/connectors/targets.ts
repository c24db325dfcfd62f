import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { adopt, freePort, runProgram } from '@ottla/rig'

/** Starts a local S3 server with the bucket `lake`. */
export async function startStore(directory: string) {
  const S3rver = createRequire(import.meta.url)('s3rver')
  const server = new S3rver({
    address: '127.0.0.1',
    port: 0,
    silent: true,
    directory,
    configureBuckets: [{ name: 'lake' }],
  })
  const url = `http://127.0.0.1:${(await server.run()).port}`
  return {
    settings: {
      'store.url': url,
      's3.bucket.name': 'lake',
      'aws.access.key.id': 'S3RVER',
      'aws.secret.access.key': 'S3RVER',
    },
    /** Returns the contents of the objects under a prefix, in key order. */
    objects: async (prefix: string) => {
      const listing = await (await fetch(`${url}/lake?prefix=${prefix}`)).text()
      const keys = [...listing.matchAll(/<Key>(.*?)<\/Key>/g)].map(([, key]) => key!.replaceAll('+', '%2B')).sort()
      return Promise.all(keys.map(async (key) => (await fetch(`${url}/lake/${key}`)).arrayBuffer()))
    },
    close: async () => {
      server.httpServer.closeAllConnections()
      await server.close()
    },
  }
}

/** Starts an HTTP API that stores posted items without duplicates and serves them from `GET /?from=N`. */
export async function startApi() {
  const items = new Map<string, unknown>()
  const server = createServer(async (request, response) => {
    // Ignore an incomplete request from a killed worker.
    const body = await text(request).catch(() => '')
    for (const item of JSON.parse(body || '[]')) items.set(JSON.stringify(item), item)
    const from = Number(request.url!.split('from=')[1] ?? items.size)
    response.end(JSON.stringify([...items.values()].slice(from, from + 1000)))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    items,
    close: () => server.close().closeAllConnections(),
  }
}

export const hasRedis = spawnSync('redis-server', ['--version']).status === 0

/** Starts Redis. Returns undefined if it is not installed. */
export async function startRedis(folder: string) {
  if (!hasRedis) return undefined
  const port = String(await freePort())
  const child: ChildProcess = spawn('redis-server', ['--bind', '127.0.0.1', '--port', port, '--save', ''], {
    cwd: folder,
    stdio: 'ignore',
  })
  adopt(child)
  return {
    address: `127.0.0.1:${port}`,
    keyCount: async () =>
      Number((await runProgram('redis-cli', ['-h', '127.0.0.1', '-p', port, '-n', '1', 'dbsize'])).stdout),
    close: () => child.kill('SIGKILL'),
  }
}
