import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { homedir, tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CreateBucketCommand, S3Client } from '../objects/s3-sdk.ts'

/** A real S3 server on loopback, with its data in a temporary directory. */
export interface Minio {
  readonly endpoint: string
  readonly region: string
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** A client with the server's root credentials. */
  readonly client: S3Client
  createBucket(name: string): Promise<void>
  /** Creates a bucket, and returns the broker settings that use it, through a proxy at `endpoint` if one is given. */
  createStore(bucket: string, endpoint?: string): Promise<Record<string, string>>
  /** Kills the server, and returns a new one with the same port and data, which accepts only this secret. */
  restart(secretAccessKey: string): Promise<Minio>
  /** Stops the server and removes its data. */
  stop(): Promise<void>
}

const PORT_ATTEMPTS = 5
const POLL_MS = 100

/** The last place is where `.ci/install` installs the server. */
const program = [
  process.env.OTTLA_MINIO ?? '',
  ...(process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'minio')),
  join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'ottla/minio/bin/minio'),
].find((path) => existsSync(path))

/** Whether MinIO is installed. `OTTLA_MINIO` can name the program. */
export const hasMinio = program !== undefined

/** Starts MinIO. It also forbids the AWS SDK in this process and its children to ask the instance metadata service. */
export async function startMinio(): Promise<Minio> {
  if (program === undefined) throw new Error('MinIO is not installed: put minio on the PATH, or set OTTLA_MINIO')
  process.env.AWS_EC2_METADATA_DISABLED = 'true'
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await launch(program, await findFreePort())
    } catch (error) {
      // Another process may have taken the port in the meantime.
      if (attempt === PORT_ATTEMPTS) throw error
    }
  }
}

async function launch(
  file: string,
  port: number,
  secretAccessKey = 'ottla-test-secret',
  directory = mkdtempSync(join(tmpdir(), 'ottla-minio-')),
): Promise<Minio> {
  const credentials = { accessKeyId: 'ottla-test', secretAccessKey }
  const address = `127.0.0.1:${port}`
  const env = {
    HOME: directory,
    MINIO_ROOT_USER: credentials.accessKeyId,
    MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
    // Without this, MinIO rejects a directory on the root file system.
    MINIO_CI_CD: '1',
  }
  const server = spawn(file, ['server', join(directory, 'buckets'), '--address', address, '--quiet'], {
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  let output = ''
  server.stderr.on('data', (piece) => {
    output = (output + piece).slice(-2000)
  })
  const exited = once(server, 'exit')
  const kill = () => server.kill('SIGKILL')
  process.once('exit', kill)
  const [endpoint, region] = [`http://${address}`, 'us-east-1']
  const client = new S3Client({ endpoint, region, credentials, forcePathStyle: true, defaultsMode: 'standard' })
  const end = async () => {
    client.destroy()
    process.off('exit', kill)
    kill()
    await exited
  }
  const restart = (secret: string) => end().then(() => launch(file, port, secret, directory))
  const stop = async () => {
    await end()
    rmSync(directory, { recursive: true, force: true })
  }
  while (!(await isReady(endpoint))) {
    if (server.exitCode !== null || server.signalCode !== null) {
      await stop()
      throw new Error(`MinIO did not start: ${output}`)
    }
    await delay(POLL_MS)
  }
  const createBucket = async (Bucket: string) => {
    await client.send(new CreateBucketCommand({ Bucket }))
  }
  const createStore = async (bucket: string, through = endpoint) => {
    await createBucket(bucket)
    return {
      'remote.log.storage.url': `s3://${bucket}?endpoint=${through}`,
      'rsm.config.storage.aws.access.key.id': credentials.accessKeyId,
      'rsm.config.storage.aws.secret.access.key': credentials.secretAccessKey,
    }
  }
  return { endpoint, region, ...credentials, client, createBucket, createStore, restart, stop }
}

function isReady(endpoint: string): Promise<boolean> {
  return fetch(`${endpoint}/minio/health/cluster`).then(
    (response) => response.ok,
    () => false,
  )
}

async function findFreePort(): Promise<number> {
  const listener = createServer().listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const { port } = listener.address() as AddressInfo
  await once(listener.close(), 'close')
  return port
}
