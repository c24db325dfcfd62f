/** Logical replication messages, in version 1 of the pgoutput protocol. */
import { isAscii } from 'node:buffer'
import { ConnectError } from '@ottla/connect'

/** A row in text format. `undefined` marks a TOAST value that an update did not change, which the WAL omits. */
export type Tuple = (string | null | undefined)[]

export interface RelationColumn {
  readonly name: string
  readonly typeOid: number
  readonly modifier: number
  /** Whether the column is part of the replica identity, so that updates and deletes include its old value. */
  readonly isIdentity: boolean
}

/** A table's definition at the time of the changes that follow this message. */
export interface Relation {
  readonly oid: number
  readonly schema: string
  readonly name: string
  /** Whether the table's replica identity is its primary key. */
  readonly hasDefaultIdentity: boolean
  readonly columns: readonly RelationColumn[]
}

export interface LoggedChange {
  readonly kind: 'c' | 'u' | 'd'
  readonly lsn: bigint
  readonly oid: number
  readonly before: Tuple | undefined
  readonly after: Tuple | undefined
}

export type Message =
  | {
      readonly kind: 'begin'
      readonly lsn: bigint
      readonly commitLsn: bigint
      readonly commitUs: number
      readonly id: number
    }
  | { readonly kind: 'commit'; readonly endLsn: bigint }
  | { readonly kind: 'relation'; readonly relation: Relation }
  | LoggedChange
  | { readonly kind: 'm'; readonly lsn: bigint; readonly prefix: string; readonly content: Buffer }
  | { readonly kind: 't'; readonly lsn: bigint; readonly oids: readonly number[] }
  /** The server has sent all transactions that committed before `lsn`. */
  | { readonly kind: 'keepalive'; readonly lsn: bigint; readonly wantsReply: boolean }

/** PostgreSQL's epoch, 2000-01-01, in microseconds since the Unix epoch. */
const EPOCH_US = 946_684_800_000_000
/** A substring keeps its whole string in memory, so the columns of a longer row are decoded separately. */
const PLAIN_BYTES_MAX = 2048

/**
 * Decodes the payload of one CopyData message. Returns undefined for Type and Origin messages, which are not needed.
 */
export function decodeMessage(bytes: Buffer): Message | undefined {
  const input = new Input(bytes)
  const frame = input.letter()
  const lsn = input.lsn()
  if (frame === 'k') return { kind: 'keepalive', lsn, wantsReply: input.skip(8).letter() !== '\0' }
  const letter = input.skip(16).letter()
  switch (letter) {
    case 'B':
      return {
        kind: 'begin',
        lsn,
        commitLsn: input.lsn(),
        commitUs: Number(input.lsn()) + EPOCH_US,
        id: input.uint32(),
      }
    case 'C':
      return { kind: 'commit', endLsn: input.skip(9).lsn() }
    case 'R':
      return { kind: 'relation', relation: relationOf(input) }
    case 'I':
      return { kind: 'c', lsn, oid: input.uint32(), before: undefined, after: input.skip(1).tuple() }
    case 'U': {
      const oid = input.uint32()
      if (input.letter() === 'N') return { kind: 'u', lsn, oid, before: undefined, after: input.tuple() }
      return { kind: 'u', lsn, oid, before: input.tuple(), after: input.skip(1).tuple() }
    }
    case 'D':
      return { kind: 'd', lsn, oid: input.uint32(), before: input.skip(1).tuple(), after: undefined }
    case 'T': {
      const count = input.uint32()
      return { kind: 't', lsn, oids: input.skip(1).repeat(count, () => input.uint32()) }
    }
    case 'M':
      return { kind: 'm', lsn: input.skip(1).lsn(), prefix: input.name(), content: input.copy(input.uint32()) }
    case 'Y':
    case 'O':
      return undefined
    default:
      throw new ConnectError(`PostgreSQL has sent a replication message of the unknown type ${JSON.stringify(letter)}`)
  }
}

/**
 * Encodes a standby status update. The server may discard WAL before `flushedLsn`, unless that is 0. `wantsReply`
 * requests a keepalive.
 */
export function encodeStatus(receivedLsn: bigint, flushedLsn: bigint, nowMs: number, wantsReply: boolean): Buffer {
  const bytes = Buffer.alloc(34)
  bytes.write('r')
  bytes.writeBigUInt64BE(receivedLsn, 1)
  for (const position of [9, 17]) bytes.writeBigUInt64BE(flushedLsn, position)
  bytes.writeBigInt64BE(BigInt(nowMs * 1000 - EPOCH_US), 25)
  bytes.writeUInt8(Number(wantsReply), 33)
  return bytes
}

/** Parses an LSN such as `16/B374D848`. */
export function parseLsn(text: string): bigint {
  const [high, low] = text.split('/')
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`)
}

export function formatLsn(lsn: bigint): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffffffffn).toString(16)}`.toUpperCase()
}

function relationOf(input: Input): Relation {
  return {
    oid: input.uint32(),
    schema: input.name(),
    name: input.name(),
    hasDefaultIdentity: input.letter() === 'd',
    columns: input.repeat(input.uint16(), () => ({
      isIdentity: (input.letter().charCodeAt(0) & 1) === 1,
      name: input.name(),
      typeOid: input.uint32(),
      modifier: input.uint32() | 0,
    })),
  }
}

/** A cursor over a message's bytes. Reading past the end throws a RangeError. */
class Input {
  readonly #bytes: Buffer
  #position = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  skip(count: number): this {
    this.#take(count)
    return this
  }

  letter(): string {
    return String.fromCharCode(this.#bytes[this.#take(1)]!)
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.#take(2))
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.#take(4))
  }

  lsn(): bigint {
    return this.#bytes.readBigUInt64BE(this.#take(8))
  }

  name(): string {
    const text = this.#text(this.#bytes.indexOf(0, this.#position) - this.#position)
    this.skip(1)
    return text
  }

  copy(length: number): Buffer {
    return Buffer.from(this.#bytes.subarray(this.#take(length), this.#position))
  }

  tuple(): Tuple {
    const tuple: Tuple = new Array(this.uint16())
    const start = this.#position
    // A short row in ASCII is decoded with one call, which is much faster than one call for each column.
    const isPlain = this.#bytes.length - start <= PLAIN_BYTES_MAX && isAscii(this.#bytes.subarray(start))
    const plain = isPlain ? this.#bytes.toString('latin1', start) : undefined
    for (let index = 0; index < tuple.length; index += 1) {
      const form = this.letter()
      if (form !== 't') tuple[index] = form === 'n' ? null : undefined
      else if (plain === undefined) tuple[index] = this.#text(this.uint32())
      else tuple[index] = plain.slice(this.#take(this.uint32()) - start, this.#position - start)
    }
    return tuple
  }

  repeat<T>(count: number, read: () => T): T[] {
    const items: T[] = []
    while (items.length < count) items.push(read())
    return items
  }

  #text(length: number): string {
    return this.#bytes.toString('utf8', this.#take(length), this.#position)
  }

  #take(count: number): number {
    const start = this.#position
    if (count < 0 || start + count > this.#bytes.length) throw new RangeError('a replication message is truncated')
    this.#position += count
    return start
  }
}
