import { operator, type ProcessingContext, StreamRecord } from '@ottla/streams'
import { type Change, fromChanges, inOrder } from '@ottla/streams/internal/changes'
import { findGrowingStore, isTableStep, type StepOf } from '../../catalog/query-plan.ts'
import type { BoundExpression } from '../../expressions/bound.ts'
import { compilePredicate, compileProjection } from '../../expressions/compile.ts'
import type { Row, Value } from '../../types/value.ts'
import type { RunEnvironment } from '../environment.ts'
import type { RecordKey } from '../record-key.ts'
import { rowSerde, toRowKey } from '../row-encoding.ts'
import { changeOf, keyChanges } from './changes.ts'
import { type Expiry, expiryOf, withExpiry } from './expiry.ts'
import type { RowStream, RowTable } from './flow.ts'
import { type ByteStore, byteStore, encodeNumber } from './held-rows.ts'
import { compileConcatenation } from './join.ts'
import { JoinSide } from './join-side.ts'

/** The new row of one side, or null if it is deleted. A stream's row has no identity until it arrives. */
type Update = readonly [isLeft: boolean, identity: Value, row: Row | null]
type Result = readonly [key: Row, removed: Row | null, added: Row | null]

interface JoinFunctions {
  readonly concatenate: (left: Row | null, right: Row | null) => Row
  readonly matches: ((joined: Row) => boolean) | undefined
}

/** Joins all rows of two inputs. Both go through one repartition topic, so their own partitions do not matter. */
export function buildRegularJoin(
  step: StepOf<'regularJoin'>,
  left: RowStream | RowTable,
  right: RowStream | RowTable,
  environment: RunEnvironment,
): RowStream | RowTable {
  const { name, condition } = step
  const functions: JoinFunctions = {
    concatenate: compileConcatenation(step),
    matches: condition && compilePredicate(condition, environment),
  }
  const toUpdates = (input: RowStream | RowTable, keys: readonly BoundExpression[], isLeft: boolean) => {
    const project = compileProjection(keys, environment)
    return keyChanges(
      input,
      (row) => [project(row)],
      (_removed, added, identity): Update => [isLeft, identity, added],
    )
  }
  const updates = toUpdates(left, step.leftKeys, true)
    .merge(toUpdates(right, step.rightKeys, false))
    .repartition({ key: rowSerde, value: rowSerde, name })
  const join = <V>(toValue: (removed: Row | null, added: Row | null) => V) =>
    updates.process(
      () =>
        operator<Row, Row, RecordKey, V>((context) => {
          const rows = new JoinedRows(step, functions, context)
          return ({ key, value, timestamp, headers }) =>
            inOrder(rows.apply(key[0] as Row, value as Update, timestamp), (result) =>
              context.forward(new StreamRecord(result[0], toValue(result[1], result[2]), timestamp, headers)),
            )
        }),
      { name: `${name}-join`, stores: withExpiry(byteStore(findGrowingStore(step)!), step) },
    )
  return isTableStep(step) ? fromChanges(join<Change<Row>>(changeOf)) : join((_removed, added) => added)
}

/** The rows of both sides. An update reads only those of its own join key. */
class JoinedRows {
  readonly #functions: JoinFunctions
  readonly #context: ProcessingContext
  readonly #left: JoinSide
  readonly #right: JoinSide
  readonly #expiry: Expiry | undefined

  constructor(step: StepOf<'regularJoin'>, functions: JoinFunctions, context: ProcessingContext) {
    this.#functions = functions
    this.#context = context
    const store = context.getStateStore<ByteStore>(findGrowingStore(step)!)
    this.#left = new JoinSide(store, true, step.type === 'FULL' || step.type === 'LEFT')
    this.#right = new JoinSide(store, false, step.type === 'FULL' || step.type === 'RIGHT')
    this.#expiry = expiryOf(context, store.name, step)
    if (this.#expiry !== undefined)
      this.#expiry.onDelete = () => {
        this.#left.clearCache()
        this.#right.clearCache()
      }
  }

  /**
   * Stores an update, and yields the changes of the result. A padded row and the matches that replace it have different
   * keys. The new one always comes first, so that a target with the key of that side never lacks the row.
   */
  *apply(key: Row, [isLeft, given, row]: Update, timestamp: number): Iterable<Result> {
    const side = isLeft ? this.#left : this.#right
    const otherSide = isLeft ? this.#right : this.#left
    const { isPreserved } = side
    const mayMatch = !key.includes(null)
    if (!mayMatch && !isPreserved) return
    // A record that is processed again replaces its own row. Offsets alone repeat if the topic is created again.
    const identity = given ?? [encodeNumber(timestamp), encodeNumber(this.#context.recordMetadata!.offset)]
    const own = side.encodeKey(key, identity)
    this.#expiry?.renew(own)
    const old = given === null ? null : side.get(own)
    const oldRow = old?.[1] ?? null
    if (oldRow === null || row === null ? oldRow === row : toRowKey(oldRow) === toRowKey(row)) return

    const wasPadded = isPreserved && old?.[2] === 0
    const isPadded = isPreserved && row !== null && !(mayMatch && this.#hasMatch(key, isLeft, row))
    if (isPadded) yield this.#pad(key, isLeft, identity, wasPadded ? oldRow : null, row)
    let matchCount = 0
    for (const { storeKey, entry } of mayMatch ? otherSide.find(key) : []) {
      if (this.#expiry?.hasExpired(storeKey)) continue
      const [otherIdentity, other, otherCount] = entry
      const [removed, added] = [this.#match(isLeft, oldRow, other), this.#match(isLeft, row, other)]
      if (removed === null && added === null) continue
      if (added !== null) matchCount++
      const delta = otherSide.isPreserved ? Number(added !== null) - Number(removed !== null) : 0
      if (delta < 0 && otherCount === 1) yield this.#pad(key, !isLeft, otherIdentity, null, other)
      yield [isLeft ? [key, identity, otherIdentity] : [key, otherIdentity, identity], removed, added]
      if (delta > 0 && otherCount === 0) yield this.#pad(key, !isLeft, otherIdentity, other, null)
      if (delta === 0) continue
      this.#expiry?.renew(storeKey)
      otherSide.put(key, storeKey, [otherIdentity, other, Math.max(0, otherCount + delta)])
    }
    if (wasPadded && !isPadded) yield this.#pad(key, isLeft, identity, oldRow, null)
    if (mayMatch || given !== null) side.put(key, own, row && [identity, row, isPreserved ? matchCount : 0])
  }

  #hasMatch(key: Row, isLeft: boolean, row: Row): boolean {
    for (const { storeKey, entry } of (isLeft ? this.#right : this.#left).find(key))
      if (!this.#expiry?.hasExpired(storeKey) && this.#match(isLeft, row, entry[1]) !== null) return true
    return false
  }

  #match(isLeft: boolean, row: Row | null, other: Row): Row | null {
    const joined = row && this.#combine(isLeft, row, other)
    return joined !== null && (this.#functions.matches?.(joined) ?? true) ? joined : null
  }

  #combine(isLeft: boolean, row: Row, other: Row | null): Row {
    return isLeft ? this.#functions.concatenate(row, other) : this.#functions.concatenate(other, row)
  }

  #pad(key: Row, isLeft: boolean, identity: Value, removed: Row | null, added: Row | null): Result {
    return [
      isLeft ? [key, identity, null] : [key, null, identity],
      removed && this.#combine(isLeft, removed, null),
      added && this.#combine(isLeft, added, null),
    ]
  }
}
