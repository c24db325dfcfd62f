import { Tokens } from '../schema/ddl-tokens.ts'
import { type BinlogEvent, EventType, parseMariadbGtid, parseQuery } from './binlog-events.ts'

/** An event that begins, divides or ends a transaction. `name` is that of a savepoint, or the ID of an XA transaction. */
export interface Control {
  readonly kind:
    | 'begin'
    | 'commit'
    | 'rollback'
    | 'savepoint'
    | 'rollbackTo'
    | 'xaEnd'
    | 'prepare'
    | 'xaCommit'
    | 'xaRollback'
  readonly name?: string
}

/** A larger transaction is not kept in memory, but read from the server a second time. */
const HELD_BYTES_MAX = 8 * 2 ** 20
/** The approximate memory of an event's objects. */
const EVENT_BYTES = 200
const STATEMENTS: readonly (readonly [RegExp, Control['kind']])[] = [
  [/^(?:BEGIN$|XA START )/, 'begin'],
  [/^COMMIT$/, 'commit'],
  [/^ROLLBACK$/, 'rollback'],
  [/^SAVEPOINT (.+)/s, 'savepoint'],
  [/^ROLLBACK TO (.+)/s, 'rollbackTo'],
  [/^XA END (\S+)/, 'xaEnd'],
  [/^XA COMMIT (\S+)/, 'xaCommit'],
  [/^XA ROLLBACK (\S+)/, 'xaRollback'],
]
/** The statements above are short: the name of a savepoint has at most 64 characters, and an XA ID 128 bytes. */
const STATEMENT_BYTES_MAX = 1024

export function controlOf(event: BinlogEvent): Control | undefined {
  switch (event.type) {
    case EventType.xid:
      return { kind: 'commit' }
    case EventType.xaPrepare:
      // MySQL also logs XA COMMIT ... ONE PHASE with this event.
      return { kind: event.body[0] === 0 ? 'prepare' : 'commit' }
    case EventType.mariadbGtid:
      return parseMariadbGtid(event).isStandalone ? undefined : { kind: 'begin' }
    case EventType.query:
    case EventType.compressedQuery: {
      const sql = parseQuery(event).sql.toString('utf8', 0, STATEMENT_BYTES_MAX)
      for (const [pattern, kind] of STATEMENTS) {
        const match = pattern.exec(sql)
        if (match !== null) return { kind, name: match[1] ?? '' }
      }
      return undefined
    }
    default:
      return undefined
  }
}

/** The events of one transaction, and which of them were rolled back. */
export class LoggedTransaction {
  readonly file: string
  /** The position and the type of the first event. */
  readonly start: number
  readonly firstType: number
  count = 0
  sizeBytes = 0
  /** The events, unless they are too large. */
  events: BinlogEvent[] | undefined = []
  xid: string | undefined
  readonly #savepoints = new Map<string, number>()
  /** Ranges of event indexes, in order and without overlaps. */
  readonly undone: { readonly from: number; readonly to: number }[] = []

  constructor(file: string, first: BinlogEvent) {
    this.file = file
    this.start = first.start
    this.firstType = first.type
  }

  /** Adds the next event. Returns true if it ends the transaction. */
  add(event: BinlogEvent, control: Control | undefined): boolean {
    this.count += 1
    this.sizeBytes += event.body.length + EVENT_BYTES
    if (this.sizeBytes > HELD_BYTES_MAX) this.events = undefined
    this.events?.push(event)
    switch (control?.kind) {
      case undefined:
      case 'begin':
        return false
      case 'xaEnd':
        this.xid = control.name
        return false
      case 'savepoint':
        this.#savepoints.set(savepointKey(control.name!), this.count)
        return false
      case 'rollbackTo':
        // A savepoint from before the first logged change may be missing from the binlog.
        this.#undo(this.#savepoints.get(savepointKey(control.name!)) ?? 0)
        return false
      case 'rollback':
        this.#undo(0)
        return true
      default:
        return true
    }
  }

  #undo(from: number): void {
    while ((this.undone.at(-1)?.from ?? -1) >= from) this.undone.pop()
    this.undone.push({ from, to: this.count })
  }
}

/** The server compares these names without regard to case and accents, and quotes them as the session's settings say. */
function savepointKey(quoted: string): string {
  return new Tokens(quoted, ['ANSI_QUOTES']).name().normalize('NFD').replace(/\p{M}/gu, '').toUpperCase()
}
