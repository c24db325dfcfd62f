import { ConnectError } from '@ottla/connect'
import { SqlError } from '../../../sql/sql-error.ts'
import type { ServerConnection } from '../server/server-connection.ts'
import { type BinlogEvent, EventType, HEADER_BYTES } from './binlog-events.ts'
import type { GtidSet } from './gtid-set.ts'
import { isStreamed, TransactionPayload } from './transaction-payload.ts'

/** A heartbeat that is this late shows in the task's status. */
const OVERDUE_MS = 5_000

const findHeartbeatMs = (silenceMaxMs: number) => Math.ceil(silenceMaxMs / 4)

export interface DumpRequest {
  readonly isMariadb: boolean
  /** The ID under which the connector appears as a replica. */
  readonly serverId: number
  readonly file: string
  readonly position: number
  /** The transactions to leave out. If they are given, the server ignores the file and the position. */
  readonly gtids: GtidSet | undefined
  /** How long the server may be silent before the connection counts as lost, or 0 for no limit. */
  readonly silenceMaxMs: number
}

/** The position of the first event in a binlog file. */
export const FILE_START = 4
const CHECKSUM_BYTES = 4
const COM_BINLOG_DUMP = 0x12
const COM_BINLOG_DUMP_GTID = 0x1e
const SEND_ANNOTATE_ROWS = 2
const THROUGH_GTID = 4

/** Reads the binlog as a replica does. It handles checksums, changes of file and compressed transactions itself. */
export class BinlogStream {
  /** The file of the event that `next` returned last. */
  file: string
  /** Whether the stream has left its first file. The server also names that file with a rotate event. */
  hasChangedFile = false
  /** Whether the server has ended the stream. For the server ID 0, it does so at the end of its binlog. */
  hasEnded = false
  #hasNamedFile = false
  readonly #connection: ServerConnection
  readonly #silenceMaxMs: number
  #position: number
  #hasChecksum: boolean
  #silentMs = 0
  /** A compressed transaction that `wait` must decompress before `next` can continue. */
  #compressed: BinlogEvent | undefined
  #payload: TransactionPayload | undefined

  static async open(connection: ServerConnection, request: DumpRequest): Promise<BinlogStream> {
    const { isMariadb, gtids, silenceMaxMs } = request
    const heartbeatNanos = findHeartbeatMs(silenceMaxMs) * 1e6
    // The long write timeout keeps the connection open while the connector is paused or Kafka is slow.
    await connection.query(`SET @master_binlog_checksum = @@global.binlog_checksum, net_write_timeout = 31536000,
      @source_binlog_checksum = @@global.binlog_checksum, @mariadb_slave_capability = 4,
      @master_heartbeat_period = ${heartbeatNanos}, @source_heartbeat_period = ${heartbeatNanos}`)
    if (isMariadb && gtids !== undefined) await connection.query(`SET @slave_connect_state = '${gtids}'`)
    const [[checksum] = []] = await connection.query('SELECT @master_binlog_checksum')
    connection.send(isMariadb || gtids === undefined ? dumpByPosition(request) : dumpByGtids(request, gtids))
    return new BinlogStream(connection, request, checksum !== 'NONE')
  }

  private constructor(connection: ServerConnection, request: DumpRequest, hasChecksum: boolean) {
    this.#connection = connection
    this.#silenceMaxMs = request.silenceMaxMs
    this.#hasChecksum = hasChecksum
    this.file = request.file
    this.#position = request.position
  }

  /** Whether the server's heartbeat is overdue. */
  get isSilent(): boolean {
    return this.#silenceMaxMs > 0 && this.#silentMs >= findHeartbeatMs(this.#silenceMaxMs) + OVERDUE_MS
  }

  /** Returns the next event, or undefined if the caller must `wait` for it. */
  next(): BinlogEvent | undefined {
    while (this.#compressed === undefined) {
      if (this.#payload !== undefined) {
        const event = this.#nextOfPayload(this.#payload)
        if (event !== null) return event
        this.#payload = undefined
      }
      const packet = this.#connection.nextRow(isStreamedPayload)
      if (packet === undefined) break
      this.hasEnded = packet === null
      if (packet === null) throw new SqlError('the server ended the binlog stream', { kind: 'transient' })
      const event = this.#parse(packet)
      if (isStreamedPayload(packet))
        this.#payload = TransactionPayload.inPieces(event, packet.subarray(1 + HEADER_BYTES))
      else if (event.type === EventType.transactionPayload) this.#compressed = event
      else if (event.type !== EventType.heartbeat && event.type !== EventType.heartbeatV2) return event
    }
    return undefined
  }

  /** Waits until `next` may have an event. Returns false if `timeoutMs` passes first. */
  async wait(timeoutMs: number): Promise<boolean> {
    if (this.#compressed !== undefined) {
      this.#payload = await TransactionPayload.atOnce(this.#compressed)
      this.#compressed = undefined
      return true
    }
    const hasBytes = await this.#connection.wait(timeoutMs)
    this.#silentMs = hasBytes ? 0 : this.#silentMs + timeoutMs
    if (this.#silenceMaxMs > 0 && this.#silentMs > this.#silenceMaxMs) {
      throw new SqlError(`the server sent no binlog event or heartbeat for ${this.#silentMs} ms`, { kind: 'transient' })
    }
    return hasBytes
  }

  close(): void {
    this.#connection.close()
  }

  /** Parses a packet, in which one status byte precedes the event. */
  #parse(packet: Buffer): BinlogEvent {
    const type = packet[5]!
    const size = packet.readUInt32LE(10)
    const declaredEnd = packet.readUInt32LE(14)
    if (type === EventType.formatDescription) this.#hasChecksum = packet[packet.length - CHECKSUM_BYTES - 1] === 1
    const body = packet.subarray(1 + HEADER_BYTES, packet.length - (this.#hasChecksum ? CHECKSUM_BYTES : 0))
    const timestampSeconds = packet.readUInt32LE(1)
    if (type === EventType.rotate) {
      const file = body.toString('utf8', 8)
      if (this.#hasNamedFile && file !== this.file) this.hasChangedFile = true
      this.#hasNamedFile = true
      this.file = file
      this.#position = body.readUIntLE(0, 6)
    } else if (declaredEnd !== 0) {
      // The header has only the low 32 bits of the position, and a large transaction can make a file larger than that.
      const distance = (declaredEnd - this.#position) | 0
      this.#position = this.#position < 2 ** 31 ? declaredEnd : this.#position + distance
    } else if (timestampSeconds !== 0 && type !== EventType.formatDescription) {
      // MariaDB 11.4 and later leave the position out of the events inside a transaction.
      this.#position += size
    }
    const end = this.#position
    return { type, timestampSeconds, serverId: packet.readUInt32LE(6), start: end - size, end, body }
  }

  /** Returns null only after the last part of the payload, which may hold nothing but the checksum. */
  #nextOfPayload(payload: TransactionPayload): BinlogEvent | null | undefined {
    for (;;) {
      const event = payload.next()
      if (event) return event
      const part = this.#connection.nextPart()
      if (part === null && event === undefined)
        throw new ConnectError(`the compressed transaction before ${this.file}:${this.#position} is truncated`)
      if (!part) return part
      payload.push(part)
    }
  }
}

function isStreamedPayload(packet: Buffer): boolean {
  return packet[5] === EventType.transactionPayload && isStreamed(packet.subarray(1 + HEADER_BYTES))
}

function dumpByPosition({ isMariadb, serverId, file, position, gtids }: DumpRequest): Buffer {
  const head = Buffer.alloc(11, 0)
  head[0] = COM_BINLOG_DUMP
  head.writeUInt32LE(gtids === undefined ? position : FILE_START, 1)
  head.writeUInt16LE(isMariadb ? SEND_ANNOTATE_ROWS : 0, 5)
  head.writeUInt32LE(serverId, 7)
  return Buffer.concat([head, Buffer.from(gtids === undefined ? file : '')])
}

function dumpByGtids({ serverId }: DumpRequest, gtids: GtidSet): Buffer {
  const set = gtids.toBytes()
  const head = Buffer.alloc(23, 0)
  head[0] = COM_BINLOG_DUMP_GTID
  head.writeUInt16LE(THROUGH_GTID, 1)
  head.writeUInt32LE(serverId, 3)
  head.writeUInt32LE(FILE_START, 11)
  head.writeUInt32LE(set.length, 19)
  return Buffer.concat([head, set])
}
