import type { Endpoint, Platform, TlsClientOptions } from '@ottla/platform'
import type { Reader } from '@ottla/protocol'
import type { SaslMechanism } from '@ottla/security'
import { MigrationError } from '../findings.ts'
import { opcodes, readBuffer, Session } from './session.ts'
import type { Znode, ZnodeReader } from './znode-reader.ts'

export interface ZooKeeperAccess {
  readonly servers: readonly Endpoint[]
  /** The path of the cluster's root znode, or an empty string. */
  readonly chroot: string
  readonly timeoutMs: number
  readonly tls?: TlsClientOptions | undefined
  readonly sasl?: SaslMechanism | undefined
  /** `user:password` for ZooKeeper's `digest` scheme. */
  readonly digest?: string | undefined
}

const NO_NODE = -101
const NODE_EXISTS = -110
const ALL_PERMISSIONS = 31
const NO_AUTH = -102
const SASL_REQUIRED = -124
/** A znode's version follows four int64 fields in its status: two zxids and two timestamps. */
const BYTES_BEFORE_VERSION = 32

/** A ZooKeeper client that can read and create znodes, but changes none that exists. */
export class ZooKeeperClient implements ZnodeReader {
  readonly chroot: string
  readonly #session: Session

  /** Connects to the first server that accepts the session and the logins. */
  static async connect(
    access: ZooKeeperAccess,
    { network, clock }: Pick<Platform, 'network' | 'clock'>,
  ): Promise<ZooKeeperClient> {
    const { timeoutMs, tls } = access
    const failures: string[] = []
    for (const server of access.servers) {
      let session: Session | undefined
      try {
        session = new Session(await network.connect({ ...server, timeoutMs, tls }), clock, timeoutMs)
        await session.open()
        await logIn(session, server, access)
        // A follower may lag. This request makes it catch up with the leader before it serves the reads.
        await session.request(opcodes.sync, '/')
        return new ZooKeeperClient(session, access.chroot)
      } catch (error) {
        session?.destroy()
        failures.push(`${server.host}:${server.port}: ${(error as Error).message}`)
      }
    }
    throw new MigrationError(`cannot connect to ZooKeeper, which must be running: ${failures.join('; ')}`)
  }

  private constructor(session: Session, chroot: string) {
    this.#session = session
    this.chroot = chroot
  }

  read(path: string): Promise<Znode | undefined> {
    return this.#ask(opcodes.getData, path, (body) => {
      const text = readBuffer(body).toString()
      body.skip(BYTES_BEFORE_VERSION)
      return { text, version: body.int32() }
    })
  }

  async list(path: string): Promise<string[]> {
    const names = await this.#ask(opcodes.getChildren, path, (body) => {
      const found: string[] = []
      for (let count = body.int32(); count > 0; count -= 1) found.push(readBuffer(body).toString())
      return found
    })
    return names?.sort() ?? []
  }

  /** Creates an empty znode unless it exists. An ephemeral one ends with the session. */
  async create(path: string, mode: 'persistent' | 'ephemeral'): Promise<void> {
    const acls = [1, ALL_PERMISSIONS, 'world', 'anyone']
    const { code } = await this.#session.request(
      opcodes.create,
      this.chroot + path,
      '',
      ...acls,
      mode === 'ephemeral' ? 1 : 0,
    )
    if (code !== 0 && code !== NODE_EXISTS)
      throw new MigrationError(`cannot create the znode ${path}: error code ${code}`)
  }

  close(): Promise<void> {
    return this.#session.close()
  }

  async #ask<Value>(opcode: number, path: string, decode: (body: Reader) => Value): Promise<Value | undefined> {
    const fullPath = (this.chroot + path).replace(/(.)\/$/, '$1')
    try {
      const { code, body } = await this.#session.request(opcode, fullPath, false)
      if (code === 0) return decode(body)
      if (code === NO_NODE) return undefined
      if (code !== NO_AUTH && code !== SASL_REQUIRED) throw new Error(`error code ${code}`)
      throw new Error("ZooKeeper denies access; pass the brokers' JAAS file with --jaas-file, or use --digest-file")
    } catch (cause) {
      throw new MigrationError(`cannot read the znode ${fullPath}: ${(cause as Error).message}`, { cause })
    }
  }
}

async function logIn(session: Session, server: Endpoint, { sasl, digest }: ZooKeeperAccess): Promise<void> {
  const send = async (token: Uint8Array) => {
    const { code, body } = await session.request(opcodes.sasl, token)
    if (code !== 0) throw new Error(`error code ${code}`)
    return readBuffer(body)
  }
  await sasl?.authenticate({ ...server, send }).catch((cause: Error) => {
    throw new Error(`the ${sasl.mechanism} login failed (${cause.message}); check the JAAS file`, { cause })
  })
  if (digest === undefined) return
  const { code } = await session.request(opcodes.auth, 0, 'digest', digest)
  if (code !== 0) throw new Error(`the digest login failed with error code ${code}`)
}
