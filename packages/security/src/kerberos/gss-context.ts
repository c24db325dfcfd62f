import { Mutex } from '@ottla/platform'
import { type GssBuffer, type GssFunction, gssFunctions, type Handle } from './gss-functions.ts'

/** The local identity in a Kerberos login. */
export interface KerberosIdentity {
  /** The principal. Defaults to any principal in the keytab, or to the owner of the ticket cache. */
  readonly principal?: string | undefined
  /** The keytab's path. Without it, a server uses `KRB5_KTNAME` and a client uses the user's ticket cache. */
  readonly keytab?: string | undefined
}

export interface GssStep {
  readonly token: Uint8Array
  readonly isComplete: boolean
}

const KERBEROS = oidOf('2a864886f712010202')
const PRINCIPAL_NAME = oidOf('2a864886f71201020201')
const SERVICE_NAME = oidOf('2a864886f71201020104')
const USAGES = { client: 1, server: 2 }
const CONTINUE_NEEDED = 1
/** The bits of a major status that are errors. */
const ERROR_BITS = 0xffff_0000
const FLAGS = { mutual: 2, sequence: 8, integrity: 32, anonymous: 64 }

/**
 * One mutex for the client side and one for the server side. GSS-API calls that read files or contact the KDC run on
 * libuv's thread pool, one at a time per side, so that threads stay free for disk I/O.
 */
const mutexes = { client: new Mutex(), server: new Mutex() }

/** One Kerberos login, on either side. The caller has to close it. */
export class GssContext {
  /** The client's principal, once a server's context is complete. */
  peer: string | undefined
  readonly #gss = gssFunctions()
  readonly #side: keyof typeof USAGES
  readonly #identity: KerberosIdentity
  readonly #context: Handle[] = [null]
  readonly #credential: Handle[] = [null]
  readonly #names: Handle[][] = []
  /**
   * Holds the arguments of the latest GSS-API call, so that they are not garbage collected while another thread reads
   * them.
   */
  #inUse: unknown[] = []
  #isClosed = false

  constructor(side: keyof typeof USAGES, identity: KerberosIdentity) {
    this.#side = side
    this.#identity = identity
  }

  /** Acquires the credentials. Rejects if the keytab or the tickets are unusable. */
  open(): Promise<void> {
    return this.#exclusively(() => this.#acquire())
  }

  /** Returns `default_realm` from krb5.conf, and throws if it is not set. */
  defaultRealm(): string {
    const canonical = this.#newName()
    this.#call(this.#gss.canonicalizeName, this.#import('probe', PRINCIPAL_NAME), KERBEROS, canonical)
    return this.#display(canonical[0]!).slice('probe@'.length)
  }

  accept(input: Uint8Array): Promise<GssStep> {
    return this.#exclusively(async () => {
      await this.#acquire()
      const [client, flags] = [this.#newName(), [0]]
      const step = await this.#step(this.#gss.accept, (output) => [
        ...[this.#context, this.#credential[0], bufferOf(input), null],
        ...[client, null, output, flags, null, null],
      ])
      if (flags[0]! & FLAGS.anonymous) throw new Error('the ticket is anonymous')
      if (step.isComplete) this.peer = this.#display(client[0]!)
      return step
    })
  }

  /** Performs one client step of the handshake. `service` has the form `name@host`. */
  initiate(service: string, input: Uint8Array): Promise<GssStep> {
    return this.#exclusively(async () => {
      await this.#acquire()
      const target = this.#import(service, SERVICE_NAME)
      return this.#step(this.#gss.initiate, (output) => [
        ...[this.#credential[0], this.#context, target, KERBEROS, FLAGS.mutual | FLAGS.sequence | FLAGS.integrity],
        ...[0, null, bufferOf(input), null, output, null, null],
      ])
    })
  }

  wrap(message: Uint8Array): Uint8Array {
    return this.#output((output) => this.#call(this.#gss.wrap, this.#context[0], 0, 0, bufferOf(message), null, output))
  }

  unwrap(token: Uint8Array): Uint8Array {
    return this.#output((output) => this.#call(this.#gss.unwrap, this.#context[0], bufferOf(token), output, null, null))
  }

  /** Releases the native resources after any running call. Idempotent. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    void mutexes[this.#side].runExclusive(async () => {
      if (this.#context[0]) this.#gss.deleteContext([0], this.#context, null)
      if (this.#credential[0]) this.#gss.releaseCredential([0], this.#credential)
      for (const name of this.#names.splice(0)) if (name[0]) this.#gss.releaseName([0], name)
    })
  }

  #exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    return mutexes[this.#side].runExclusive(async () => {
      if (this.#isClosed) throw new Error('the login has ended')
      return work()
    })
  }

  /**
   * Acquires credentials for each login, so that a new key in the keytab takes effect immediately. The library also
   * renews a client's tickets here.
   */
  async #acquire(): Promise<void> {
    if (this.#credential[0]) return
    const { principal, keytab } = this.#identity
    const name = principal === undefined || principal === '*' ? null : this.#import(principal, PRINCIPAL_NAME)
    const places =
      this.#side === 'server' ? { keytab } : { client_keytab: keytab, ccache: `MEMORY:ottla ${principal} ${keytab}` }
    const elements = Object.entries(places).map(([key, value]) => ({ key, value }))
    const store = keytab === undefined ? null : { count: elements.length, elements }
    const mechanisms = { count: 1, elements: KERBEROS }
    await this.#step(this.#gss.acquireCredential, () => [
      name,
      0,
      mechanisms,
      USAGES[this.#side],
      store,
      this.#credential,
      null,
      null,
    ])
  }

  async #step(call: GssFunction, argumentsOf: (output: GssBuffer) => unknown[]): Promise<GssStep> {
    const [minor, output] = [[0], { length: 0, value: null }]
    this.#inUse = argumentsOf(output)
    const major = await new Promise<number>((resolve, reject) => {
      call.async(minor, ...this.#inUse, (error: Error | null, status: number) =>
        error ? reject(error) : resolve(status),
      )
    })
    const token = this.#take(output)
    this.#check(major, minor[0]!)
    return { token, isComplete: (major & CONTINUE_NEEDED) === 0 }
  }

  #call(call: GssFunction, ...args: unknown[]): void {
    const minor = [0]
    this.#check(call(minor, ...args), minor[0]!)
  }

  #check(major: number, minor: number): void {
    if ((major & ERROR_BITS) === 0) return
    const textOf = (code: number, kind: number) =>
      this.#output((output) => this.#gss.displayStatus([0], code, kind, null, [0], output)).toString()
    throw new Error(`Kerberos: ${(minor !== 0 && textOf(minor, 2)) || textOf(major, 1)}`)
  }

  #output(fill: (output: GssBuffer) => unknown): Buffer {
    const output = { length: 0, value: null }
    fill(output)
    return this.#take(output)
  }

  #take(output: GssBuffer): Buffer {
    const bytes = this.#gss.bytesOf(output)
    if (output.value) this.#gss.releaseBuffer([0], output)
    return bytes
  }

  #newName(): Handle[] {
    this.#names.push([null])
    return this.#names.at(-1)!
  }

  #import(text: string, type: object): Handle {
    const name = this.#newName()
    this.#call(this.#gss.importName, bufferOf(Buffer.from(text)), type, name)
    return name[0]!
  }

  #display(name: Handle): string {
    return this.#output((output) => this.#call(this.#gss.displayName, name, output, null)).toString()
  }
}

/** Copies bytes into a GSS buffer, because the request's memory may be reused while the library reads it. */
function bufferOf(bytes: Uint8Array) {
  return { length: bytes.length, value: bytes.length === 0 ? null : Buffer.from(bytes) }
}

function oidOf(hex: string) {
  return { length: hex.length / 2, elements: Buffer.from(hex, 'hex') }
}
